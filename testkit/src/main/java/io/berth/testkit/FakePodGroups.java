package io.berth.testkit;

import io.berth.framework.NodeChanges;
import io.berth.framework.Plugin;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PlacementFeasiblePlugin;
import io.berth.framework.podgroup.PlacementGeneratePlugin;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.services.internal.gangs.PodGroupIndex;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Feeds the engine's index of pod groups from a fake handle, and is the source of the groups that a test gives. */
final class FakePodGroups implements PodGroupSource, ResourceEventHandler<Pod> {
  final PodGroupIndex index;
  private final FakeHandle handle;
  private final Map<String, Resolution> leaves = new HashMap<>();
  /** The pods of the fake cache as they are outside of trials, by UID. */
  private final Map<String, PodInfo> placed = new LinkedHashMap<>();
  private final Map<String, String> placedUids = new HashMap<>();
  private final Map<String, PodInfo> reported = new LinkedHashMap<>();

  FakePodGroups(FakeHandle handle, List<Plugin> plugins, NodeChanges changes) {
    this.handle = handle;
    index = new PodGroupIndex(this::latest, placed::get, changes, handle.time(), handle.time());
    index.connect(handle.activator(), new FakeGroupSearch(plugins));
  }

  /** Resolves all pods again, with the sources among these plugins. */
  void use(List<Plugin> plugins) {
    if (!index.hasSources()) {
      handle.objects(ResourceKind.PODS).addHandler(this);
      handle.cache().onPodChange(this::cacheChanged);
    }
    Stream<PodGroupSource> sources = plugins.stream().filter(PodGroupSource.class::isInstance).map(PodGroupSource.class::cast);
    index.addProfile(handle.profileName(), Stream.concat(sources, Stream.of(this)).toList(),
        plugins.stream().anyMatch(plugin -> plugin instanceof PlacementGeneratePlugin || plugin instanceof PlacementFeasiblePlugin));
    placed.values().forEach(index::podChanged);
    reported.values().forEach(this::report);
  }

  void put(PodGroupInfo root) {
    root.tree().filter(node -> node.children().isEmpty()).forEach(leaf -> leaves.put(leaf.name(), new Resolution.Member(root, leaf)));
  }

  private @Nullable PodInfo latest(String key) {
    PodInfo pod = reported.getOrDefault(key, placed.get(placedUids.get(key)));
    return pod == null || pod.terminal() ? null : pod;
  }

  private void cacheChanged(PodInfo pod) {
    if (!handle.isInTrial()) {
      PodInfo now = placed.compute(pod.uid(), (uid, old) -> handle.cache().pod(uid));
      placedUids.compute(pod.key(), (key, old) -> now == null ? null : pod.uid());
      index.podChanged(pod);
    }
  }

  private void report(PodInfo pod) {
    index.podEnded(pod.key(), pod.terminal() ? pod : null);
    index.podChanged(pod);
  }

  @Override
  public void onAdd(Pod object) {
    PodInfo pod = PodInfo.of(object, handle.effectiveRequests());
    Stream.ofNullable(reported.put(pod.key(), pod)).forEach(index::podChanged);
    report(pod);
  }

  @Override
  public void onUpdate(Pod before, Pod after) {
    onAdd(after);
  }

  @Override
  public void onDelete(Pod object, boolean finalStateUnknown) {
    PodInfo pod = PodInfo.of(object, handle.effectiveRequests());
    reported.remove(pod.key());
    index.podEnded(pod.key(), null);
    index.podChanged(pod);
  }

  @Override
  public String name() {
    return "FakePodGroups";
  }

  @Override
  public @Nullable String groupKeyOf(PodInfo pod) {
    var group = pod.pod().getSpec().getSchedulingGroup();
    return group == null || group.getPodGroupName() == null ? null : pod.namespace() + "/" + group.getPodGroupName();
  }

  @Override
  public Resolution resolve(PodInfo pod) {
    return leaves.getOrDefault(groupKeyOf(pod), Resolution.NONE);
  }
}
