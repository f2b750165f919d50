package io.berth.app.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.SchedulerMetrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class MicrometerSchedulerMetricsTest {
  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final MicrometerSchedulerMetrics metrics = new MicrometerSchedulerMetrics(registry);

  @Test
  void attemptsHaveUpstreamsNamesLabelsAndBuckets() {
    metrics.schedulingAttempt("scheduled", "default-scheduler", TimeUnit.MILLISECONDS.toNanos(3));
    assertThat(registry.scrape())
        .contains("scheduler_schedule_attempts_total{profile=\"default-scheduler\",result=\"scheduled\"} 1.0")
        .contains(
            "scheduler_scheduling_attempt_duration_seconds_bucket{profile=\"default-scheduler\",result=\"scheduled\",le=\"0.002\"} 0")
        .contains(
            "scheduler_scheduling_attempt_duration_seconds_bucket{profile=\"default-scheduler\",result=\"scheduled\",le=\"0.004\"} 1");
  }

  @Test
  void pendingPodsAreFourGauges() {
    metrics.pendingPods(1, 2, 3, 4);
    metrics.pendingPods(5, 2, 3, 4);
    assertThat(registry.scrape())
        .contains("scheduler_pending_pods{queue=\"active\"} 5.0")
        .contains("scheduler_pending_pods{queue=\"gated\"} 4.0");
  }

  @Test
  void manyAttemptsShareOneLabel() {
    metrics.podScheduled(20, 1);
    assertThat(registry.scrape())
        .contains("scheduler_pod_scheduling_sli_duration_seconds_count{attempts=\"15+\"} 1")
        .contains("scheduler_pod_scheduling_attempts_count 1");
  }

  @Test
  void podsThatNoEventWokeHaveUpstreamsName() {
    metrics.podScheduledAfterFlush();
    assertThat(registry.scrape()).contains("scheduler_pod_scheduled_after_flush_total 1.0");
  }

  @Test
  void preemptionHasUpstreamsNames() {
    metrics.preemptionAttempt();
    metrics.preemptionVictims(3);
    assertThat(registry.scrape())
        .contains("scheduler_preemption_attempts_total 1.0")
        .contains("scheduler_preemption_victims_bucket{le=\"4.0\"} 1");
  }

  @Test
  void asynchronousPreemptionHasUpstreamsNames() {
    metrics.preemptionExecution("error", TimeUnit.MILLISECONDS.toNanos(15));
    assertThat(registry.scrape())
        .contains("scheduler_preemption_goroutines_execution_total{operation=\"initial_placement\",result=\"error\"} 1.0")
        .contains("scheduler_preemption_goroutines_duration_seconds_bucket{result=\"error\",le=\"0.02\"} 1");
  }

  @Test
  void resizesHaveUpstreamsNamesAndLabels() {
    metrics.resizeSchedulingAlgorithm(1);
    metrics.resizePreemptionAttempt();
    metrics.resizePreemptionVictims(3);
    metrics.preemptionPdbViolations(true, 2);
    metrics.preemptionEvaluation("Success", true, 1);
    metrics.preemptionExecution("success", true, 1);
    String labels = "{operation=\"pod_resize\",preemptor=\"pod\"";
    assertThat(registry.scrape())
        .contains(
            "scheduler_resize_scheduling_algorithm_duration_seconds_count 1",
            "scheduler_resize_preemption_attempts_total 1.0",
            "scheduler_resize_preemption_victims_bucket{le=\"4.0\"} 1",
            "scheduler_preemption_pdb_violations_total" + labels + "} 2.0",
            "scheduler_preemption_evaluation_duration_seconds_count" + labels + ",result=\"Success\"} 1",
            "scheduler_preemption_execution_duration_seconds_count" + labels + ",result=\"success\"} 1");
  }

  @Test
  void preHintsHaveUpstreamsName() {
    metrics.preQueueingHint("DynamicResources", "narrowed");
    assertThat(registry.scrape())
        .contains("scheduler_pre_queueing_hint_evaluations_total{plugin=\"DynamicResources\",result=\"narrowed\"} 1.0");
  }

  @Test
  void devicesHaveUpstreamsNames() {
    metrics.bindingConditionsWait("default-scheduler", "gpu.example.com", "timeout", TimeUnit.SECONDS.toNanos(600));
    metrics.bindingConditionsAllocation("default-scheduler", "gpu.example.com", "timeout");
    metrics.resourceClaimCreation("success");
    String labels = "{driver=\"gpu.example.com\",profile=\"default-scheduler\",status=\"timeout\"";
    assertThat(registry.scrape())
        .contains("scheduler_dra_bindingconditions_wait_duration_seconds_bucket" + labels + ",le=\"409.6\"} 0")
        .contains("scheduler_dra_bindingconditions_wait_duration_seconds_bucket" + labels + ",le=\"819.2\"} 1")
        .contains("scheduler_dra_bindingconditions_allocations_total" + labels + "} 1.0")
        .contains(
            "dynamic_resource_allocation_resourceclaim_creates_total"
                + "{admin_access=\"false\",owner_api_group=\"\",owner_api_kind=\"Pod\",status=\"success\"} 1.0");
  }

  @Test
  void pluginMetricsAreScrapedUnderTheirOwnNames() {
    metrics.counter("quota_rejections_total", "Rejected pods.", "team").increment("a");
    metrics.counter("quota_rejections_total", "Rejected pods.", "team").add(2, "a");
    metrics.histogram("quota_wait_seconds", "Waits.", new double[] {1, 5}).observe(3);
    assertThat(registry.scrape())
        .contains("# HELP quota_rejections_total Rejected pods.", "quota_rejections_total{team=\"a\"} 3.0")
        .contains("quota_wait_seconds_bucket{le=\"1.0\"} 0", "quota_wait_seconds_bucket{le=\"5.0\"} 1");
  }

  @Test
  void aRemovedGaugeSeriesIsAbsentUntilItIsSetAgain() {
    Gauge used = metrics.gauge("quota_used_cores", "Cores in use.", "team");
    used.set(1, "a");
    used.remove("a");
    assertThat(registry.scrape()).doesNotContain("quota_used_cores{");
    used.set(1, "a");
    metrics.gauge("quota_used_cores", "Cores in use.", "team").set(2.5, "a");
    assertThat(registry.scrape()).contains("quota_used_cores{team=\"a\"} 2.5");
  }

  @Test
  void misusedPluginMetricsAreRefusedWithTheCause() {
    Gauge used = metrics.gauge("used", "Use.", "team");
    assertThatThrownBy(() -> used.set(1)).hasMessage("metric used needs one value for each of [team], not []");
    assertThatThrownBy(() -> metrics.counter("used", "Use.")).hasMessageContaining("is already a gauge with labels [team]");
    assertThatThrownBy(() -> metrics.counter("my metric", "Use.")).hasMessageContaining("names must match");
  }

  @Test
  void aSecondSchedulerHasItsOwnGaugesEvenIfTheFirstClosesLate() {
    for (SchedulerMetrics source : List.of(metrics, new MicrometerSchedulerMetrics(registry))) {
      SchedulerMetrics first = report(metrics.forNewScheduler(), 1);
      report(source.forNewScheduler(), 3);

      first.schedulerClosed();
      report(first, 7);

      assertThat(registry.scrape())
          .contains("scheduler_pending_pods{queue=\"unschedulable\"} 3.0", "team_pods{team=\"a\"} 3.0")
          .contains("scheduler_unschedulable_pods{plugin=\"Fit\",profile=\"p\"} 3.0");
    }
    assertThat(registry.scrape()).contains("scheduler_preemption_attempts_total 6.0");
  }

  @Test
  void closingZeroesTheSchedulersGaugesAndRemovesThoseOfItsPlugins() {
    metrics.gauge("application_up", "Not a scheduler's.").set(1);

    report(metrics.forNewScheduler(), 2).schedulerClosed();

    assertThat(registry.scrape())
        .contains("scheduler_pending_pods{queue=\"unschedulable\"} 0.0", "application_up 1.0")
        .doesNotContain("team_pods");
  }

  private static SchedulerMetrics report(SchedulerMetrics scheduler, int pods) {
    scheduler.pendingPods(0, 0, pods, 0);
    scheduler.unschedulablePods("Fit", "p", pods);
    scheduler.gauge("team_pods", "Pods by team.", "team").set(pods, "a");
    scheduler.preemptionAttempt();
    return scheduler;
  }

  @Test
  void aRemovedSeriesOfACounterLeavesTheRegistryAndStartsAgainAtZero() {
    var own = new SimpleMeterRegistry();
    var counter = new MicrometerSchedulerMetrics(own).counter("jobs", "Jobs.", "team");
    counter.add(5, "a");

    counter.remove("a");
    assertThat(own.find("jobs").counters()).isEmpty();

    counter.increment("a");
    assertThat(own.get("jobs").counter().count()).isOne();
  }
}
