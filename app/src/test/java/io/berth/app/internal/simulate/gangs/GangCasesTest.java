package io.berth.app.internal.simulate.gangs;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Gangs as users and operators declare them, in {@code berth simulate}, on the inputs in {@code cases/gangs}. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("queues")
class GangCasesTest {
  private static final Path CASES = Cases.folder("gangs");

  private record Result(JsonNode tree, String warnings) {
    List<String> nodes(String prefix) {
      return tree.path("placements").valueStream().filter(entry -> entry.path("pod").asString().startsWith(prefix))
          .map(entry -> entry.path("node").asString()).toList();
    }

    /** The first letter of a node's name is its rack. */
    List<Character> racks(String prefix) {
      return nodes(prefix).stream().map(node -> node.charAt(0)).distinct().toList();
    }
  }

  /** Runs a case with its script and its later manifests, if it has any. */
  private static Ran run(String name, String config, String... options) {
    List<String> args = new ArrayList<>(List.of(name + ".yaml"));
    if (!config.isEmpty()) {
      args.addAll(List.of("--config", config + ".config.yaml"));
    }
    if (Files.exists(CASES.resolve(name + ".script.yaml"))) {
      args.addAll(List.of("--script", name + ".script.yaml", "--until", "30m"));
    }
    if (Files.exists(CASES.resolve(name + ".new.yaml"))) {
      args.addAll(List.of("--apply", name + ".new.yaml"));
    }
    args.addAll(List.of(options));
    Ran ran = Cases.simulate("gangs", args.toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran;
  }

  private static Result simulate(String name, String config) {
    Ran ran = run(name, config, "-o", "json");
    return new Result(new KubernetesSerialization().unmarshal(ran.out(), JsonNode.class), ran.err());
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "affinity-to-itself, fair-share, train, 4",
    "elastic-before-minimum, fair-share, first, 2",
    "elastic-before-minimum, fair-share, second, 2",
    "finished-members-forgotten, fair-share, train-2, 1",
    "gang-at-limit, preempt-at-limit, urgent, 2",
    "gang-shares-new-claim, fair-share, train, 2",
    "gang-strands-volume, fair-share, db, 2",
    "jobset-minimum-counts-jobs, berth, train-, 0",
    "jobset-minimum-counts-jobs, berth, plain-, 2",
    "jobset-needs-one-job, berth, train-, 4",
    "leader-ready-under-volcano, volcano, serve, 0",
    "ray-without-minimum, kai, tune, 0",
    "saved-job-of-jobset-succeeded, fair-share, train-1, 1",
    "saved-pods-succeeded, fair-share, train-4, 1",
    "spark-under-volcano, volcano, etl, 3",
    "kai-segments, kai, fit, 0",
    "kai-topology-alias, kai, fit, 2",
    "ray-gang-under-volcano, volcano, tune, 0",
    "saved-gang-lacks-succeeded, fair-share, train-4, 1",
    "second-run-not-whole, fair-share, tuesday, 0",
    "subgroups-first-fit, fair-share, small, 4",
    "subgroups-wrong-rack, fair-share, '', 7",
    "volcano-group-priority, volcano, urgent, 2",
    "volcano-job-volumes, volcano, fit, 0",
    "volcano-min-resources, volcano, driver, 1"})
  void placesSoManyPods(String name, String config, String prefix, int count) {
    assertThat(simulate(name, config).nodes(prefix)).hasSize(count);
  }

  @ParameterizedTest
  @CsvSource({"preferred-level-scatters, 8, 2", "topology-without-minimum, 2, 1", "rollout-stays-in-domain, 2, 1"})
  void usesSoManyRacks(String name, int pods, int racks) {
    Result result = simulate(name, "fair-share");

    assertThat(result.nodes("")).hasSize(pods);
    assertThat(result.racks("")).hasSize(racks);
    assertThat(result.tree.path("pending")).isEmpty();
    assertThat(result.tree.path("incomplete")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "kueue-job-without-a-word | '' | Job default/fit: is for Kueue, which is not simulated",
    "older-podgroup-half-placed | '' | v1alpha2 PodGroup is left out, so a gang is placed pod by pod",
    "ray-outside-its-queue | two-profiles | RayCluster default/tune: has a queue, but its pods ask for the scheduler default-scheduler",
    "volcano-annotation-ignored | volcano | Deployment default/infer: is a gang, but its pods are placed one by one",
    "volcano-min-member-annotation | volcano | reads scheduling.volcano.sh/group-min-member only after the pods exist",
    "volcano-job-topology-ignored | volcano | Job default/fit: spec.networkTopology is not simulated",
    "volcano-job-volumes | volcano | Job default/fit: gets pods only in a simulation; for berth run, set the argument writePhase"})
  void warnsOnce(String name, String config, String warning) {
    assertThat(simulate(name, config).warnings).containsOnlyOnce(warning);
  }

  @Test
  void aPodWhoseNodeIsDeletedBeforeTheBindingTakesAnother() {
    assertThat(simulate("bound-to-deleted-node", "berth").nodes("")).containsExactly("steady");
    assertThat(run("bound-to-deleted-node", "berth", "--timeline").out()).doesNotContain("bound to spot");
  }

  @Test
  void savedMembersThatHaveSucceededDoNotRunInTheTimeline() {
    assertThat(run("saved-pods-succeeded", "fair-share", "--timeline").out()).contains("train-4 bound to").doesNotContain("train-0");
  }

  @Tag("slow")
  @Test
  void thousandsOfSmallMembersLeaveAWholeNodeToTheLastOne() {
    String pod = """
        {apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {scheduling.x-k8s.io/pod-group: g}},
          spec: {containers: [{name: main, image: app, resources: {requests: {cpu: '%d'}}}]}}""";
    List<String> objects = new ArrayList<>(List.of(pod.formatted("whole-node", 100),
        "{apiVersion: scheduling.x-k8s.io/v1alpha1, kind: PodGroup, metadata: {name: g}, spec: {minMember: 4901}}"));
    IntStream.range(0, 50).forEach(i -> objects.add(
        "{apiVersion: v1, kind: Node, metadata: {name: n%d}, status: {allocatable: {cpu: '100', pods: '110'}}}".formatted(i)));
    IntStream.range(0, 4900).forEach(i -> objects.add(pod.formatted("small-" + i, 1)));

    Ran ran = Ran.withStdin("---\n" + String.join("\n---\n", objects), "simulate", "-", "--config",
        CASES.resolve("scheduler-plugins.config.yaml").toString());

    assertThat(ran.out()).contains("4901 placed, 0 pending");
  }

  @Test
  void aGroupThatOptsOutIsNotEvictedAsStale() {
    assertThat(simulate("stale-gang-opt-out", "staleness").tree.path("preempted")).isEmpty();
  }

  private static Result withKubernetesGangs(String name, String... options) {
    Ran ran = run(name, "", Stream.concat(Stream.of(options),
        Stream.of("--feature-gates", "GenericWorkload=true,TopologyAwareWorkloadScheduling=true", "-o", "json")).toArray(String[]::new));
    return new Result(new KubernetesSerialization().unmarshal(ran.out(), JsonNode.class), ran.err());
  }

  private static List<String> victims(Result result) {
    return result.tree.path("preempted").valueStream().map(entry -> Stream.of("pod", "node", "for", "why")
        .map(field -> entry.path(field).asString()).collect(Collectors.joining("|"))).toList();
  }

  @Test
  void theGpuClusterMovesAGangThatADrainHasBrokenToAnotherRack() {
    Result result =
        withKubernetesGangs("broken-gang-stays", "--config", Path.of("../examples/config/gpu-cluster.yaml").toAbsolutePath().toString());

    assertThat(result.nodes("train")).containsExactlyInAnyOrder("b1", "b2");
    assertThat(victims(result)).singleElement().asString().endsWith("|a2||gang default/train has been below its minimum for 300s");
  }

  @Test
  void eachVictimOfAGangIsReportedOnItsOwnNode() {
    assertThat(victims(withKubernetesGangs("victim-gang")))
        .containsExactlyInAnyOrder("batch-0|g1|default/urgent|priority 10 over 0", "batch-1|g2|default/urgent|priority 10 over 0");
  }

  @Test
  void aGangAtTheLimitPreemptsNoMoreThanItNeeds() {
    assertThat(simulate("gang-at-limit", "preempt-at-limit").tree.path("preempted")).hasSize(2)
        .allMatch(victim -> victim.path("node").asString().matches("[a-z]+-?\\d+"));
  }

  @Test
  void anInvalidGroupIsExplainedByItsName() {
    assertThat(run("explain-invalid-podgroup", "kai", "--explain", "podgroup/fit").out()).contains("Topology hall has no level row");
  }

  @Test
  void allMembersOfAnIncompleteGangHaveOneReason() {
    assertThat(run("stale-member-count", "scheduler-plugins").out()).containsOnlyOnce("of 4 members").contains("3 of 4 members exist");
  }
}
