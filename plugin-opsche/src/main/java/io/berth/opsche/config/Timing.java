package io.berth.opsche.config;

import java.time.Duration;

/** The durations of {@link OpscheArgs}, each with its field in a configuration file and its default. */
enum Timing {
  SOLVER_TIMEOUT("solverTimeout", Duration.ofSeconds(2)),
  MIN_PENDING_TIME("minPendingTime", Duration.ofMinutes(1)),
  PERIODIC_INTERVAL("periodicInterval", Duration.ofSeconds(8)),
  STABLE_IDLE_WINDOW("stableIdleWindow", Duration.ofSeconds(8)),
  STABLE_POLL_INTERVAL("stablePollInterval", Duration.ofMillis(250)),
  EVICTION_POLL_INTERVAL("evictionPollInterval", Duration.ofMillis(250)),
  EVICTION_TIMEOUT("evictionTimeout", Duration.ZERO),
  CONVERGENCE_INTERVAL("convergenceInterval", Duration.ofMillis(250)),
  PLAN_TIMEOUT("planTimeout", Duration.ofSeconds(30)),
  REPLACEMENT_TIMEOUT("replacementTimeout", Duration.ofSeconds(5)),
  FAILURE_BACKOFF("failureBackoff", Duration.ofSeconds(10));

  final String field;
  final Duration byDefault;

  Timing(String field, Duration byDefault) {
    this.field = field;
    this.byDefault = byDefault;
  }

  boolean mayBeZero() {
    return this == MIN_PENDING_TIME || this == EVICTION_TIMEOUT;
  }
}
