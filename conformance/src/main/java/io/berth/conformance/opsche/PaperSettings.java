package io.berth.conformance.opsche;

import io.berth.framework.FeatureGates;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import java.time.Duration;

/** The settings in which the OPSche paper differs from Berth's defaults: it plans at once, and moves any number of any pods. */
public final class PaperSettings {
  /** The gates of kube-scheduler, which the paper used. */
  public static final FeatureGates GATES = FeatureGates.defaults().with(FeatureGates.DRA_PREEMPTION, false)
      .with(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, false);

  private PaperSettings() {}

  /** Returns a builder with the paper's values, in scheduling-failure mode. */
  public static OpscheArgs.Builder args() {
    return OpscheArgs.builder().mode(Mode.SCHEDULING_FAILURE).minPendingTime(Duration.ZERO).maxMoves(Integer.MAX_VALUE)
        .protectServices(false).shareNodes(false);
  }
}
