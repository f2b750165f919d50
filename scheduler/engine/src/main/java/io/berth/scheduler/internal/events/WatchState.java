package io.berth.scheduler.internal.events;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.berth.objects.internal.watches.BorrowedWatch;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The progress of one watch. Changed on the scheduler's thread; readable on any thread. */
final class WatchState {
  private static final Logger LOG = LoggerFactory.getLogger(Watches.class);

  final WatchScope<?> scope;
  private final boolean required;
  private volatile boolean synced;
  private volatile boolean skipped;
  private volatile boolean refused;
  private volatile @Nullable WatchFailure failure;
  private volatile @Nullable String gap;
  private @Nullable BorrowedWatch borrowed;
  private boolean warned;

  WatchState(WatchScope<?> scope, boolean required) {
    this.scope = scope;
    this.required = required;
  }

  /** Returns whether the scheduler is still waiting for the first list. */
  boolean isPending() {
    return !synced && !skipped;
  }

  /** Returns whether the scheduler has stopped waiting for the first list, which has not arrived since. */
  boolean isSkipped() {
    return skipped && !synced;
  }

  /**
   * Returns whether the kind was never listed, or the server has answered with an error and the watch has not resumed since. An outage
   * alone does not count: it stops writes too, and all watches resume when it ends.
   */
  boolean isUnreadable() {
    return isSkipped() || refused;
  }

  /** Returns the watch if an application's informer feeds it. */
  @Nullable BorrowedWatch borrowed() {
    return borrowed;
  }

  void opened(ClusterEvents.Watch watch) {
    borrowed = watch instanceof BorrowedWatch ofInformer ? ofInformer : null;
  }

  /** Returns the objects that the application's informer lacks, in words. */
  Optional<String> gap() {
    return Optional.ofNullable(gap);
  }

  void setGap(@Nullable String lacking) {
    gap = lacking;
  }

  @Nullable WatchFailure failure() {
    return failure;
  }

  void synced() {
    synced = true;
  }

  /** Stops waiting for the first list. Without pods or nodes there is nothing to go on with. */
  void skip(WatchFailure cause) {
    if (isPending() && !scope.kind().equals(ResourceKind.PODS) && !scope.kind().equals(ResourceKind.NODES)) {
      skipped = true;
      warned = true;
      LOG.warn("{}; {}", cause.message(),
          required ? "the pods of profiles that need this kind wait" : effectOr("scheduling without this kind"));
    }
  }

  private String effectOr(String usual) {
    return scope.equals(ResourceKind.POD_DISRUPTION_BUDGETS.all()) ? "no pod is evicted until this kind can be watched" : usual;
  }

  void interrupted(WatchFailure cause) {
    failure = cause;
    if (cause.reason() != WatchFailure.Reason.UNREACHABLE) {
      refused = true;
    }
    if (cause.isKindUnavailable()) {
      skip(cause);
    }
    if (!warned && cause.reason() != WatchFailure.Reason.UNREACHABLE) { // an outage is logged once for all watches
      warned = true;
      LOG.warn("{}; {}", cause.message(), effectOr("retrying"));
    }
  }

  void resumed() {
    failure = null;
    refused = false;
    if (warned) {
      warned = false;
      LOG.info("{} can be watched now", scope);
    }
  }

  /** Returns the failure, unless it is only the absence of an optional kind. */
  Optional<WatchFailure> problem() {
    return Optional.ofNullable(failure).filter(cause -> required || !(isSkipped() || cause.reason() == WatchFailure.Reason.NOT_SERVED));
  }
}
