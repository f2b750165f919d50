package io.berth.framework;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Whether a pod may take part in a preemption: as the one that preempts, or as a victim. */
public sealed interface PreemptionEligibility {
  /** It may. */
  record Eligible() implements PreemptionEligibility {}

  /**
   * It may not, or not now.
   *
   * @param reason reaches the condition of the pod that wants to preempt
   * @param plugin whose events may change it: the pod that wants to preempt waits for them as if this plugin had turned it down; {@code null}
   *     if nobody's events do
   * @param until when the refusal {@linkplain #notEligible(String, Instant) ends}, or {@code null} if that is unknown
   */
  record NotEligible(String reason, @Nullable String plugin, @Nullable Instant until) implements PreemptionEligibility {
    /** Needs a reason. */
    public NotEligible {
      Objects.requireNonNull(reason, "reason");
    }

    /** Creates a refusal without a known end. */
    public NotEligible(String reason, @Nullable String plugin) {
      this(reason, plugin, null);
    }

    /** Nobody's events change it. */
    public NotEligible(String reason) {
      this(reason, null);
    }
  }

  /** The shared {@link Eligible}. */
  Eligible ELIGIBLE = new Eligible();

  /** It may not, for this reason. */
  static PreemptionEligibility notEligible(String reason) {
    return new NotEligible(reason);
  }

  /**
   * Returns a refusal that ends at a known time. The rule is asked again then, so it may also name a later end. That takes at least a
   * second, and searches for a plan stay 30 s apart. An end that has passed counts as unknown, and the refusal still holds.
   *
   * @param until a time of the scheduler's clock; see {@link VictimEligibility#byTime} and {@link Handle#timers}
   */
  static PreemptionEligibility notEligible(String reason, Instant until) {
    return new NotEligible(reason, null, Objects.requireNonNull(until, "until"));
  }
}
