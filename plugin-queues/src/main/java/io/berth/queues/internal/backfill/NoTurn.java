package io.berth.queues.internal.backfill;

import io.berth.services.internal.waiting.Refusal;
import java.util.function.BooleanSupplier;

/**
 * The reason why a job gets no turn, or loses it. The job is then paused, until a time or until the reason changes.
 *
 * @param refusal the answer that the job's pods show
 * @param hasChanged a cheap test that each review repeats
 * @param forLane whether the later jobs of the job's lane are paused with it
 */
record NoTurn(Refusal refusal, BooleanSupplier hasChanged, boolean forLane) {
  /** Returns a reason that the job's other refusals explain better. */
  static NoTurn until(BooleanSupplier hasChanged) {
    return new NoTurn(Refusal.NOT_NEEDED, hasChanged, false);
  }

  /** Returns a reason that only time ends. */
  static NoTurn forAWhile() {
    return until(() -> false);
  }

  NoTurn saying(Refusal answer) {
    return new NoTurn(answer, hasChanged, forLane);
  }
}
