package io.berth.opsche;

import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import java.time.Duration;

/** Arguments without the default precautions, so that a test of one rule is not decided by another. */
public final class EagerArgs {
  private EagerArgs() {}

  /** Returns a builder for a plugin that plans as soon as a pod fails, moves any number of pods, and closes the nodes of a plan. */
  public static OpscheArgs.Builder builder() {
    return OpscheArgs.builder().mode(Mode.SCHEDULING_FAILURE).minPendingTime(Duration.ZERO).maxMoves(Integer.MAX_VALUE)
        .protectServices(false).shareNodes(false);
  }
}
