package io.berth.app.internal.simulate.preemption;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulations of a pod that may evict another one only after some time. */
@Tag("queues")
class TimedRefusalsScenarioTest {
  private static final String CONFIG = """
      {apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
       profiles: [{plugins: {multiPoint: {enabled: [{name: QueueCapacity}, {name: FairShare}], disabled: [{name: PrioritySort}]}},
                   pluginConfig: [{name: FairShare, args: {%s}}]}]}""";

  @TempDir private Path folder;

  /** Returns a node of two CPUs that two pods of a queue without a quota fill. */
  private static Sample full() {
    return new Sample().node("n1", "a", 2, "").add(queue("owner", 2000)).add(queue("borrower", 0))
        .add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 10}")
        .add(pod("old-1", "borrower", "", "")).add(pod("old-2", "borrower", "", ""));
  }

  private static String queue(String name, int milliCpu) {
    return """
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: %s},
         spec: {resources: {cpu: {quota: %d, limit: -1, overQuotaWeight: 1}}}}""".formatted(name, milliCpu);
  }

  private static String pod(String name, String queue, String annotations, String priorityClass) {
    return """
        {apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {kai.scheduler/queue: %s}, annotations: {%s}},
         spec: {priorityClassName: "%s", containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}}"""
        .formatted(name, queue, annotations, priorityClass);
  }

  private String simulate(String args, String queue, String annotations, String... options) throws IOException {
    String config = new Sample().add(CONFIG.formatted(args)).writeTo(folder);
    String later = new Sample().add(pod("new-1", queue, annotations, "high")).add(pod("new-2", queue, annotations, "high")).writeTo(folder);
    return full().simulate(Stream.concat(Stream.of("--config", config, "--apply", later), Stream.of(options)).toArray(String[]::new)).out();
  }

  @ParameterizedTest
  @CsvSource({
    "'defaultReclaimMinRuntime: 30m', owner, ''",
    "'defaultPreemptMinRuntime: 10m', borrower, ''",
    "'maxEvictionsPerMinute: 1', owner, ''",
    "'', borrower, 'kai.scheduler/preemption-delay: 10m'"
  })
  void aRunWaitsForARuleThatEndsSoon(String args, String queue, String annotations) throws IOException {
    assertThat(simulate(args, queue, annotations)).contains("2 preempted").doesNotContain("may start later");
  }

  @Tag("slow")
  @Test
  void aRunWarnsOfARuleThatLastsLongerUnlessItsEndIsGiven() throws IOException {
    String args = "defaultReclaimMinRuntime: 2h";

    assertThat(simulate(args, "owner", "")).doesNotContain("2 preempted")
        .contains("Pod default/new-1: may start later: reclaimMinRuntime keeps it from evicting pods until 2026-01-01T02:00:00Z");
    assertThat(simulate(args, "owner", "", "--until", "1h")).doesNotContain("2 preempted", "may start later");
    assertThat(simulate(args, "owner", "", "--until", "3h")).contains("2 preempted");
  }

  @Test
  void theReplacementOfAPodInALostZoneReclaimsOnceTheMinimumRunTimeIsOver() throws IOException {
    String config = new Sample().add(CONFIG.formatted("defaultReclaimMinRuntime: 20m")).writeTo(folder);
    Sample cluster = new Sample().node("n1", "a", 1, "").node("n2", "b", 1, "").add(queue("owner", 1000)).add(queue("borrower", 0))
        .add(pod("old", "borrower", "", "").replace("spec: {", "spec: {nodeSelector: {topology.kubernetes.io/zone: a}, "))
        .add("""
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {
              metadata: {labels: {app: web, kai.scheduler/queue: owner, kai.scheduler/preemptibility: preemptible}},
              spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}],
                     affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, preference: {
                       matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [b]}]}}]}}}}}}""");

    assertThat(cluster.simulate("--config", config, "--lose-zone", "b").out()).contains("1 pod moved, 0 pending");
  }
}
