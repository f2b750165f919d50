package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Collects the keys of changed objects and processes them together, a fixed time after the first change. A batch with a delay also
 * waits until the scheduler has listed the cluster and runs. No timer runs while nothing changes, and none is renewed after close.
 */
public final class Batch {
  private static final int MAX_KEYS_OF_STANDBY = 10_000;

  private final Handle handle;
  private final Duration delay;
  private final Supplier<? extends Collection<String>> allKeys;
  private final Consumer<Set<String>> processor;
  private Set<String> keys = new LinkedHashSet<>();
  private boolean all;
  private boolean scheduled;

  public Batch(Handle handle, Duration delay, Supplier<? extends Collection<String>> allKeys, Consumer<Set<String>> processor) {
    this.handle = handle;
    this.delay = delay;
    this.allKeys = allKeys;
    this.processor = processor;
  }

  public Batch(Handle handle, Duration delay, Consumer<Set<String>> processor) {
    this(handle, delay, List::of, processor);
  }

  public void add(String key) {
    if (!keys.contains(key)) { // most keys are there, and adding one again would write to the set
      keys.add(key);
    }
    schedule();
  }

  /** Adds all keys that exist when the batch is processed. */
  public void addAll() {
    all = true;
    schedule();
  }

  private void schedule() {
    if (scheduled) {
      return;
    }
    scheduled = true;
    if (delay.isZero()) {
      handle.schedulingExecutor().execute(this::process);
    } else {
      handle.timers().schedule(delay, () -> handle.schedulingExecutor().execute(this::process));
    }
  }

  private void process() {
    if (handle.planning().isClosed()) {
      return;
    }
    scheduled = false;
    if (!delay.isZero() && !(handle.planning().isSynced() && handle.planning().isRunning())) {
      if (handle.planning().isSynced() && keys.size() > MAX_KEYS_OF_STANDBY) {
        keys = new LinkedHashSet<>();
        all = true;
      }
      schedule();
      return;
    }
    Set<String> due = keys;
    if (all) {
      due.addAll(allKeys.get());
    }
    keys = new LinkedHashSet<>();
    all = false;
    processor.accept(due);
  }
}
