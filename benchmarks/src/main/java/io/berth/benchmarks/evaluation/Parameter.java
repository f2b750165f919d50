package io.berth.benchmarks.evaluation;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** A constant of the experiment that {@code --set} can change. Its first value is the default. */
enum Parameter {
  RELEASE(true, "converged", "timeout"),
  HOLD(true, "all", "plan-nodes"),
  POST_FILTER(true, "preemption-first", "plan-first"),
  OBJECTIVE(true, "berth", "paper"),
  OUTAGES(true, "ignored", "counted"),
  SOLVE_MS(true, 700, 16_000),
  PAUSE_MS(true, 0, 16_000),
  TICKS(true, "all", "unchanged"),
  LATENCY(false, "all-pods", "first-pods"),
  CYCLE_MS(false, 3, 1000),
  TERMINATION_MS(false, 30, 30_000),
  POP_FROM_BACKOFF(false, "on", "off"),
  TOPOLOGY_SPREAD(false, "on", "off");

  final boolean pluginOnly;
  final String byDefault;
  private final String alternative;
  private final int maximum;

  Parameter(boolean pluginOnly, String byDefault, String alternative) {
    this(pluginOnly, byDefault, alternative, 0);
  }

  Parameter(boolean pluginOnly, int byDefault, int maximum) {
    this(pluginOnly, Integer.toString(byDefault), "", maximum);
  }

  Parameter(boolean pluginOnly, String byDefault, String alternative, int maximum) {
    this.pluginOnly = pluginOnly;
    this.byDefault = byDefault;
    this.alternative = alternative;
    this.maximum = maximum;
  }

  static Parameter named(String name) {
    return Arrays.stream(values()).filter(each -> each.toString().equals(name)).findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown parameter '" + name + "'; use one of " + List.of(values())));
  }

  void check(String value) {
    if (alternative.isEmpty()) {
      if (!value.matches("0|[1-9][0-9]{0,8}") || Integer.parseInt(value) > maximum) {
        throw new IllegalArgumentException(this + " takes a whole number from 0 to " + maximum + ", not '" + value + "'");
      }
    } else if (!value.equals(byDefault) && !value.equals(alternative)) {
      throw new IllegalArgumentException(this + " takes " + byDefault + " or " + alternative + ", not '" + value + "'");
    }
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
