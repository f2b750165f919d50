package io.berth.dynamicresources;

import static java.util.Objects.requireNonNullElse;

import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.internal.packing.Packer;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeScoreList;
import io.berth.framework.PluginFactory;
import io.berth.framework.PreScorePlugin;
import io.berth.framework.ScoreExtensions;
import io.berth.framework.SnapshotDelta;
import io.berth.framework.SnapshotListener;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.config.ArgsReader;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.PackingScore;
import io.berth.services.internal.base.PlacedPodExplanation;
import io.berth.services.internal.ports.ProfileRule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Score plugin that chooses the node, and the devices on it, where the fewest GPUs become unusable for the cluster's running and pending
 * pods. It knows extended resources, and DRA devices with their shares and partitions. It outranks the default scores that spread pods, and
 * gives way to preferences that a pod or the profile states. For a pod with GPUs, custom Score plugins compete with it on equal terms.
 * Upstream has no counterpart.
 */
public final class GpuPacking {
  /** The plugin's name. */
  public static final String NAME = "GpuPacking";

  private GpuPacking() {}

  /** Returns the plugin for the extended resources and DRA drivers of GPUs, and of known accelerators such as TPUs. */
  public static PluginFactory factory() {
    return factory(Map.of());
  }

  /**
   * Returns the plugin with the arguments of a configuration file. {@code extraResources} lists further extended resources and DRA drivers
   * to pack, instead of the known accelerators. {@code keepServersTogether} puts servers and sessions on few nodes, also when they reclaim.
   *
   * @throws io.berth.framework.config.InvalidArgsException with all problems of the arguments
   */
  public static PluginFactory factory(Map<String, ?> args) {
    ArgsReader reader = ArgsReader.of(NAME + "Args", args);
    GpuNames named = GpuNames.read(reader);
    boolean keepServersTogether = reader.bool("keepServersTogether", false);
    reader.finish();
    return handle -> new Scores(handle, named, keepServersTogether);
  }

  private static final class Scores implements PreScorePlugin, PackingScore, ScoreExtensions, SnapshotListener, BuiltInPlugin {
    private static final StateKey.Immutable<Packer.Scorer> SCORER = StateKey.ofImmutable("PreScore" + NAME);

    private final DeviceManager manager;
    private final PackingLink link;
    private final Packer packer;

    Scores(Handle handle, GpuNames named, boolean keepServersTogether) {
      manager = DeviceManager.of(handle);
      packer = new Packer(handle, SchedulerServices.of(handle).clusterFacts, manager, named, keepServersTogether);
      Optional.ofNullable(packer.servers()).ifPresent(servers -> manager.rules().packServers(handle.profileName(), servers));
      link = manager.linkOf(handle.profileName());
      link.orderBy(packer::orderFor);
      // Packing would send each replacement of a rejected pod to the same node.
      SchedulerServices.of(handle).rules.update(rules -> rules.with(ProfileRule.AVOIDS_REJECTING_NODES, handle.profileName()));
    }

    @Override
    public String name() {
      return NAME;
    }

    /** A cluster with only device plugins needs none of the kinds of DRA. */
    @Override
    public Set<ResourceKind<?>> optionalKinds() {
      return Set.of(ResourceKind.RESOURCE_CLAIMS, ResourceKind.RESOURCE_SLICES, ResourceKind.DEVICE_CLASSES,
          ResourceKind.DEVICE_TAINT_RULES);
    }

    @Override
    public void changed(SnapshotDelta delta) {
      for (SnapshotDelta.NodeChange change : delta.nodes()) {
        if (change.after() == null) {
          packer.forget(change.name());
        } else {
          packer.podsOrLabelsChanged(change.name());
        }
      }
    }

    @Override
    public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> nodes) {
      scorer(state, pod);
      return Status.SUCCESS;
    }

    /** Also serves a profile that enables the plugin only for Score. */
    private Packer.Scorer scorer(CycleState state, PodInfo pod) {
      Packer.Scorer scorer = state.find(SCORER);
      if (scorer == null) {
        scorer = newScorer(state, pod);
        state.write(SCORER, scorer);
      }
      return scorer;
    }

    /** A placed pod is explained as it was scored, without the devices that it has now. */
    private Packer.Scorer newScorer(CycleState state, PodInfo pod) {
      ClaimsState claims = requireNonNullElse(state.find(ClaimsState.KEY), ClaimsState.EMPTY);
      List<ClaimToAllocate> taking =
          claims.demand().claims().stream().filter(claim -> !claim.isAllocated()).map(claim -> claim.toAllocate(manager.allocator()))
              .toList();
      boolean hasReleased = PlacedPodExplanation.isMarked(state) && !claims.isEmpty();
      return packer.scorer(pod, taking, hasReleased ? claims.demand().allocated() : link.allocated(), !hasReleased);
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      return scorer(state, pod).score(node);
    }

    @Override
    public @Nullable Object scoreSignature(CycleState state, PodInfo pod) {
      return scorer(state, pod).signature();
    }

    @Override
    public ScoreExtensions scoreExtensions() {
      return this;
    }

    @Override
    public Status normalizeScore(CycleState state, PodInfo pod, NodeScoreList scores) {
      scorer(state, pod).normalize(scores);
      return Status.SUCCESS;
    }

    @Override
    public boolean takesGpus(CycleState state, PodInfo pod) {
      return scorer(state, pod).takesGpus();
    }

    @Override
    public void rankOnlyByHarm(CycleState state, PodInfo pod) {
      scorer(state, pod).rankOnlyByHarm();
    }

    @Override
    public String explainScore(CycleState state, PodInfo pod, NodeInfo node) {
      return scorer(state, pod).explain(node);
    }
  }
}
