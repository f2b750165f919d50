package io.berth.app.internal.run;

import io.berth.app.metrics.MicrometerSchedulerMetrics;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.scheduler.Scheduler;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Gauges for the scheduler's connection to its cluster, read at each scrape. Thread-safe. */
final class WatchMetrics {
  private final Scheduler scheduler;
  private final MicrometerSchedulerMetrics metrics;
  private final Set<String> resources = new HashSet<>();

  WatchMetrics(Scheduler scheduler, MicrometerSchedulerMetrics metrics) {
    this.scheduler = scheduler;
    this.metrics = metrics;
    metrics.sampledGauge("berth_apiserver_up", "1 while the API server answers, 0 while it is unreachable.",
        () -> upUnless(failure -> failure.reason() == WatchFailure.Reason.UNREACHABLE));
    scheduler.watches().forEach(scope -> register(scope.kind()));
  }

  /** Adds the failing kinds that are watched only once a pod needs them, such as its owner's. */
  void registerFailing() {
    scheduler.watchFailures().forEach(failure -> register(failure.kind()));
  }

  private synchronized void register(ResourceKind<?> kind) {
    String resource = kind.toString();
    if (resources.add(resource)) {
      metrics.sampledGauge("berth_watch_up", "0 while listing or watching the resource fails, otherwise 1.",
          () -> upUnless(failure -> failure.kind().toString().equals(resource)), "resource", resource);
    }
  }

  private int upUnless(Predicate<WatchFailure> down) {
    return scheduler.watchFailures().stream().anyMatch(down) ? 0 : 1;
  }
}
