package io.berth.services.internal.room;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NominatingInfo;
import io.berth.framework.NominationLoss;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.EvictionLimits;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.internal.RoomAccess;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.DecisionLog;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.state.StoredState;
import io.berth.services.internal.waiting.Refusals;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The open requests for room of one scheduler, each an {@link OpenReservation}. The engine reports changes of pods and nodes.
 *
 * <p>A request has two entrances. A reclaim, a plan or a gang's preemption calls {@link #open}, which nominates the winners. A single
 * preemptor calls {@link #preempt} inside its cycle, and the result of that cycle nominates it. Both put the winners' room into the
 * {@link HeldRoom}, and evict in a later task.
 */
public final class RoomTracker implements RoomAccess {
  private static final Logger LOG = LoggerFactory.getLogger(RoomService.class);
  private static final Status ONLY_REHEARSED = Status.unschedulable("the request was only rehearsed");
  private static final Status FITS_BESIDE_PLAN = Status.unschedulable("no victims are needed, since a placement plan leaves enough room");
  static final String UNREADABLE_BUDGETS = "not eligible while PodDisruptionBudgets cannot be read.";
  private static final Duration BUDGETS_RETRY = Duration.ofMinutes(1);
  static final RoomListener NO_LISTENER = new RoomListener() {};

  private final Function<String, Handle> profiles;
  private final Predicate<String> placedUids;
  private final Set<OpenReservation> open = new LinkedHashSet<>();
  private final List<RoomListener> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<PodInfo>> podListeners = new ArrayList<>();
  private final LimitCheck limits = new LimitCheck(this);
  private final Preemptors preemptors = new Preemptors();
  private final HeldRoom held = new HeldRoom(this);
  private final RoomPrecedence precedence = new RoomPrecedence(this, held);
  final RoomRetries retries = new RoomRetries(this, held, precedence);
  final ExtendedRoomRules extendedRules = new ExtendedRoomRules(this);
  final LeavingPods victims = new LeavingPods(this::handle);
  final VictimBrake brake;
  final WinnerBrake winnerBrake;
  final List<KeptPlaces> keptPlaces = new ArrayList<>();
  private boolean followsRefusals;
  private final UnreleasedPods unreleased = new UnreleasedPods(this);
  private final Map<String, PodInfo> assumedVictims = new LinkedHashMap<>();
  private final List<RoomRequest> rehearsed = new ArrayList<>();
  private long nextNumber;
  private BooleanSupplier budgetsUnreadable = () -> false;

  /**
   * Creates the service.
   *
   * @param profiles returns a handle of the profile with this scheduler name, or of any profile for another name
   * @param placedUids whether the pod with this UID is assumed or bound
   * @param state keeps the brakes for the next leader
   */
  public RoomTracker(Function<String, Handle> profiles, Predicate<String> placedUids, StoredState state) {
    this.profiles = profiles;
    this.placedUids = placedUids;
    brake = new VictimBrake(this, state);
    winnerBrake = new WinnerBrake(this, state);
    listeners.add(brake);
    listeners.add(new OwnerEvents(this));
  }

  /** Returns the service of the handle's scheduler, and creates one for a handle without an engine. */
  public static RoomTracker of(Handle handle) {
    return handle.shared(RoomTracker.class, () -> new RoomTracker(name -> handle, uid -> false, StoredState.of(handle)));
  }

  /** Returns a handle of any profile. */
  public Handle handle() {
    return profiles.apply("");
  }

  /** Sets the test for whether disruption budgets cannot be read. No eviction begins while it holds, since any pod may be protected. */
  public void suspendEvictionsWhile(BooleanSupplier unreadable) {
    budgetsUnreadable = unreadable;
  }

  boolean lacksBudgets() {
    return budgetsUnreadable.getAsBoolean();
  }

  @Override
  public void onVictimChange(Consumer<PodInfo> callback) {
    victims.onChange = victims.onChange.andThen(callback);
  }

  /**
   * Adds a callback for each change of a pod that the watch shows, and for a pod that becomes or ceases to be a victim, or begins to hang.
   */
  public void onPodChange(Handle plugin, Consumer<PodInfo> callback) {
    onVictimChange(callback);
    victims.onHanging(plugin, callback);
    onWatchedChange(callback);
  }

  void onWatchedChange(Consumer<PodInfo> callback) {
    podListeners.add(callback);
  }

  @Override
  public boolean blocksPreemptor(PodInfo pod, String plugin, boolean inTrial) {
    return preemptors.holdsBack(pod, plugin, inTrial);
  }

  @Override
  public boolean turnAway(PodInfo pod) {
    return preemptors.turnAway(pod);
  }

  /** Returns the store of held room. */
  public HeldRoom held() {
    return held;
  }

  /** Returns the rules that decide which held room applies to a pod. */
  public RoomPrecedence precedence() {
    return precedence;
  }

  /** Returns the record of the pods that are gone and still have resources. */
  public UnreleasedPods unreleased() {
    return unreleased;
  }

  /** Returns whether the brake keeps the pod from evicting. An equal pod of another workload may evict, so the two share no answer. */
  public boolean isStopped(PodInfo pod) {
    return winnerBrake.stops(pod);
  }

  /** Returns whether a terminating pod has overrun its grace period by 30 s, and so counts as staying. */
  public boolean hangs(PodInfo pod) {
    return pod.terminating() && !isLeaving(pod);
  }

  /** Returns a handle of the profile with this scheduler name, or of any profile for another name. */
  public Handle profileOf(String schedulerName) {
    return profiles.apply(schedulerName);
  }

  List<PreemptionExtensions> pluginsOf(PodInfo pod) {
    return profiles.apply(pod.schedulerName()).runner().preemptionExtensions();
  }

  @Override
  public VictimRules victimRules(EvictionCause cause, PodInfo preemptor) {
    return victimRulesAt(Instant.MIN, cause, preemptor);
  }

  @Override
  public VictimRules victimRules(EvictionCause cause, PodInfo preemptor, PreemptionExtensions own) {
    List<PreemptionExtensions> plugins = new ArrayList<>(List.of(own));
    pluginsOf(preemptor).stream().filter(plugin -> !plugin.name().equals(own.name())).forEach(plugins::add);
    return new PluginRules(this, plugins, own.name(), cause, preemptor, Instant.MIN);
  }

  /** Returns the victim rules without the minimum run times that end by the horizon. */
  public VictimRules victimRulesAt(Instant horizon, EvictionCause cause, PodInfo preemptor) {
    return new PluginRules(this, pluginsOf(preemptor), "", cause, preemptor, horizon);
  }

  @Override
  public List<PreemptionEligibility.NotEligible> refusalsToMove(PodInfo pod, NodeInfo node) {
    return PluginRules.refusalsToMove(this, pod, node);
  }

  @Override
  public Opening open(RoomRequest request, RoomListener listener) {
    List<PodInfo> winners = request.placements().stream().filter(each -> !each.standIn()).map(RoomRequest.Placement::pod).toList();
    if (!request.victims().isEmpty() && !winners.isEmpty() && winners.stream().allMatch(this::isStopped)
        && winnerBrake.mayPreempt(winners.get(0)) instanceof PreemptionEligibility.NotEligible stopped) {
      return new Opening.Refused(Status.unschedulable(stopped.reason()), null);
    }
    return protectionIn(request)
        .<Opening>map(why -> new Opening.Refused(Status.unschedulable(why), null))
        .orElseGet(() -> open(request, listener, ManagedBy.of(request)));
  }

  /** Returns why the victim rules protect one of the request's victims from all its winners. */
  public Optional<String> protectionIn(RoomRequest request) {
    return request.victims().stream().flatMap(victim -> PluginRules.protection(this, victim, request).stream()).findFirst();
  }

  Opening open(RoomRequest request, RoomListener listener, ManagedBy managedBy) {
    if (lacksBudgets() && !request.isResumed() && !request.victims().isEmpty()) {
      return new Opening.Refused(Status.unschedulable(UNREADABLE_BUDGETS), null);
    }
    for (RoomRequest.Placement placement : request.placements()) {
      if (isManaged(placement.pod())) {
        return new Opening.Refused(Status.unschedulable("room is already held for pod " + placement.pod().key()), null);
      }
    }
    boolean limited = !request.cause().isPreemption();
    Opening.Refused refused = limited ? limits.refusal(request) : null;
    if (refused != null) {
      return refused;
    }
    if (isRehearsing()) {
      rehearsed.add(request);
      return new Opening.Refused(ONLY_REHEARSED, null);
    }
    if (precedence.opensPlanInsteadOf(request)) {
      return new Opening.Refused(FITS_BESIDE_PLAN, null);
    }
    RoomRequest.Placement first = request.placements().get(0);
    Handle handle = profiles.apply(first.pod().schedulerName());
    long number = numberAfter(request.cause().isPreemption() ? precedence.nomineeOrder().resumedWaitOf(first.pod()) : null, first.node());
    var reservation = new OpenReservation(this, request, listener, handle, managedBy, number);
    Snapshot snapshot = handle.planning().currentSnapshot();
    reservation.futility.noteNeighbours(snapshot);
    if (managedBy == ManagedBy.SERVICE) {
      request.placements().stream().flatMap(placement -> Stream.ofNullable(snapshot.node(placement.node())))
          .flatMap(node -> node.pods().stream()).filter(this::isLeaving).forEach(reservation::alsoAwait);
    }
    request.awaited().forEach(reservation::alsoAwait);
    reservation.slots().forEach(slot -> supersede(slot.pod()));
    reservation.slots().forEach(held::add);
    Status nominated = nominateAll(reservation);
    if (!nominated.isSuccess()) {
      reservation.slots().forEach(held::remove);
      reservation.slots().forEach(slot -> reservation.withdrawNomination(slot.pod()));
      reservation.discard();
      return new Opening.Refused(nominated, null);
    }
    if (limited) {
      limits.opened(reservation);
      brake.watch(reservation);
    }
    start(handle, reservation, () -> {});
    return new Opening.Opened(reservation);
  }

  /** A request that continues an earlier one on the same node keeps its position. */
  private long numberAfter(OpenReservation.@Nullable Slot earlier, String node) {
    return earlier != null && earlier.placement.node().equals(node) ? earlier.reservation.number : nextNumber++;
  }

  /** The highest priority goes first, so that each winner sees the devices that are held for the others. */
  private static Status nominateAll(OpenReservation reservation) {
    return reservation.placements().stream().filter(placement -> !placement.standIn()).map(RoomRequest.Placement::pod)
        .sorted(Comparator.comparingInt(PodInfo::priority).reversed()).map(reservation::nominate)
        .filter(status -> !status.isSuccess()).findFirst().orElse(Status.SUCCESS);
  }

  @Override
  public Status preempt(Handle handle, CycleState state, RoomRequest request) {
    PodInfo pod = request.placements().get(0).pod();
    String node = request.placements().get(0).node();
    List<PodInfo> pods = request.victims().stream().map(RoomRequest.Victim::pod).toList();
    if (isManaged(pod)) {
      return Status.unschedulable("room is already held for the pod");
    }
    if (lacksBudgets() && !pods.isEmpty()) {
      return Status.unschedulable(UNREADABLE_BUDGETS);
    }
    if (isRehearsing()) {
      rehearsed.add(request);
      return ONLY_REHEARSED;
    }
    if (precedence.opensPlanInsteadOf(request)) {
      return FITS_BESIDE_PLAN;
    }
    OpenReservation.Slot earlier = slotOf(pod);
    if (earlier != null && !pods.isEmpty()) {
      earlier.reservation.futility.reportUnlessExcused("it had to evict again");
    }
    if (!pods.isEmpty() && winnerBrake.mayPreempt(pod) instanceof PreemptionEligibility.NotEligible stopped) {
      return Status.unschedulable(stopped.reason());
    }
    if (pod.resizeDeferred()) { // it stays on its node, and is not nominated
      handle.metrics().resizePreemptionVictims(pods.size());
    } else {
      Status status = handle.runner().runNominationExtensionsPrepareNomination(state, pod, node, pods);
      if (!status.isSuccess()) {
        handle.runner().runVictimExtensionsForgetVictims(pod, node, pods); // the plugins that did not fail have recorded the victims
        return status;
      }
      handle.metrics().preemptionVictims(pods.size());
    }
    supersede(pod);
    // The search has ignored later requests on the pod's node, so the pod stays ahead of them.
    var reservation = new OpenReservation(this, request, NO_LISTENER, handle, ManagedBy.POD, numberAfter(earlier, node));
    reservation.futility.noteNeighbours(handle.snapshot());
    reservation.slots().forEach(held::add);
    if (!reservation.run.isOver()) {
      preemptors.begin(handle, reservation);
    }
    start(handle, reservation, () -> clearLowerNominations(handle, pod, node));
    return Status.SUCCESS;
  }

  private void start(Handle handle, OpenReservation reservation, Runnable beforeEvictions) {
    open.add(reservation);
    reservation.placements().forEach(placement -> WaitAllowance.of(handle).endsWait(placement.pod(), handle.timers().now()));
    if (reservation.request().isResumed()) {
      reservation.slots().forEach(reservation::nodeChanged);
    }
    reservation.placements().forEach(placement -> tellKeptPlaces(placement.pod(), false));
    for (PodInfo pod : reservation.leaving()) {
      victims.add(pod, reservation);
      if (pod.terminating()) {
        handle.runner().runVictimExtensionsAssumeVictim(pod);
      }
    }
    DecisionLog.at(Level.INFO, LOG, handle().timers()).log("{}", reservation.request());
    reservation.notify(listener -> listener.opened(reservation));
    reservation.placements().forEach(placement -> reservation.notify(listener -> listener.held(reservation, placement)));
    if (!reservation.run.isOver()) {
      handle.schedulingExecutor().execute(() -> {
        beforeEvictions.run();
        reservation.run.nextWave();
      });
    } else if (!reservation.followsUpstream()) {
      reservation.reviewLater();
    }
  }

  /** Pods of lower priority may no longer fit beside the preemptor: they are tried elsewhere at once, not when the victims are gone. */
  private void clearLowerNominations(Handle handle, PodInfo preemptor, String node) {
    for (PodInfo nominated : handle.nominator().nominatedPodsForNode(node)) {
      if (!isHeldAgainst(nominated, preemptor) && !nominated.uid().equals(preemptor.uid()) && pinnedNode(nominated.uid()) == null) {
        handle.nominator().addNominatedPod(nominated, NominatingInfo.CLEAR);
        handle.writes().patchPodStatus(ObjectRef.of(ResourceKind.PODS, nominated.pod()), new PodStatusPatch(List.of(), ""))
            .whenComplete((outcome, thrown) -> {
              if (thrown != null || !outcome.isDone()) {
                Object cause = thrown == null ? outcome.describe() : thrown;
                LOG.warn("the nomination of pod {} to node {} was not cleared: {}", nominated.key(), node, cause);
              }
            });
      }
    }
  }

  /** A search that runs in a trial must hold and evict nothing, so its valid requests are only noted, and then refused. */
  private boolean isRehearsing() {
    return held.view().assumes(Assumption.HOSTS_SEARCHES);
  }

  /** Returns and forgets the requests of the searches that have run in a trial. */
  public List<RoomRequest> takeRehearsed() {
    List<RoomRequest> requests = List.copyOf(rehearsed);
    rehearsed.clear();
    return requests;
  }

  /** Counts a pod that a rehearsal has removed as a victim, so that its group does not rely on it. */
  public void assumeVictim(PodInfo pod) {
    assumedVictims.put(pod.uid(), pod);
    victims.onChange.accept(pod);
  }

  /** Takes back all calls of {@link #assumeVictim}. */
  public void forgetAssumedVictims() {
    List<PodInfo> pods = List.copyOf(assumedVictims.values());
    assumedVictims.clear();
    pods.forEach(victims.onChange);
  }

  @Override
  public CompletionStage<Optional<Duration>> evict(
      Handle handle, String plugin, PodInfo victim, @Nullable PodInfo preemptor, String message) {
    if (lacksBudgets()) {
      LOG.warn("pod {} is not evicted while PodDisruptionBudgets cannot be read", victim.key());
      return CompletableFuture.completedStage(Optional.of(BUDGETS_RETRY));
    }
    return new Evictor(handle, plugin).delete(victim, preemptor, message, message)
        .exceptionally(thrown -> new Eviction.Refused(thrown.toString(), Duration.ZERO, false))
        .thenApplyAsync(eviction -> {
          if (eviction instanceof Eviction.Refused refused) {
            String purpose = preemptor == null ? "" : " for pod " + preemptor.key();
            LOG.warn("pod {} could not be evicted{}: {}", victim.key(), purpose, refused.message());
            return Optional.of(refused.retryAfter());
          }
          handle.runner().runVictimExtensionsAssumeVictim(victim);
          if (!(eviction instanceof Eviction.AlreadyGone)) {
            notify(listener -> listener.evictedWithoutRequest(victim, preemptor, message));
          }
          return Optional.empty();
        }, handle.schedulingExecutor());
  }

  void supersede(PodInfo pod) {
    OpenReservation.Slot earlier = held.slotOf(pod.uid());
    if (earlier != null) {
      earlier.reservation.futility.excuse(); // a preemptor that evicts again has been counted
      earlier.reservation.release(pod, "pod " + pod.key() + " has made another request");
    }
  }

  void ended(OpenReservation reservation) {
    open.remove(reservation);
    victims.ended(reservation);
    if (reservation.state() == Reservation.State.ABANDONED) {
      DecisionLog.at(Level.INFO, LOG, handle().timers()).log("abandoned, because {}: {}", reservation.reason(), reservation.request());
    }
  }

  void notify(Consumer<RoomListener> call) {
    listeners.forEach(listener -> PluginExceptions.run("", "a RoomListener", () -> call.accept(listener)));
  }

  /** Returns whether the pod is bound or reserved. */
  public boolean isPlaced(PodInfo pod) {
    return placedUids.test(pod.uid());
  }

  /** Returns whether a victim that was taken back before its binding, and so kept its UID, has a node again. */
  boolean isBack(PodInfo pod, OpenReservation reservation) {
    return open.contains(reservation) && isPlaced(pod) && !isVictim(pod);
  }

  /** Returns whether the pod has room that no other search may replace. */
  public boolean isManaged(PodInfo pod) {
    OpenReservation.Slot slot = slotOf(pod);
    return slot != null && slot.reservation.managedBy != ManagedBy.POD;
  }

  /** Returns whether a new leader has found the pod nominated to a node on which the leaving pods free too little for it. */
  public boolean isOverbooked(PodInfo pod) {
    OpenReservation.Slot slot = slotOf(pod);
    return slot != null && slot.isOverbooked;
  }

  /** Returns whether the pod is being nominated for a new request of a search outside its cycle. No pod has been evicted for it yet. */
  public boolean isOpeningFor(PodInfo pod) {
    OpenReservation.Slot slot = slotOf(pod);
    return slot != null && isBeingNominated(slot) && !slot.reservation.request().isResumed();
  }

  /** Returns whether the slot's request, new or resumed, is not open yet. */
  boolean isBeingNominated(OpenReservation.Slot slot) {
    return !open.contains(slot.reservation);
  }

  OpenReservation.@Nullable Slot slotOf(PodInfo pod) {
    return held.slotOf(pod.uid());
  }

  List<OpenReservation.Slot> slotsOn(String node) {
    return held.allOn(node, OpenReservation.Slot.class);
  }

  @Override
  public List<Reservation> reservations() {
    return List.copyOf(open);
  }

  @Override
  public @Nullable Reservation reservationOf(PodInfo pod) {
    OpenReservation.Slot slot = slotOf(pod);
    return slot == null ? null : slot.reservation;
  }

  @Override
  public List<RoomRequest.Placement> placementsOn(String node) {
    return slotsOn(node).stream().map(slot -> slot.arriving().get(0)).toList();
  }

  @Override
  public boolean isVictim(PodInfo pod) {
    return victims.isVictim(pod) || assumedVictims.containsKey(pod.uid());
  }

  /** Returns whether any pod {@linkplain #isVictim is a victim}. */
  public boolean hasVictims() {
    return victims.hasVictims() || !assumedVictims.isEmpty();
  }

  @Override
  public boolean isLeaving(PodInfo pod) {
    return (pod.terminating() || isVictim(pod)) && hangsAt(pod).isAfter(handle().timers().now());
  }

  /** Returns when a pod that overruns its grace period begins to count as staying, or {@link Instant#MAX} if it is not terminating. */
  public Instant hangsAt(PodInfo pod) {
    return victims.hangsAt(pod);
  }

  /** Returns all pods that {@linkplain #isLeaving are leaving} their nodes, in the order in which they began to. */
  public List<PodInfo> leavingPods() {
    return victims.onNodes().filter(this::isLeaving).toList();
  }

  /** Returns the pods that leave or have left the node on which room is held for a winner. */
  public List<PodInfo> leavingFor(PodInfo winner) {
    OpenReservation.Slot slot = slotOf(winner);
    return slot == null ? List.of() : slot.reservation.leavingFrom(slot);
  }

  /** Returns the pods that leave or have left any node for a request. */
  public List<PodInfo> leavingFor(Reservation reservation) {
    return reservation instanceof OpenReservation own ? own.leaving().stream().filter(pod -> !isBack(pod, own)).toList() : List.of();
  }

  /** Returns whether the request awaits no pod any more, so that {@link Reservation#awaited} lists only resources. */
  public boolean hasOnlyDepartedVictims(Reservation reservation) {
    return reservation instanceof OpenReservation own && own.present().findAny().isEmpty();
  }

  @Override
  public boolean isHeldAgainst(PodInfo holder, PodInfo other) {
    OpenReservation.Slot slot = slotOf(holder);
    return !holder.uid().equals(other.uid())
        && (holder.priority() >= other.priority() || (slot != null && precedence.excludes(slot, other, false)));
  }

  @Override
  public void addListener(RoomListener listener) {
    listeners.add(listener);
  }

  /** Returns the node to which the pod stays nominated whatever its cycles or its status say, or {@code null}. */
  public @Nullable String pinnedNode(String podUid) {
    OpenReservation.Slot slot = held.slotOf(podUid);
    return slot != null && slot.pinned ? slot.placement.node() : null;
  }

  /** Reports that the watch has shown a change or the deletion of a pod. */
  public void podChanged(PodInfo pod) {
    noteUnreleased(pod);
    unreleased.otherObjectChanged();
    victims.podChanged(pod);
    podListeners.forEach(listener -> listener.accept(pod));
    tellKeptPlaces(pod, false);
    OpenReservation.Slot slot = slotOf(pod);
    if (slot != null) {
      slot.current = slot.placement.standIn() ? slot.current : requireNonNullElse(LivePods.latest(handle(), pod), slot.current);
      slot.reservation.reviewLater();
    }
  }

  /** Reports that the event handlers of plugins have seen the end of a pod. A custom plugin may know only now what the pod has left. */
  public void removalHandled(PodInfo pod) {
    if (unreleased.hasCustomPlugins()) {
      noteUnreleased(pod);
    }
  }

  private void noteUnreleased(PodInfo pod) {
    if (!pod.nodeName().isEmpty() && LivePods.latest(handle(), pod) == null) {
      // The room of a victim whose winner has started elsewhere is coming free for all. Upstream's preemption does not count on it.
      boolean isSpokenFor = extendedRules.applyTo(pod) ? victims.isAwaited(pod) : isVictim(pod);
      unreleased.add(pod, profileOf(pod.schedulerName()), isSpokenFor);
    }
  }

  /** Lets a gang keep these places after it has lost the node of another. */
  void keepPlaces(Handle profile, OpenReservation lost, List<PodInfo> places, List<PodInfo> leaving) {
    if (!followsRefusals) {
      followsRefusals = true;
      Refusals.of(profile).addListener((pod, refusal) -> tellKeptPlaces(pod, refusal != null));
    }
    KeptPlaces.keep(this, profile, lost, places, leaving);
  }

  private void tellKeptPlaces(PodInfo pod, boolean isAnswer) {
    for (KeptPlaces kept : keptPlaces) {
      if (kept.isFor(pod)) {
        kept.memberChanged(isAnswer);
      }
    }
  }

  /** Reports that a node, or what plugins know about it, has changed. */
  public void nodeChanged(String node) {
    unreleased.otherObjectChanged();
    if (!open.isEmpty() && !handle().planning().isInTrial()) {
      slotsOn(node).forEach(slot -> slot.reservation.nodeChanged(slot));
    }
  }

  /** Reports that this may be so for any node. */
  public void allNodesChanged() {
    unreleased.otherObjectChanged();
    if (!open.isEmpty() && !handle().planning().isInTrial()) {
      held.winners().forEach(slot -> slot.reservation.nodeChanged(slot));
    }
  }

  /** Brings {@link Reservation#isReplaceable} up to date with the nodes. It may run trials. */
  public void judgeNodes(Reservation reservation) {
    if (reservation instanceof OpenReservation own && own.awayNodes.judge(handle().timers().now())) {
      own.reviewLater();
    }
  }

  /** Returns whether a preemptor must wait for its nominated node, which has this status in its cycle, instead of evicting elsewhere. */
  public boolean awaitsReturnOfNode(PodInfo pod, Status status) {
    OpenReservation.Slot slot = slotOf(pod);
    if (slot == null || !slot.reservation.awayNodes.isInDoubt(slot) || !AwayNodes.isAway(handle(), status)
        || handle().planning().isInTrial()) {
      return false;
    }
    slot.reservation.awayNodes.noteAbsence(slot, status, handle().snapshot(), handle().timers().now());
    slot.reservation.reviewLater();
    return slot.reservation.awayNodes.mayReturn();
  }

  /** Ends a request whose room a job with a better right needs. That does not count for the brake. */
  public void revoke(Reservation reservation, String why) {
    var own = (OpenReservation) reservation;
    List<RoomRequest.Placement> nominatedByCycles = own.managedBy == ManagedBy.POD ? own.placements() : List.of();
    own.futility.excuse();
    own.abandon(why);
    for (RoomRequest.Placement preemptor : nominatedByCycles) {
      profileOf(preemptor.pod().schedulerName()).planning().withdraw(preemptor.pod(), preemptor.node(), List.of());
    }
  }

  /** Lets a victim of a plan stay, unless it has been evicted already. */
  public void callOff(Reservation reservation, PodInfo victim) {
    ((OpenReservation) reservation).run.callOff(victim);
  }

  /** Reports that the scheduler has bound a pod. */
  public void bound(PodInfo pod) {
    winnerBrake.started(pod);
  }

  /** Reports that Permit, PreBind or Bind has failed for a pod, other than by the loss of its node or the failure of a sibling. */
  public void bindingFailed(PodInfo pod, String message) {
    if (isVictim(pod) || LivePods.isGoing(handle(), pod)) {
      return;
    }
    String cause = "pod " + pod.name() + " could not be bound: " + message;
    OpenReservation.Slot slot = slotOf(pod);
    if (slot == null) {
      winnerBrake.failedAgain(pod, cause);
    } else if (!slot.reservation.followsUpstream()) {
      slot.failedBindings++;
      slot.bindingFailure = cause;
    }
  }

  /** Reports that a pod has lost its nomination. */
  public void nominationLost(PodInfo pod, NominationLoss loss) {
    OpenReservation.Slot slot = slotOf(pod);
    if (slot != null && loss == NominationLoss.BOUND) {
      slot.wasAssumed = true;
      if (precedence.shieldsPreemptor(slot)) {
        slot.reservation.retryExcluded();
      }
    } else {
      attemptFailed(pod);
    }
  }

  /** Reports that an attempt has left the pod without a node, or without room for its resize. */
  public void attemptFailed(PodInfo pod) {
    tellKeptPlaces(pod, true);
    OpenReservation.Slot slot = slotOf(pod);
    if (slot != null) {
      slot.attempted = true;
      slot.reservation.reviewLater();
    }
  }

  /** Returns whether these limits would allow a request with so many victims now. */
  public boolean allowsEvictions(EvictionLimits configured, int victims) {
    return limits.allows(configured, victims);
  }
}
