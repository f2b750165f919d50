package io.berth.simulator;

import io.berth.simulator.internal.kubelet.ContainerFaults;
import io.berth.simulator.internal.kubelet.Incident;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The crashes and restarts of one pod's containers, which all crash together.
 *
 * <p>The first restart has no back-off. Later ones wait for 10 seconds, and twice as long each time, up to five minutes. A run of more than
 * ten minutes begins that series again. A crashed container is shown as terminated until the kubelet's next sync, which finds {@code
 * CrashLoopBackOff}. That sync is at the end of the back-off, or after the period of syncs if that is sooner.
 *
 * <p>Source: pkg/kubelet (kuberuntime/kuberuntime_manager.go, kubelet_pods.go, pod_workers.go), v1.38.0.
 */
final class CrashLoop {
  private static final Duration FIRST_BACK_OFF = Duration.ofSeconds(10);
  private static final Duration LONGEST_BACK_OFF = Duration.ofMinutes(5);
  private static final Duration RESET_AFTER = Duration.ofMinutes(10);
  /** A minute and the mean of its jitter. */
  private static final Duration SYNC_PERIOD = Duration.ofSeconds(75);
  private static final Duration CONTAINER_START = Duration.ofSeconds(1);

  private int restarts;
  private Instant started;
  private Duration nextBackOff = Duration.ZERO;
  /** The crash after which the containers have yet to restart. */
  private @Nullable Crash down;
  /** The end of the run before the present one. */
  private @Nullable ContainerState previous;

  private record Crash(Instant at, Duration backOff) {
    Instant nextSync() {
      return at.plus(Collections.min(List.of(backOff, SYNC_PERIOD)));
    }

    Instant restart() {
      return at.plus(backOff).plus(CONTAINER_START);
    }

    boolean showsBackOff(Instant now) {
      return backOff.isPositive() && !now.isBefore(nextSync());
    }
  }

  /** Continues from the pod's status. Like a real kubelet that has restarted, it knows no earlier back-off. */
  CrashLoop(Pod pod, Instant started, Instant now) {
    this.started = started;
    for (ContainerStatus container : pod.getStatus().getContainerStatuses()) {
      restarts = Math.max(restarts, Objects.requireNonNullElse(container.getRestartCount(), 0));
      if (container.getState() != null && container.getState().getRunning() == null) {
        down = new Crash(now, Duration.ZERO);
      }
    }
  }

  boolean isDown() {
    return down != null;
  }

  /** Lets the crash or the restart happen that is due. */
  void advance(Pod pod, Instant now, Consumer<Incident> incidents) {
    Crash crash = down;
    if (crash == null) {
      Instant due = nextChange(pod, now);
      if (due != null && !due.isAfter(now)) {
        down = new Crash(now, Duration.between(started, now).compareTo(RESET_AFTER) > 0 ? Duration.ZERO : nextBackOff);
        incidents.accept(Incident.CRASHED);
      }
    } else if (restartsInPlace(pod) && !crash.restart().isAfter(now)) {
      nextBackOff = crash.backOff.isZero() ? FIRST_BACK_OFF : Collections.min(List.of(crash.backOff.multipliedBy(2), LONGEST_BACK_OFF));
      previous = FaultStatus.terminated(started, crash.at);
      started = now;
      restarts++;
      down = null;
      incidents.accept(Incident.STARTED);
    }
  }

  /** Returns when the status changes next, or null if the containers run and no longer crash. */
  @Nullable Instant nextChange(Pod pod, Instant now) {
    if (down == null) {
      return ContainerFaults.crashAfter(pod).map(started::plus).orElse(null);
    }
    return down.nextSync().isAfter(now) ? down.nextSync() : down.restart();
  }

  /** Returns the status that the pod should have, or null if it has it. */
  @Nullable PodStatus status(Pod pod, Instant now) {
    if (down == null) {
      return previous == null ? null : FaultStatus.restarted(pod, started, previous, restarts, now);
    }
    ContainerState terminated = FaultStatus.terminated(started, down.at);
    if (!restartsInPlace(pod)) {
      return FaultStatus.failed(pod, terminated, now);
    }
    return down.showsBackOff(now)
        ? FaultStatus.backingOff(pod, down.backOff, terminated, restarts, now)
        : FaultStatus.crashed(pod, terminated, previous, restarts, now);
  }

  private static boolean restartsInPlace(Pod pod) {
    return !"Never".equals(pod.getSpec().getRestartPolicy());
  }
}
