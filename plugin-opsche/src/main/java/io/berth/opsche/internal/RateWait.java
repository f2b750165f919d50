package io.berth.opsche.internal;

/** The wait of a submitted plan for {@code maxEvictionsPerMinute}. The plugin's own plans pause meanwhile, or they could starve it. */
public final class RateWait {
  private boolean active;

  public boolean isActive() {
    return active;
  }

  public void setActive(boolean value) {
    active = value;
  }
}
