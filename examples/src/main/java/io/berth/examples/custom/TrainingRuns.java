package io.berth.examples.custom;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PlacementScorePlugin;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a gang of the pods with the same {@code run} label, behind one network switch and on few nodes. The ConfigMap of the run's name
 * has the number of {@code workers}.
 */
public final class TrainingRuns implements PodGroupSource, PlacementScorePlugin {
  private static final ResourceKind<ConfigMap> CONFIG_MAPS = ResourceKind.of(ConfigMap.class);

  private final Informer<ConfigMap> runs;

  public TrainingRuns(Handle handle) {
    runs = handle.informer(CONFIG_MAPS);
    runs.addHandler(ResourceEventHandler.onChange(
        map -> handle.podGroups().changed(name(), map.getMetadata().getNamespace() + "/" + map.getMetadata().getName())));
  }

  @Override
  public String name() {
    return "TrainingRuns";
  }

  @Override
  public @Nullable String groupKeyOf(PodInfo pod) {
    return pod.labels().containsKey("run") ? pod.namespace() + "/" + pod.labels().get("run") : null;
  }

  @Override
  public Resolution resolve(PodInfo pod) {
    String run = pod.labels().getOrDefault("run", "");
    ConfigMap map = runs.get(pod.namespace(), run);
    String workers = map == null || map.getData() == null ? "" : map.getData().getOrDefault("workers", "");
    if (!workers.matches("[0-9]{1,6}")) {
      return new Resolution.Blocked("create the ConfigMap " + run + " with the number of workers");
    }
    PodGroupInfo gang = PodGroupInfo.builder("run", pod.namespace() + "/" + run)
        .minPods(Integer.parseInt(workers)).topology(List.of("switch"), List.of()).build();
    return new Resolution.Member(gang, gang);
  }

  @Override
  public long scorePlacement(PodGroupInfo group, Placement placement, List<PodInfo> placed, Snapshot snapshot) {
    return 100 / Math.max(1, placed.stream().map(PodInfo::nodeName).distinct().count());
  }
}
