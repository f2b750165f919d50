package io.berth.app.run;

import io.berth.framework.cluster.WatchFailure;
import io.berth.scheduler.Scheduler;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Predicate;

/** Gauges for the scheduler's connection to its cluster, read at each scrape. */
final class WatchMetrics {
  private WatchMetrics() {}

  static void register(Scheduler scheduler, MeterRegistry registry) {
    Gauge.builder("berth_apiserver_up", () -> upUnless(scheduler, failure -> failure.reason() == WatchFailure.Reason.UNREACHABLE))
        .description("1 while the API server answers, 0 while it is unreachable.")
        .register(registry);
    for (String resource : scheduler.watches().stream().map(scope -> scope.kind().toString()).distinct().toList()) {
      Gauge.builder("berth_watch_up", () -> upUnless(scheduler, failure -> failure.kind().toString().equals(resource)))
          .description("0 while listing or watching the resource fails, otherwise 1.")
          .tag("resource", resource)
          .register(registry);
    }
  }

  private static int upUnless(Scheduler scheduler, Predicate<WatchFailure> down) {
    return scheduler.watchFailures().stream().anyMatch(down) ? 0 : 1;
  }
}
