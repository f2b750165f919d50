package io.berth.services.internal.ports;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Passes the times at which running pods lose a protection to the planner, which then tries again. */
public final class ProtectionEnds {
  private Consumer<Instant> onProtection = until -> {};

  /** Sets the planner's listener. */
  public void onProtection(Consumer<Instant> value) {
    onProtection = value;
  }

  /** Runs a question to the victim rules, and returns the ends of the protections that they report. The planner receives them too. */
  public List<Instant> collectDuring(Runnable question) {
    List<Instant> ends = new ArrayList<>();
    Consumer<Instant> planner = onProtection;
    onProtection = planner.andThen(ends::add);
    try {
      question.run();
    } finally {
      onProtection = planner;
    }
    return ends;
  }

  /** Reports that a running pod is protected until then, whichever pod wants its room. */
  public void reportProtection(Instant until) {
    onProtection.accept(until);
  }
}
