package io.berth.services.internal.room;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.ports.ProfileRule;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules that decide which of the holds in the {@link HeldRoom} apply to a pod. Filter asks them for each node.
 *
 * <p>As upstream, a pod always leaves the room of a nominated pod of equal or higher priority alone. Beyond that, {@link #excludes} is the
 * one order of precedence between a pod and held room. The first rule that applies decides:
 *
 * <ol>
 *   <li>No room is held against a system-critical pod, or against a winner of the same request. A resize holds none: its node counts it.
 *   <li>A search for a reclaim or plan leaves all held room alone. The search of a preemption does so only with that of reclaims and plans.
 *   <li>A preemptor ignores later requests on its node. The winner of a reclaim or plan leaves the room of earlier preemptors alone, and
 *       that of all preemptors on other nodes than its own.
 *   <li>A reclaim or plan holds its room against every other pod.
 *   <li>A preemptor holds its room up to the priority of its victims, so that their replacements do not take it back. If they are of
 *       its queue, it also holds the room against other queues, which could not have preempted them. A borrower does not against an owner,
 *       unless that can reclaim other room within two minutes.
 * </ol>
 *
 * <p>There is one exception to rule 1: the winner of a reclaim or plan leaves the room of its siblings on other nodes alone. And with
 * {@link ProfileRule#PASSES_LATER_PREEMPTORS}, a winner whose own room is free {@linkplain #passes passes} a later preemptor that had to
 * leave it that room. Likewise, a higher priority of another queue ignores rule 5 on its node once its own victims have gone.
 *
 * <p>A plan, which also closes whole nodes, asks {@link #nodeBeforePlan}. A {@link JobRoom} comes after all of these: a search
 * for victims sees it like any cycle, but a pod that has won room on a node keeps it, also if such a hold moves there later. Only the
 * room of a replica goes before a winner without victims, which would otherwise take it if the replica stopped first. Its devices also go
 * before a winner that still awaits those of its victims.
 *
 * <p>For example, preemptor P evicts A from a node, and then a reclaim for R evicts B there. The reclaim's search has counted P (rule 2).
 * When A is gone, P takes its room although B is still there (rule 3): if it waited for B, it would preempt again. A new pod of any
 * priority gets neither room; see {@link #requestsOn}.
 */
public final class RoomPrecedence {
  private final RoomTracker room;
  private final HeldRoom held;
  private final NomineeOrder nomineeOrder;
  private Predicate<List<PodInfo>> planOpensTo = job -> false;

  RoomPrecedence(RoomTracker room, HeldRoom held) {
    this.room = room;
    this.held = held;
    this.nomineeOrder = new NomineeOrder(room);
  }

  /**
   * Returns whether the pod must leave the room of a winner alone.
   *
   * @param searching whether the pod is in the trial of a search for victims
   */
  boolean excludes(OpenReservation.Slot slot, PodInfo pod, boolean searching) {
    OpenReservation.Slot own = room.slotOf(pod);
    if (pod.isSystemCritical() || slot.isResize() || (own != null && own.reservation.equals(slot.reservation))) {
      return false; // rule 1
    }
    if (searching && (!held.view().assumes(Assumption.LOWER_PREEMPTORS_YIELD) || slot.reservation.isExclusive())) {
      return true; // rule 2
    }
    boolean isOnSameNode = own != null && own.placement.node().equals(slot.placement.node());
    if (own != null && goesFirst(own, slot) && isOnSameNode) {
      return false; // rule 3, for a preemptor
    }
    if (own != null && own.reservation.isExclusive() && (goesFirst(slot, own) || !isOnSameNode)) {
      return true; // rule 3, for the winner of a reclaim or plan
    }
    // Rules 4 and 5.
    return slot.reservation.isExclusive() || (held.isRaised(slot) && pod.priority() <= slot.reservation.heldUpTo)
        || (outranksFromOtherQueue(slot, pod) && !(own != null && isOnSameNode && isFree(own)));
  }

  /** A request does not await a victim that hangs, but its room is not free. */
  private boolean isFree(OpenReservation.Slot slot) {
    return !room.isBeingNominated(slot) && slot.reservation.awaited().isEmpty()
        && slot.reservation.leavingFrom(slot).stream().noneMatch(room::isPlaced);
  }

  /**
   * Returns whether only its queue keeps the pod from a preemptor's room. If the pod wins other room on that node, each of the two starts
   * as soon as its own room is free.
   */
  public boolean isHeldOnlyByQueue(PodInfo preemptor, PodInfo pod) {
    OpenReservation.Slot slot = room.slotOf(preemptor);
    return slot != null && pod.priority() > slot.reservation.heldUpTo && outranksFromOtherQueue(slot, pod);
  }

  private static boolean outranksFromOtherQueue(OpenReservation.Slot preemptor, PodInfo pod) {
    return pod.priority() > preemptor.pod().priority() && preemptor.reservation.isClosedToQueueOf(pod);
  }

  /** Returns whether the first slot is that of a preemptor which asked before the other's request. */
  static boolean goesFirst(OpenReservation.Slot preemptor, OpenReservation.Slot other) {
    return !preemptor.reservation.isExclusive() && preemptor.reservation.number < other.reservation.number;
  }

  /**
   * Returns the holds on a node that apply to the pod, for winners that have no node yet and are no victims themselves.
   *
   * <p>A pod that a reclaim or plan excludes is also kept from the room of earlier preemptors on that node, even if it outranks them. In
   * the class's example, a pod that took the room of P would leave P to take that of R, because P ignores the later request.
   *
   * @param searching whether the pod is in a trial
   */
  public List<RoomHold> requestsOn(String node, PodInfo pod, boolean searching) {
    List<RoomHold> here = held.on(node);
    if (here.isEmpty() || held.view().assumes(Assumption.EMPTY_CLUSTER)) {
      return List.of();
    }
    List<RoomHold> applying = new ArrayList<>(here.size());
    for (RoomHold hold : here) {
      if (hold instanceof OpenReservation.Slot slot && waitsBeside(slot, pod) && (searching || !replacesBefore(slot.pod(), pod, node))
          && (keepsOut(slot, pod, searching) || goesBeforeFirmHold(slot, here, pod, searching))) {
        applying.add(slot);
      }
    }
    return Collections.unmodifiableList(applying);
  }

  private boolean waitsBeside(OpenReservation.Slot slot, PodInfo pod) {
    return !slot.isResize() && !slot.pod().uid().equals(pod.uid()) && needsItsRoom(slot.pod());
  }

  /** Returns whether a winner has no node yet, and is no victim itself. Otherwise it needs no room, even in a trial that takes it away. */
  public boolean needsItsRoom(PodInfo winner) {
    return !room.isPlaced(winner) && !room.isVictim(winner);
  }

  private boolean keepsOut(OpenReservation.Slot slot, PodInfo pod, boolean searching) {
    return excludes(slot, pod, searching) || isSiblingsRoom(slot, pod);
  }

  private boolean goesBeforeFirmHold(OpenReservation.Slot preemptor, List<RoomHold> here, PodInfo pod, boolean searching) {
    return here.stream().anyMatch(hold -> hold instanceof OpenReservation.Slot later && later.reservation.isExclusive()
        && goesFirst(preemptor, later) && waitsBeside(later, pod) && keepsOut(later, pod, searching));
  }

  /** Returns whether the slot keeps higher priorities from the room of an earlier preemptor. That ends as soon as its winner is placed. */
  boolean shieldsPreemptor(OpenReservation.Slot slot) {
    return held.isExclusive(slot) && room.slotsOn(slot.placement.node()).stream().anyMatch(other -> goesFirst(other, slot));
  }

  /** Returns whether the same reclaim or plan has won another node for the pod. The sibling may not fit there, so they do not swap. */
  private boolean isSiblingsRoom(OpenReservation.Slot slot, PodInfo pod) {
    OpenReservation.Slot own = room.slotOf(pod);
    return own != null && own.reservation.equals(slot.reservation) && held.isExclusive(slot) && !pod.isSystemCritical()
        && !own.placement.node().equals(slot.placement.node());
  }

  /** Returns the rules among the pods that are nominated to one node. */
  public NomineeOrder nomineeOrder() {
    return nomineeOrder;
  }

  /**
   * Returns the node on which a pod takes its own room although a plan holds the pod back, or {@code null}. The plan's search has left that
   * room alone (rule 2). A reclaim's room would expire while its winner waits, and a preemptor would evict again on another node.
   *
   * @param closedToOthers whether the plan keeps the pod off this node while it may use other nodes
   */
  public @Nullable String nodeBeforePlan(PodInfo pod, Predicate<String> closedToOthers) {
    OpenReservation.Slot own = room.slotOf(pod);
    if (own == null) {
      return null;
    }
    boolean preempts = own.reservation.request().cause() == EvictionCause.PREEMPTION;
    return own.reservation.expires() || (preempts && closedToOthers.test(own.placement.node())) ? own.placement.node() : null;
  }

  /** Sets the function that opens the nodes of the active plan to a job which fits there, wakes the job, and returns whether it has. */
  public void openPlansWith(Predicate<List<PodInfo>> function) {
    planOpensTo = function;
  }

  /** Returns whether the winners of a new request need no victims, because a plan lets them use the unreserved room of its nodes. */
  boolean opensPlanInsteadOf(RoomRequest request) {
    List<PodInfo> job = request.placements().stream().map(RoomRequest.Placement::pod).toList();
    return !request.cause().isPlan() && request.victims().stream().anyMatch(victim -> !victim.pod().terminating())
        && job.stream().allMatch(pod -> pod.nodeName().isEmpty()) && planOpensTo.test(job);
  }

  /** Returns whether the pod may use a job's room in the present search. */
  public JobRoom.Access accessTo(JobRoom job, PodInfo pod) {
    boolean isIgnored = held.view().assumes(Assumption.EMPTY_CLUSTER) || switch (job.rank()) {
      case WAITING_JOB -> held.view().assumes(Assumption.NO_TURNS);
      case REQUEST, MISSING_PODS -> false;
    };
    return isIgnored ? JobRoom.Access.OPEN : job.accessOf(pod);
  }

  /** Returns whether a job's hold keeps the pod out in the present search. */
  boolean isAgainst(JobRoom job, PodInfo pod) {
    JobRoom.Access access = accessTo(job, pod);
    return access == JobRoom.Access.CLOSED || (access == JobRoom.Access.LAST_RESORT && held.view().assumes(Assumption.LAST_RESORT_CLOSED));
  }

  /** Returns the jobs' holds that apply to the pod, on any node but its {@linkplain HeldRoom#ownNode own}. */
  public List<JobRoom> jobsAgainst(PodInfo pod) {
    if (!hasJobsAgainst(pod)) { // the pods of a DaemonSet's rollout are many, and so are their holds
      return List.of();
    }
    List<JobRoom> against = new ArrayList<>(held.jobs());
    against.removeAll(held.samples().select(room.queueRules().ownersOf(pod), job -> !isAgainst(job, pod)));
    if (held.shortcutCheck().isOn()) {
      held.shortcutCheck().expectSame("the holds against pod " + pod.key(), against,
          () -> held.jobs().stream().filter(job -> isAgainst(job, pod)).toList());
    }
    return Collections.unmodifiableList(against);
  }

  /** Returns whether there are any {@link #jobsAgainst} the pod. */
  public boolean hasJobsAgainst(PodInfo pod) {
    return !held.jobs().isEmpty() && anyJob(pod, job -> isAgainst(job, pod));
  }

  private boolean anyJob(PodInfo pod, Predicate<JobRoom> byAccess) {
    boolean found = held.samples().of(room.queueRules().ownersOf(pod)).all().anyMatch(byAccess);
    if (held.shortcutCheck().isOn()) {
      held.shortcutCheck().expectSame("the access of pod " + pod.key() + " to any hold", found,
          () -> held.jobs().stream().anyMatch(byAccess));
    }
    return found;
  }

  /** Returns the jobs' holds on a node that apply to the pod. */
  public List<JobRoom> jobsOn(String node, PodInfo pod) {
    List<JobRoom> here = held.jobs().isEmpty() ? List.of() : held.allOn(node, JobRoom.class);
    return here.isEmpty() ? List.of()
        : here.stream().filter(job -> (!node.equals(held.ownNode(pod)) || appliesOnOwnNode(job, pod)) && isAgainst(job, pod)).toList();
  }

  /**
   * Returns the jobs' holds whose devices the pod must leave alone on its {@linkplain HeldRoom#ownNode own node}. Unlike other room, a
   * replica's devices are also kept from a single preemptor until those of its victims are released.
   */
  public List<JobRoom> jobsWithDevicesOnOwnNode(PodInfo pod) {
    String node = held.ownNode(pod);
    OpenReservation.Slot slot = room.slotOf(pod);
    if (slot == null || !slot.isOfSinglePreemptor() || slot.reservation.awaited().isEmpty()) {
      return jobsOn(node, pod);
    }
    return held.allOn(node, JobRoom.class).stream().filter(job -> job.isForReplicas() && isAgainst(job, pod)).toList();
  }

  /**
   * Returns whether a hold applies to a winner even on its {@linkplain HeldRoom#ownNode own node}. That of a replica does while the
   * winner's devices are chosen, as it did in the search, and until the victims' room is free. Otherwise the winner could take the
   * replica's devices, and leave its victims' to a third pod.
   */
  private boolean appliesOnOwnNode(JobRoom job, PodInfo winner) {
    OpenReservation.Slot slot = job.isForReplicas() ? room.slotOf(winner) : null;
    return slot != null && slot.reservation.managedBy == ManagedBy.SERVICE
        && (!hasVictims(slot.reservation.request()) || room.isBeingNominated(slot) || !slot.reservation.awaited().isEmpty());
  }

  /** A resumed request may name no victims, and await them instead. A takeover keeps a request open only after evictions. */
  private static boolean hasVictims(RoomRequest request) {
    return !request.victims().isEmpty() || request.plugin().equals(Takeover.NAME)
        || (request.isResumed() && request.awaited().stream().anyMatch(Evictor::isEvicted));
  }

  /** Returns whether the pod replaces a replica that has left the node, and need not leave room for this winner there. */
  private boolean replacesBefore(PodInfo winner, PodInfo pod, String node) {
    return !held.jobs().isEmpty()
        && held.allOn(node, JobRoom.class).stream().anyMatch(job -> appliesOnOwnNode(job, winner) && job.isReplacement(pod)
            && job.arrivingOn(node).stream().anyMatch(old -> LivePods.latest(room.handle(), old.pod()) == null));
  }

  /** Returns whether the pod's cycle may ignore a nominee, because it takes the room of its own predecessor, or has waited there first. */
  public boolean passes(PodInfo pod, PodInfo nominee, String node) {
    return replacesBefore(nominee, pod, node) || nomineeOrder.ignores(pod, nominee, node) || hasWonBefore(nominee, pod, node);
  }

  /**
   * The search of a later preemptor has left alone the room of a reclaim (rule 2), and that of another queue's preemptor (rule 5). Once
   * that room is free, its winner need not wait for other victims. If those have gone too, the preemptor counts as usual.
   */
  private boolean hasWonBefore(PodInfo preemptor, PodInfo pod, String node) {
    OpenReservation.Slot own = room.slotOf(pod);
    OpenReservation.Slot later = own == null ? null : room.slotOf(preemptor);
    if (own == null || later == null || !own.placement.node().equals(node) || preemptor.isSystemCritical()
        || !room.rules().has(ProfileRule.PASSES_LATER_PREEMPTORS, pod)) {
      return false;
    }
    RoomRequest request = own.reservation.request();
    boolean wasLeftAlone = own.reservation.isExclusive() ? !request.cause().isPlan() : outranksFromOtherQueue(own, preemptor);
    return wasLeftAlone && !request.isResumed() && !later.reservation.isExclusive() && own.reservation.number < later.reservation.number
        && isFree(own) && !isFree(later);
  }

  /**
   * Returns the nominees that the pod {@link #passes}, and would otherwise leave their room. It must still leave them their devices, or a
   * third pod could take those that come free instead.
   */
  public List<PodInfo> passedBy(PodInfo pod, String node) {
    if (room.slotOf(pod) == null && held.jobs().isEmpty()) {
      return List.of();
    }
    List<PodInfo> nominees = room.handle().nominator().nominatedPodsForNode(node);
    return nominees.isEmpty() ? List.of() : nominees.stream()
        .filter(nominee -> passes(pod, nominee, node) && (nominee.priority() >= pod.priority() || isKeptOutBy(nominee, pod))).toList();
  }

  private boolean isKeptOutBy(PodInfo winner, PodInfo pod) {
    OpenReservation.Slot slot = room.slotOf(winner);
    return slot != null && keepsOut(slot, pod, false);
  }

  /** Returns whether the pod may use some room only as a last resort. Its cycle then searches {@link #withoutLastResort} first. */
  public boolean hasLastResort(PodInfo pod) {
    return !held.jobs().isEmpty() && anyJob(pod, job -> job.accessOf(pod) == JobRoom.Access.LAST_RESORT);
  }

  /** Runs a cycle's search for nodes without the room that is only a last resort. */
  public <T> T withoutLastResort(Supplier<T> search) {
    return held.under(TrialView.REAL.assuming(Assumption.LAST_RESORT_CLOSED), search);
  }

  /** Returns whether any hold may close a topology domain to the pod. */
  public boolean mayCloseDomainsTo(PodInfo pod) {
    boolean holdsDomains = !held.holdingDomains().isEmpty() || !held.jobs().isEmpty();
    boolean hasRules = !held.withRules().isEmpty() || (holdsDomains && pod.hasRequiredAntiAffinity());
    return hasRules && !held.view().assumes(Assumption.EMPTY_CLUSTER);
  }

  /** Returns the winners that may close a topology domain to the pod, oldest first. */
  List<OpenReservation.Slot> winnersClosingDomainsTo(PodInfo pod) {
    return held.holdingDomains().stream().filter(slot -> pod.hasRequiredAntiAffinity() || held.withRules().contains(slot)).toList();
  }

  /** Returns the {@link #jobsAgainst} the pod that may close a topology domain to it, oldest first. */
  List<JobRoom> jobsClosingDomainsTo(PodInfo pod) {
    HoldsByLabel byLabel = held.jobsByLabel();
    return held.jobs().isEmpty() ? List.of() : byLabel.relatedTo(pod, room.queueRules().ownersOf(pod), job -> isAgainst(job, pod));
  }

  /**
   * Returns a value that is equal for pods of one priority that all held room treats alike, provided that none is held for them. It is
   * {@code null} while a topology domain is held, since that depends on a pod's labels.
   */
  public @Nullable Object signatureOf(PodInfo pod) {
    return held.withRules().isEmpty() ? admissionOf(pod) : null;
  }

  /** Returns a value that is equal for pending pods of one priority which the holds of all jobs admit alike, or {@code null}. */
  public @Nullable Object admissionOf(PodInfo pod) {
    HeldRoom.TurnGiver turns = held.turns;
    Object key = turns == null ? "" : turns.admissionKey(pod);
    return key == null || room.keptPlaces.stream().anyMatch(kept -> kept.isFor(pod)) ? null
        : List.of(key, OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet"));
  }
}
