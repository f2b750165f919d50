package io.berth.scheduler.internal.queue;

import io.berth.framework.FeatureGates;
import io.berth.framework.NominatingInfo;
import io.berth.framework.NominationLoss;
import io.berth.framework.PodActivator;
import io.berth.framework.QueueOrder;
import io.berth.framework.Timers;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.PodVersions;
import io.berth.services.internal.ports.PodAges;
import io.berth.services.internal.ports.WakeUpRule;
import io.berth.services.internal.room.AwaitedEvents;
import io.berth.services.internal.room.ShortcutCheck;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pods that wait for a node. A pod that the queue knows is in exactly one place: in the <em>active</em> queue, whose head is popped
 * next; in <em>backoff</em>, until its time is up or until nobody else waits; in the <em>unschedulable</em> pool, until an event
 * helps, a gate opens, or it has been there for too long; or <em>in flight</em>, from {@link #pop()} until {@link #done} or
 * {@link #addUnschedulableIfNotPresent}. What happens while a pod is in flight is remembered for it.
 * On request, an event in a long queue wakes only the first of equal pods; see {@link EquivalenceClasses}. Such a queue also limits its
 * periodic retries by a {@link RetryAllowance}.
 *
 * <p>A bound pod with a deferred resize takes the same way, unseen by the observer and by the gauges of pending pods.
 *
 * <p>Time passes by itself: a timer is set for the instant at which the next pod is due, and none when none is.
 *
 * <p>Thread-safety: owned by the scheduler's own thread; there are no locks. Plugins that are called from here may call back.
 *
 * <p>Source: pkg/scheduler/backend/queue/scheduling_queue.go and active_queue.go, v1.38.0-rc.0. A pod group has no entry of its own.
 */
public final class SchedulingQueue implements PodActivator, QueueOrder {
  private static final Logger LOG = LoggerFactory.getLogger(SchedulingQueue.class);

  private final Timers timers;
  private final boolean popFromBackoff;
  private final boolean preHints;
  private final HintMap hints;
  private final HintRunner hintRunner;
  private final Nominator nominator;
  private final QueueMetrics metrics;
  private final Places places;
  private final QueueContents view;
  private final WakeUp backoffEnds;
  private final WakeUp stayEnds;
  private final RetryAllowance allowance = new RetryAllowance();
  private @Nullable PodAges ages;
  private @Nullable AwaitedEvents awaited;
  /** True if the attempt of the last popped pod is {@linkplain QueuedPod#extraAttempt extra}; those of its siblings then are too. */
  private boolean headIsExtra;
  private boolean closed;

  /** Makes an empty queue. */
  public SchedulingQueue(QueueSettings settings) {
    timers = settings.timers();
    popFromBackoff = settings.gates().enabled(FeatureGates.SCHEDULER_POP_FROM_BACKOFF_Q);
    preHints = settings.gates().enabled(FeatureGates.SCHEDULER_PRE_QUEUEING_HINTS);
    hints = settings.hints();
    hintRunner = new HintRunner(hints, timers, settings.metrics());
    nominator = settings.nominator();
    metrics = new QueueMetrics(settings.metrics());
    places = new Places(settings, metrics, hintRunner, popFromBackoff);
    view = new QueueContents(places, nominator);
    backoffEnds = new WakeUp(timers, settings.executor(), this::flushBackoffCompleted);
    stayEnds = new WakeUp(timers, settings.executor(), this::flushUnschedulableLeftover);
  }

  /** The nominations; the queue tells it of pods that come, change and go. */
  public Nominator nominator() {
    return nominator;
  }

  /** Where each pod is. */
  public QueueContents view() {
    return view;
  }

  /**
   * A pod is new. It goes to the active queue, or to the pool when it is gated. A pod that is queued already has its object replaced;
   * one that is in flight is left alone.
   */
  public void add(PodInfo pod) {
    QueuedPod present = places.known.find(pod.uid());
    if (present != null) {
      nominator.updateNominatedPod(present.pod(), pod);
      places.refresh(present, pod);
    } else if (places.inFlight.contains(pod.uid())) {
      places.inFlight.markGone(pod.uid(), false);
      setNextResize(pod.uid(), pod);
    } else {
      nominator.addNominatedPod(pod, NominatingInfo.NOOP);
      QueuedPod fresh = new QueuedPod(pod, timers.now());
      fresh.role = pod.resizeDeferred() ? new Role.Resize(places.resizeCounts) : Role.SINGLE;
      if (ages != null) {
        ages.queued(pod);
        fresh.keepPlace(ages.of(pod));
      }
      places.remember(fresh);
      places.moveToActive(fresh, (fresh.isResize() ? QueueEvents.ASSIGNED_POD_RESIZE : QueueEvents.UNSCHEDULED_POD_ADD).label(), false);
    }
    settle();
  }

  /** Runs PreEnqueue again for the pods in the active queue. */
  public void recheckGates() {
    places.recheckActive(QueueEvents.UNSCHEDULED_POD_ADD.label());
    settle();
  }

  /**
   * A waiting pod has changed. In flight, the change is remembered. In the pool, its hints decide. A pod that is nowhere is
   * added; so is one whose UID is not the old one's, after that is deleted.
   *
   * @param events what the change means, each of the resource TargetPod
   */
  public void update(PodInfo oldPod, PodInfo newPod, List<ClusterEvent<PodInfo>> events) {
    if (!oldPod.uid().equals(newPod.uid())) {
      delete(oldPod, NominationLoss.DELETED);
      add(newPod);
      return;
    }
    if (places.inFlight.contains(newPod.uid())) {
      events.stream().filter(this::isOfInterest).forEach(event -> places.inFlight.record(event, oldPod, newPod));
      setNextResize(newPod.uid(), newPod);
      settle();
      return;
    }
    QueuedPod pod = places.known.find(newPod.uid());
    if (pod == null) {
      add(newPod);
      return;
    }
    places.refresh(pod, newPod);
    nominator.updateNominatedPod(oldPod, newPod);
    if (places.pool.contains(pod)) {
      requeueByStrongestHint(pod, oldPod, events);
      events.forEach(event -> wakeRefusedSearches(new RoomOffers.Change(event, oldPod, newPod, null), pod));
    }
    settle();
  }

  private void requeueByStrongestHint(QueuedPod pod, PodInfo oldPod, List<ClusterEvent<PodInfo>> events) {
    QueueingStrategy strongest = QueueingStrategy.SKIP;
    String label = "";
    for (int i = 0; i < events.size() && strongest != QueueingStrategy.IMMEDIATELY; i++) {
      QueueingStrategy strategy = hintRunner.worthRequeuing(pod, events.get(i), oldPod, pod.pod(), Narrowing.NONE);
      if (strategy.compareTo(strongest) > 0) {
        strongest = strategy;
        label = events.get(i).label();
      }
    }
    if (places.pool.contains(pod)) { // a hint may have activated it
      places.requeue(pod, strongest, label);
    }
  }

  private void setNextResize(String uid, @Nullable PodInfo latest) {
    QueuedPod flying = places.inFlight.find(uid);
    if (flying != null) {
      flying.nextResize = latest != null && latest.resizeDeferred() ? latest : null;
    }
  }

  /**
   * A pod is gone, or has a node that another scheduler gave it. In flight, its attempt goes on but the pod does not come back.
   *
   * @param why what its nomination, if it has one, is lost for
   */
  public void delete(PodInfo pod, NominationLoss why) {
    nominator.deleteNominatedPodIfExists(pod, why);
    places.inFlight.markGone(pod.uid(), true);
    setNextResize(pod.uid(), null);
    if (ages != null) {
      ages.dequeued(pod);
    }
    QueuedPod present = places.known.find(pod.uid());
    if (present != null) {
      places.forget(present);
    }
    settle();
  }

  /** Returns whether {@link #pop()} may give a pod. */
  public boolean hasReadyPod() {
    return !places.active.isEmpty() || places.offers.hasLines() || (popFromBackoff && places.backoff.hasRejected());
  }

  /**
   * Takes the head of the active queue, or of the backoff queue when the former is empty, and begins its attempt. Pods that failed
   * with an error are never taken out of their backoff.
   *
   * @return {@code null} when no pod is ready
   */
  public @Nullable QueuedPod pop() {
    QueuedPod pod = places.poll();
    while (pod != null && places.restAgainIfInVain(pod)) {
      settle();
      pod = places.poll();
    }
    if (pod != null) {
      metrics.unblocked(pod);
      headIsExtra = pod.extraAttempt;
      beginAttempt(pod);
    } else if (places.offers.isInUse()) {
      settle(); // a pulled pod may have been gated, or be in its backoff
    }
    return pod;
  }

  private void beginAttempt(QueuedPod pod) {
    pod.setPlace(QueuePlace.IN_FLIGHT);
    pod.nextResize = null;
    pod.startAttempt();
    allowance.attemptBegins();
    places.inFlight.begin(pod);
    places.classes.popped(pod);
    places.offers.attemptBegins(pod);
    settle();
  }

  /** Must be called after each cycle, before the next pop. Wakes the pods whose turn comes after those that the cycle has placed. */
  public void cycleEnded() {
    if (places.classes.cycleEnded()) {
      settle();
    }
  }

  /** Lets equal pods form {@link EquivalenceClasses} while at least so many pods are queued. */
  public void formClassesFrom(int queuedPods) {
    places.classes.useFrom(queuedPods);
  }

  /** Sets the rule by which {@link RoomOffers} pulls pods, and the callback for each pod that it passes over. */
  public void judgeDeparturesBy(WakeUpRule rule, Runnable onSpared) {
    places.offers.judgeBy(rule, onSpared);
  }

  /** Returns whether a signature is of use even if no other pod can have the same. */
  public boolean wantsUniqueSignatures() {
    return places.offers.isInUse();
  }

  /** Returns whether a failed attempt should come with a signature. */
  public boolean wantsSignatures() {
    return places.classes.areInUse();
  }

  /** Has pods of equal priority ordered by their age instead of their last attempt. Call it before the first pod is added. */
  public void orderByAge(PodAges source) {
    ages = source;
  }

  /** Reorders pending pods that have inherited an age after they were queued. */
  public void agesChanged(List<PodInfo> pods) {
    PodAges source = ages;
    if (source != null) {
      for (PodInfo pod : pods) {
        Optional.ofNullable(places.known.find(pod.uid())).ifPresent(queued -> queued.keepPlace(source.of(pod)));
      }
      keysChanged(pods.stream().map(PodInfo::uid).toList());
    }
  }

  /** Sets the function that tells the members of pod groups from single pods. It is asked whenever a pod becomes active or backs off. */
  public void classifyBy(Function<PodInfo, Role> roles) {
    places.classifyBy(roles);
  }

  /** Sets a callback that hears, at each check of a pod, whether a plugin blocks it for a reason of its own, such as a scheduling gate. */
  public void reportGatesTo(BiConsumer<PodInfo, Boolean> callback) {
    places.gatekeeper.reportGatesTo(callback);
  }

  /** Runs PreEnqueue again for those of the pods that are queued, and returns the ones that pass. The others are gated. */
  public List<QueuedPod> ungated(List<PodInfo> pods) {
    List<QueuedPod> ready = new ArrayList<>();
    for (PodInfo pod : pods) {
      QueuedPod queued = places.known.find(pod.uid());
      if (queued != null && places.passesGates(queued, QueueEvents.UNSCHEDULED_POD_UPDATE.label())) {
        ready.add(queued);
      }
    }
    settle();
    return ready;
  }

  /** Begins the attempt of an {@linkplain #ungated ungated} pod, wherever it waits, because another member of its group was popped. */
  public void popSibling(QueuedPod pod) {
    places.take(pod);
    pod.extraAttempt = headIsExtra;
    pod.enteredActive(timers.now());
    beginAttempt(pod);
  }

  /** The attempt that was opened with this UID has ended. Does nothing the second time. */
  public void done(String podUid) {
    QueuedPod pod = places.inFlight.find(podUid);
    if (pod != null) {
      pod.setPlace(null);
      places.classes.remove(pod);
      places.inFlight.end(podUid);
      if (pod.nextResize != null && !closed) {
        add(pod.nextResize);
      }
      settle();
    }
  }

  /**
   * The attempt has failed. The pod goes to the pool, or to active or backoff if something that happened meanwhile may help it, or
   * if no plugin rejected it. In any case the attempt has ended; that it was {@linkplain #done declared so} before is no obstacle.
   *
   * @param attempt as {@link #pop()} gave it
   * @param latest the pod as the cluster has it now, with the same UID
   * @param by who rejected it
   * @return whether the pod is back; false when it was deleted meanwhile, is another one now, or is queued already
   */
  public boolean addUnschedulableIfNotPresent(QueuedPod attempt, PodInfo latest, Rejection by) {
    return addUnschedulableIfNotPresent(attempt, latest, by, null);
  }

  /**
   * As the method above, for an attempt that may stand for those of other pods.
   *
   * @param signature a value that is equal only for pods that fail together in any state of the cluster, or {@code null}
   */
  public boolean addUnschedulableIfNotPresent(QueuedPod attempt, PodInfo latest, Rejection by, @Nullable Object signature) {
    String uid = attempt.uid();
    QueuedPod flying = places.inFlight.find(uid);
    boolean stale = (flying != null && flying != attempt) || places.inFlight.isGone(uid);
    if (stale || !latest.uid().equals(uid) || places.known.find(uid) != null) {
      done(uid);
      return false;
    }
    Object shared = signature != null && PodVersions.areScheduledAlike(attempt.pod(), latest) ? signature : null;
    places.attemptFailed(attempt, latest, by, shared);
    metrics.blocked(attempt);
    QueueingStrategy strategy = strategyAfterAttempt(attempt);
    attempt.setPlace(null);
    places.inFlight.end(uid);
    places.remember(attempt);
    places.requeue(attempt, strategy, QueueEvents.SCHEDULE_ATTEMPT_FAILURE);
    if (shared != null) {
      places.classes.rest(attempt, shared);
    }
    LOG.debug("{} after a failed attempt, rejected by {}", attempt, by);
    settle();
    return true;
  }

  /**
   * Gates a pod that has just come back, if the only plugin that rejected it now refuses it in PreEnqueue too. This happens when a burst
   * of pods passes a quota's PreEnqueue before the first of them is charged. The same events wake the pod either way.
   *
   * @return whether that plugin gates the pod
   */
  public boolean gateBySoleRejector(QueuedPod pod, Rejection by) {
    if (by.unschedulablePlugins().size() != 1 || !by.pendingPlugins().isEmpty()) {
      return false;
    }
    String plugin = by.unschedulablePlugins().iterator().next();
    places.gateIfRefused(pod, plugin);
    settle();
    return plugin.equals(pod.gatingPlugin());
  }

  private QueueingStrategy strategyAfterAttempt(QueuedPod pod) {
    List<InFlightEvents.Happened> missed = places.inFlight.since(pod.uid());
    if (!pod.hasRejectors() || missed == null) {
      return QueueingStrategy.AFTER_BACKOFF;
    }
    QueueingStrategy best = QueueingStrategy.SKIP;
    for (InFlightEvents.Happened event : missed) {
      QueueingStrategy strategy =
          hintRunner.worthRequeuing(pod, event.event(), event.oldObject(), event.newObject(), Narrowing.NONE);
      best = strategy.compareTo(best) > 0 ? strategy : best;
      if (best == QueueingStrategy.IMMEDIATELY || (best == QueueingStrategy.AFTER_BACKOFF && pod.pendingPlugins().isEmpty())) {
        break; // it gets no better
      }
    }
    return best;
  }

  /**
   * Something has happened. Of the pods in the pool those are looked at that were rejected by a plugin that registered the event;
   * for pods in flight it is remembered. A wildcard concerns all, or if it comes with a new pod, that pod.
   *
   * @param oldObject what there was, {@code null} for an add
   * @param newObject what there is, {@code null} for a delete
   * @param preCheck leaves out pods of the pool before their hints are asked; {@code null} for none. Pods in flight are not checked
   */
  public <T> void moveAllToActiveOrBackoffQueue(
      ClusterEvent<T> event, @Nullable T oldObject, @Nullable T newObject, @Nullable Predicate<PodInfo> preCheck) {
    if (!isOfInterest(event)) {
      return;
    }
    RoomOffers.Change change = places.offers.note(event, oldObject, newObject);
    Narrowing narrowing = Narrowing.NONE;
    List<QueuedPod> candidates = List.of();
    if (event.isWildcard()) {
      candidates = places.pool.all();
    } else if (places.pool.size() > 0) {
      EventInterest interest = hints.interestIn(event);
      narrowing = preHints ? Narrowing.of(interest, oldObject, newObject, metrics) : Narrowing.NONE;
      candidates = places.pool.candidates(interest, narrowing, change.departure() != null);
    }
    for (QueuedPod pod : candidates) {
      if (places.pool.contains(pod) && (preCheck == null || preCheck.test(pod.pod()))) {
        QueueingStrategy strategy = places.offers.strategyFor(pod, change, narrowing);
        if (strategy != QueueingStrategy.SKIP) {
          places.pool.remove(pod);
          places.requeue(pod, strategy, event.label());
        }
      }
    }
    wakeRefusedSearches(change, null);
    places.inFlight.record(event, oldObject, newObject);
    settle();
  }

  /** Sets the pods that also wait for the events of plugins which have not rejected them in a cycle. */
  public void alsoWake(AwaitedEvents pods) {
    awaited = pods;
  }

  public void checkWith(ShortcutCheck check) {
    places.gatekeeper.checkWith(check);
  }

  /**
   * A gated pod passes PreEnqueue again, which repeats its search. A pod that is in line keeps its entry, but must not be spared its cycle.
   *
   * @param target the one pod that the event is about, or {@code null} for all
   */
  private void wakeRefusedSearches(RoomOffers.Change change, @Nullable QueuedPod target) {
    ClusterEvent<?> event = change.event();
    AwaitedEvents refused = awaited;
    if (refused == null || refused.isEmpty() || event.isWildcard()) {
      return;
    }
    hints.interestIn(event).byProfile().forEach((profile, ofProfile) -> ofProfile.forEach(hint -> {
      Set<String> uids = refused.podsOf(hint.plugin());
      for (String uid : target == null ? List.copyOf(uids) : List.of(target.uid())) {
        QueuedPod inFlight = places.inFlight.find(uid); // a search for a plan may be running in its cycle
        QueuedPod pod = !uids.contains(uid) ? null : inFlight != null ? inFlight : places.known.find(uid);
        QueuedPod retried = pod == null ? null : retriedFor(pod, hint.plugin());
        if (pod == null || retried == null || !pod.pod().schedulerName().equals(profile)
            || hintRunner.ask(hint, pod.pod(), event, change.before(), change.after()) != QueueingHint.QUEUE) {
          continue;
        }
        refused.noteHelpfulEvent();
        if (inFlight == null && !places.offers.takesCareOf(retried, hint.plugin(), change)) {
          places.offers.forget(retried.uid());
          if (places.pool.contains(retried)) {
            refused.remove(uid);
            places.pool.remove(retried);
            places.requeue(retried, QueueingStrategy.AFTER_BACKOFF, event.label());
          }
        }
      }
    }));
  }

  /**
   * Returns the pod to wake for a plugin's hint about this pod, or {@code null} if the hint about its leader is the same.
   * A gang's member equals its leader only for the plugins that have rejected them in a cycle.
   */
  private static @Nullable QueuedPod retriedFor(QueuedPod pod, String plugin) {
    EquivalenceClasses.EquivalenceClass peers = pod.peers;
    if (peers == null || !pod.isFollower()) {
      return pod;
    }
    return pod.role instanceof Role.Member && !pod.rejectedBy(plugin) ? peers.leader() : null;
  }

  /**
   * Must be called after the events for a pod that has shrunk or left its node and for a new or changed node, so that no gang waits longer
   * for being a follower. Events that a failed attempt causes do not count, or two gangs could wake each other without a pause.
   */
  public void roomMayHaveGrown() {
    if (places.classes.wouldStillBeRetrying()) {
      places.endBackoffOfRejected();
      settle();
    } else {
      roomReleased();
    }
  }

  /** Must be called after the event for a deallocated claim too. A job that was tried between a pod's end and that release keeps its place. */
  public void roomReleased() {
    if (places.reorderForReleasedRoom()) {
      settle();
    }
  }

  @Override
  public void activate(Collection<PodInfo> pods) {
    for (PodInfo pod : pods) {
      places.offers.forget(pod.uid());
      QueuedPod waiting = places.known.find(pod.uid());
      if (waiting == null) {
        if (places.inFlight.contains(pod.uid())) {
          places.inFlight.record(QueueEvents.FORCE_ACTIVATE, null, pod);
        }
      } else if (places.pool.contains(waiting)) {
        places.moveToActive(waiting, QueueEvents.FORCE_ACTIVATE.label(), false);
      } else if (places.backoff.remove(waiting)) {
        places.moveToActive(waiting, QueueEvents.FORCE_ACTIVATE.label(), true);
      }
    }
    settle();
  }

  /** Activates those of the pods that could use these nodes, whose hold has ended. */
  public void offer(List<PodInfo> keptOut, Set<String> nodes) {
    places.offers.offer(keptOut, nodes, pod -> activate(List.of(pod)));
    settle();
  }

  @Override
  public void keysChanged(Collection<String> podUids) {
    podUids.forEach(places.offers::forget);
    places.repositionAll(podUids);
  }

  @Override
  public void groupChanged(String group) {
    places.active.groupChanged(group);
  }

  /** Ends all attempts, and sets no timer any more. */
  public void close() {
    closed = true;
    backoffEnds.cancel();
    stayEnds.cancel();
    places.inFlight.pods().forEach(pod -> done(pod.uid()));
  }

  private boolean isOfInterest(ClusterEvent<?> event) {
    return event.isWildcard() || hints.interestIn(event).any();
  }

  private void flushBackoffCompleted() {
    for (QueuedPod pod = places.backoff.pollCompleted(); pod != null; pod = places.backoff.pollCompleted()) {
      places.moveToActive(pod, QueueEvents.BACKOFF_COMPLETE, true);
    }
    settle();
  }

  private void flushUnschedulableLeftover() {
    Instant now = timers.now();
    List<QueuedPod> overdue = places.pool.overdue(now, allowedRetries());
    allowance.spend(overdue.size());
    for (QueuedPod pod : overdue) {
      if (places.pool.contains(pod)) {
        places.pool.remove(pod);
        places.classes.flush(pod, now);
        places.requeue(pod, QueueingStrategy.AFTER_BACKOFF, QueueEvents.UNSCHEDULABLE_TIMEOUT.label());
      }
    }
    if (!overdue.isEmpty()) {
      places.inFlight.record(QueueEvents.UNSCHEDULABLE_TIMEOUT, null, null);
    }
    settle();
  }

  private int allowedRetries() {
    return places.classes.areInUse() ? allowance.retries() : Integer.MAX_VALUE;
  }

  /** After each change: timers are set for what is due next, and gauges are told. */
  private void settle() {
    if (!closed) {
      places.classes.wakeSuccessors();
    }
    places.putMinimumsBeforeElastic();
    if (places.active.isEmpty()) {
      allowance.refill();
    }
    if (!closed) {
      backoffEnds.at(places.backoff.nextEnd());
      stayEnds.at(allowedRetries() > 0 ? places.pool.nextDeadline() : null);
    }
    metrics.sizes(
        view.count(QueuePlace.ACTIVE),
        view.count(QueuePlace.BACKOFF),
        view.count(QueuePlace.UNSCHEDULABLE),
        view.count(QueuePlace.GATED),
        places.inFlight.eventCount());
  }
}
