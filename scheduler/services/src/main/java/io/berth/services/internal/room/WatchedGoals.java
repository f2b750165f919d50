package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The pods that the workloads of one kind want, such as Deployments. The kind is watched from the first {@link #watch} on; without the
 * right to do so, each goal is unknown. Owned by the scheduler's thread.
 *
 * @param <T> the kind of workload
 * @param <G> the part of a workload that is kept
 */
final class WatchedGoals<T extends HasMetadata, G> implements EventSink<T> {
  private final Handle handle;
  private final Class<T> type;
  private final Function<T, Optional<G>> reader;
  private final Map<String, G> byKey = new HashMap<>();
  private boolean watching;
  private boolean isListed;
  private boolean isStale;

  WatchedGoals(Handle handle, Class<T> type, Function<T, Optional<G>> reader) {
    this.handle = handle;
    this.type = type;
    this.reader = reader;
  }

  /** Opens the watch, unless it is open. */
  void watch() {
    if (!watching) {
      watching = true;
      handle.watch(ResourceKind.of(type).all(), this);
    }
  }

  /** Returns the goal of the workload with this {@code namespace/name}, or {@code null} if it is unknown. */
  @Nullable G goalOf(String key) {
    return isStale ? null : byKey.get(key);
  }

  /** Returns whether all workloads are known, so that an unknown one does not exist. */
  boolean isComplete() {
    return isListed && !isStale;
  }

  @Override
  public void added(T workload) {
    reader.apply(workload).ifPresent(goal -> byKey.put(keyOf(workload), goal));
  }

  @Override
  public void updated(T before, T after) {
    added(after);
  }

  @Override
  public void deleted(T workload, boolean finalStateUnknown) {
    byKey.remove(keyOf(workload));
  }

  @Override
  public void synced() {
    isListed = true;
  }

  /** The goals would go stale. Queues watch the labels of workloads, and warn of the missing right. */
  @Override
  public void interrupted(WatchFailure failure) {
    isStale |= failure.isKindUnavailable();
  }

  @Override
  public void resumed() {
    isStale = false;
  }

  @Override
  public void stopped(@Nullable Throwable cause) {
    byKey.clear();
    isListed = false;
  }

  private static String keyOf(HasMetadata workload) {
    return workload.getMetadata().getNamespace() + "/" + workload.getMetadata().getName();
  }
}
