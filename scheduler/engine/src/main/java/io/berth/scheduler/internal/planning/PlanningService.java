package io.berth.scheduler.internal.planning;

import io.berth.framework.CycleState;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Planning;
import io.berth.framework.planning.Trial;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.scheduler.internal.cycle.PodGroupCycle;
import io.berth.scheduler.internal.cycle.SchedulingCycle;
import io.berth.scheduler.internal.cycle.SearchTrial;
import io.berth.scheduler.internal.cycle.SnapshotFeed;
import io.berth.scheduler.internal.events.RequiredKinds;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.scheduler.internal.runtime.RunnerServices;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link Planning} that all profiles share. Owned by the scheduler's thread. */
public final class PlanningService implements PodGroupCycle.Trials {
  private final Parts parts;
  private final BooleanSupplier settled;
  private final BooleanSupplier running;
  private final BooleanSupplier closed;
  private final SchedulingCycle cycle;
  private final TrialRunners trialRunners;
  private final TrialRunners groupRunners;
  private final Queue<Runnable> deferred = new ArrayDeque<>();
  private final AtomicLong trialSteps = new AtomicLong();
  private boolean inTrial;
  private @Nullable CacheTrial current;

  /**
   * The parts of the engine that planning uses.
   *
   * @param quiet services that measure nothing
   */
  public record Parts(
      SchedulerCache cache,
      SnapshotFeed snapshots,
      UsageFeed usage,
      Map<String, ProfileRunner> profiles,
      Map<String, RequiredKinds> requiredKinds,
      HeldRoom held,
      RejectionKinds kinds,
      RunnerServices quiet) {
    /** Returns the pod's profile; the first profile stands in for other schedulers. */
    ProfileRunner profileOf(PodInfo pod) {
      return profiles.getOrDefault(pod.schedulerName(), profiles.values().iterator().next());
    }

    /** Returns success, or why the profile's plugins cannot judge a pod: a required kind is unavailable, or an index is broken. */
    Status readiness(ProfileRunner profile) {
      Status kinds = kindsOf(profile.name()).status();
      return kinds.isSuccess() ? snapshots.trust(profile) : kinds;
    }

    RequiredKinds kindsOf(String profile) {
      return Objects.requireNonNull(requiredKinds.get(profile));
    }
  }

  /** Creates the service. */
  public PlanningService(Parts parts, BooleanSupplier settled, BooleanSupplier running, BooleanSupplier closed, SchedulingCycle cycle) {
    this.parts = parts;
    this.settled = settled;
    this.running = running;
    this.closed = closed;
    this.cycle = cycle;
    this.trialRunners = new TrialRunners(parts.quiet(), false);
    this.groupRunners = new TrialRunners(parts.quiet(), true);
  }

  /** Returns whether the first lists are over and the profile has all kinds that it requires. */
  public boolean isSynced(String profile) {
    return settled.getAsBoolean() && !parts.kindsOf(profile).isHolding();
  }

  /** Implements {@link Planning#isRunning}. */
  public boolean isRunning() {
    return running.getAsBoolean();
  }

  /** Implements {@link Planning#isClosed}. */
  public boolean isClosed() {
    return closed.getAsBoolean();
  }

  /** Implements {@link Planning#currentSnapshot}. */
  public Snapshot currentSnapshot() {
    checkAvailable();
    return parts.snapshots().update();
  }

  /** Implements {@link Planning#trial}. */
  public <T> T trial(TrialView view, Function<Trial, T> steps) {
    return inTrial(trialRunners, view, steps::apply);
  }

  @Override
  public <T> T groupTrial(Function<SearchTrial, T> steps) {
    return inTrial(groupRunners, TrialView.REAL, steps::apply);
  }

  /**
   * Runs a trial in which planning stays available, so that PostFilter can run in it. A trial that a plugin begins there continues the
   * host, and is rolled back to where it began.
   *
   * @param checkpoint runs before each step, and ends the trial by throwing
   */
  public <T> T hostTrial(Runnable checkpoint, Function<SearchTrial, T> steps) {
    return inTrial(groupRunners, TrialView.REAL.assuming(Assumption.HOSTS_SEARCHES), trial -> {
      trial.beforeEachStep(checkpoint);
      return steps.apply(trial);
    });
  }

  /** The view also holds during the rollback, so that a plugin which has not followed the steps does not follow their undoing. */
  private <T> T inTrial(TrialRunners runners, TrialView view, Function<CacheTrial, T> steps) {
    checkAvailable();
    CacheTrial outer = host();
    if (outer != null) {
      return parts.held().under(view, () -> continueTrial(outer, steps));
    }
    if (!view.assumes(Assumption.EMPTY_CLUSTER)) {
      parts.held().catchUp();
    }
    return deferringQueueChanges(() -> parts.held().under(view, () -> beginTrial(runners, steps)));
  }

  private <T> T beginTrial(TrialRunners runners, Function<CacheTrial, T> steps) {
    var trial = new CacheTrial(parts, runners, trialSteps::incrementAndGet);
    current = trial;
    try {
      return steps.apply(trial);
    } finally {
      current = null;
      trial.rollBack();
    }
  }

  private static <T> T continueTrial(CacheTrial outer, Function<CacheTrial, T> steps) {
    int mark = outer.mark();
    try {
      return steps.apply(outer);
    } finally {
      outer.rollBackTo(mark);
    }
  }

  private @Nullable CacheTrial host() {
    return parts.held().view().assumes(Assumption.HOSTS_SEARCHES) ? current : null;
  }

  @Override
  public ProfileRunner ignoring(Set<String> uids, ProfileRunner profile) {
    groupRunners.ignore(uids);
    return groupRunners.of(profile);
  }

  /** Returns the number of all trials' steps so far, which shows whether a search advances. Any thread. */
  public long trialSteps() {
    return trialSteps.get();
  }

  /** Implements {@link Planning#isInTrial}. */
  public boolean isInTrial() {
    return inTrial;
  }

  /** Answers a question while usage books count the pod as pending. */
  public <T> T whilePending(PodInfo pod, Supplier<T> question) {
    return deferringQueueChanges(() -> {
      try {
        parts.usage().put(pod.withNodeName(""));
        return question.get();
      } finally {
        parts.usage().refresh(pod);
      }
    });
  }

  private <T> T deferringQueueChanges(Supplier<T> trial) {
    inTrial = true;
    try {
      return trial.get();
    } finally {
      inTrial = false;
      while (!deferred.isEmpty()) {
        deferred.remove().run();
      }
    }
  }

  /** Runs a change of the queue now, or after the trial in progress, so that hints and PreEnqueue see only the real cluster. */
  public void outsideTrial(Runnable change) {
    if (inTrial) {
      deferred.add(change);
    } else {
      change.run();
    }
  }

  /** Implements {@link Planning#nominate}. */
  public Status nominate(PodInfo pod, String nodeName, List<PodInfo> victims) {
    if (host() != null) {
      return Status.unschedulable("a rehearsal nominates no pod");
    }
    Snapshot snapshot = currentSnapshot();
    if (snapshot.node(nodeName) == null) {
      return CacheTrial.unknownNode(nodeName);
    }
    if (parts.cache().pod(pod.uid()) != null) {
      return Status.unresolvable("pod " + pod.key() + " already has a node");
    }
    ProfileRunner profile = parts.profileOf(pod);
    Status readiness = parts.readiness(profile);
    if (!readiness.isSuccess()) {
      return readiness;
    }
    CycleState state = new CycleState();
    // A rejection is no obstacle: it may last only until the victims are gone.
    Status status = profile.quiet(parts.quiet()).runPreFilterPlugins(state, pod, snapshot).status();
    if (!status.isError()) {
      status = profile.runNominationExtensionsPrepareNomination(state, pod, nodeName, victims);
    }
    if (status.isSuccess()) {
      cycle.nominate(pod, nodeName);
    } else {
      profile.runVictimExtensionsForgetVictims(pod, nodeName, victims);
    }
    profile.nominations().discardPrepared(pod);
    return status;
  }

  /** Implements {@link Planning#withdraw}. */
  public void withdraw(PodInfo pod, String nodeName, List<PodInfo> spared) {
    if (!spared.isEmpty()) {
      parts.profileOf(pod).runVictimExtensionsForgetVictims(pod, nodeName, spared);
    }
    if (nodeName.equals(parts.quiet().nominator().nominatedNode(pod.uid()))) {
      cycle.nominate(pod, "");
    }
  }

  /** Returns whether a trial of its own can begin now. */
  public boolean canBeginTrial() {
    return !inTrial && !cycle.pinsSnapshot();
  }

  private void checkAvailable() {
    if ((inTrial && host() == null) || cycle.pinsSnapshot()) {
      throw new IllegalStateException(
          "planning is not available inside a " + (inTrial ? "trial" : "scheduling cycle")
              + "; call it in PostFilter or in a task of handle.schedulingExecutor()");
    }
  }
}
