package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.conformance.histories.Promise.Excuse;
import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules that hold for every eviction, whichever plugin asked for it: its victims may go, its room stays held, its winner runs, and
 * evictions stop while demand is constant. It joins every history in which a theme evicts, and asks the themes for their own rules.
 */
final class EvictionChecks implements ThemeRun, WorldObserver {
  /** Longer than the longest backoff, grace period and delay of a controller. */
  private static final Duration QUIET = Duration.ofSeconds(20);
  private static final Duration CONVERGENCE = Duration.ofMinutes(5);
  private static final Duration LONGEST_LAG = Duration.ofSeconds(7);
  private static final int ENDLESS_PREEMPTIONS = 6;
  private static final int BRAKE_ROUNDS = 3;

  private final NaiveFit reader = new NaiveFit(List.of());
  private final Map<String, Long> counts = new TreeMap<>();
  private final List<Promise> promises = new ArrayList<>();
  private final Set<String> victimNames = new HashSet<>();
  private final Set<String> victims = new HashSet<>();
  /** The victims that were neither spared nor taken back before their binding. */
  private final Set<String> beingEvicted = new HashSet<>();
  private final List<String> preemptors = new ArrayList<>();
  private final List<String> evictedSinceChange = new ArrayList<>();
  private final Set<String> braked = new HashSet<>();

  /** The winners that a fault or a change has met while they waited, or whose room upstream would not have held either. */
  private final Set<PodInfo> disturbed = new HashSet<>();
  private List<ThemeRun> themes = List.of();
  private @Nullable World world;
  private @Nullable HoldChecks holds;
  private Instant lastEviction = Instant.MIN;
  /** Until then a watch may lag or a component may be stopped. */
  private Instant faultyUntil = Instant.MIN;
  private long requestsHit;
  /** The pods that were resized at the latest instant that had a resize. */
  private final List<Pod> grown = new ArrayList<>();
  private Instant grownAt = Instant.MIN;
  /** When a hold against all was last abandoned. The pods that it excluded are woken in a later task of that instant. */
  private Instant lastRelease = Instant.MIN;

  static EvictionChecks among(List<ThemeRun> themes) {
    return themes.stream().filter(EvictionChecks.class::isInstance).map(EvictionChecks.class::cast).findFirst().orElseThrow();
  }

  @Override
  public void meet(List<ThemeRun> others) {
    themes = others;
  }

  /** Devices are taken from victims, too, where a history has any. */
  @Override
  public FeatureGates gates(FeatureGates gates) {
    return gates.with(FeatureGates.DRA_PREEMPTION, true);
  }

  @Override
  public void begin(World begun) {
    world = begun;
    holds = new HoldChecks(begun, reader, themes, this::count);
    WorldAccess.get().observe(begun, this);
  }

  @Override
  public void schedulerStarted(World here, Scheduler scheduler) {
    promises.stream().filter(promise -> !isResumable(here, promise)).forEach(promise -> promise.excuse(Excuse.RESTART));
    evictedSinceChange.clear();
    promises.forEach(promise -> promise.end(here.time().now()));
    victims.clear();
    beingEvicted.clear();
    scheduler.room().addListener(new RoomListener() {
      @Override
      public void opened(Reservation reservation) {
        if (scheduler.equals(here.scheduler())) {
          open(here, new Promise(reservation));
        }
      }

      @Override
      public void ended(Reservation reservation) {
        if (!reservation.reason().isEmpty()) {
          WorldAccess.get().story(here).tell("abandoned, because " + reservation.reason() + ": " + reservation.request());
        }
        lastRelease = reservation.reason().isEmpty() || reservation.request().cause().isPreemption() ? lastRelease : here.time().now();
        promises.stream().filter(promise -> promise.reservation.equals(reservation)).forEach(promise -> promise.end(here.time().now()));
      }

      @Override
      public void spared(Reservation reservation, RoomRequest.Victim victim, boolean failed) {
        if (scheduler.equals(here.scheduler())) {
          beingEvicted.remove(victim.pod().uid());
        }
      }

      @Override
      public void evictedWithoutRequest(PodInfo victim, @Nullable PodInfo preemptor, String message) {
        lastEviction = here.time().now();
        evictedSinceChange.clear();
      }

      @Override
      public void brakeApplied(String workload, Instant until) {
        braked(here, workload);
      }
    });
  }

  /** A new scheduler must continue a request whose nominations and evictions have all reached the cluster. It abandons a plan. */
  private static boolean isResumable(World here, Promise promise) {
    InMemoryCluster cluster = here.cluster();
    return promise.isHeld() && !promise.room.cause().isPlan() && promise.choseAllVictims()
        && promise.room.victims().stream().map(victim -> cluster.get(victim.pod())).allMatch(it -> it == null || it.isMarkedForDeletion())
        && promise.waiting().stream().allMatch(winner -> promise.room.isForResize()
            || Optional.ofNullable(cluster.get(winner.pod())).map(Pod::getStatus)
                .filter(status -> winner.nodeName().equals(status.getNominatedNodeName())).isPresent());
  }

  /** Passes a winner of an earlier scheduler's request on to the request that resumes it. */
  private void inherit(Promise resumed, PodInfo nominee) {
    Promise earlier = promises.stream().filter(promise -> promise.excuse() == null && promise.waiting().stream()
        .anyMatch(winner -> winner.uid().equals(nominee.uid()) && winner.nodeName().equals(nominee.nodeName()))).findFirst().orElse(null);
    if (earlier == null) {
      resumed.excuse(Excuse.RESTART);
    } else {
      count("winners resumed after a restart");
      resumed.inherit(earlier, requireNonNull(earlier.winner(nominee, nominee.nodeName())));
    }
  }

  /** Returns the requests whose room is held now. */
  List<Promise> held() {
    return promises.stream().filter(Promise::isHeld).toList();
  }

  /** Returns whether both pods are winners, and the latest request of the first is the earlier one. */
  boolean hasWonBefore(String uid, String otherUid) {
    return latestRequestOf(uid) >= 0 && latestRequestOf(uid) < latestRequestOf(otherUid);
  }

  private int latestRequestOf(String uid) {
    return IntStream.range(0, promises.size()).filter(i -> promises.get(i).room.isFor(uid)).max().orElse(-1);
  }

  /** Returns whether a request with this cause holds room for the pod on the node. */
  boolean isHeldFor(PodInfo pod, String node, EvictionCause cause) {
    return held().stream().filter(promise -> promise.room.cause() == cause)
        .flatMap(promise -> promise.room.winners().stream())
        .anyMatch(winner -> winner.uid().equals(pod.uid()) && winner.nodeName().equals(node));
  }

  /** Allows the eviction of the pod with this name, whose gang has been broken for its grace period. */
  void mayLeaveWithoutRequest(String name) {
    victimNames.add(name);
  }

  /** Returns whether a request of this scheduler has named the pod as a victim. */
  boolean wasVictim(Pod pod) {
    return victims.contains(pod.getMetadata().getUid());
  }

  /** Returns whether a request evicts the pod. The rest of a gang follows its first victim even after the request has ended. */
  boolean isBeingEvicted(String uid) {
    return beingEvicted.contains(uid) || held().stream().anyMatch(promise -> promise.room.evicts(uid));
  }

  @Override
  public void unreserved(World here, PodInfo pod, String node, KnownCluster known) {
    beingEvicted.remove(pod.uid());
  }

  /** The brake needs three rounds. It is excused if demand or the cluster changed, or a fault occurred, since the first of them. */
  private void braked(World here, String workload) {
    WorldAccess.get().story(here).tell("the brake protects " + workload);
    count("brakes after a fault or change");
    braked.add(workload);
    if (Collections.frequency(evictedSinceChange, workload) >= BRAKE_ROUNDS) {
      here.violated("brake", "only the brake stops the evictions of " + workload + ", without a fault or change");
    }
  }

  /**
   * Returns whether the pod's policy lets it evict, and the winners' brake has not stopped it. No history outlasts that pause. A stop needs
   * a winner of the same workload whom a fault or a change has met.
   * {@code FaultsScenarioTest.aWinnerCostsAtMostTwiceItsVictimsInAnHourAndStartsAfterTheFault} has the faults in which evictions cannot
   * help.
   */
  boolean mayEvict(Pod pod) {
    if (!PodStates.isStopped(pod)) {
      return !"Never".equals(pod.getSpec().getPreemptionPolicy());
    }
    count("winners stopped after a fault or change");
    String workload = ControllerRef.keyOrPod(PodInfo.of(pod, EffectiveRequests.upstream()));
    if (disturbed.stream().noneMatch(it -> ControllerRef.keyOrPod(it).equals(workload) || ThemeRun.areSiblings(themes, it.pod(), pod))) {
      requireNonNull(world).violated("brake", "the brake stops the evictions for " + workload + ", without a fault or change");
    }
    return false;
  }

  /** Returns whether the brake has protected the pod's workload. */
  boolean isBraked(Pod pod) {
    return !braked.isEmpty() && braked.contains(ControllerRef.keyOrPod(PodInfo.of(pod, EffectiveRequests.upstream())));
  }

  private void open(World here, Promise promise) {
    Room room = promise.room;
    WorldAccess.get().story(here).tell(room.toString());
    if (room.request().isResumed()) {
      room.winners().forEach(nominee -> inherit(promise, nominee));
    }
    List<PodInfo> evicted = room.victims().stream().filter(victim -> !victim.terminating()).toList();
    evicted.forEach(victim -> checkVictim(here, room, victim));
    for (Promise earlier : promises) {
      compare(earlier, promise, evicted.stream().anyMatch(victim -> !victims.contains(victim.uid())));
    }
    promises.add(promise);
    room.victims().forEach(victim -> victims.add(victim.uid()));
    room.victims().forEach(victim -> beingEvicted.add(victim.uid()));
    room.victims().forEach(victim -> victimNames.add(victim.name()));
    lastEviction = here.time().now();
    excuseAtStart(here, promise);
    themes.forEach(theme -> theme.roomRequested(here, room));
    if (room.cause() == EvictionCause.PREEMPTION) {
      endUpstreamsLoop(here, room);
    } else if (room.holdsAgainstAll() && promise.excuse() == null) {
      evicted.stream().map(ControllerRef::keyOrPod).distinct().forEach(evictedSinceChange::add);
    }
  }

  private void checkVictim(World here, Room room, PodInfo victim) {
    EvictionCause cause = room.causeOf(victim);
    count("victims: " + cause);
    List<PodInfo> claimants = cause == EvictionCause.PLAN_MOVE
        ? List.of(victim) : room.winners().stream().filter(winner -> !room.isStandIn(winner)).toList();
    String refusal = "no pod gets its room";
    for (PodInfo winner : claimants) {
      refusal = firstRefusal(here, room, winner, victim);
      if (refusal == null) {
        return;
      }
    }
    here.violated("victim", room + ", but pod " + victim.key() + " must stay: " + refusal);
  }

  private @Nullable String firstRefusal(World here, Room room, PodInfo winner, PodInfo victim) {
    EvictionCause cause = room.causeOf(victim);
    if (cause != EvictionCause.PLAN_MOVE && winner.neverPreempts()) {
      return "the winner never preempts";
    }
    if (!room.holdsAgainstAll() && ThemeRun.jobPriority(themes, victim.pod()) >= ThemeRun.jobPriority(themes, winner.pod())) {
      return "its priority is not lower";
    }
    return themes.stream().flatMap(theme -> Stream.ofNullable(theme.refusal(here, room, winner, victim))).findFirst().orElse(null);
  }

  /** A later request may take the room of an earlier one only if the hold does not exclude its winner. */
  private void compare(Promise earlier, Promise later, boolean evictsMore) {
    for (PodInfo winner : earlier.waiting()) {
      if (later.room.isFor(winner.uid()) && !earlier.room.holdsAgainstAll()
          && earlier.room.victims().stream().anyMatch(this::leavesUnseen)) {
        earlier.excuse(Excuse.UPSTREAM);
      }
      if (later.room.isFor(winner.uid()) && evictsMore && earlier.excuse() == null && earlier.choseAllVictims()) {
        requireNonNull(world).violated("winner", earlier + " is followed by a " + later + ", without a fault or change");
      }
      for (PodInfo other : later.room.winners()) {
        boolean outranks = !requireNonNull(holds).excludes(earlier.room, winner, other)
            || (later.room.holdsAgainstAll() && !earlier.room.holdsAgainstAll());
        if (outranks && !other.uid().equals(winner.uid()) && other.nodeName().equals(winner.nodeName())) {
          earlier.excuse(Excuse.OUTRANKED);
        }
      }
      if (later.room.evicts(winner.uid()) && earlier.room.cause() == EvictionCause.RESIZE) {
        earlier.excuse(Excuse.OUTRANKED);
      }
    }
  }

  /** As upstream, a preemptor that is tried before the watch has shown its victim's deletion may choose other victims. */
  private boolean leavesUnseen(PodInfo victim) {
    Pod known = requireNonNull(WorldAccess.get().known(requireNonNull(world))).pod(victim.key());
    Pod there = world.cluster().get(victim.pod());
    return known != null && !known.isMarkedForDeletion() && (there == null || there.isMarkedForDeletion());
  }

  private void excuseAtStart(World here, Promise promise) {
    Instant now = here.time().now();
    if (faultyUntil.isAfter(now)) {
      promise.excuse(Excuse.FAULT);
    }
    if (now.equals(grownAt) && grown.stream().anyMatch(pod -> !promise.room.isFor(pod.getMetadata().getUid()) && competes(pod, promise))) {
      promise.excuse(Excuse.CHANGE); // the scheduler may decide before it sees the resize
    }
    for (PodInfo winner : promise.room.winners()) {
      if (!winner.pod().getMetadata().getAnnotations().getOrDefault(PodBeans.HELD, "").isEmpty()
          || themes.stream().anyMatch(theme -> theme.mayFail(here, winner))) {
        promise.excuse(Excuse.FAULT);
      }
      if (!promise.room.holdsAgainstAll() && dependsOnOtherNodes(here, winner)) {
        promise.excuse(Excuse.UPSTREAM);
      }
    }
  }

  private boolean dependsOnOtherNodes(World here, PodInfo pod) {
    return PodRules.dependOnOthers(pod.pod()) || reader.isKeptAway(here, pod.pod());
  }

  /** A nomination counts on one node only, so a victim's replacement can block the preemptor from a neighbouring node, for ever. */
  private void endUpstreamsLoop(World here, Room room) {
    PodInfo preemptor = room.winners().get(0);
    preemptors.add(preemptor.uid());
    if (Collections.frequency(preemptors, preemptor.uid()) >= ENDLESS_PREEMPTIONS && dependsOnOtherNodes(here, preemptor)) {
      count("preemptors deleted to end upstream's loop");
      InMemoryCluster cluster = here.cluster();
      here.time().executor().execute(() -> Optional.ofNullable(cluster.get(preemptor.pod())).ifPresent(cluster::remove));
    }
  }

  @Override
  public void placed(World here, PodInfo pod, String node, KnownCluster known) {
    if (!known.equals(WorldAccess.get().known(here))) {
      return;
    }
    boolean wins = false;
    for (Promise promise : promises) {
      PodInfo winner = promise.winner(pod, node);
      if (winner != null) {
        promise.fulfil(winner);
        wins |= promise.isHeld() && winner.nodeName().equals(node);
      }
      wins |= promise.isHeld() && promise.reservation.placements().stream() // a winner keeps its room if its binding fails
          .anyMatch(held -> held.pod().uid().equals(pod.uid()) && held.node().equals(node));
    }
    requireNonNull(holds).placed(pod, node, wins, held());
  }

  @Override
  public void before(Action action) {
    Instant now = requireNonNull(world).time().now();
    if (!(action instanceof Action.Rest || action instanceof WorkloadsTheme.Wait)) {
      evictedSinceChange.clear();
    }
    if (action instanceof Action.Rest) {
      faultyUntil = faultyUntil.equals(Instant.MAX) ? now.plus(LONGEST_LAG) : faultyUntil;
    } else if (action instanceof Action.BreakWatch || action instanceof Action.CutWatches || action instanceof Action.StopKubelets
        || (action instanceof Action.OfTheme own && own.mayDelayEvents())) {
      faultyUntil = Instant.MAX;
      excuseAll(Excuse.FAULT);
    } else if (isChange(action)
        && !(action instanceof Action.Crash || action instanceof Action.Replace || action instanceof WorkloadsTheme.Grow)) {
      excuseAll(Excuse.CHANGE);
      faultyUntil = faultyUntil.isAfter(now) ? faultyUntil : now.plusNanos(1); // the scheduler may decide before it sees the change
    }
  }

  /** Reports an admitted resize of a running pod. It excuses only the winners whose node or queues it can fill. */
  void grows(Pod pod) {
    Instant now = requireNonNull(world).time().now();
    if (!now.equals(grownAt)) {
      grown.clear();
    }
    grownAt = now;
    grown.add(pod);
    promises.stream().filter(promise -> competes(pod, promise)).forEach(promise -> promise.excuse(Excuse.CHANGE));
  }

  private boolean competes(Pod grower, Promise promise) {
    var queues = new QueueReader(requireNonNull(world), reader);
    // A pod outside the queues takes its room from the total that they share.
    return promise.waiting().stream().anyMatch(winner -> winner.nodeName().equals(grower.getSpec().getNodeName())
        || (queues.usesQueues(winner.pod()) && (queues.usesQueues(grower) || promise.room.cause() == EvictionCause.RECLAIM)));
  }

  /** Returns whether the action can invalidate an earlier decision. New pending pods cannot. */
  static boolean isChange(Action action) {
    if (action instanceof Action.OfTheme own) {
      return own.mayDisturbWinners();
    }
    return !(action instanceof Action.AddPod || action instanceof Action.TouchPod || action instanceof Action.ExplainPod
        || action instanceof Action.ActivatePod || action instanceof Action.BreakWrite || action instanceof Action.Start
        || action instanceof Action.Rest);
  }

  /** Returns whether a fault or a change at this instant may have left the scheduler's knowledge behind the cluster. */
  boolean mayBeStale() {
    Instant now = requireNonNull(world).time().now();
    return faultyUntil.isAfter(now) || now.equals(grownAt);
  }

  private void excuseAll(Excuse reason) {
    promises.forEach(promise -> promise.excuse(reason));
    evictedSinceChange.clear();
  }

  @Override
  public void afterEvent(World here) {
    Instant now = here.time().now();
    if (here.requestsHit() != requestsHit) {
      requestsHit = here.requestsHit();
      faultyUntil = faultyUntil.isAfter(now.plus(QUIET)) ? faultyUntil : now.plus(QUIET);
      excuseAll(Excuse.FAULT);
    }
    requireNonNull(holds).afterEvent();
    excuseForLostNeighbour(here);
    excuseForOtherNominees(here);
    promises.stream().filter(promise -> promise.has(Excuse.FAULT) || promise.has(Excuse.CHANGE) || promise.has(Excuse.UPSTREAM))
        .forEach(promise -> disturbed.addAll(promise.room.winners()));
    promises.removeIf(promise -> isSettled(here, promise));
  }

  /** Holds keep pods out. They do not keep in place a sibling of a winner, a pod that it wants to be near, or one that it counts. */
  private void excuseForLostNeighbour(World here) {
    KnownCluster known = WorldAccess.get().known(here);
    KnownCluster.Told told = known == null ? null : known.told();
    if (told == null || !(told.before() instanceof Pod before) || !PodStates.hasNode(before) || before.isMarkedForDeletion()
        || (told.after() instanceof Pod after && !after.isMarkedForDeletion() && !PodStates.isEnded(after))) {
      return;
    }
    PodInfo lost = PodInfo.of(before, EffectiveRequests.upstream());
    held().stream().filter(promise -> !promise.room.evicts(lost.uid()))
        .filter(promise -> promise.waiting().stream().anyMatch(winner -> countsOn(winner, lost)
            || ThemeRun.areSiblings(themes, winner.pod(), before)))
        .forEach(promise -> promise.excuse(Excuse.CHANGE));
  }

  /** As upstream, a winner counts each nominated pod of equal or higher priority, also one that a plugin has nominated without a search. */
  private void excuseForOtherNominees(World here) {
    List<Promise> held = held();
    for (PodInfo nominee : held.isEmpty() ? List.<PodInfo>of() : here.nominations()) {
      if (SlowPlugins.nominates(nominee, nominee.nodeName()) && held.stream().noneMatch(promise -> promise.room.isFor(nominee.uid()))) {
        held.stream().filter(promise -> promise.waiting().stream()
            .anyMatch(winner -> winner.nodeName().equals(nominee.nodeName()) && winner.priority() <= nominee.priority()))
            .forEach(promise -> promise.excuse(Excuse.OUTRANKED));
      }
    }
  }

  private static boolean countsOn(PodInfo winner, PodInfo other) {
    return winner.requiredAffinityTerms().stream().anyMatch(term -> term.matches(other, Map.of()))
        || winner.topologySpreadConstraints().stream()
            .anyMatch(spread -> !winner.nodeName().equals(other.nodeName()) && spread.mergedSelector().matches(other.labels()));
  }

  private boolean isSettled(World here, Promise promise) {
    if (promise.isHeld()) {
      return false;
    }
    if (promise.room.isForResize() && promise.excuse() == null
        && promise.room.victims().stream().flatMap(victim -> Stream.ofNullable(here.cluster().get(victim.pod())))
            .anyMatch(Pod::isMarkedForDeletion)) {
      promise.endAgain(here.time().now()); // a resize needs no hold, so a new scheduler only waits for its victims
    }
    if (promise.room.isForResize()) {
      promise.waiting().stream().filter(winner -> !isDeferred(here, winner)).forEach(promise::fulfil);
    }
    if (promise.isFulfilled()) {
      count("requests whose winners ran");
    } else if (promise.excuse() != null) {
      count("requests excused by " + promise.excuse());
    } else if (!promise.endedBefore(here.time().now().minus(QUIET))) {
      return false;
    } else if (promise.hasVictims()) {
      here.violated("winner", promise + ", but " + promise.waiting() + " did not get the room, without a fault or change");
    }
    return true;
  }

  private static boolean isDeferred(World here, PodInfo pod) {
    Pod there = here.cluster().get(pod.pod());
    return there != null && !PodStates.isEnded(there) && NaivePod.of(there).isDeferred();
  }

  /** Without faults and changes, evictions must cease. */
  @Override
  public void rest(World here) {
    here.faults().clear();
    here.kubelets().start();
    here.startScheduler();
    Instant limit = here.time().now().plus(CONVERGENCE);
    while (isBusy(here) && here.time().now().isBefore(limit)) {
      here.advance(QUIET.dividedBy(4));
    }
    if (isBusy(here)) {
      here.violated("convergence", "evictions go on after " + CONVERGENCE.toMinutes() + " minutes without a fault or change");
    }
  }

  private boolean isBusy(World here) {
    return lastEviction.plus(QUIET).isAfter(here.time().now());
  }

  @Override
  public boolean needsLongerRest() {
    return isBusy(requireNonNull(world));
  }

  @Override
  public void atRest(World here) {
    here.removed().stream().filter(name -> !victimNames.contains(name))
        .forEach(name -> here.violated("deletion", "pod " + name + " was evicted, but no request named it"));
    for (Promise promise : isBusy(here) ? List.<Promise>of() : held()) {
      if (promise.excuse() == null && !promise.isFulfilled()) {
        here.violated("winner", promise + ", but " + promise.waiting() + " still wait at rest, without a fault or change");
      }
    }
  }

  @Override
  public @Nullable String objection(Question question) {
    return protectsVictim(question) ? "the room may be held for another pod" : null;
  }

  /** Topology domains reach beyond a winner's node, so no pod is sure of any node while room is held against all. */
  @Override
  public boolean protectsVictim(Question question) {
    return question.surely() && (lastRelease.equals(requireNonNull(world).time().now()) || yieldsToPreemptor(question)
        || isHeldForLowerPriority(question) || mayBeInDomainOfPreemptor(question)
        || promises.stream().anyMatch(promise -> promise.isHeld() && promise.room.holdsAgainstAll()
            && promise.room.winners().stream().anyMatch(winner -> !winner.uid().equals(question.pod().getMetadata().getUid()))));
  }

  /** Beside queues or plans, a preemptor holds its topology domains too, against the same priorities as its node. */
  private boolean mayBeInDomainOfPreemptor(Question question) {
    int priority = requireNonNullElse(question.pod().getSpec().getPriority(), 0);
    boolean holdsDomains = hasQueues() || themes.stream().anyMatch(OpscheRun.class::isInstance);
    return holdsDomains && held().stream().anyMatch(promise -> withoutNode(promise)
        .filter(winner -> !winner.uid().equals(question.pod().getMetadata().getUid()))
        .filter(winner -> winner.priority() >= priority || promise.room.victims().stream().anyMatch(pod -> pod.priority() >= priority))
        .anyMatch(winner -> wouldDrawAway(winner, question) || sharesDomainOfRule(winner, question)));
  }

  /** A winner with an affinity to its own kind would have to follow such a pod into another domain. */
  private static boolean wouldDrawAway(PodInfo winner, Question question) {
    PodInfo pod = PodInfo.of(question.pod(), EffectiveRequests.perContainer());
    List<AffinityTerm> terms = winner.requiredAffinityTerms();
    return terms.stream().allMatch(term -> selects(term, winner, question) && selects(term, pod, question))
        && terms.stream().anyMatch(term -> !sharesDomain(term.topologyKey(), winner, question));
  }

  private static boolean sharesDomainOfRule(PodInfo winner, Question question) {
    PodInfo pod = PodInfo.of(question.pod(), EffectiveRequests.perContainer());
    Stream<String> spread = winner.topologySpreadConstraints().stream()
        .filter(rule -> winner.namespace().equals(pod.namespace()) && rule.mergedSelector().matches(pod.labels()))
        .map(SpreadConstraint::topologyKey)
        .filter(key -> PodRules.hardSpread(winner.pod()).anyMatch(hard -> hard.getTopologyKey().equals(key)));
    return Stream.of(spread, repellingKeys(winner, pod, question), repellingKeys(pod, winner, question)).flatMap(keys -> keys)
        .anyMatch(key -> sharesDomain(key, winner, question));
  }

  private static Stream<String> repellingKeys(PodInfo owner, PodInfo other, Question question) {
    return owner.requiredAntiAffinityTerms().stream().filter(term -> selects(term, other, question)).map(AffinityTerm::topologyKey);
  }

  private static boolean selects(AffinityTerm term, PodInfo pod, Question question) {
    Map<String, String> labels = new HashMap<>(Map.of("kubernetes.io/metadata.name", pod.namespace()));
    question.seen().all(ResourceKind.NAMESPACES).stream().map(namespace -> namespace.getMetadata())
        .filter(namespace -> namespace.getName().equals(pod.namespace())).forEach(namespace -> labels.putAll(namespace.getLabels()));
    return term.matches(pod, labels);
  }

  private static boolean sharesDomain(String key, PodInfo winner, Question question) {
    String here = question.node().getMetadata().getLabels().get(key);
    return here != null && question.seen().all(ResourceKind.NODES).stream().map(node -> node.getMetadata())
        .anyMatch(there -> there.getName().equals(winner.nodeName()) && here.equals(there.getLabels().get(key)));
  }

  private boolean hasQueues() {
    return themes.stream().anyMatch(QueuesRun.class::isInstance);
  }

  /** Returns the cluster in which a pod of a queue starts on a node, if it waits for the winners of other nodes to even out its spread. */
  NaiveWorld afterWinnersElsewhere(NaiveWorld seen, PodInfo pod, String node) {
    Predicate<PodInfo> isCounted = winner -> !winner.uid().equals(pod.uid()) && PodRules.hardSpread(pod.pod())
        .anyMatch(rule -> rule.getLabelSelector() != null && NaivePod.matches(rule.getLabelSelector(), winner.labels()));
    NaiveWorld after = seen;
    for (var promise : held().stream().filter(promise -> hasQueues() && withoutNode(promise).anyMatch(isCounted)).toList()) {
      for (PodInfo victim : promise.room.victims()) {
        after = victim.nodeName().equals(node) ? after : after.without(victim.uid());
      }
      for (PodInfo winner : withoutNode(promise).filter(isCounted).filter(winner -> !winner.nodeName().equals(node)).toList()) {
        after = after.without(winner.uid()).with(winner.nodeName(), List.of(reader.read(winner.pod())));
      }
    }
    return after;
  }

  /** A preemption is held up to the priorities of its victims, which after a restart can be those of a reclaim or plan. */
  private boolean isHeldForLowerPriority(Question question) {
    int priority = requireNonNullElse(question.pod().getSpec().getPriority(), 0);
    return held().stream().filter(promise -> promise.room.victims().stream().anyMatch(victim -> victim.priority() >= priority))
        .flatMap(this::withoutNode)
        .anyMatch(winner -> winner.priority() < priority && winner.nodeName().equals(question.node().getMetadata().getName()));
  }

  /** The winner of a reclaim or plan leaves the room of an earlier preemptor of any priority alone. */
  private boolean yieldsToPreemptor(Question question) {
    String node = question.node().getMetadata().getName();
    return held().stream().anyMatch(promise -> promise.room.holdsAgainstAll() && promise.room.isFor(question.pod().getMetadata().getUid()))
        && held().stream().filter(promise -> !promise.room.holdsAgainstAll()).flatMap(this::withoutNode)
            .anyMatch(preemptor -> preemptor.nodeName().equals(node));
  }

  /** Returns the winners that wait for their room, and those that are nominated to it again because their binding has failed. */
  private Stream<PodInfo> withoutNode(Promise promise) {
    Stream<PodInfo> nominated = requireNonNull(world).nominations().stream().filter(nominee -> promise.room.isFor(nominee.uid()));
    return Stream.concat(promise.waiting().stream(), nominated);
  }

  void count(String name) {
    counts.merge(name, 1L, Long::sum);
  }

  @Override
  public Map<String, Long> counts() {
    return counts;
  }
}
