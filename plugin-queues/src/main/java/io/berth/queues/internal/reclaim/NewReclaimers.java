package io.berth.queues.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.Resources;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.accounting.PlannedUsage;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.services.internal.ports.PoolRule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The jobs within their quota that have just found no node, and wait for their first round of reclaims. That takes up to a second, in which
 * no borrower starts on a node that they may need. It would be evicted at once, or its minimum run time would shield the node.
 *
 * <p>A pod steps back only once, so a stream of new owners cannot keep it waiting.
 */
public final class NewReclaimers {
  private final SharedFairShare shared;
  private final SchedulerQueues queues;
  private final Handle handle;
  /** One such pod of each queue. */
  private final Map<String, PodInfo> byQueue = new LinkedHashMap<>();
  private final List<PodInfo> waitingForRound = new ArrayList<>();
  /** The keys of the pending pods that have stepped back. */
  private final Set<String> steppedBack = new HashSet<>();

  NewReclaimers(SharedFairShare shared, Handle handle) {
    this.shared = shared;
    this.queues = shared.queues;
    this.handle = handle;
  }

  /** Notes a pod that asks for a reclaim for the first time. */
  void asks(PodInfo pod) {
    String queue = queues.job(pod).membership().queue();
    if (!byQueue.containsKey(queue) && pod.nodeName().isEmpty() && !queues.neverPreempts(pod) && standingOf(pod).ownsAnyLevel()) {
      byQueue.put(queue, pod);
    }
  }

  /** Returns the queue for which a pod must leave its chosen node alone until the next round. The pod is retried then. */
  public Optional<String> ownerBefore(PodInfo pod, String nodeName) {
    NodeInfo node = byQueue.isEmpty() || handle.planning().isInTrial() ? null : handle.snapshot().node(nodeName);
    if (node == null || !isPreemptible(pod) || steppedBack.contains(pod.key()) || handle.room().reservationOf(pod) != null) {
      return Optional.empty();
    }
    Optional<String> owner = byQueue.entrySet().stream()
        .filter(entry -> standingOf(entry.getValue()).isOwnerAgainst(standingOf(pod)) && mayNeed(entry.getValue(), node))
        .map(Map.Entry::getKey).findFirst();
    if (owner.isPresent()) {
      PodGroupState gang = handle.podGroups().of(pod);
      List<PodInfo> job = gang == null ? List.of(pod) : Stream.concat(gang.placed().stream(), gang.pending().stream()).toList();
      job.stream().filter(member -> steppedBack.add(member.key())).forEach(waitingForRound::add);
    }
    return owner;
  }

  private QuotaStanding standingOf(PodInfo pod) {
    return shared.limits.gangs().standingOf(pod);
  }

  private boolean isPreemptible(PodInfo pod) {
    return queues.usesQueues(pod) ? queues.job(pod).membership().preemptible() && !pod.isSystemCritical()
        : queues.withoutQueue().borrows(pod);
  }

  private boolean mayNeed(PodInfo owner, NodeInfo node) {
    PoolRule pool = queues.nodePoolOf(owner);
    Resources staying = PlannedUsage.requests(node.pods().stream().filter(pod -> !isPreemptible(pod) && !handle.room().isLeaving(pod)));
    return (pool == null || pool.allows(node.labels())) && NodeNeeds.of(owner).areAllowedOn(node, handle.featureGates())
        && PlannedUsage.mayFit(owner, node, staying);
  }

  void roundEnded() {
    byQueue.clear();
    List<PodInfo> pods = List.copyOf(waitingForRound);
    waitingForRound.clear();
    pods.forEach(handle::activate);
  }

  void podChanged(String key) {
    if (!steppedBack.isEmpty() && queues.accounting().pod(key) == null) {
      steppedBack.remove(key);
    }
  }
}
