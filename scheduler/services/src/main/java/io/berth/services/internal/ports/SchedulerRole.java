package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import java.util.Optional;
import java.util.function.Supplier;

/** A scheduler's role, for plugins that programs call on their own threads. Thread-safe. */
public final class SchedulerRole {
  private volatile Supplier<Optional<String>> source = Optional::empty;

  private SchedulerRole() {}

  /** Returns the instance of the handle's scheduler. Call it while plugins are created. */
  public static SchedulerRole of(Handle handle) {
    return handle.shared(SchedulerRole.class, SchedulerRole::new);
  }

  /** Must be called by the engine once all plugins exist. */
  public void connect(Supplier<Optional<String>> whyNotLeading) {
    source = whyNotLeading;
  }

  /** Returns why the scheduler neither runs cycles nor is about to. One that is started leads while it still reads the cluster. */
  public Optional<String> whyNotLeading() {
    return source.get();
  }
}
