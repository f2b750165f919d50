package io.berth.services.internal.room;

import io.berth.framework.Code;
import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.services.internal.base.LivePods;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rebuilds, before the first cycle, the holds of an earlier scheduler from the nominations and the terminating pods that it has left.
 *
 * <p>The nominated members of a gang are resumed as one request, all or nothing; any other pod as a request of its own. If two members
 * were resumed apart, for example, one could keep its room and evict for it after the other has lost its own.
 *
 * <table>
 *   <caption>The first row that applies to a pod or gang decides</caption>
 *   <tr><th>state of the cluster</th><th>hold</th></tr>
 *   <tr><td>it {@linkplain StartCheck would not start} without the terminating pods</td><td>a preemption, which its cycles end</td></tr>
 *   <tr><td>a pod that it may preempt terminates on its node, marked as preempted</td><td>the same; for a gang, kept until it is free</td></tr>
 *   <tr><td>a plugin {@linkplain PreemptionExtensions#resumeRequest resumes} its own request</td><td>that request</td></tr>
 *   <tr><td>the victim of a reclaim or plan terminates on its node</td><td>a preemption that is kept until the room is free</td></tr>
 *   <tr><td>any other</td><td>a preemption, which its cycles end</td></tr>
 * </table>
 *
 * <p>A preemption is also kept if it waits for evicted pods, on any nodes, and its next cycle would end it. At a queue's limit, for example,
 * the replacement of the first victim would otherwise take the room in the queue while the second victim terminates.
 *
 * <p>A plan is not continued: its remaining victims stay, and no room is held for replacements that do not exist yet.
 */
public final class Takeover {
  static final String NAME = "RoomService";

  private final RoomTracker room;
  private final Handle handle;
  private final Map<String, List<PodInfo>> departedByProfile = new HashMap<>();

  /** A nominated pod, with the pods that terminate on its node and the stand-ins of those that have left resources there. */
  private record Nominee(PodInfo pod, NodeInfo node, List<PodInfo> terminating, List<PodInfo> departed) {
    List<PodInfo> leaving() {
      return Stream.concat(terminating.stream(), departed.stream()).toList();
    }

    RoomRequest.Placement placement() {
      return new RoomRequest.Placement(pod, node.name(), false);
    }
  }

  Takeover(RoomTracker room) {
    this.room = room;
    this.handle = room.handle();
  }

  /**
   * Records the pods that have left resources behind. Call it for each profile before {@link #resume}.
   *
   * @param departedPods returns {@link io.berth.framework.VictimExtensions#departedPods} of the profile for a set of nodes
   */
  public void findDeparted(String profile, Function<Set<String>, List<PodInfo>> departedPods) {
    Set<String> nodes =
        handle.planning().currentSnapshot().nodes().stream().map(NodeInfo::name).collect(Collectors.toCollection(TreeSet::new));
    List<PodInfo> departed = departedPods.apply(nodes);
    departedByProfile.put(profile, departed);
    departed.forEach(
        pod -> room.unreleased().add(pod, room.profileOf(profile), !handle.nominator().nominatedPodsForNode(pod.nodeName()).isEmpty()));
  }

  /** Opens a request for each nominated pod or gang among all pods of the cluster, the highest priority first. */
  public void resume(Collection<PodInfo> pods) {
    room.victims.watchAnew();
    if (!handle.nominator().isEmpty()) {
      byGang(nominees(pods), Nominee::pod).forEach(this::resumeJob);
    }
  }

  /**
   * Ends a plan that has timed out, and keeps the room of those winners that only wait for a release, or for a node that is
   * {@linkplain AwayNodes away}. Otherwise the next plan would move further pods for them. The plan itself cannot wait, because it closes
   * nodes and keeps other plans from running.
   */
  void keepWaiting(Reservation plan, Runnable endPlan) {
    List<RoomRequest.Placement> winners = plan.placements();
    List<PodInfo> victims = plan.request().victims().stream().map(RoomRequest.Victim::pod)
        .filter(pod -> LivePods.latest(handle, pod) == null).toList();
    endPlan.run();
    List<PodInfo> pending = winners.stream().filter(each -> !LivePods.isGoing(handle, each.pod()) && !room.isPlaced(each.pod()))
        .map(each -> each.pod().withNodeName(each.node())).toList();
    for (List<PodInfo> job : byGang(pending, pod -> pod)) {
      List<PodInfo> awaited = isOnAwayNode(job) ? onNodesOf(job, victims) : awaitedForRelease(job);
      if (!awaited.isEmpty()) {
        RoomRequest.Builder request = RoomRequest.builder(NAME, EvictionCause.PREEMPTION).resumed().allOrNothing(job.size() > 1);
        job.forEach(pod -> request.place(pod.withNodeName(""), pod.nodeName()));
        awaited.forEach(request::await);
        room.open(request.build(), RoomTracker.NO_LISTENER, ManagedBy.SERVICE);
      }
    }
  }

  private boolean isOnAwayNode(List<PodInfo> job) {
    return job.stream().anyMatch(pod -> AwayNodes.isAway(handle, AwayNodes.statusOf(handle, pod, List.of())));
  }

  /** Returns the ended pods whose release would let the job start, or none. */
  private List<PodInfo> awaitedForRelease(List<PodInfo> job) {
    List<PodInfo> gone = room.unreleased().includingOverdue();
    Predicate<List<PodInfo>> startsWithout = pods -> StartCheck.wouldStart(handle, job, TrialView.REAL.without(pods)).isSuccess();
    if (startsWithout.test(List.of()) || !startsWithout.test(gone)) {
      return List.of();
    }
    List<PodInfo> near = onNodesOf(job, gone);
    return startsWithout.test(near) ? near : gone;
  }

  private static List<PodInfo> onNodesOf(List<PodInfo> job, List<PodInfo> pods) {
    return pods.stream().filter(other -> job.stream().anyMatch(pod -> pod.nodeName().equals(other.nodeName()))).toList();
  }

  private <T> Collection<List<T>> byGang(List<T> winners, Function<T, PodInfo> podOf) {
    Map<Object, List<T>> jobs = new LinkedHashMap<>();
    for (T winner : winners) {
      PodInfo pod = podOf.apply(winner);
      PodGroupState gang = handle.podGroups().of(pod);
      jobs.computeIfAbsent(gang == null || gang.hasMinimum() ? pod.uid() : gang, key -> new ArrayList<>()).add(winner);
    }
    return jobs.values();
  }

  private void resumeJob(List<Nominee> job) {
    room.queueRules().attemptBegins(job.get(0).pod);
    List<PodInfo> leaving = job.stream().flatMap(nominee -> nominee.leaving().stream()).distinct().toList();
    List<PodInfo> placed = job.stream().map(nominee -> nominee.pod.withNodeName(nominee.node.name())).toList();
    List<PodInfo> awaited = new ArrayList<>(leaving);
    boolean fits = StartCheck.wouldStartAfterLeaving(handle, placed, TrialView.REAL.without(leaving), awaited::add).isSuccess();
    if (!fits && job.size() > 1) { // a device of several nodes may be awaited from a pod that has left any of them
      List<PodInfo> gone = Stream.concat(leaving.stream(), room.unreleased().all().stream()).distinct().toList();
      fits = gone.size() > leaving.size()
          && StartCheck.wouldStartAfterLeaving(handle, placed, TrialView.REAL.without(gone), awaited::add).isSuccess();
      awaited.addAll(gone);
    }
    List<PodInfo> preempted = job.stream().flatMap(this::preemptedFor).distinct().toList();
    List<Nominee> rest = fits && preempted.isEmpty() ? notResumedByPlugins(job, leaving) : job;
    if (rest.isEmpty()) {
      return;
    }
    // The room is held up to the victims' priorities, so the request names only pods that can have been evicted for it.
    List<PodInfo> victims = fits && preempted.isEmpty()
        ? leaving.stream().filter(pod -> Evictor.isEvicted(pod) && !Evictor.isPreempted(pod)).toList()
        : preempted;
    RoomRequest.Builder request = RoomRequest.builder(NAME, EvictionCause.PREEMPTION).resumed().allOrNothing(rest.size() > 1);
    rest.forEach(nominee -> request.place(nominee.pod, nominee.node.name()));
    victims.forEach(victim -> request.evict(victim, ""));
    boolean evictedByService = !victims.isEmpty() && (preempted.isEmpty() || rest.size() > 1);
    boolean gangWaits =
        rest.size() > 1 && awaited.stream().anyMatch(pod -> LivePods.latest(handle, pod) == null || Evictor.isEvicted(pod));
    boolean kept =
        fits && (evictedByService || gangWaits || (awaited.stream().anyMatch(Evictor::isEvicted) && wouldLoseNomination(placed)));
    (kept ? awaited : leaving).stream().distinct().forEach(request::await);
    room.open(request.build(), RoomTracker.NO_LISTENER, kept ? ManagedBy.SERVICE : ManagedBy.POD);
    if (!fits) {
      rest.stream().flatMap(nominee -> Stream.ofNullable(room.slotOf(nominee.pod))).forEach(slot -> slot.isOverbooked = true);
    }
  }

  /** Preemption clears the nomination of a pod whose node is unresolvable, as every node is at a queue's limit. */
  private boolean wouldLoseNomination(List<PodInfo> placed) {
    return StartCheck.wouldStart(handle, placed, TrialView.REAL).code() == Code.UNSCHEDULABLE_AND_UNRESOLVABLE;
  }

  /** Returns the preempted pods on the nominee's node that it could have chosen. */
  private Stream<PodInfo> preemptedFor(Nominee nominee) {
    VictimRules rules = room.victimRules(EvictionCause.PREEMPTION, nominee.pod);
    return nominee.terminating.stream().filter(pod -> Evictor.isEvicted(pod) && Evictor.isPreempted(pod))
        .filter(victim -> rules.rankOf(victim).priority() < rules.rankOf(nominee.pod).priority())
        .filter(victim -> rules.mayEvict(victim, nominee.node) instanceof PreemptionEligibility.Eligible);
  }

  /** Offers the nominees to each plugin in turn, and returns those for which none has opened a request. */
  private List<Nominee> notResumedByPlugins(List<Nominee> job, List<PodInfo> leaving) {
    List<Nominee> rest = new ArrayList<>(job);
    for (PreemptionExtensions plugin : room.pluginsOf(job.get(0).pod)) {
      if (!rest.isEmpty()) {
        List<RoomRequest.Placement> nominees = rest.stream().map(Nominee::placement).toList();
        PluginExceptions.run(plugin.name(), "resumeRequest", () -> plugin.resumeRequest(nominees, leaving));
        rest.removeIf(nominee -> room.reservationOf(nominee.pod) != null);
      }
    }
    return rest;
  }

  private List<Nominee> nominees(Collection<PodInfo> pods) {
    List<PodInfo> nominated = pods.stream().filter(this::isNominee)
        .sorted(Comparator.comparingInt(PodInfo::priority).reversed().thenComparing(room.precedence().nomineeOrder().afterRestart()))
        .toList();
    var snapshot = handle.planning().currentSnapshot();
    return nominated.stream().flatMap(pod -> Stream.ofNullable(snapshot.node(pod.nominatedNodeName())).map(node -> new Nominee(pod, node,
        node.pods().stream().filter(other -> Evictor.isEvicted(other) || room.isLeaving(other)).toList(),
        departedByProfile.getOrDefault(pod.schedulerName(), List.of()).stream()
            .filter(other -> other.nodeName().equals(node.name())).toList())))
        .toList();
  }

  /** A pod that a plugin holds before the queue has no cycle that could end its request. */
  private boolean isNominee(PodInfo pod) {
    if (!pod.nominatedNodeName().equals(handle.nominator().nominatedNode(pod.uid())) || pod.terminating()) {
      return false;
    }
    PodWait wait = handle.podWait(pod.uid());
    return wait != null && !wait.isHeld();
  }
}
