package io.berth.scheduler.internal.podgroups;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Status;
import io.berth.framework.VictimEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.objects.internal.workloads.Operators;
import io.berth.services.internal.base.FailureSigner;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionSource;
import io.berth.services.internal.gangs.BrokenGangs;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.gangs.PodGroupIndex;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The plugin that the engine adds to each profile with a source of pod groups. It holds members until enough of them exist, and tells
 * searches for victims which members must leave together.
 *
 * <p>Source of the gate: pkg/scheduler/framework/plugins/gangscheduling/gangscheduling.go, v1.38.0-rc.0.
 */
public final class GangScheduling
    implements
      PreEnqueuePlugin,
      EnqueueExtensions,
      PreemptionExtensions,
      FailureSigner,
      RejectionSource,
      BuiltInPlugin {
  private static final PreemptionEligibility SIBLING = PreemptionEligibility.notEligible("pods belong to the same gang");
  private static final PreemptionEligibility.NotEligible NEEDED =
      new PreemptionEligibility.NotEligible(VictimRules.NEEDED_FOR_MINIMUM, PodGroupSource.GANG_SCHEDULING);
  private static final PreemptionEligibility.NotEligible BLOCKED =
      new PreemptionEligibility.NotEligible("pods have a group that is missing or invalid", PodGroupSource.GANG_SCHEDULING);
  private static final PreemptionEligibility.NotEligible IN_DOMAIN =
      new PreemptionEligibility.NotEligible("pods belong to a group with a topology constraint", PodGroupSource.GANG_SCHEDULING);

  private final Handle handle;
  private final PodGroupIndex index;

  /** Creates the plugin of one profile. */
  public GangScheduling(Handle handle, PodGroupIndex index) {
    this.handle = handle;
    this.index = index;
    BrokenGangs.of(handle).follow(index);
  }

  @Override
  public String name() {
    return PodGroupSource.GANG_SCHEDULING;
  }

  @Override
  public RejectionKind rejectionKind() {
    return RejectionKind.PRECEDENCE;
  }

  @Override
  public Status preEnqueue(PodInfo pod) {
    String reason = index.whyHeld(pod);
    return reason == null ? Status.SUCCESS : Status.unresolvable(reason);
  }

  /** The events that change placements. Held members are activated directly. */
  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(ClusterEventWithHint.of(EventResource.NODE, ActionType.ADD.or(ActionType.UPDATE_NODE_LABEL).or(ActionType.DELETE),
        (pod, before, after) -> {
          IndexedGroup group = index.of(pod);
          return group != null && group.root().tree().anyMatch(PodGroupInfo::hasTopology) ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
        }));
  }

  /** A member that evicted its siblings could break the gang that it wants to join. */
  @Override
  public VictimEligibility victimsOf(PodInfo preemptor, EvictionCause cause) {
    IndexedGroup group = cause == EvictionCause.PLAN_MOVE ? null : index.of(preemptor);
    return group == null
        ? VictimEligibility.ALL
        : (_, victim, node) -> group.equals(index.of(victim)) ? SIBLING : PreemptionEligibility.ELIGIBLE;
  }

  /** A move is an eviction, so it spares a core even if preemption need not. The room service adds the groups of {@link #groupOf}. */
  @Override
  public List<PreemptionEligibility.NotEligible> refusalsToMove(PodInfo pod, NodeInfo node) {
    IndexedGroup group = index.of(pod);
    if (group == null) {
      return index.whyHeld(pod) == null ? List.of() : List.of(BLOCKED);
    }
    if (group.pathOf(pod).stream().anyMatch(PodGroupInfo::hasTopology) || index.hasPlacementPlugins(pod)) {
      return List.of(IN_DOMAIN);
    }
    VictimGroup core = group.root().equals(unitOf(group, pod)) ? null : victimGroup(group, group.root(), false);
    return core == null || core.isElastic(pod) ? List.of() : List.of(NEEDED);
  }

  @Override
  public @Nullable VictimGroup groupOf(PodInfo pod) {
    IndexedGroup group = index.of(pod);
    PodGroupInfo unit = group == null ? null : unitOf(group, pod);
    return group == null || unit == null
        ? null
        : victimGroup(group, unit, unit.disruptionMode() == PodGroupInfo.DisruptionMode.ALL || group.restartsWhole());
  }

  private static @Nullable PodGroupInfo unitOf(IndexedGroup group, PodInfo pod) {
    return group.pathOf(pod).stream().filter(node -> node.disruptionMode() != PodGroupInfo.DisruptionMode.SINGLE).findFirst().orElse(null);
  }

  /**
   * In a tree the oldest members of each leaf are the leaders, which is safe for any search. {@code GroupLosses} has the exact rule. In a
   * gang without subgroups, labels name the leaders.
   */
  private @Nullable VictimGroup victimGroup(IndexedGroup group, PodGroupInfo unit, boolean whole) {
    List<PodInfo> running =
        group.placed().stream().filter(pod -> group.pathOf(pod).contains(unit) && !handle.room().isVictim(pod)).toList();
    ToIntFunction<PodGroupInfo> needed =
        node -> Math.max(0, node.minPods() - node.count(group::succeededIn));
    Set<PodInfo> ordered = new LinkedHashSet<>();
    if (!whole && !unit.children().isEmpty()) {
      group.byLeaf(running).forEach((leaf, pods) -> pods.stream().limit(needed.applyAsInt(leaf)).forEach(ordered::add));
    } else if (!whole) {
      running.stream().filter(pod -> !Operators.leaderLabel(key -> pod.labels().getOrDefault(key, "")).isEmpty()).forEach(ordered::add);
    }
    int leaders = ordered.size();
    ordered.addAll(running);
    int minimum = whole ? running.size() : Math.max(leaders, needed.applyAsInt(unit));
    if (!unit.children().isEmpty() && !unit.hasMinimum(group::placedIn)) {
      minimum = Math.max(minimum, running.size()); // a tree that lacks one leaf has no surplus in another
    }
    boolean lastOfSeveral = minimum == 1 && unit.minPods() > 1; // the others have succeeded
    return minimum > (whole ? 0 : 1) || leaders > 0 || lastOfSeveral
        ? new VictimGroup(group.nameOf(unit), List.copyOf(ordered), minimum, leaders, !unit.children().isEmpty())
        : null;
  }

  /** A member that is placed by itself equals only its siblings. Gangs of one level are compared by their rules. */
  @Override
  public @Nullable Object failureSignature(CycleState state, PodInfo pod) {
    IndexedGroup group = index.of(pod);
    if (group == null || !index.needsGroupCycle(pod)) {
      return group == null ? "" : group.id();
    }
    PodGroupInfo root = group.root();
    return root.children().isEmpty() && !index.hasPlacementPlugins(pod)
        ? List.of(root.minPods(), root.requiredKeys(), root.preferredKeys(), root.putsCoreFirst())
        : null;
  }
}
