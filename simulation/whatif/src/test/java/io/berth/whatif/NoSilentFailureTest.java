package io.berth.whatif;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.entry;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Solver;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.whatif.result.Answer;
import io.berth.whatif.result.NodesNeeded;
import io.berth.whatif.result.PlanResult;
import io.berth.whatif.result.Preemption;
import io.berth.whatif.result.SimulationResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Questions whose answer would be a wrong yes, or would never come. */
class NoSilentFailureTest {
  private static final String NODE = """
      apiVersion: v1
      kind: Node
      metadata: {name: %s}
      status: {allocatable: {cpu: 4, pods: 9}}
      ---
      """;
  private static final String FLINK = """
      apiVersion: flink.apache.org/v1beta1
      kind: FlinkDeployment
      metadata: {name: clicks, namespace: jobs}
      spec: {taskManager: {podTemplate: {metadata: {name: x}}}}
      ---
      """;
  private static final String CONFIG_MAP = "{apiVersion: v1, kind: ConfigMap, metadata: {name: c}}\n---\n";
  private static final String ONE_NODE = NODE.formatted("n1");
  private static final WhatIf CLUSTER = WhatIf.ofText(ONE_NODE);

  private static String pod(String name, int cpu, String more) {
    return """
        apiVersion: v1
        kind: Pod
        metadata: {name: %s}
        spec: {containers: [{name: c, image: i, resources: {limits: {cpu: %d}}}], %s}
        ---
        """.formatted(name, cpu, more);
  }

  private static String web(int replicas, int cpu, String more) {
    return """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          replicas: %d
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: c, image: i, resources: {limits: {cpu: %d}}}], %s}
        ---
        """.formatted(replicas, cpu, more);
  }

  @ParameterizedTest
  @ValueSource(strings = {
    "{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {requests.cpu: 1}}}",
    "{apiVersion: v1, kind: LimitRange, metadata: {name: l}, spec: {limits: [{type: Container, max: {cpu: 1}}]}}"})
  void aPodThatAdmissionRefusesDoesNotRun(String policy) {
    WhatIf asked = WhatIf.ofText(ONE_NODE + policy).applyText(pod("driver", 2, ""));

    SimulationResult result = asked.run();

    assertThat(result.everythingRuns()).isFalse();
    assertThat(result.changesRun()).isFalse();
    assertThat(result.incomplete()).containsOnlyKeys("Pod default/driver");
    assertThat(result.toString()).contains("Pod default/driver: an API server would refuse it");
    assertThat(asked.nodesNeeded("n1").toString()).contains("Still incomplete: Pod default/driver.");
    assertThat(WhatIf.ofText(ONE_NODE + pod("driver", 2, "") + policy).run().everythingRuns()).isFalse();
  }

  @Test
  void aPodThatItsKubeletRefusesDoesNotRun() {
    SimulationResult result = CLUSTER.applyText(pod("a", 3, "nodeName: n1") + pod("b", 2, "nodeName: n1")
        + pod("c", 1, "nodeName: n1, nodeSelector: {disk: ssd}") + pod("d", 1, "nodeName: n1")).run();

    assertThat(result.incomplete()).containsOnly(
        entry("Pod default/b", "the kubelet of node n1 would refuse the pod: OutOfcpu"),
        entry("Pod default/c", "the kubelet of node n1 would refuse the pod: NodeAffinity"));
    assertThat(result.nodes().get(0).requested().get(ResourceName.CPU)).isEqualTo(4000);
  }

  @Test
  void aTemplateWithANodeNameGetsOnlyThePodsThatFit() {
    SimulationResult result = CLUSTER.applyText(web(3, 2, "nodeName: n1")).run();

    assertThat(result.incomplete().get("Deployment default/web")).endsWith("would refuse the pod: OutOfcpu");
    assertThat(result.nodes().get(0).requested().get(ResourceName.CPU)).isEqualTo(4000);
    assertThat(CLUSTER.applyText(web(2, 2, "nodeName: n1")).run().everythingRuns()).isTrue();
  }

  @Test
  void anUnknownKindWithAPodTemplateDoesNotRun() {
    String kindLast = "{spec: {containers: [{name: c}]}, metadata: {name: a}, apiVersion: example.com/v1, kind: App}\n---\n";

    assertThat(CLUSTER.applyText(FLINK + kindLast + web(1, 1, "")).run().incomplete())
        .containsOnlyKeys("FlinkDeployment jobs/clicks", "App default/a")
        .allSatisfy((subject, reason) -> assertThat(reason).endsWith("describe its pods with withWorkloadRules()"));
  }

  @Test
  void otherUnknownKindsBesideAWorkloadAreHarmless() {
    String others = """
        {apiVersion: example.com/v1, kind: Certificate, metadata: {name: c}, spec: {dnsNames: [containers]}}
        ---
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: apps.example.com}
        spec: {versions: [{schema: {properties: {podTemplate: {type: object}}}}]}
        ---
        """;

    assertThat(CLUSTER.applyText(others + CONFIG_MAP + web(1, 1, "")).run().everythingRuns()).isTrue();
  }

  @Test
  void aCallOfApplyThatAppliesNothingDoesNotRun() {
    assertThat(CLUSTER.applyText(CONFIG_MAP).run().changesRun()).isFalse();
    assertThat(CLUSTER.apply(List.of()).run().everythingRuns()).isFalse();
    assertThat(CLUSTER.applyText(web(1, 1, "")).applyText(CONFIG_MAP).run().incomplete()).containsOnlyKeys("text");
  }

  @Test
  void theClustersOwnPendingPodsDoNotCountAgainstAChange() {
    WhatIf busy = WhatIf.ofText(ONE_NODE + pod("huge", 9, ""));

    assertThat(busy.applyText(web(4, 1, "")).run().everythingRuns()).isFalse();
    assertThat(busy.applyText(web(4, 1, "")).run().changesRun()).isTrue();
    assertThat(busy.applyText(web(5, 1, "")).run().changesRun()).isFalse();
    assertThat(busy.applyText(pod("huge", 9, "")).run().changesRun()).isFalse();
  }

  @Test
  void nodesNeededNamesTheVictimsThatItCountsOn() {
    String high = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9}\n---\n";

    NodesNeeded needed = WhatIf.ofText(ONE_NODE + high + pod("old", 3, "nodeName: n1"))
        .applyText(pod("new", 3, "priorityClassName: high")).nodesNeeded("n1");

    assertThat(needed.nodes()).isZero();
    assertThat(needed.preemptions()).extracting(Preemption::pod).containsExactly("old");
    assertThat(needed.toString()).contains("after the preemption of default/old");
  }

  @Tag("slow")
  @Test
  void aPlanOnManifestsWithoutPodsWarnsAndCanStartAfterScheduling() {
    WhatIf manifests = WhatIf.ofText(ONE_NODE + NODE.formatted("n2") + web(2, 3, ""));
    PlanRequest both = PlanRequest.of(Goal.empty(List.of("n1", "n2")));

    assertThat(manifests.plan(both).warnings()).anyMatch(warning -> warning.contains("ask run()"));
    assertThat(manifests.plan(both.afterScheduling()).emptiedNodes()).isEmpty();
    assertThat(manifests.applyText(NODE.formatted("n3")).plan(both.afterScheduling()).emptiedNodes()).hasSize(1);
  }

  @Test
  void aPlanWarnsOfAppliedPodsThatItLeavesPending() {
    PlanResult plan = WhatIf.ofText(ONE_NODE + NODE.formatted("n2") + pod("old", 3, "nodeName: n1")).applyText(web(1, 3, ""))
        .plan(PlanRequest.of(Goal.empty(List.of("n2"))));

    assertThat(plan.warnings()).anyMatch(warning -> warning.contains("these new pods stay pending: default/web-"));
  }

  @Tag("slow")
  @Test
  void aSolverMayAnswerFromItsOwnThread() {
    WhatIf cluster = WhatIf.of(Path.of("../../examples/manifests/fragmented"));
    PlanRequest request = PlanRequest.of(Goal.PLACE_PENDING).withTimeLimit(Duration.ofMinutes(1));
    Solver own = (problem, work, stop) -> new LocalSearch().thorough().solve(problem, task -> new Thread(task).start(), stop);
    Solver crashing = (problem, work, stop) -> CompletableFuture.supplyAsync(() -> {
      throw new IllegalStateException("out of ideas");
    });

    assertThat(cluster.plan(request.withSolver(own)).plan().moves()).hasSize(1);
    assertThat(cluster.plan(request.withSolver(crashing)).failure()).get().asString().contains("out of ideas");
    assertThat(cluster.plan(request.withSolver(crashing)).pluginExceptions()).isEmpty();
  }

  @Tag("slow")
  @Test
  void aSolverThatNeverAnswersIsStoppedAndThenGivenUp() {
    var stopped = new AtomicBoolean();
    Solver silent = (problem, work, stop) -> {
      stop.onCancel(() -> stopped.set(true));
      return new CompletableFuture<>();
    };

    PlanResult plan = WhatIf.ofText(ONE_NODE + pod("p", 9, ""))
        .plan(PlanRequest.of(Goal.PLACE_PENDING).withSolver(silent).withTimeLimit(Duration.ofMillis(1)));

    assertThat(plan.failure()).contains("the solver failed: no answer within the time limit");
    assertThat(stopped).isTrue();
  }

  private record Running(Runnable task) implements FilterPlugin {
    @Override
    public String name() {
      return "Mine";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      task.run();
      return Status.SUCCESS;
    }
  }

  @Tag("slow")
  @Test
  void everyAnswerThatAPluginsExceptionHasSpoiltSaysSo() {
    WhatIf broken = WhatIf.ofText(ONE_NODE + NODE.formatted("n2") + web(1, 1, "")).withPlugin("Mine", handle -> new Running(() -> {
      throw new IllegalStateException("boom");
    }));

    List<Answer> answers = List.of(broken.run(), broken.headroom("deployment/web"), broken.nodesNeeded("n1"), broken.drain("n1"),
        broken.plan(PlanRequest.of(Goal.PLACE_PENDING)));

    assertThat(answers).allSatisfy(answer -> {
      assertThat(answer.pluginExceptions()).singleElement().extracting(Throwable::getMessage).isEqualTo("boom");
      assertThat(answer.guesses()).anyMatch(line -> line.startsWith("the answer may be wrong: plugin Mine threw"));
      assertThat(answer.toString()).containsPattern("^Warning: the answer may be wrong|Guessed or left out\n- the answer may be wrong")
          .contains("at NoSilentFailureTest.java:");
    });
    assertThat(CLUSTER.run().pluginExceptions()).isEmpty();
  }

  @Test
  void anInterruptEndsAQuestion() {
    var calls = new AtomicInteger();
    WhatIf cluster = WhatIf.ofText(ONE_NODE.replace("pods: 9", "pods: 100000") + web(0, 0, ""))
        .withPlugin("Mine", handle -> new Running(() -> {
          calls.incrementAndGet();
          Thread.currentThread().interrupt();
        }));

    Throwable thrown = catchThrowable(() -> cluster.headroom("deployment/web"));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(thrown).isInstanceOf(CancellationException.class);
    assertThat(calls.get()).isLessThan(1000);
  }

  @Test
  void aSimulationWithQueuesCountsRequestsByTheirRule() {
    List<String> rules = new ArrayList<>();
    PluginFactory sorter = handle -> {
      rules.add(handle.effectiveRequests().name());
      return new PrioritySort();
    };

    CLUSTER.withProfiles(profile -> profile.enable(QueueCapacity.NAME, QueueCapacity.factory()).replace(PrioritySort.NAME, sorter)).run();

    assertThat(rules).containsOnly("perContainer");
  }
}
