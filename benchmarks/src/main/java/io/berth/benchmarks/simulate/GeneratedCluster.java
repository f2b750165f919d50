package io.berth.benchmarks.simulate;

import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.AffinityKind;
import io.berth.testkit.Fixtures;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Equal nodes in three zones, and one workload of ten replicas for each node. The pods come in 32 sizes, and request about 60 % of the
 * processors. Every tenth workload keeps its replicas on different nodes, and every tenth spreads them over the zones.
 */
final class GeneratedCluster {
  private static final int REPLICAS = 10;
  private static final int ZONES = 3;
  private static final int[] MILLI_CPU = {100, 250, 500, 750, 1000, 1250, 1500, 2000};

  private final int size;
  private final List<App> apps;

  private record App(int number, int milliCpu, int mebibytes) {
    String name() {
      return "app-" + number;
    }

    PodFixture pod(String name) {
      PodFixture pod = Fixtures.pod(name).label("app", name()).label("kai.scheduler/queue", "team-" + number)
          .req("cpu", milliCpu + "m", "memory", mebibytes + "Mi");
      return switch (number % 10) {
        case 3 -> pod.podAntiAffinity("kubernetes.io/hostname", Fixtures.matching("app", name()), AffinityKind.REQUIRED);
        case 7 -> pod.spreadConstraint(1, "topology.kubernetes.io/zone", "ScheduleAnyway", Fixtures.matching("app", name()));
        default -> pod;
      };
    }

    PodTemplateSpec template() {
      Pod pod = pod("template").obj();
      return new PodTemplateSpecBuilder().withNewMetadata().withLabels(pod.getMetadata().getLabels()).endMetadata()
          .withSpec(pod.getSpec()).build();
    }

    Deployment deployment() {
      return new DeploymentBuilder().withNewMetadata().withName(name()).endMetadata()
          .withNewSpec().withReplicas(REPLICAS).withSelector(Fixtures.matching("app", name())).withTemplate(template()).endSpec().build();
    }

    ReplicaSet replicaSet() {
      return new ReplicaSetBuilder().withNewMetadata().withNamespace(Fixtures.DEFAULT_NAMESPACE).withName(name()).withUid(name())
          .endMetadata()
          .withNewSpec().withReplicas(REPLICAS).withSelector(Fixtures.matching("app", name())).withTemplate(template()).endSpec().build();
    }
  }

  /** Takes the number of nodes, which must be at least ten. */
  GeneratedCluster(int size, long seed) {
    this.size = size;
    var random = new SplittableRandom(seed);
    apps = IntStream.range(0, size).mapToObj(number -> {
      int milliCpu = MILLI_CPU[random.nextInt(MILLI_CPU.length)];
      return new App(number, milliCpu, milliCpu * random.nextInt(1, 5));
    }).toList();
  }

  int size() {
    return size;
  }

  int pods() {
    return size * REPLICAS;
  }

  static NodeFixture node(int number) {
    return Fixtures.node(nodeName(number)).hostname().zone("zone-" + number % ZONES).cpu("16").memory("64Gi").pods(110);
  }

  static String nodeName(int number) {
    return "node-" + number;
  }

  static List<Node> nodes(int count) {
    return IntStream.range(0, count).mapToObj(number -> node(number).obj()).toList();
  }

  /** Returns so many nodes, and the workloads as Deployments that have no pods yet. */
  List<HasMetadata> toPlaceOn(int nodes) {
    return Stream.<HasMetadata>concat(nodes(nodes).stream(), apps.stream().map(App::deployment)).toList();
  }

  /** Returns the pods without their controllers. */
  List<PodFixture> barePods() {
    return apps.stream().flatMap(app -> IntStream.range(0, REPLICAS).mapToObj(i -> app.pod(app.name() + "-" + i))).toList();
  }

  /** Returns the nodes, and the workloads as ReplicaSets whose pods run on the emptiest nodes. */
  List<HasMetadata> running() {
    List<HasMetadata> objects = new ArrayList<>(nodes(size));
    int[] used = new int[size];
    for (App app : apps) {
      objects.add(app.replicaSet());
      for (int node : IntStream.range(0, size).boxed().sorted(Comparator.comparingInt(each -> used[each])).limit(REPLICAS).toList()) {
        used[node] += app.milliCpu;
        objects.add(app.pod(app.name() + "-" + node).ownerReference("apps/v1", "ReplicaSet", app.name()).on(nodeName(node))
            .phase("Running").condition("Ready", "True", null).obj());
      }
    }
    return objects;
  }

  /** Returns the objects of {@link #running}, and a queue for each workload. */
  List<HasMetadata> runningInQueues() {
    Stream<KaiQueue> queues = apps.stream().map(app -> KaiQueue.of("team-" + app.number, "").withLimit("cpu", 32_000));
    return Stream.concat(running().stream(), queues).toList();
  }

  /** Returns the first workload with another image. */
  Deployment changedDeployment() {
    return apps.get(0).deployment().edit().editSpec().editTemplate().editSpec().editFirstContainer().withImage("registry.example/app:2")
        .endContainer().endSpec().endTemplate().endSpec().build();
  }
}
