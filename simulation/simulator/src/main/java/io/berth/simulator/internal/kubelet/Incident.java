package io.berth.simulator.internal.kubelet;

import java.time.Duration;

/** An effect of a faulty node or container on a pod. The life of a healthy pod has none. */
public enum Incident {
  /** The node refuses the pod, which fails after {@link #REFUSAL_DELAY}. */
  REFUSED,
  /** The pod cannot start, for lack of a sandbox or for an error of its containers. */
  STUCK,
  /** The pod's containers have crashed. */
  CRASHED,
  /** The pod's containers run, after they were stuck or had crashed. */
  STARTED,
  /** The deleted pod should have ended by now. */
  HANGING;

  /** A refusal takes time, or a controller would replace refused pods for ever at one instant. */
  public static final Duration REFUSAL_DELAY = Duration.ofSeconds(1);
}
