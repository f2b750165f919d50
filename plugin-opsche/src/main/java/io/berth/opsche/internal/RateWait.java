package io.berth.opsche.internal;

import io.berth.framework.Handle;

/** The wait of a submitted plan for {@code maxEvictionsPerMinute}. The plugin's own plans pause meanwhile, or they could starve it. */
public final class RateWait {
  private boolean active;

  private RateWait() {}

  /** Returns the instance of the handle's scheduler. */
  public static RateWait of(Handle handle) {
    return handle.shared(RateWait.class, RateWait::new);
  }

  public boolean isActive() {
    return active;
  }

  public void setActive(boolean value) {
    active = value;
  }
}
