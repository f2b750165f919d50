package io.berth.services.internal;

import io.berth.framework.Handle;
import io.berth.framework.Timers;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.services.internal.base.AdmissionFailures;
import io.berth.services.internal.base.LoopFailures;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.ports.ClusterFacts;
import io.berth.services.internal.ports.DeviceRules;
import io.berth.services.internal.ports.EngineView;
import io.berth.services.internal.ports.LateBound;
import io.berth.services.internal.ports.PendingPluginTimers;
import io.berth.services.internal.ports.PlanPremises;
import io.berth.services.internal.ports.PodAges;
import io.berth.services.internal.ports.ProtectionEnds;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.RuleRefusals;
import io.berth.services.internal.ports.SchedulingRules;
import io.berth.services.internal.ports.SearchFailures;
import io.berth.services.internal.ports.ShareRules;
import io.berth.services.internal.room.AwaitedEvents;
import io.berth.services.internal.room.CustomLimits;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.RoomEvents;
import io.berth.services.internal.room.RoomParts;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.RoomRetries;
import io.berth.services.internal.room.RoomTracker;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.services.internal.room.UndecidedNodes;
import io.berth.services.internal.room.UnreleasedPods;
import io.berth.services.internal.room.WaitAllowance;
import io.berth.services.internal.state.StoredState;
import io.berth.services.internal.victims.AvoidedNodes;
import io.berth.services.internal.waiting.Refusals;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The parts that the engine and the built-in plugins of one scheduler share. A plugin fetches them in its factory, and gives each of its
 * classes the parts that it uses, or all if it needs many. For the scheduler's thread, unless a part states otherwise.
 *
 * <p>None of these parts opens a watch. A class that does, such as {@code ComingRoom} or {@code Storage}, is created on demand by its own
 * {@code of(handle)}, so that its kinds are required only by the plugins that ask for it.
 */
public final class SchedulerServices {
  public final EngineView engine;
  public final RoomControl room;
  /** The same service as {@link #room}, for the engine. */
  public final RoomEvents roomEvents;
  public final HeldRoom held;
  public final RoomPrecedence precedence;
  public final RoomRetries retries;
  public final UnreleasedPods unreleased;
  public final AvoidedNodes avoidedNodes;
  public final WaitAllowance waitAllowance;
  public final ShortcutCheck shortcutCheck;
  public final PodAges ages;
  public final StoredState storedState;
  public final Refusals refusals;
  public final SearchFailures searchFailures;
  public final LoopFailures loopFailures;
  public final AdmissionFailures admissionFailures;
  public final RejectionKinds rejectionKinds = new RejectionKinds();
  public final CustomLimits customLimits = new CustomLimits();
  public final UndecidedNodes undecidedNodes = new UndecidedNodes();
  public final AwaitedEvents awaitedEvents = new AwaitedEvents();
  public final ProtectionEnds protectionEnds = new ProtectionEnds();
  public final RuleRefusals ruleRefusals = new RuleRefusals();
  public final PendingPluginTimers pendingTimers = new PendingPluginTimers();
  public final PlanPremises planPremises = new PlanPremises();
  public final ClusterFacts clusterFacts = new ClusterFacts();
  public final LateBound<SchedulingRules> rules = new LateBound<>("scheduling rules", SchedulingRules.UPSTREAM);
  public final LateBound<QueueRules> queueRules = new LateBound<>("rules of the queues", QueueRules.NONE);
  public final LateBound<ShareRules> shareRules = new LateBound<>("rules of fair share", ShareRules.NONE);
  public final LateBound<DeviceRules> deviceRules = new LateBound<>("rules for devices", DeviceRules.NONE);

  /**
   * Creates the services of an engine.
   *
   * @param profiles returns a handle of the profile with this scheduler name, or of any profile for another name
   * @param placedUids whether the pod with this UID is assumed or bound
   */
  public SchedulerServices(EngineView engine, Function<String, Handle> profiles, Predicate<String> placedUids, Refusals refusals,
      Timers timers, SchedulerMetrics metrics) {
    this.engine = engine;
    this.refusals = refusals;
    storedState = new StoredState(() -> profiles.apply(""));
    searchFailures = new SearchFailures(timers);
    loopFailures = new LoopFailures(metrics);
    admissionFailures = new AdmissionFailures(timers);
    ages = new PodAges(shareRules, rules, timers);
    var parts = new RoomParts(storedState, refusals, rejectionKinds, customLimits, protectionEnds, ruleRefusals, searchFailures,
        clusterFacts, rules, queueRules, ages, admissionFailures, engine, deviceRules);
    var tracker = new RoomTracker(profiles, placedUids, parts);
    room = tracker;
    roomEvents = tracker;
    held = tracker.held();
    precedence = tracker.precedence();
    retries = tracker.retries();
    unreleased = tracker.unreleased();
    avoidedNodes = new AvoidedNodes(tracker, admissionFailures, deviceRules);
    waitAllowance = tracker.waitAllowance();
    shortcutCheck = held.shortcutCheck();
  }

  /** Returns the services of the handle's scheduler, and creates them for a handle without an engine. */
  public static SchedulerServices of(Handle handle) {
    return handle.shared(SchedulerServices.class, () -> new SchedulerServices(
        EngineView.NONE, name -> handle, uid -> false, new Refusals(pod -> true, handle.podGroups()), handle.timers(), handle.metrics()));
  }

  /** Returns the services of the scheduler whose {@code room()} this is. */
  public static SchedulerServices of(RoomService room) {
    return of(((RoomEvents) room).handle());
  }

  /** Must be called by the engine once all plugins exist. */
  public void fixProviders() {
    rules.fix();
    queueRules.fix();
    shareRules.fix();
    deviceRules.fix();
  }
}
