package io.berth.whatif;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.opsche.plan.Goal;
import io.berth.scheduler.Explanation;
import io.berth.whatif.result.DrainResult;
import io.berth.whatif.result.Headroom;
import io.berth.whatif.result.NodesNeeded;
import io.berth.whatif.result.Placement;
import io.berth.whatif.result.PlanResult;
import io.berth.whatif.result.PodChange;
import io.berth.whatif.result.Rejection;
import io.berth.whatif.result.SimulationResult;
import io.berth.whatif.result.ZoneLoss;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WhatIfTest {
  private static final Path EXAMPLES = Path.of("../../examples");
  private static final WhatIf ZONES = WhatIf.of(EXAMPLES.resolve("manifests/zones"));
  private static final WhatIf TWO_ZONES = WhatIf.of(EXAMPLES.resolve("manifests/two-zones"));

  @TempDir Path folder;

  private static Node node(String name, int cpu) {
    return new NodeBuilder().withNewMetadata().withName(name).endMetadata()
        .withNewStatus().addToAllocatable("cpu", new Quantity(cpu + "")).addToAllocatable("pods", new Quantity("9")).endStatus()
        .build();
  }

  /** Returns a Deployment whose pods have a limit of one CPU and no request. */
  private static Deployment web(int replicas) {
    return new DeploymentBuilder().withNewMetadata().withName("web").endMetadata()
        .withNewSpec().withReplicas(replicas).withNewSelector().addToMatchLabels("app", "web").endSelector()
        .withNewTemplate().withNewMetadata().addToLabels("app", "web").endMetadata()
        .withNewSpec().addNewContainer().withName("c").withImage("web")
        .withNewResources().addToLimits("cpu", new Quantity("1")).endResources().endContainer().endSpec()
        .endTemplate().endSpec()
        .build();
  }

  @Test
  void objectsGetDefaultsAndPodsAndAreCopied() {
    Deployment web = web(3);
    WhatIf cluster = WhatIf.of(List.of(node("n1", 2), web));
    web.getSpec().setReplicas(0);

    SimulationResult result = cluster.run();

    assertThat(result.placements()).extracting(Placement::node).containsExactly("n1", "n1");
    assertThat(result.pending()).singleElement().satisfies(pod -> assertThat(pod.rejections())
        .containsExactly(new Rejection("NodeResourcesFit", "Unschedulable", List.of("Insufficient cpu"), List.of("n1"))));
    assertThat(result.nodes()).singleElement().satisfies(node -> assertThat(node.requested().get(ResourceName.CPU)).isEqualTo(2000));
    assertThat(result.everythingRuns()).isFalse();
    assertThat(result.toString()).endsWith("2 placed, 1 pending\n");
    assertThat(result.toJson()).contains("\"placed\": 2");
  }

  @Test
  void aRejectionListsTheHundredNodesWithTheFewestObjectionsAndCountsAll() {
    List<HasMetadata> objects = new ArrayList<>(List.of(web(1)));
    IntStream.range(100, 220).mapToObj(i -> node("n" + i, i < 218 ? 0 : 1))
        .forEach(node -> objects.add(node.edit().editOrNewSpec().withUnschedulable().endSpec().build()));

    SimulationResult result = WhatIf.of(objects).run();

    assertThat(result.pending().getFirst().rejections()).singleElement().satisfies(rejection -> {
      assertThat(rejection.nodes()).hasSize(100).startsWith("n218", "n219", "n100").endsWith("n197");
      assertThat(rejection.nodeCount()).isEqualTo(120);
    });
    assertThat(result.toString()).contains("n218, n219, n100, n101, n102 and 115 more");
    assertThat(result.toJson()).contains("\"nodeCount\": 120");
  }

  @Test
  void applyingLeavesTheOriginalAsItIs() {
    WhatIf before = WhatIf.of(List.of(node("n1", 2), web(1)));

    SimulationResult after = before.apply(List.of(web(3))).run();

    assertThat(after.changes()).extracting(PodChange::kind).containsExactly(PodChange.Kind.DOES_NOT_FIT, PodChange.Kind.ADDED);
    assertThat(before.run().changes()).isEmpty();
    assertThat(before.run().everythingRuns()).isTrue();
    assertThat(before.apply(List.of(web(3))).apply(List.of(node("n2", 1))).run().everythingRuns()).isTrue();
    assertThat(before.apply(List.of(web(1))).inNamespace("b").run().placements()).extracting(Placement::namespace).contains("default", "b");
  }

  @Test
  void aLaterChangeOfTheSameObjectWins() {
    SimulationResult result = WhatIf.of(List.of(node("n1", 9), web(1))).apply(List.of(web(5))).apply(List.of(web(2))).run();

    assertThat(result.placements()).hasSize(2);
  }

  @Test
  void podsThatAQuotaRefusesMakeAWorkloadIncomplete() {
    var quota = new ResourceQuotaBuilder().withNewMetadata().withName("q").endMetadata()
        .withNewSpec().addToHard("pods", new Quantity("1")).endSpec().build();

    SimulationResult result = WhatIf.of(List.of(node("n1", 9), quota, web(2))).run();

    assertThat(result.pending()).isEmpty();
    assertThat(result.incomplete().get("Deployment default/web")).contains("exceeded quota");
    assertThat(result.everythingRuns()).isFalse();
  }

  @Test
  void aWorkloadIsExplainedByItsPendingPod() {
    WhatIf cluster = WhatIf.of(List.of(node("n1", 2), web(3)));

    assertThat(cluster.explain("deploy/web")).singleElement().satisfies(pod -> {
      assertThat(pod.explanation().nodes()).noneMatch(Explanation.NodeExplanation::fits);
      assertThat(pod.toString()).contains("Insufficient cpu");
    });
    assertThatExceptionOfType(InvalidInputException.class)
        .isThrownBy(() -> cluster.apply(List.of(web(0))).explain("deploy/web"))
        .withMessageContaining("no pod to explain");
  }

  @Tag("slow")
  @Test
  void headroomAndNodesNeededTakeANameOrAFile() throws IOException {
    Headroom room = WhatIf.of(List.of(node("n1", 2), node("n2", 3), web(0))).headroom("web");
    assertThat(room.replicas()).isEqualTo(5);
    assertThat(room.replicasByNode()).isEqualTo(Map.of("n1", 2, "n2", 3));
    assertThat(room.limitReason()).contains("Insufficient cpu");
    assertThat(TWO_ZONES.headroom(EXAMPLES.resolve("changes/ten-web.yaml")).replicas()).isEqualTo(10);

    WhatIf full = WhatIf.of(List.of(node("n1", 2), web(7)));
    Path large = Files.writeString(folder.resolve("node.yaml"),
        "{apiVersion: v1, kind: Node, metadata: {name: large}, status: {allocatable: {cpu: 8, pods: 9}}}");
    assertThat(full.nodesNeeded("n1")).extracting(NodesNeeded::nodes, NodesNeeded::placed).containsExactly(3, 5);
    assertThat(full.nodesNeeded(large).nodes()).isEqualTo(1);
  }

  @Test
  void aBudgetBlocksTheDrainOfItsNode() {
    String ofDb = ZONES.run().placements().stream().filter(pod -> pod.pod().equals("db-0")).findFirst().orElseThrow().node();

    DrainResult result = ZONES.drain(ofDb);

    assertThat(result.drainable()).isFalse();
    assertThat(result.blocked().get(ofDb).toString()).contains("budget");
    assertThat(TWO_ZONES.drain("east-1").changes()).isNotEmpty().allMatch(change -> change.from().equals("east-1"));
  }

  @Test
  void aPodThatIsTiedToItsZoneDoesNotSurvive() {
    ZoneLoss loss = ZONES.loseZone("east");

    assertThat(loss.nodes()).containsExactly("east-1", "east-2", "east-3");
    assertThat(loss.survives()).isFalse();
    assertThat(loss.toString()).contains("db-0");
    assertThat(TWO_ZONES.loseZone("east").survives()).isTrue();
  }

  @Test
  void aPlanMovesPodsForAPendingOne() {
    PlanResult result = WhatIf.of(EXAMPLES.resolve("manifests/fragmented")).plan(PlanRequest.of(Goal.PLACE_PENDING));

    assertThat(result.failure()).isEmpty();
    assertThat(result.plan().moves()).isNotEmpty();
    assertThat(result.plan().placements()).isNotEmpty();
  }

  @Test
  void aScriptIsFollowedUntilTheGivenTime() throws IOException {
    Path script = Files.writeString(folder.resolve("script.yaml"), "- {at: 1m, drain: east-1}");
    WhatIf scripted = TWO_ZONES.withScript(script);

    assertThat(scripted.until(Duration.ofSeconds(30)).run().placements()).extracting(Placement::node).contains("east-1");
    assertThat(scripted.run().placements()).extracting(Placement::node).doesNotContain("east-1");
    assertThatIllegalStateException().isThrownBy(() -> scripted.drain("east-2"));
  }

  /** Keeps pods out of the east, and counts its open instances. */
  private record WestOnly(AtomicInteger open) implements FilterPlugin, AutoCloseable {
    WestOnly {
      open.incrementAndGet();
    }

    @Override
    public String name() {
      return "WestOnly";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return node.name().startsWith("west") ? Status.SUCCESS : Status.unresolvable("not in the west");
    }

    @Override
    public void close() {
      open.decrementAndGet();
    }
  }

  @Tag("slow")
  @Test
  void anOwnPluginDecidesAndIsClosedAfterEachQuestion() {
    var open = new AtomicInteger();
    WhatIf cluster = TWO_ZONES.withPlugin("WestOnly", handle -> new WestOnly(open))
        .withConfiguration(SchedulerConfiguration.ofDefaults(List.of("default-scheduler")));

    assertThat(cluster.run().placements()).extracting(Placement::node).containsOnly("west-1", "west-2");
    assertThat(cluster.headroom("web").replicas()).isEqualTo(2);
    assertThat(cluster.drain("west-1", "east-1").blocked()).containsOnlyKeys("west-1");
    assertThat(cluster.loseZone("west").pending()).hasSize(6);
    assertThat(cluster.plan(PlanRequest.of(Goal.PLACE_PENDING)).plan().placements()).hasSize(6);
    assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> cluster.drain("north-1"));
    assertThat(open).hasValue(0);
  }

  @Test
  void aConfigurationFileMayNameAnOwnPlugin() throws IOException {
    Path file = Files.writeString(folder.resolve("scheduler.yaml"), """
        {apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
          profiles: [{plugins: {multiPoint: {enabled: [{name: WestOnly}]}}}]}""");
    var plugins = PluginRegistry.builtIn().with("WestOnly", args -> handle -> new WestOnly(new AtomicInteger())).offByDefault("WestOnly");

    assertThat(TWO_ZONES.withConfiguration(file, plugins).loseZone("west").survives()).isFalse();
    assertThatExceptionOfType(InvalidInputException.class).isThrownBy(TWO_ZONES.withConfiguration(file)::run)
        .withMessageContainingAll("scheduler.yaml", "WestOnly");
  }

  @Test
  void allErrorsOfAnInputAreReportedWithTheirPlaces() {
    assertThatExceptionOfType(InvalidInputException.class)
        .isThrownBy(WhatIf.of(EXAMPLES.resolve("broken"))::run)
        .satisfies(thrown -> assertThat(thrown.errors()).hasSizeGreaterThan(1).allMatch(error -> error.matches(".*broken.*:\\d+.*")));
    assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> ZONES.headroom(folder.resolve("absent.yaml")))
        .withMessageContaining("absent.yaml: does not exist");
    assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> ZONES.loseZone("north"))
        .withMessageContaining("the values are east, west");
  }

  @Tag("slow")
  @Test
  void threadsThatShareAClusterGetTheSameAnswer() {
    assertThat(IntStream.range(0, 4).parallel().mapToObj(i -> ZONES.loseZone("west").toJson()).distinct()).hasSize(1);
  }
}
