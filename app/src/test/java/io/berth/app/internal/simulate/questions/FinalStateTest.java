package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A yes to taking nodes away holds on a cluster that lacks those nodes. */
class FinalStateTest {
  private static final int SEEDS = Integer.getInteger("finalState.seeds", 30);
  private static final String STARTUP_TAINT = "taints: [{key: node.cilium.io/agent-not-ready, effect: NoSchedule}]";
  private static final List<String> TOLERATIONS = List.of("", "", "{operator: Exists}", "{operator: Exists, effect: NoSchedule}",
      "{key: node.kubernetes.io/unschedulable, operator: Exists}", "{key: node.kubernetes.io/unreachable, operator: Exists}");

  private record Machine(String name, String zone, int cpu, boolean starting) {}

  /** A pod of its own ReplicaSet; {@code node} is empty while it is pending. */
  private record Replica(String name, int cpu, String toleration, String node) {}

  private record Cluster(List<Machine> machines, List<Replica> replicas) {
    /** The pods run on the nodes that have started, except for at most one pod that only a starting node is large enough for. */
    static Cluster random(Random random) {
      List<Machine> machines = new ArrayList<>();
      List<Replica> replicas = new ArrayList<>();
      for (int i = 0, count = 3 + random.nextInt(3); i < count; i++) {
        boolean starting = i > 1 && random.nextInt(3) == 0;
        var machine = new Machine("n" + i, "z" + i % 2, starting ? 8 : 1 + random.nextInt(6), starting);
        machines.add(machine);
        for (int free = machine.cpu, cpu = 1 + random.nextInt(3); !starting && cpu <= free && random.nextInt(3) > 0; free -= cpu) {
          replicas.add(new Replica("w" + replicas.size(), cpu, TOLERATIONS.get(random.nextInt(TOLERATIONS.size())), machine.name));
        }
      }
      if (machines.stream().anyMatch(Machine::starting) && random.nextBoolean()) {
        replicas.add(new Replica("large", 7, "", ""));
      }
      return new Cluster(machines, replicas);
    }

    Sample sample() {
      var sample = new Sample();
      machines.forEach(each -> sample.node(each.name, each.zone, each.cpu, each.starting ? STARTUP_TAINT : ""));
      for (Replica each : replicas) {
        String spec = "tolerations: [" + each.toleration + "]";
        sample.workload("ReplicaSet", each.name, "replicas: 1", each.cpu, spec)
            .pod(each.name + "-0", each.cpu,
                "ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %s, uid: %1$s, controller: true}]".formatted(each.name),
                spec + ", nodeName: '" + each.node + "'");
      }
      return sample;
    }

    /** Returns whether the selected pods can all be packed on the other nodes. It tries every assignment, and asks no scheduler. */
    boolean fitsWithout(List<String> gone, Predicate<Replica> needed, boolean started) {
      List<Machine> left = machines.stream().filter(each -> !gone.contains(each.name)).toList();
      return pack(replicas.stream().filter(needed).toList(), left, left.stream().mapToInt(Machine::cpu).toArray(), started);
    }

    private static boolean pack(List<Replica> pods, List<Machine> nodes, int[] free, boolean started) {
      if (pods.isEmpty()) {
        return true;
      }
      Replica pod = pods.get(0);
      boolean toleratesStartup = started || pod.toleration.startsWith("{operator");
      return IntStream.range(0, free.length).filter(node -> free[node] >= pod.cpu && (toleratesStartup || !nodes.get(node).starting))
          .anyMatch(node -> {
            int[] rest = free.clone();
            rest[node] -= pod.cpu;
            return pack(pods.subList(1, pods.size()), nodes, rest, started);
          });
    }

    /** Returns the cluster without these nodes, in which each pod is where the answer's changes put it, or else where it was. */
    Cluster after(List<String> gone, JsonNode changes) {
      List<Replica> moved = new ArrayList<>(replicas);
      changes.forEach(change -> moved.replaceAll(each -> change.path("pod").asString().matches("(default/)?" + each.name + "-.*")
          ? new Replica(each.name, each.cpu, each.toleration, change.path("to").asString())
          : each));
      return new Cluster(machines.stream().filter(each -> !gone.contains(each.name)).toList(), moved);
    }
  }

  @Tag("slow")
  @Test
  void everyYesHoldsOnAClusterWithoutThoseNodes() {
    int[] yeses = new int[3];
    for (int seed = 0; seed < SEEDS; seed++) {
      var random = new Random(seed * 7919L);
      Cluster cluster = Cluster.random(random);
      List<String> names = new ArrayList<>(cluster.machines.stream().map(Machine::name).toList());
      Collections.shuffle(names, random);

      JsonNode drain = json(cluster.sample().simulate("--drain", String.join(",", names.subList(0, 2 + random.nextInt(2))), "-o", "json"));
      yeses[0] += replay(seed, cluster, strings(drain.get("order")), drain.path("changes").path("pods"), false);
      JsonNode loss = json(cluster.sample().simulate("--lose-zone", "z" + random.nextInt(2), "-o", "json"));
      if (loss.get("pending").isEmpty() && loss.get("notReplaced").isEmpty()) {
        yeses[1] += replay(seed, cluster, strings(loss.get("nodes")), loss.path("changes").path("pods"), false);
      }
      JsonNode plan = json(cluster.sample().run("plan", "--fewest-nodes", "--time-limit=100ms", "-o", "json"));
      yeses[2] += replay(seed, cluster, strings(plan.get("emptiedNodes")), plan.get("moves"), true);
    }
    assertThat(IntStream.of(yeses).min().orElseThrow()).as("the yeses to the rarest question").isGreaterThan(SEEDS / 8);
  }

  /** Checks a yes, and returns 1; 0 if no node is gone. A plan must also leave room for the pending pod once all nodes have started. */
  private static int replay(int seed, Cluster cluster, List<String> gone, JsonNode changes, boolean plan) {
    if (gone.isEmpty()) {
      return 0;
    }
    String story = "seed %d without %s: %s%n%s".formatted(seed, gone, cluster, changes);
    Predicate<Replica> ran = each -> !each.node.isEmpty();
    assertThat(cluster.fitsWithout(gone, plan ? each -> true : ran, plan)).as(story).isTrue();
    Cluster after = cluster.after(gone, changes);
    assertThat(after.replicas).as(story).noneMatch(each -> gone.contains(each.node));
    if (!after.machines.isEmpty()) {
      List<Machine> started = after.machines.stream().map(each -> new Machine(each.name, each.zone, each.cpu, false)).toList();
      JsonNode replayed = json(new Cluster(started, after.replicas).sample().simulate("-o", "json"));
      assertThat(replayed.get("pending").valueStream().map(pod -> pod.get("pod").asString())).as(story)
          .isSubsetOf(plan ? List.of() : List.of("large-0"));
      for (Machine machine : started) {
        assertThat(after.replicas.stream().filter(each -> each.node.equals(machine.name)).mapToInt(Replica::cpu).sum()).as(story)
            .isLessThanOrEqualTo(machine.cpu);
      }
    }
    return 1;
  }

  @Test
  void aPodThatToleratesTheCordonMustNotEndOnAnEarlierNode() {
    Sample cluster = new Sample().node("old-1", "a").node("old-2", "a").node("small", "a", 1, "")
        .workload("Deployment", "proxy", "", 2, "tolerations: [{operator: Exists, effect: NoSchedule}]");

    Ran ran = cluster.simulate("--drain=old-2,old-1", "--fail-on=no");
    assertThat(ran.out()).startsWith("1 of 2 nodes can be drained");
    assertThat(ran.status()).isEqualTo(5);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "| taints: [{key: node.cilium.io/agent-not-ready, effect: NoSchedule}] | | cpu: 6 | true",
    "| taints: [{key: karpenter.sh/unregistered, effect: NoExecute}] | | cpu: 6 | true",
    "| taints: [{key: node.kubernetes.io/not-ready, effect: NoSchedule}] | conditions: [{type: Ready, status: 'False'}] | cpu: 6 | true",
    "| | conditions: [{type: Ready, status: 'False'}] | cpu: 6 | true",
    "nvidia.com/gpu.present: 'true' | | | nvidia.com/gpu: 1 | true",
    "cloud.google.com/gke-accelerator: t4 | taints: [{key: a.io/agent-not-ready, effect: NoSchedule}] | | nvidia.com/gpu: 1 | true",
    "| | | nvidia.com/gpu: 1 | false",
    "nvidia.com/gpu.present: 'true' | | | nvidia.com/gpu: 1, cpu: 9 | false",
    "| taints: [{key: a.io/agent-not-ready, effect: NoSchedule}] | | cpu: 9 | false",
    "| taints: [{key: a.io/agent-not-ready, effect: NoSchedule}] | | cpu: 1 | false",
    "| taints: [{key: dedicated, effect: NoSchedule}] | | cpu: 6 | false",
    "| | conditions: [{type: Ready, status: Unknown}] | cpu: 6 | false"})
  void aStartingNodeIsKeptIfAPendingPodWouldUseIt(String labels, String spec, String status, String limits, boolean kept) {
    Sample cluster = new Sample().node("n0", "a").pod("web", 3, "", "nodeName: n0")
        .add("{apiVersion: v1, kind: Node, metadata: {name: fresh, labels: {%s}}, spec: {%s}, status: {allocatable: {cpu: 8}, %s}}"
            .formatted(labels, spec, status).replace("null", ""))
        .add("{apiVersion: v1, kind: Pod, metadata: {name: me}, spec: {containers: [{name: c, image: x, resources: {limits: {%s}}}]}}"
            .formatted(limits));

    JsonNode plan = json(cluster.run("plan", "--fewest-nodes", "-o", "json"));
    assertThat(strings(plan.get("emptiedNodes"))).isEqualTo(kept ? List.of() : List.of("fresh"));
    assertThat(strings(plan.get("keptNodes").path("fresh")))
        .isEqualTo(kept ? List.of("it is still starting, and default/me would use it") : List.of());
  }

  private static JsonNode json(Ran ran) {
    assertThat(ran.status()).as(ran.err()).isZero();
    return JsonMapper.shared().readTree(ran.out());
  }

  private static List<String> strings(JsonNode array) {
    return array.valueStream().map(JsonNode::asString).toList();
  }
}
