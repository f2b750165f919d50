package io.berth.app.internal.simulate.plans;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code berth simulate} with OPSche in the loop. */
class PlansInSimulationTest {
  private static final String FRAGMENTED = "../examples/manifests/fragmented";
  private static final String ON_FAILURE = "--opsche=scheduling-failure";

  @TempDir private Path folder;

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "--opsche=scheduling-failure, 1m to",
    "--opsche=periodic, 1m4s",
    "--opsche=stable-queue, 1m",
    "--config=../examples/config/opsche.yaml, 1m4s",
    "--config=../examples/config/opsche.yaml --opsche=scheduling-failure, 1m to"
  })
  void runGoesOnUntilThePlanIsDone(String options, String start) {
    Ran ran = Ran.berth(("simulate " + FRAGMENTED + " " + options).split(" ", -1));
    assertThat(ran.out()).contains("plan 1, " + start, ": done\n", "  place store/search-1 on ").endsWith("2 placed, 0 pending\n");
    assertThat(ran.err()).isEmpty();
  }

  @Test
  void timelineAndPageShowEachState() {
    Path page = folder.resolve("page.html");
    Ran ran = Ran.berth("simulate", FRAGMENTED, ON_FAILURE, "--timeline", "-o", "yaml", "--html=" + page);
    String[] life = {"planSolving", "planValidating", "planEvicting", "planStep", "planActivating", "planRealising", "planDone"};
    assertThat(ran.out()).containsSubsequence(life).contains("state: done");
    assertThat(page).content().containsPattern(Stream.of(life).map(Pattern::quote).collect(joining("(?s).*?")));
  }

  @Test
  void untilEndsTheRunInTheMiddleOfAPlan() {
    assertThat(Ran.berth("simulate", FRAGMENTED, ON_FAILURE, "--until=70s").out()).contains("1m onwards: evicting", "1 pending");
  }

  @Test
  void podsWithClaimsMoveWithoutAFeatureGate() {
    Ran ran = Ran.berth("simulate", "src/test/resources/plan/shared-gpus.yaml", ON_FAILURE);
    assertThat(ran.out()).contains(": done\n", "  move ", "\n1 pod evicted or moved by plans\n").endsWith(" 0 pending\n");
  }

  /** Four nodes have one web pod each; each big pod needs a whole node. */
  @ParameterizedTest
  @CsvSource({"0, 0, 2", "1, 2, 0"})
  void budgetCoversPodsPlacedInTheRunAndRecoversAfterAMove(int maxUnavailable, int plans, int pending) throws IOException {
    String node = "{apiVersion: v1, kind: Node, metadata: {name: n%d}, status: {allocatable: {cpu: 4, pods: 9}}}\n---\n";
    String spec = "spec: {containers: [{name: c, image: x, resources: {requests: {cpu: %d}}}]}";
    String web =
        """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec: {replicas: 4, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, %s}}
        ---
        apiVersion: policy/v1
        kind: PodDisruptionBudget
        metadata: {name: web}
        spec: {maxUnavailable: %d, selector: {matchLabels: {app: web}}}
        """.formatted(spec.formatted(2), maxUnavailable);
    String big = "- {at: %s, create: {apiVersion: v1, kind: Pod, metadata: {name: %s}, " + spec.formatted(4) + "}}\n";
    Path script = Files.writeString(folder.resolve("s.yaml"), big.repeat(2).formatted("1m", "a", "2m", "b"));

    Ran ran = Ran.withStdin(node.repeat(4).formatted(1, 2, 3, 4) + web, "simulate", "-", ON_FAILURE, "--script=" + script);

    assertThat(ran.out()).endsWith(" " + pending + " pending\n");
    assertThat(ran.out().lines()).filteredOn(line -> line.endsWith(": done")).hasSize(plans);
  }

  /**
   * Plays a plugin without arguments. All replicas of the services start on n1, since the other nodes are cordoned. Each fits elsewhere
   * later, when a pod arrives that needs so many of the CPUs of n1.
   */
  private String besideServices(int services, int replicas, int cpus) throws IOException {
    String node = "{apiVersion: v1, kind: Node, metadata: {name: n%d}, spec: {unschedulable: %b}, status: {allocatable: {cpu: %d}}}\n---\n";
    String spec = "spec: {containers: [{name: c, image: x, resources: {requests: {cpu: %d}}}]}";
    var cluster = new StringBuilder(node.repeat(3).formatted(1, false, 12, 2, true, 6, 3, true, 6));
    for (int i = 0; i < services; i++) {
      cluster.append("""
          apiVersion: apps/v1
          kind: Deployment
          metadata: {name: web%d}
          spec: {replicas: %d, selector: {matchLabels: {app: web%1$d}}, template: {metadata: {labels: {app: web%1$d}}, %s}}
          ---
          """.formatted(i, replicas, spec.formatted(2)));
    }
    Path script = Files.writeString(folder.resolve("s.yaml"), """
        - {at: 1m, uncordon: n2}
        - {at: 1m, uncordon: n3}
        - {at: 10m, create: {apiVersion: v1, kind: Pod, metadata: {name: large}, %s}}
        """.formatted(spec.formatted(cpus)));
    Path config = Files.writeString(folder.resolve("c.yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles: [{plugins: {multiPoint: {enabled: [{name: OPSche}]}}}]
        """);
    return Ran.withStdin(cluster.toString(), "simulate", "-", "--config=" + config, "--script=" + script, "--until=1h").out();
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 3"})
  void byDefaultNoPlanTakesAWholeServiceDown(int services, int replicas) throws IOException {
    assertThat(besideServices(services, replicas, 12)).doesNotContain("  move ", "  evict ").endsWith(" 1 pending\n");
  }

  @Test
  void byDefaultOneOfTwoReplicasMovesAfterAMinute() throws IOException {
    assertThat(besideServices(1, 2, 10)).contains("plan 1, 11m", "\n1 pod evicted or moved by plans\n").endsWith(" 0 pending\n");
  }

  @ParameterizedTest
  @CsvSource({"2, 0", "3, 1"})
  void byDefaultAPlanHasAtMostTwoMoves(int services, int pending) throws IOException {
    assertThat(besideServices(services, 1, 12)).endsWith(" " + pending + " pending\n");
  }

  @Test
  void unknownModeListsTheKnownOnes() {
    assertThat(Ran.berth("simulate", FRAGMENTED, "--opsche=often").err()).contains("scheduling-failure, periodic or stable-queue");
  }
}
