package io.berth.framework.disruption.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.internal.TrialView.Assumption;
import io.berth.framework.internal.OwnerReferences;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one store of held room: for the winners of requests, for lost members, and for the jobs whose turn it is. Filter, devices, queues and
 * the solver read it. A hold also covers the topology domains in which another pod could keep its pods off their nodes, by a hard spread
 * constraint or a required anti-affinity. That of a preemptor does so only with the {@link ExtendedRoomRules}.
 *
 * <p>As upstream, a pod always leaves the room of a nominated pod of equal or higher priority alone. Beyond that, {@link #excludes} is the
 * one order of precedence between a pod and held room. The first rule that applies decides:
 *
 * <ol>
 *   <li>No room is held against a system-critical pod, or against a winner of the same request. A resize holds none: its node counts it.
 *   <li>A search for a reclaim or plan leaves all held room alone. The search of a preemption does so only with that of reclaims and plans.
 *   <li>A preemptor ignores later requests on its node, and the winner of a later reclaim or plan leaves the preemptor's room alone.
 *   <li>A reclaim or plan holds its room against every other pod.
 *   <li>A preemptor holds its room up to the priority of its victims, so that their replacements do not take it back.
 * </ol>
 *
 * <p>There is one exception to rule 1: the winner of a reclaim or plan leaves the room of its siblings on other nodes alone.
 *
 * <p>A plan, which also closes whole nodes, asks {@link #nodeBeforePlan}. A {@link JobRoom} comes after all of these: a search
 * for victims sees it like any cycle, but a pod that has won room on a node keeps it, also if such a hold moves there later. Only the
 * room of a replica goes before a winner without victims, which would otherwise take it if the replica stopped first.
 *
 * <p>For example, preemptor P evicts A from a node, and then a reclaim for R evicts B there. The reclaim's search has counted P (rule 2).
 * When A is gone, P takes its room although B is still there (rule 3): if it waited for B, it would preempt again. A new pod of any priority
 * gets neither room; see {@link #requestsOn}.
 */
public final class HeldRoom {
  final RoomTracker room;
  private final Map<String, OpenReservation.Slot> byWinner = new LinkedHashMap<>();
  /** The lists are copied on write, because a query that reads a pod's gang may notice a lost member. */
  private final Map<String, List<RoomHold>> byNode = new HashMap<>();
  private final List<JobRoom> jobs = new CopyOnWriteArrayList<>();
  private final HoldSamples samples = new HoldSamples();
  /** It is kept from its first use on, since many clusters have no rules about other pods. */
  private @Nullable HoldsByLabel byLabel;
  /** The slots of reclaims and plans, oldest first. */
  private final Set<OpenReservation.Slot> exclusive = new LinkedHashSet<>();
  /** The slots of preemptors whose victims have higher priorities than they. */
  private final Set<OpenReservation.Slot> raised = new HashSet<>();
  /** The slots that hold topology domains: the exclusive ones, and those of preemptors with the {@link ExtendedRoomRules}. */
  private final Set<OpenReservation.Slot> holdingDomains = new LinkedHashSet<>();
  /** The holds whose own pods close topology domains. */
  private final Set<RoomHold> withRules = new LinkedHashSet<>();
  private Function<PodInfo, List<AllocationResult>> deviceReader = pod -> List.of();
  private Function<PodInfo, List<String>> ownerReader = pod -> List.of();
  private BiConsumer<RoomHold, Boolean> onChange = (hold, inForce) -> {};
  private Consumer<RoomHold> onGivenUp = hold -> {};
  private @Nullable TurnGiver turns;
  private Predicate<List<PodInfo>> planOpensTo = job -> false;
  private TrialView view = TrialView.REAL;
  private final ShortcutCheck shortcutCheck = new ShortcutCheck();

  /** The plugin that holds room for waiting jobs. */
  public interface TurnGiver {
    /** Chooses the holds before the first cycle of a scheduler. */
    void takeOver();

    /** Returns everything of a pod that decides whether a present or future hold admits it, or {@code null} if that is unique. */
    @Nullable Object admissionKey(PodInfo pod);

    /** Returns the node on which the pod has waited for the room of its predecessor, or the empty string. */
    String awaitedNode(PodInfo pod);
  }

  HeldRoom(RoomTracker room) {
    this.room = room;
  }

  /** Returns the store of the handle's scheduler. */
  public static HeldRoom of(Handle handle) {
    return RoomTracker.of(handle).held();
  }

  /** Adds a callback for each hold that begins, changes or ends, and whether it is in force afterwards. */
  public void onChange(BiConsumer<RoomHold, Boolean> callback) {
    onChange = onChange.andThen(callback);
  }

  /** Adds a callback for each hold that ends unused. No event of the cluster shows that a search may now count on its room. */
  public void onGivenUp(Consumer<RoomHold> callback) {
    onGivenUp = onGivenUp.andThen(callback);
  }

  void givenUp(RoomHold hold) {
    onGivenUp.accept(hold);
  }

  /** Returns whether no room is held. */
  public boolean isEmpty() {
    return byNode.isEmpty();
  }

  public void setTurnGiver(TurnGiver plugin) {
    turns = plugin;
  }

  public Optional<TurnGiver> turnGiver() {
    return Optional.ofNullable(turns);
  }

  /** Sets the function that returns the devices of a placed pod, in a trial or in the cluster. */
  public void readDevicesWith(Function<PodInfo, List<AllocationResult>> reader) {
    deviceReader = reader;
  }

  /** Returns the devices of these placed pods by node, in a trial or in the cluster. A claim that they share counts once. */
  public Map<String, List<AllocationResult>> devicesOf(List<PodInfo> placed) {
    Map<String, List<AllocationResult>> devices = new TreeMap<>();
    Set<AllocationResult> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    placed.forEach(pod -> deviceReader.apply(pod).stream().filter(seen::add)
        .forEach(allocation -> devices.computeIfAbsent(pod.nodeName(), node -> new ArrayList<>()).add(allocation)));
    return devices;
  }

  public void readOwnersWith(Function<PodInfo, List<String>> reader) {
    ownerReader = reader;
  }

  /** Returns the names by which the pod may belong to the owners in a {@link JobRoom.Audience}. */
  public List<String> ownersOf(PodInfo pod) {
    return ownerReader.apply(pod);
  }

  /** Returns the node on which the pod has won room, or the empty string. */
  public String ownNode(PodInfo pod) {
    OpenReservation.Slot slot = room.slotOf(pod);
    return slot != null ? slot.placement.node() : requireNonNullElse(room.handle().nominator().nominatedNode(pod.uid()), "");
  }

  /** Puts a job's hold in force, in the place of its earlier one if there is any. */
  public void put(@Nullable JobRoom earlier, JobRoom hold) {
    if (earlier != null) {
      remove(earlier);
    }
    add(hold);
    room.notify(listener -> listener.holdChosen(hold.view()));
  }

  /** As {@link #put}, but the caller must call {@link #retryKeptOut} soon. That way, several changes share one retry. */
  public void putWithoutRetry(JobRoom earlier, JobRoom hold) {
    hold.keptOut.putAll(earlier.keptOut);
    hold.closedNodes.addAll(earlier.closedNodes);
    earlier.keptOut.clear();
    put(earlier, hold);
  }

  /** Changes a job's room in its queues, and retries the pods that the hold no longer keeps out. */
  public void amend(JobRoom hold, JobRoom.InQueues inQueues) {
    hold.inQueues = inQueues;
    if (hold.keptOut.values().stream().anyMatch(pod -> !isAgainst(hold, pod))) {
      retryKeptOut(hold);
    }
    onChange.accept(hold, true);
  }

  /** Ends a job's hold. */
  public void end(JobRoom hold, String reason) {
    remove(hold);
    room.notify(listener -> listener.holdEnded(hold.view(), reason));
    announceOtherHoldOfJob(hold);
    if (hold.arriving().stream().map(RoomRequest.Placement::pod).noneMatch(pod -> room.isPlaced(pod) || slotOf(pod.uid()) != null)) {
      givenUp(hold);
    }
  }

  /** Listeners know one hold for each job, but a gang may have its turn beside its {@link KeptPlaces}. */
  private void announceOtherHoldOfJob(JobRoom ended) {
    if (ended.isKeptAfterLoss || !room.keptPlaces.isEmpty()) {
      jobs.stream().filter(other -> other.isKeptAfterLoss != ended.isKeptAfterLoss && other.view().job().equals(ended.view().job()))
          .forEach(other -> room.notify(listener -> listener.holdChosen(other.view())));
    }
  }

  void add(RoomHold hold) {
    nodesOf(hold).forEach(node -> byNode.computeIfAbsent(node, unused -> new CopyOnWriteArrayList<>()).add(hold));
    if (hold instanceof JobRoom job) {
      jobs.add(job);
      samples.add(job);
      if (byLabel != null) {
        byLabel.add(job);
      }
    } else if (hold instanceof OpenReservation.Slot slot) {
      byWinner.put(slot.pod().uid(), slot);
      if (slot.reservation.isExclusive() && !slot.isResize()) {
        exclusive.add(slot);
      } else if (slot.reservation.heldUpTo > slot.pod().priority()) {
        raised.add(slot);
      }
      if (exclusive.contains(slot) || (!slot.isResize() && room.extendedRules.applyTo(slot.pod()))) {
        holdingDomains.add(slot);
      }
    }
    if ((hold instanceof JobRoom || holdingDomains.contains(hold)) && HeldDomains.hasRules(hold)) {
      withRules.add(hold);
    }
    onChange.accept(hold, true);
  }

  void remove(RoomHold hold) {
    nodesOf(hold).forEach(node -> byNode.computeIfPresent(node, (key, all) -> all.remove(hold) && all.isEmpty() ? null : all));
    withRules.remove(hold);
    if (hold instanceof JobRoom job) {
      jobs.remove(job);
      samples.remove(job);
      if (byLabel != null) {
        byLabel.remove(job);
      }
      retryKeptOut(job);
    } else if (hold instanceof OpenReservation.Slot slot) {
      byWinner.remove(slot.pod().uid(), slot);
      exclusive.remove(slot);
      holdingDomains.remove(slot);
      raised.remove(slot);
    }
    onChange.accept(hold, false);
  }

  /** Retries the pods that a hold has kept out. One whose pods have rules about other pods also closes topology domains. */
  public void retryKeptOut(JobRoom job) {
    if (HeldDomains.hasRules(job)) {
      room.retry(job.keptOut);
    } else {
      room.retryOn(job.closedNodes, job.keptOut);
    }
  }

  private static Stream<String> nodesOf(RoomHold hold) {
    return hold.arriving().stream().map(RoomRequest.Placement::node).distinct();
  }

  OpenReservation.@Nullable Slot slotOf(String uid) {
    return byWinner.get(uid);
  }

  /** Returns the slots of all requests, oldest first. */
  Stream<OpenReservation.Slot> winners() {
    return byWinner.values().stream();
  }

  public <H extends RoomHold> List<H> allOn(String node, Class<H> type) {
    List<RoomHold> holds = byNode.get(node);
    return holds == null ? List.of() : holds.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** Returns the jobs' holds that apply to the pod, on any node but its {@linkplain #ownNode own}. */
  public List<JobRoom> jobsAgainst(PodInfo pod) {
    if (jobs.isEmpty()) {
      return List.of();
    }
    List<JobRoom> against = new ArrayList<>(jobs);
    against.removeAll(samples.select(ownersOf(pod), job -> !isAgainst(job, pod)));
    if (shortcutCheck.isOn()) {
      shortcutCheck.expectSame("the holds against pod " + pod.key(), against,
          () -> jobs.stream().filter(job -> isAgainst(job, pod)).toList());
    }
    return against;
  }

  /** Returns whether there are any {@link #jobsAgainst} the pod. */
  public boolean hasJobsAgainst(PodInfo pod) {
    return !jobs.isEmpty() && anyJob(pod, job -> isAgainst(job, pod));
  }

  private boolean anyJob(PodInfo pod, Predicate<JobRoom> byAccess) {
    boolean found = samples.of(ownersOf(pod)).all().anyMatch(byAccess);
    if (shortcutCheck.isOn()) {
      shortcutCheck.expectSame("the access of pod " + pod.key() + " to any hold", found, () -> jobs.stream().anyMatch(byAccess));
    }
    return found;
  }

  /** Returns the jobs' holds on a node that apply to the pod. */
  public List<JobRoom> jobsOn(String node, PodInfo pod) {
    List<JobRoom> here = jobs.isEmpty() ? List.of() : allOn(node, JobRoom.class);
    return here.isEmpty() ? List.of()
        : here.stream().filter(job -> (!node.equals(ownNode(pod)) || appliesOnOwnNode(job, pod)) && isAgainst(job, pod)).toList();
  }

  /**
   * Returns whether a hold applies to a winner even on its {@linkplain #ownNode own node}. That of a replica does while the winner's devices
   * are chosen, as it did in the search, and until the victims' room is free. Otherwise the winner could take the replica's devices, and
   * leave its victims' to a third pod.
   */
  public boolean appliesOnOwnNode(JobRoom job, PodInfo winner) {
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
  public boolean replacesBefore(PodInfo winner, PodInfo pod, String node) {
    return !jobs.isEmpty() && allOn(node, JobRoom.class).stream().anyMatch(job -> appliesOnOwnNode(job, winner) && job.isReplacement(pod)
        && job.arrivingOn(node).stream().anyMatch(old -> RoomTracker.latest(room.handle(), old.pod()) == null));
  }

  public NomineeOrder nomineeOrder() {
    return room.nomineeOrder;
  }

  /** Returns whether the pod may use a job's room in the present search. */
  public JobRoom.Access accessTo(JobRoom job, PodInfo pod) {
    boolean isIgnored = view.assumes(Assumption.EMPTY_CLUSTER) || (view.assumes(Assumption.NO_TURNS) && job.kind() == RoomHold.Kind.TURN);
    return isIgnored ? JobRoom.Access.OPEN : job.accessOf(pod);
  }

  /** Returns the view in which the holds are read just now. */
  public TrialView view() {
    return view;
  }

  public ShortcutCheck shortcutCheck() {
    return shortcutCheck;
  }

  /** Runs the engine's trial or search for nodes in a view. Plugins call {@link TrialView#trial} instead. */
  public <T> T under(TrialView inner, Supplier<T> search) {
    TrialView outer = view;
    view = inner.within(outer);
    try {
      return search.get();
    } finally {
      view = outer;
    }
  }

  /** Has a pod retried when one of these {@link #jobsAgainst} it ends. They are closed to it, unless the view closes a last resort. */
  public void retryAfterJobs(List<JobRoom> against, PodInfo pod) {
    if (view.assumes(Assumption.LAST_RESORT_CLOSED)) {
      against.forEach(job -> job.retryLater(pod));
    } else {
      against.forEach(job -> job.keptOut.putIfAbsent(pod.uid(), pod));
    }
  }

  /** Has a pod retried when room is no longer held for a winner. */
  public void retryAfter(PodInfo winner, PodInfo pod) {
    Optional.ofNullable(room.slotOf(winner)).ifPresent(slot -> slot.retryLater(pod));
  }

  /**
   * Has a pod retried when a plan or a lower priority no longer holds room against it, for a search that has failed without a trial. The lost
   * nomination of any other winner wakes the pod by itself.
   */
  public void retryAfterFirmHolds(PodInfo pod) {
    Stream.concat(exclusive.stream(), raised.stream())
        .filter(slot -> slot.reservation.managedBy == ManagedBy.PLUGIN || slot.pod().priority() < pod.priority())
        .filter(slot -> excludes(slot, pod, false))
        .forEach(slot -> slot.retryLater(pod));
  }

  private boolean isAgainst(JobRoom job, PodInfo pod) {
    JobRoom.Access access = accessTo(job, pod);
    return access == JobRoom.Access.CLOSED || (access == JobRoom.Access.LAST_RESORT && view.assumes(Assumption.LAST_RESORT_CLOSED));
  }

  /** Returns whether the pod may use some room only as a last resort. Its cycle then searches {@link #withoutLastResort} first. */
  public boolean hasLastResort(PodInfo pod) {
    return !jobs.isEmpty() && anyJob(pod, job -> job.accessOf(pod) == JobRoom.Access.LAST_RESORT);
  }

  /** Returns whether a hold has kept out a member of a job, and would admit it now. The first such member stands for the others. */
  public boolean hasOpenedTo(List<PodInfo> members) {
    for (JobRoom job : jobs) {
      for (PodInfo member : members) {
        if (job.keptOut.containsKey(member.uid())) {
          if (job.accessOf(member) != JobRoom.Access.CLOSED) {
            return true;
          }
          break;
        }
      }
    }
    return false;
  }

  /** Runs a cycle's search for nodes with that room closed. */
  public <T> T withoutLastResort(Supplier<T> search) {
    return under(TrialView.REAL.assuming(Assumption.LAST_RESORT_CLOSED), search);
  }

  /** Returns whether a reclaim or plan holds room on the node. */
  public boolean isExclusiveOn(String node) {
    for (RoomHold hold : exclusive.isEmpty() ? List.<RoomHold>of() : byNode.getOrDefault(node, List.of())) {
      if (hold instanceof OpenReservation.Slot slot && slot.reservation.isExclusive()) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether any request holds more than its nominations do. */
  public boolean exceedsNominations() {
    return !exclusive.isEmpty() || !raised.isEmpty() || !withRules.isEmpty();
  }

  /**
   * Returns whether the pod must leave the room of a winner alone.
   *
   * @param searching whether the pod is in the trial of a search for victims
   */
  boolean excludes(OpenReservation.Slot slot, PodInfo pod, boolean searching) {
    OpenReservation.Slot own = room.slotOf(pod);
    if (pod.isSystemCritical() || slot.isResize() || (own != null && own.reservation.equals(slot.reservation))) {
      return false;
    }
    if (searching && (!view.assumes(Assumption.LOWER_PREEMPTORS_YIELD) || slot.reservation.isExclusive())) {
      return true;
    }
    if (own != null && goesFirst(own, slot) && own.placement.node().equals(slot.placement.node())) {
      return false;
    }
    if (own != null && goesFirst(slot, own) && own.reservation.isExclusive()) {
      return true;
    }
    return slot.reservation.isExclusive() || (raised.contains(slot) && pod.priority() <= slot.reservation.heldUpTo);
  }

  /** Returns whether the first slot is that of a preemptor which asked before the other's request. */
  static boolean goesFirst(OpenReservation.Slot preemptor, OpenReservation.Slot other) {
    return !preemptor.reservation.isExclusive() && preemptor.reservation.number < other.reservation.number;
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

  /**
   * Returns the holds on a node that apply to the pod, for winners that have no node yet and are no victims themselves.
   *
   * <p>A pod that a reclaim or plan excludes is also kept from the room of earlier preemptors on that node, even if it outranks them. In the
   * class's example, a pod that took the room of P would leave P to take that of R, because P ignores the later request.
   *
   * @param searching whether the pod is in a trial
   */
  public List<RoomHold> requestsOn(String node, PodInfo pod, boolean searching) {
    List<RoomHold> here = byNode.get(node);
    if (here == null || view.assumes(Assumption.EMPTY_CLUSTER)) {
      return List.of();
    }
    List<RoomHold> applying = new ArrayList<>(here.size());
    for (RoomHold hold : here) {
      if (hold instanceof OpenReservation.Slot slot && waitsBeside(slot, pod) && (searching || !replacesBefore(slot.pod(), pod, node))
          && (keepsOut(slot, pod, searching) || goesBeforeFirmHold(slot, here, pod, searching))) {
        applying.add(slot);
      }
    }
    return applying;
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
    return exclusive.contains(slot) && room.slotsOn(slot.placement.node()).stream().anyMatch(other -> goesFirst(other, slot));
  }

  /** Returns whether the same reclaim or plan has won another node for the pod. The sibling may not fit there, so they do not swap. */
  private boolean isSiblingsRoom(OpenReservation.Slot slot, PodInfo pod) {
    OpenReservation.Slot own = room.slotOf(pod);
    return own != null && own.reservation.equals(slot.reservation) && exclusive.contains(slot) && !pod.isSystemCritical()
        && !own.placement.node().equals(slot.placement.node());
  }

  /** Returns whether any hold may close a topology domain to the pod. */
  public boolean mayCloseDomainsTo(PodInfo pod) {
    boolean hasRules = !withRules.isEmpty() || (pod.hasRequiredAntiAffinity() && !(holdingDomains.isEmpty() && jobs.isEmpty()));
    return hasRules && !view.assumes(Assumption.EMPTY_CLUSTER);
  }

  /** Returns those of the winners, oldest first. */
  List<OpenReservation.Slot> winnersClosingDomainsTo(PodInfo pod) {
    return holdingDomains.stream().filter(slot -> pod.hasRequiredAntiAffinity() || withRules.contains(slot)).toList();
  }

  /** Returns those of the {@link #jobsAgainst} the pod, oldest first. */
  List<JobRoom> jobsClosingDomainsTo(PodInfo pod) {
    if (byLabel == null) {
      byLabel = new HoldsByLabel();
      jobs.forEach(byLabel::add);
    }
    return jobs.isEmpty() ? List.of() : byLabel.relatedTo(pod, ownersOf(pod), job -> isAgainst(job, pod));
  }

  /**
   * Returns a value that is equal for pods of one priority that all held room treats alike, provided that none is held for them. It is
   * {@code null} while a topology domain is held, since that depends on a pod's labels.
   */
  public @Nullable Object signatureOf(PodInfo pod) {
    return withRules.isEmpty() ? admissionOf(pod) : null;
  }

  /** Returns a value that is equal for pending pods of one priority which the holds of all jobs admit alike, or {@code null}. */
  public @Nullable Object admissionOf(PodInfo pod) {
    Object key = turns == null ? "" : turns.admissionKey(pod);
    return key == null || room.keptPlaces.stream().anyMatch(kept -> kept.isFor(pod)) ? null
        : List.of(key, OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet"));
  }
}
