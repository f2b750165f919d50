package io.berth.resize.plugins;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PluginFactory;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.FeatureFactory;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.backfill.BackfillOptions;
import io.berth.queues.internal.backfill.BackfillQueueView;
import io.berth.queues.internal.backfill.TurnsSetup;
import io.berth.queues.internal.reasons.PlacementSurvey;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.FailureSigner;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionSource;
import io.berth.services.internal.room.PodControllers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Gives large jobs their turn. The first job in order that has waited for a while keeps the room that comes free for it: on nodes, in
 * devices and under the bounds of its queues. Pods that end before that job can start fill the room meanwhile. A gang also keeps the
 * room of lost members until they are replaced. The plugin evicts no pod, and nominates none.
 *
 * <p>It works with and without {@link QueueCapacity} and {@link FairShare}. Give it the same arguments in every profile; its holds apply to
 * the pods of all profiles. A profile with queues has the holds for lost members, replicas and new nodes without this plugin too.
 */
public final class Backfill implements PostFilterPlugin, PodGroupPostFilterPlugin, FailureSigner, RejectionSource, BuiltInPlugin {
  /** The plugin's name in a profile. */
  public static final String NAME = PluginNames.BACKFILL;

  private Backfill(Handle handle, BackfillOptions args) {
    TurnsSetup.of(handle).addBackfill(handle, args);
    SchedulerServices.of(handle).rules.update(rules -> rules.withAllProfileRules(handle.profileName()));
    PlacementSurvey.enableFor(handle);
  }

  /** Returns the plugin's factory with default arguments. */
  public static PluginFactory factory() {
    return factory(Map.of());
  }

  /** Returns the plugin's factory with these arguments. */
  public static PluginFactory factory(BackfillArgs args) {
    return factory(args.values());
  }

  /**
   * Returns the plugin's factory. The arguments are the durations {@code holdAfter} (5m), {@code progressDeadline} (4h),
   * {@code lostMemberHold} (2m), {@code replicaHold} (2m) and {@code newNodeHold} (5m). The last two need queues. They keep the room of
   * a replica through a rollout, and a new node for a gang whose other nodes are still starting. With {@code leastLostWork},
   * {@code newNodeHold} also makes a new job wait up to two minutes for a starting node before a costly eviction.
   *
   * @throws io.berth.framework.config.InvalidArgsException if an argument is unknown or invalid
   */
  public static PluginFactory factory(Map<String, ?> args) {
    BackfillOptions read = BackfillOptions.read(args);
    boolean needsQueues = (args.containsKey("replicaHold") && !read.replicaHold().isZero())
        || (args.containsKey("newNodeHold") && !read.newNodeHold().isZero());
    return (FeatureFactory) handle -> {
      if (needsQueues && !BackfillQueueView.of(handle).hasQueues()) {
        throw new IllegalArgumentException(
            "profile " + handle.profileName() + ": replicaHold and newNodeHold of " + NAME + " need queues; enable QueueCapacity");
      }
      return new Backfill(handle, read);
    };
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public RejectionKind rejectionKind() {
    return RejectionKind.PRECEDENCE;
  }

  @Override
  public Set<ResourceKind<?>> optionalKinds() {
    return PodControllers.KINDS;
  }

  /** Does nothing: a turn begins outside of cycles, and the engine publishes it. */
  @Override
  public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
    return CompletableFuture.completedStage(PostFilterResult.unschedulable());
  }

  /** Does nothing, as {@link #postFilter}. */
  @Override
  public PostFilterResult podGroupPostFilter(PodGroupState group, List<PodInfo> members) {
    return PostFilterResult.unschedulable();
  }
}
