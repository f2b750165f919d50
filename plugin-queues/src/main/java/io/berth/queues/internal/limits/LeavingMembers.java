package io.berth.queues.internal.limits;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.nodes.NodeRemoval;
import io.berth.queues.internal.accounting.GangOutlook;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.reasons.PreemptionRefusals;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.waiting.Refusal;
import io.fabric8.kubernetes.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a broken gang from evicting while it is about to lose further members with their nodes. Once those are replaced too, it asks for
 * the room of all, and gets it or evicts no pod.
 *
 * <p>For example, both spot nodes of a gang have had their notice, and the first vanishes. Its replacement could evict a borrower from the
 * only other node, but the gang would break again 20 s later, for good.
 *
 * <p>A removal may stall, and an unreachable node may return. So the gang waits only for a while, unless too few nodes would remain for it.
 */
final class LeavingMembers {

  /** Longer than a spot notice, and shorter than the default time after which a broken gang is evicted. */
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(3);

  private final Handle handle;
  private final SchedulerQueues queues;
  private final Remedies remedies;
  private final Lister<Node> nodes;

  LeavingMembers(Handle handle, SchedulerQueues queues, Remedies remedies) {
    this.handle = handle;
    this.queues = queues;
    this.remedies = remedies;
    this.nodes = handle.lister(ResourceKind.NODES);
  }

  /** Returns why the pending member may not evict now, or {@code null}. */
  @Nullable Refusal refusalOf(PodInfo pod) {
    if (!queues.savesWork() || !pod.nodeName().isEmpty() || !(handle.podGroups().of(pod) instanceof IndexedGroup gang)
        || !gang.isBroken()) {
      return null;
    }
    List<PodInfo> leaving = gang.placed().stream().filter(member -> queues.lost().isDead(member) || isRemovedWithItsNode(member)).toList();
    if (leaving.isEmpty() || gang.hasQuorumWithout(leaving)) {
      return null;
    }
    return judge(gang, leaving);
  }

  private @Nullable Refusal judge(IndexedGroup gang, List<PodInfo> leaving) {
    Instant end = gang.pending().stream().flatMap(member -> ObjectTimes.creationOf(member.pod()).stream()).min(Comparator.naturalOrder())
        .orElse(Instant.EPOCH).plus(LONGEST_WAIT);
    if (!new GangOutlook(queues, handle, gang, handle.snapshot()).hasEnoughNodesWithout(leaving)) {
      return PreemptionRefusals.tooFewNodesRemain(leaving);
    }
    return end.isAfter(handle.timers().now()) ? PreemptionRefusals.awaitsFurtherLosses(leaving, end) : null;
  }

  /** An autoscaler respects annotations and disruption budgets. A budget may even wait for the very pod that asks. */
  private boolean isRemovedWithItsNode(PodInfo member) {
    NodeRemoval removal = Optional.ofNullable(nodes.get("", member.nodeName())).flatMap(NodeRemoval::of).orElse(null);
    return removal == NodeRemoval.BY_CLOUD
        || (removal != null && !removal.spares(member.pod(), handle.timers().now()) && !remedies.isProtectedByBudget(member));
  }
}
