package io.berth.simulator.internal.kubelet;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The behaviour of containers and volumes, which a real kubelet observes and the simulated one must be given. All methods are called on the
 * kubelet's executor, as often as it looks at a pod. After an answer has changed, call {@code SimulatedKubelet.recheck}.
 */
public interface KubeletEnvironment {
  /**
   * The end of a pod that has not been deleted.
   *
   * @param pastDeadline whether the pod is stopped for its {@code activeDeadlineSeconds}, before its run time is over
   */
  record End(Instant at, boolean pastDeadline) {}

  /** Returns whether the kubelet is responsible for a bound pod. Other pods are neither counted nor changed. */
  boolean serves(Pod pod);

  /** Returns whether a new pod must fit its node and have its claims reserved. If not, its binding is trusted. */
  boolean checksNewPods();

  /** Returns whether a resize is completed that was under way when the kubelet first saw its pod. Deferred resizes always are. */
  boolean completesLoadedResizes();

  /** Returns whether a pod that is pending or not ready may start and become ready now. */
  boolean mayRun(Pod pod);

  /** Returns the time that a deleted pod's containers take to stop; empty while they keep running. */
  Optional<Duration> timeToStop(Pod pod);

  /** Returns the exit code of a pod whose run time is over, or that was deleted and names no {@linkplain StopExitCodes code} itself. */
  int exitCode(Pod pod);

  /**
   * Returns the end of a pod; empty if it runs until it is deleted.
   *
   * @param started when its containers started; null if they have not
   */
  Optional<End> endOf(Pod pod, Instant admitted, @Nullable Instant started);

  /**
   * Called once for each incident, before the pod's status shows it.
   *
   * @param cause the reason of a refusal, or of a pod that is stuck; otherwise empty
   */
  default void report(Pod pod, Incident incident, String cause) {}
}
