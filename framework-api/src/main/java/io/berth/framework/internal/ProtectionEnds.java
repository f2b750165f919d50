package io.berth.framework.internal;

import io.berth.framework.Handle;
import java.time.Instant;
import java.util.function.Consumer;

/** Passes the times at which running pods lose a protection to the planner, which then tries again. */
public final class ProtectionEnds {
  private Consumer<Instant> onProtection = until -> {};
  private long reports;

  private ProtectionEnds() {}

  /** Returns the instance of the handle's scheduler. */
  public static ProtectionEnds of(Handle handle) {
    return handle.shared(ProtectionEnds.class, ProtectionEnds::new);
  }

  /** Sets the planner's listener. */
  public void onProtection(Consumer<Instant> value) {
    onProtection = value;
  }

  /** Returns whether a question to the victim rules meets a protection with a known end. */
  public boolean areReportedBy(Runnable question) {
    long before = reports;
    question.run();
    return reports > before;
  }

  /** Reports that a running pod is protected until then, whichever pod wants its room. */
  public void reportProtection(Instant until) {
    reports++;
    onProtection.accept(until);
  }
}
