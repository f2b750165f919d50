package io.berth.services.internal.gangs;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.StartError;
import io.berth.objects.internal.workloads.KubeflowPods;
import io.berth.objects.internal.workloads.Operators;

/**
 * The required members of a job that are still starting, and the errors that they excuse. A pod crashes when it gives up on a peer. But
 * an init container may also wait for the crashing pod, and would then excuse it for ever.
 *
 * <p>No crash counts while a required member pulls or lacks its sandbox, or while the leader is starting. While a member runs its init
 * containers, the leader's crashes count fully, and a launcher's do not count. Those of another member count only in a main container, and
 * are doubtful.
 *
 * @param anyStarts whether a required member is still starting
 * @param anyPulls whether a required member is starting outside of its init containers, so that it waits for no peer
 * @param leaderStarts whether a member that the others wait for is starting
 */
record StartingPeers(boolean anyStarts, boolean anyPulls, boolean leaderStarts) {
  /** How an error counts on the {@link ErrorClock}. */
  enum Blame { NONE, DOUBTFUL, FULL }

  static StartingPeers of(ClockedJob job) {
    boolean anyStarts = job.dependsOn(pod -> StartError.isStarting(pod.pod()));
    return new StartingPeers(anyStarts,
        anyStarts && job.dependsOn(pod -> StartError.isStarting(pod.pod()) && !StartError.isInitializing(pod.pod())),
        anyStarts && job.placed().stream().anyMatch(pod -> Operators.isAwaitedByWorkers(pod) && StartError.isStarting(pod.pod())));
  }

  Blame blameFor(PodInfo pod, StartError error) {
    if (error.lacksSandbox()) { // a pull or a large volume looks the same
      return Blame.DOUBTFUL;
    }
    if (!error.isCrash() || !anyStarts) {
      return Blame.FULL;
    }
    if (anyPulls || leaderStarts || KubeflowPods.isLauncher(pod)) {
      return Blame.NONE;
    }
    if (Operators.isAwaitedByWorkers(pod)) {
      return Blame.FULL;
    }
    // No status shows which of the two pods waits for the other. A crashing init container is most likely the one that waits.
    return error.isOfMainContainer(pod.pod()) ? Blame.DOUBTFUL : Blame.NONE;
  }
}
