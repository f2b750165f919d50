package io.berth.opsche.internal.trigger;

import io.berth.framework.Handle;
import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.enforce.internal.Enforcer;
import io.berth.opsche.internal.MoveLimit;
import io.berth.opsche.internal.RateWait;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.base.LoopFailures;
import io.berth.services.internal.ports.ProtectionEnds;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.SearchFailures;
import io.berth.services.internal.room.AwaitedEvents;
import io.berth.services.internal.room.ComingRoom;
import io.berth.services.internal.room.HeldRoom;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts runs that can achieve something: not for a state that is already solved, and not soon after a failure. The backoff matters
 * because a failed plan leaves new pods behind, so the next state looks unsolved and the same pods would be moved again.
 *
 * <p>The paper skips solved states only in its background modes. Here all modes do, or every retry of every pending pod would call the
 * solver. A state includes labels, taints, tolerations, budgets and free devices, since they change which plans exist.
 */
final class Launcher {
  private static final String LOOP = "plans";
  private static final int REMEMBERED_STATES = 1024;
  private static final int MAX_DOUBLINGS = 6;
  private static final int PERSISTENT_FAILURES = 3;
  /** The longest time for which a custom plugin's refusal is taken to last, as in the pool of unschedulable pods. */
  private static final Duration REFUSAL_LIFETIME = Duration.ofMinutes(5);
  private static final Duration SOON = Duration.ofMinutes(5);
  /** On a busy cluster some protection is always about to end. */
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(30);

  final PlanRefusals refusals;
  private final Handle handle;
  private final AwaitedEvents awaitedEvents;
  private final Supplier<QueueRules> queueRules;
  private final LoopFailures loopFailures;
  private final HeldRoom held;
  private final SearchFailures searchFailures;
  private final ComingRoom coming;
  private final Timers timers;
  private final Duration firstBackoff;
  private final Duration minPendingTime;
  private final MoveLimit moveLimit;
  private final SnapshotReader reader;
  private final Enforcer enforcer;
  private final RateWait rateWait;
  private final Set<Long> solved = new LinkedHashSet<>();
  private final Alarm protectionEnd;
  /** Apart from {@link #protectionEnd}, since no simulation should wait for a refusal that may never end. */
  private final Alarm refusalsOutdated;
  private final RuleReasons ruleReasons = new RuleReasons();
  private final Alarm afterFailure;
  private Instant nextRetry = Instant.MIN;
  private boolean reading;
  /** True if a run has had to leave held room alone, since the solved states were last forgotten. */
  private boolean metHeldRoom;
  /** The custom plugins that have stood in the way of a run, since the solved states were last forgotten. */
  private final Set<String> customRefusers = new TreeSet<>();
  /** True if one of them has had an event, or its refusal has ended, during the present run, which may have read its data before. */
  private boolean isRunOutdated;
  private int failures;
  private long resumeAt;

  Launcher(Handle handle, SchedulerServices services, OpscheArgs args, SnapshotReader reader, Enforcer enforcer, RateWait rateWait) {
    this.handle = handle;
    this.awaitedEvents = services.awaitedEvents;
    this.queueRules = services.queueRules;
    this.loopFailures = services.loopFailures;
    this.held = services.held;
    this.searchFailures = services.searchFailures;
    this.coming = ComingRoom.of(handle);
    this.timers = handle.timers();
    this.firstBackoff = args.failureBackoff();
    this.minPendingTime = args.minPendingTime();
    this.moveLimit = MoveLimit.of(args);
    this.reader = reader;
    this.enforcer = enforcer;
    this.rateWait = rateWait;
    refusals = new PlanRefusals(handle, services.refusals, services.queueRules, services.deviceRules);
    this.resumeAt = timers.nanoTime();
    protectionEnd = new Alarm(handle, this::protectionEnded);
    refusalsOutdated = new Alarm(handle, () -> retryFrom(timers.now()));
    services.loopFailures.register(LOOP);
    afterFailure = new Alarm(handle, () -> {
      if (handle.planning().isRunning() && isUnsolved(snapshot())) {
        retryFrom(timers.now());
      }
    });
    services.protectionEnds.onProtection(until -> {
      if (isPlanning() && until.isBefore(timers.now().plus(ProtectionEnds.FORESIGHT))) {
        retryFrom(until);
      }
    });
    services.rejectionKinds.onCustomRefusal(this::refusedBy);
    services.ruleRefusals.addListener(refused -> {
      if (refused.isForPlan() && isPlanning()) {
        refusedBy(refused.plugin());
        ruleReasons.add(refused);
      }
    });
    services.awaitedEvents.onHelpfulEvent(() -> {
      if (!customRefusers.isEmpty() && enforcer.state() == PlanState.IDLE) {
        retryFrom(timers.now());
      } else {
        isRunOutdated |= !customRefusers.isEmpty();
      }
    });
    services.held.onGivenUp(hold -> {
      // A single preemptor is in the way only while its victims terminate, and their end retries the waiting pods.
      if (metHeldRoom && !hold.isOfSinglePreemptor() && !hold.plugin().equals(SnapshotReader.PLUGIN)) {
        retryFrom(timers.now());
      }
    });
  }

  private boolean isPlanning() {
    return reading || enforcer.state() != PlanState.IDLE;
  }

  private void refusedBy(String plugin) {
    if (isPlanning() && customRefusers.add(plugin)) {
      awaitCustomEvents();
      refusalsOutdated.ringBy(timers.now().plus(REFUSAL_LIFETIME));
    }
  }

  private void awaitCustomEvents() {
    if (!customRefusers.isEmpty()) {
      reader.pending().forEach(pod -> awaitedEvents.add(pod, customRefusers));
    }
  }

  private void retryFrom(Instant time) {
    protectionEnd.ringBy(time.isBefore(nextRetry) ? nextRetry : time);
  }

  /** Returns whether a short protection, such as the default minimum run time, is about to end while pods wait. */
  boolean retriesSoon() {
    return protectionEnd.ringsBy(timers.now().plus(SOON)) && !reader.pending().isEmpty();
  }

  /**
   * The victim rules and the data of custom plugins are no part of a fingerprint, so a solved state may have a plan now. The earlier
   * remedies come first again.
   */
  private void protectionEnded() {
    solved.clear();
    metHeldRoom = false;
    isRunOutdated |= enforcer.state() != PlanState.IDLE && !customRefusers.isEmpty();
    customRefusers.clear();
    refusalsOutdated.cancel();
    nextRetry = timers.now().plus(RETRY_PAUSE);
    List<PodInfo> pending = handle.planning().isRunning() ? reader.pending() : List.of();
    pending.forEach(queueRules.get()::startOver);
    handle.activator().activate(pending);
  }

  Duration remainingBackoff() {
    return Duration.ofNanos(Math.max(0, resumeAt - timers.nanoTime()));
  }

  boolean isReady() {
    return enforcer.state() == PlanState.IDLE && remainingBackoff().isZero() && !rateWait.isActive();
  }

  /** Returns whether the current state is worth waiting for: it is unsolved, and runs do not keep failing. */
  boolean hasWork() {
    List<PodInfo> pending = reader.pending();
    return failures < PERSISTENT_FAILURES && !pending.isEmpty()
        && (pending.stream().anyMatch(pod -> endOfFirstWait(pod).isPresent()) || isUnsolved(snapshot()));
  }

  /** Returns whether the pod is too young for a plan, or an earlier remedy has yet to refuse it. */
  boolean mustWait(PodInfo pod) {
    return endOfFirstWait(pod).isPresent() || queueRules.get().haveYetToRefuse(pod);
  }

  /** Returns when a new pod is old enough for a plan, unless that has passed. */
  Optional<Instant> endOfFirstWait(PodInfo pod) {
    return endOfMinPendingTime(pod).or(() -> coming.endOfOutdatedWait(pod)).or(() -> coming.endOfRolloutStep(pod));
  }

  /** A pod without a creation time does not wait. */
  Optional<Instant> endOfMinPendingTime(PodInfo pod) {
    return minPendingTime.isZero() ? Optional.empty()
        : ObjectTimes.creationOf(pod.pod()).map(created -> created.plus(minPendingTime)).filter(timers.now()::isBefore);
  }

  /** Takes a snapshot without the jobs of which a pod {@link #mustWait}. */
  PlanSnapshot snapshot() {
    List<PodInfo> pending = reader.pending();
    Set<Object> waiting = pending.stream().filter(this::mustWait).map(this::jobOf).collect(Collectors.toSet());
    List<PodInfo> due = pending.stream().filter(pod -> !waiting.contains(jobOf(pod))).toList();
    if (enforcer.state() == PlanState.IDLE) {
      ruleReasons.clear();
    }
    reading = true;
    try {
      return loopFailures.call(LOOP, () -> reader.take(timers.now(), due), this::retryAfterFailure);
    } finally {
      reading = false;
    }
  }

  /** The next run may be far off if no pod waits any more, and until then the scheduler would not be ready. */
  private void retryAfterFailure() {
    afterFailure.ringBy(timers.now().plus(LoopFailures.RETRY));
  }

  private Object jobOf(PodInfo pod) {
    return GangLookup.jobKeyOf(handle.podGroups(), pod);
  }

  boolean isUnsolved(PlanSnapshot snapshot) {
    return !(snapshot.pending().isEmpty() && snapshot.gangs().isEmpty()) && !solved.contains(snapshot.fingerprint());
  }

  void launchIfUnsolved(PlanObserver progress) {
    PlanSnapshot snapshot = snapshot();
    if (isUnsolved(snapshot)) {
      launch(snapshot, progress);
    }
  }

  void launch(PlanSnapshot snapshot, PlanObserver progress) {
    long fingerprint = snapshot.fingerprint();
    metHeldRoom |= !held.isEmpty();
    awaitCustomEvents();
    enforcer.start(snapshot, event -> {
      switch (event.state()) {
        case DONE -> {
          failures = 0;
          remember(fingerprint);
        }
        case NO_PLAN, DISCARDED -> remember(fingerprint);
        case FAILED, TIMED_OUT -> backOff(snapshot, event);
        default -> {
        }
      }
      if (event.state().isEnd()) {
        followCustomEvents();
      }
      if (event.state() == PlanState.NO_PLAN) {
        refusals.noPlanIn(snapshot, moveLimit);
      } else if (event.state() == PlanState.EVICTING || event.state() == PlanState.DISCARDED) {
        refusals.waitsIn(snapshot);
      }
      if (event.state() == PlanState.EVICTING) {
        ruleReasons.clear(); // the jobs that the plan leaves out get the reasons of the next run
      }
      if (event.state() == PlanState.NO_PLAN || event.state() == PlanState.DISCARDED || event.state() == PlanState.EVICTING) {
        refusals.noteRules(snapshot, ruleReasons);
      }
      progress.changed(event);
    });
  }

  private void followCustomEvents() {
    awaitCustomEvents();
    if (isRunOutdated) {
      isRunOutdated = false;
      retryFrom(timers.now());
    }
  }

  /** A pod whose nomination has failed is left out of the next snapshot, so the other pods need not wait. */
  private void backOff(PlanSnapshot snapshot, PlanEvent failure) {
    Stream<SnapshotPod> pending = Stream.concat(snapshot.pending().stream(), snapshot.gangs().stream().flatMap(List::stream));
    if (!failure.plan().isEmpty() || pending.allMatch(pod -> searchFailures.ofNomination(pod.info()) == null)) {
      resumeAt = timers.nanoTime() + (firstBackoff.toNanos() << Math.min(failures++, MAX_DOUBLINGS));
    }
  }

  private void remember(long fingerprint) {
    solved.add(fingerprint);
    if (solved.size() > REMEMBERED_STATES) {
      solved.remove(solved.iterator().next());
    }
  }
}
