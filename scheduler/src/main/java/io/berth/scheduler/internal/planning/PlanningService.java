package io.berth.scheduler.internal.planning;

import io.berth.framework.CycleState;
import io.berth.framework.NominatingInfo;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Planning;
import io.berth.framework.planning.Trial;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.berth.scheduler.internal.cycle.SnapshotFeed;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.scheduler.internal.runtime.RunnerServices;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** The one {@link Planning} of a scheduler. Owned by the scheduler's thread. */
public final class PlanningService implements Planning {
  private final Parts parts;
  private final BooleanSupplier synced;
  private final BooleanSupplier snapshotPinned;
  private final Queue<Runnable> deferred = new ArrayDeque<>();
  private boolean inTrial;

  /**
   * The parts of the engine that planning uses.
   *
   * @param quiet services that measure nothing
   */
  public record Parts(
      SchedulerCache cache, SnapshotFeed snapshots, UsageFeed usage, Map<String, ProfileRunner> profiles, RunnerServices quiet) {
    /** Returns the pod's profile; the first profile stands in for other schedulers. */
    ProfileRunner profileOf(PodInfo pod) {
      return profiles.getOrDefault(pod.schedulerName(), profiles.values().iterator().next());
    }
  }

  /** Creates the service; {@code snapshotPinned} returns whether a cycle is using the snapshot. */
  public PlanningService(Parts parts, BooleanSupplier synced, BooleanSupplier snapshotPinned) {
    this.parts = parts;
    this.synced = synced;
    this.snapshotPinned = snapshotPinned;
  }

  @Override
  public boolean isSynced() {
    return synced.getAsBoolean();
  }

  @Override
  public Snapshot currentSnapshot() {
    checkAvailable();
    return parts.snapshots().update();
  }

  @Override
  public <T> T trial(Function<Trial, T> steps) {
    checkAvailable();
    CacheTrial trial = new CacheTrial(parts);
    return temporarily(() -> steps.apply(trial), trial::rollBack);
  }

  /** Answers a question while usage books count the pod as pending. */
  public <T> T whilePending(PodInfo pod, Supplier<T> question) {
    return temporarily(
        () -> {
          parts.usage().put(pod.withNodeName(""));
          return question.get();
        },
        () -> parts.usage().refresh(pod));
  }

  private <T> T temporarily(Supplier<T> changes, Runnable rollBack) {
    inTrial = true;
    try {
      return changes.get();
    } finally {
      rollBack.run();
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

  @Override
  public Status nominate(PodInfo pod, String nodeName, List<PodInfo> victims) {
    Snapshot snapshot = currentSnapshot();
    if (snapshot.node(nodeName) == null) {
      return CacheTrial.unknownNode(nodeName);
    }
    if (parts.cache().pod(pod.uid()) != null) {
      return Status.unresolvable("pod " + pod.key() + " already has a node");
    }
    ProfileRunner profile = parts.profileOf(pod).quiet(parts.quiet());
    CycleState state = new CycleState();
    // A rejection is no obstacle: it may last only until the victims are gone.
    Status status = profile.runPreFilterPlugins(state, pod, snapshot).status();
    if (!status.isError()) {
      status = profile.runNominationExtensionsAddNominatedPod(state, pod, nodeName, victims);
    }
    if (status.isSuccess()) {
      parts.quiet().nominator().addNominatedPod(pod, NominatingInfo.override(nodeName));
    } else {
      profile.runNominationExtensionsVictimsSpared(pod, nodeName, victims);
    }
    return status;
  }

  private void checkAvailable() {
    if (inTrial || snapshotPinned.getAsBoolean()) {
      throw new IllegalStateException(
          "planning is not available inside a " + (inTrial ? "trial" : "scheduling cycle")
              + "; call it in PostFilter or in a task of handle.schedulingExecutor()");
    }
  }
}
