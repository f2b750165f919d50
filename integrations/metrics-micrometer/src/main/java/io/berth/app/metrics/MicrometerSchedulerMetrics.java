package io.berth.app.metrics;

import io.berth.app.metrics.Histograms.Buckets;
import io.berth.framework.metrics.Counter;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.Histogram;
import io.berth.framework.metrics.SchedulerMetrics;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Upstream's scheduler metrics in a Micrometer registry. A Prometheus registry shows them under upstream's names, labels and buckets
 * (pkg/scheduler/metrics/metrics.go, v1.38.0-rc.0). Thread-safe.
 */
public final class MicrometerSchedulerMetrics implements SchedulerMetrics {
  private static final Buckets ATTEMPT = new Buckets(0.001, 2, 15);
  private static final Buckets EVENT = new Buckets(0.0001, 2, 12);
  private static final Buckets PLUGIN = new Buckets(0.00001, 1.5, 20);
  private static final Buckets SLI = new Buckets(0.01, 2, 20);
  private static final Buckets DEVICES = new Buckets(0.1, 2, 14);
  private static final Buckets PREEMPTION = new Buckets(0.001, 2, 16);
  private static final Buckets VICTIMS = new Buckets(1, 2, 7);
  private static final Buckets ATTEMPTS = new Buckets(1, 2, 5);
  private static final int MOST_ATTEMPTS_LABELLED = 15;

  private final MeterRegistry registry;
  private final Histograms histograms;
  private final GaugeOwner gauges;
  private final Counters counters;
  private final PluginMeters plugins;
  private final List<Meter.Id> sampled = new CopyOnWriteArrayList<>();

  /** Registers each meter when it is first used. */
  public MicrometerSchedulerMetrics(MeterRegistry registry) {
    this(registry, new Histograms(registry));
  }

  private MicrometerSchedulerMetrics(MeterRegistry registry, Histograms histograms) {
    this.registry = registry;
    this.histograms = histograms;
    this.gauges = new GaugeOwner(registry);
    this.counters = new Counters(registry, gauges);
    this.plugins = new PluginMeters(registry, gauges);
  }

  /**
   * Registers the series whose labels are known in advance, so that Prometheus sees their first increase. Call it before the first
   * scheduler is built.
   *
   * @param profiles the scheduler names of the profiles
   */
  public void startAtZero(Collection<String> profiles) {
    for (String profile : profiles) {
      for (String result : List.of("scheduled", "unschedulable", "error")) {
        counters.increase("scheduler.schedule.attempts", 0, "result", result, "profile", profile);
        histograms.timer("scheduler.scheduling.attempt.duration", ATTEMPT, "result", result, "profile", profile);
      }
    }
    for (String name : List.of("pod.scheduled.after.flush", "preemption.attempts", "resize.preemption.attempts")) {
      counters.increase("scheduler." + name, 0);
    }
    pendingPods(0, 0, 0, 0);
    cacheSize(0, 0, 0);
    inFlightEvents(0);
    preemptionPdbViolations(false, 0);
    preemptionPdbViolations(true, 0);
    histograms.timer("scheduler.scheduling.algorithm.duration", ATTEMPT);
    histograms.timer("scheduler.resize.scheduling.algorithm.duration", ATTEMPT);
    histograms.timer("scheduler.pod.scheduling.sli.duration", SLI, "attempts", "1");
    histograms.summary("scheduler.pod.scheduling.attempts", ATTEMPTS);
    histograms.summary("scheduler.preemption.victims", VICTIMS);
    histograms.summary("scheduler.resize.preemption.victims", VICTIMS);
  }

  /**
   * Registers a gauge whose value is read at each scrape. It replaces an earlier gauge of the same name and labels, and
   * {@link #schedulerClosed} of this instance removes it.
   *
   * @param labels names and values in turn
   */
  public void sampledGauge(String name, String help, Supplier<Number> value, String... labels) {
    Optional.ofNullable(gauges.register(name, help, Tags.of(labels), value)).ifPresent(sampled::add);
  }

  /** Counters and histograms continue across schedulers. A gauge shows the scheduler that was the last to begin reporting it. */
  @Override
  public SchedulerMetrics forNewScheduler() {
    return new MicrometerSchedulerMetrics(registry, histograms);
  }

  /** Sets the scheduler's own gauges to zero, and removes those of its plugins. */
  @Override
  public void schedulerClosed() {
    gauges.close();
    plugins.removeGauges();
    sampled.forEach(gauges::remove);
  }

  @Override
  public void schedulingAttempt(String result, String profile, long nanos) {
    counters.increment("scheduler.schedule.attempts", "result", result, "profile", profile);
    histograms.time("scheduler.scheduling.attempt.duration", ATTEMPT, nanos, "result", result, "profile", profile);
  }

  @Override
  public void schedulingAlgorithm(long nanos) {
    histograms.time("scheduler.scheduling.algorithm.duration", ATTEMPT, nanos);
  }

  @Override
  public void podScheduled(int attempts, long nanos) {
    String label = attempts >= MOST_ATTEMPTS_LABELLED ? MOST_ATTEMPTS_LABELLED + "+" : Integer.toString(attempts);
    histograms.time("scheduler.pod.scheduling.sli.duration", SLI, nanos, "attempts", label);
    histograms.record("scheduler.pod.scheduling.attempts", ATTEMPTS, attempts);
  }

  @Override
  public void podScheduledAfterFlush() {
    counters.increment("scheduler.pod.scheduled.after.flush");
  }

  @Override
  public void extensionPoint(String extensionPoint, String status, String profile, long nanos) {
    histograms.time(
        "scheduler.framework.extension.point.duration",
        EVENT,
        nanos,
        "extension_point",
        extensionPoint,
        "status",
        status,
        "profile",
        profile);
  }

  @Override
  public void pluginExecution(String plugin, String extensionPoint, String status, long nanos) {
    histograms.time(
        "scheduler.plugin.execution.duration",
        PLUGIN,
        nanos,
        "plugin",
        plugin,
        "extension_point",
        extensionPoint,
        "status",
        status);
  }

  @Override
  public void queueIncoming(String queue, String event) {
    counters.increment("scheduler.queue.incoming.pods", "queue", queue, "event", event);
  }

  @Override
  public void pendingPods(int active, int backoff, int unschedulable, int gated) {
    counters.set("scheduler.pending.pods", active, "queue", "active");
    counters.set("scheduler.pending.pods", backoff, "queue", "backoff");
    counters.set("scheduler.pending.pods", unschedulable, "queue", "unschedulable");
    counters.set("scheduler.pending.pods", gated, "queue", "gated");
  }

  @Override
  public void unschedulablePods(String plugin, String profile, int difference) {
    counters.add("scheduler.unschedulable.pods", difference, "plugin", plugin, "profile", profile);
  }

  @Override
  public void pluginEvaluations(String plugin, String extensionPoint, String profile, long count) {
    counters.increase(
        "scheduler.plugin.evaluation", count, "plugin", plugin, "extension_point", extensionPoint, "profile", profile);
  }

  @Override
  public void permitWait(String result, long nanos) {
    histograms.time("scheduler.permit.wait.duration", ATTEMPT, nanos, "result", result);
  }

  @Override
  public void cacheSize(int nodes, int pods, int assumedPods) {
    counters.set("scheduler.cache.size", nodes, "type", "nodes");
    counters.set("scheduler.cache.size", pods, "type", "pods");
    counters.set("scheduler.cache.size", assumedPods, "type", "assumed_pods");
  }

  @Override
  public void queueingHint(String plugin, String event, String hint, long nanos) {
    histograms.time(
        "scheduler.queueing.hint.execution.duration", PLUGIN, nanos, "plugin", plugin, "event", event, "hint", hint);
  }

  @Override
  public void eventHandling(String event, long nanos) {
    histograms.time("scheduler.event.handling.duration", EVENT, nanos, "event", event);
  }

  @Override
  public void inFlightEvents(int count) {
    counters.set("scheduler.inflight.events", count);
  }

  @Override
  public void preemptionAttempt() {
    counters.increment("scheduler.preemption.attempts");
  }

  @Override
  public void preemptionVictims(int count) {
    histograms.record("scheduler.preemption.victims", VICTIMS, count);
  }

  @Override
  public void preemptionExecution(String result, long nanos) {
    preemptionExecution(result, false, nanos);
  }

  @Override
  public void preemptionExecution(String result, boolean resize, long nanos) {
    counters.increment("scheduler.preemption.goroutines.execution", "result", result, "operation", operation(resize));
    histograms.time("scheduler.preemption.goroutines.duration", SLI, nanos, "result", result);
    timePreemption("scheduler.preemption.execution.duration", result, resize, nanos);
  }

  @Override
  public void preemptionEvaluation(String result, boolean resize, long nanos) {
    timePreemption("scheduler.preemption.evaluation.duration", result, resize, nanos);
  }

  @Override
  public void preemptionPdbViolations(boolean resize, int count) {
    counters.increase("scheduler.preemption.pdb.violations", count, "preemptor", "pod", "operation", operation(resize));
  }

  private void timePreemption(String name, String result, boolean resize, long nanos) {
    histograms.time(name, PREEMPTION, nanos, "preemptor", "pod", "result", result, "operation", operation(resize));
  }

  private static String operation(boolean resize) {
    return resize ? "pod_resize" : "initial_placement";
  }

  @Override
  public void resizePreemptionAttempt() {
    counters.increment("scheduler.resize.preemption.attempts");
  }

  @Override
  public void resizePreemptionVictims(int count) {
    histograms.record("scheduler.resize.preemption.victims", VICTIMS, count);
  }

  @Override
  public void resizeSchedulingAlgorithm(long nanos) {
    histograms.time("scheduler.resize.scheduling.algorithm.duration", ATTEMPT, nanos);
  }

  @Override
  public void preQueueingHint(String plugin, String result) {
    counters.increment("scheduler.pre.queueing.hint.evaluations", "plugin", plugin, "result", result);
  }

  @Override
  public void bindingConditionsWait(String profile, String driver, String status, long nanos) {
    histograms.time(
        "scheduler.dra.bindingconditions.wait.duration", DEVICES, nanos, "profile", profile, "driver", driver, "status", status);
  }

  @Override
  public void bindingConditionsAllocation(String profile, String driver, String status) {
    counters.increment("scheduler.dra.bindingconditions.allocations", "profile", profile, "driver", driver, "status", status);
  }

  @Override
  public void resourceClaimCreation(String status) {
    counters.increment(
        "dynamic.resource.allocation.resourceclaim.creates",
        "status",
        status,
        "admin_access",
        "false",
        "owner_api_kind",
        "Pod",
        "owner_api_group",
        "");
  }

  @Override
  public void podIgnored(String reason) {
    counters.increment("scheduler.pods.ignored", "reason", reason);
  }

  @Override
  public Counter counter(String name, String help, String... labelNames) {
    return plugins.counter(name, help, List.of(labelNames));
  }

  @Override
  public Gauge gauge(String name, String help, String... labelNames) {
    return plugins.gauge(name, help, List.of(labelNames));
  }

  @Override
  public Histogram histogram(String name, String help, double[] buckets, String... labelNames) {
    return plugins.histogram(name, help, buckets.clone(), List.of(labelNames));
  }
}
