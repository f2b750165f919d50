package io.berth.conformance.harm;

import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static io.berth.testkit.Fixtures.priorityClass;
import static io.berth.testkit.Fixtures.replicaSet;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;

import io.berth.conformance.GpuCluster;
import io.berth.conformance.opsche.PaperSettings;
import io.berth.framework.FeatureGates;
import io.berth.opsche.Opsche;
import io.berth.preemption.DefaultPreemption;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.Controller;
import io.berth.simulator.RecordedEvent;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Six nodes with eight CPUs and two GPUs each, full of replicas, and a winner that can get room by one remedy. */
final class FullCluster {
  private static final int NODES = 6;

  /** The ways to evict, each with the number of victims that it needs here. */
  enum Remedy {
    POD_PREEMPTION(2),
    GANG_PREEMPTION(4),
    POD_PREEMPTION_IN_QUEUE(2),
    GANG_PREEMPTION_IN_QUEUE(4),
    AT_LIMIT(2),
    RECLAIM(2),
    GANG_RECLAIM(4),
    RESIZE(1),
    PLAN(1);

    final int victims;

    Remedy(int victims) {
      this.victims = victims;
    }

    boolean isForGang() {
      return victims == 4;
    }
  }

  final Scenario scenario;
  private final Remedy remedy;
  private final boolean claims;
  private final List<Controller> replicaSets = new ArrayList<>();

  FullCluster(Remedy remedy) {
    this(remedy, true);
  }

  /** Creates a cluster whose GPUs come through claims, or from a device plugin. */
  FullCluster(Remedy remedy, boolean claims) {
    this.claims = claims;
    this.remedy = remedy;
    scenario = withPlugins(IntStream.range(0, NODES).mapToObj(i -> node("n" + i).hostname()
        .capacity("cpu", "8", "memory", "64Gi", "pods", "110", GpuCluster.GPU, claims ? "0" : "2")
        .condition("Ready", "True", "", "")).toArray(NodeFixture[]::new));
    scenario.strict().inThisOrderOnly().gate(FeatureGates.DRA_PREEMPTION, true).withClaimController()
        .kubelets(kubelets -> kubelets.withTerminationDelay(ofSeconds(10)).withRunTime(pod -> Optional.empty()))
        .with(deviceClass("gpu"), priorityClass("urgent", 90), priorityClass("low", 1), new ResourceClaimTemplateBuilder()
            .withNewMetadata().withName("gpu").withNamespace("default").endMetadata()
            .withNewSpec().withSpec(claim("gpu", "gpu", 1).getSpec()).endSpec().build());
    IntStream.range(0, claims ? NODES : 0).forEach(i -> scenario.with(slice("n" + i, "gpu-0", "gpu-1"), claim("winner-" + i, "gpu", 2)));
    if (remedy == Remedy.RESIZE) {
      scenario.arrives(urgent("winner-0", "4"));
    }
    scenario.when("the replicas start", stage -> {
      replicaSets.add(ReplicaSetController.on(stage.world().time(), stage.cluster()));
      replaceVictims(true);
      IntStream.range(0, remedy == Remedy.PLAN ? NODES : 2 * NODES).forEach(i -> stage.create(replica("low" + i)));
    }).after(ofMinutes(20));
  }

  private Scenario withPlugins(NodeFixture... nodes) {
    KaiQueue own = GpuCluster.queue("a", 2 * NODES);
    Scenario plain = Scenario.withNodes(nodes);
    return switch (remedy) {
      case POD_PREEMPTION, RESIZE -> plain;
      case GANG_PREEMPTION -> plain.gate(FeatureGates.GENERIC_WORKLOAD, true).withPodGroups(podGroup("gang", 2).priority(90));
      case POD_PREEMPTION_IN_QUEUE, GANG_PREEMPTION_IN_QUEUE -> GpuCluster.withNodes(nodes).with(own, kaiGang());
      case AT_LIMIT -> GpuCluster.withNodes(nodes).with(own.withLimit("gpu", 2 * NODES));
      case RECLAIM, GANG_RECLAIM -> GpuCluster.withNodes(nodes).with(own, GpuCluster.queue("b", 0), kaiGang());
      case PLAN -> plain.without(DefaultPreemption.NAME).using(Opsche.NAME, Opsche.factory(PaperSettings.args().build()));
    };
  }

  private static KaiPodGroup kaiGang() {
    return KaiPodGroup.of("default", "gang", "a").withSpec(new KaiPodGroup.Spec("a", null, "urgent", 2, null, null, null));
  }

  /** Each replica is a workload of its own, so that the brake for victims does not hide a loop. */
  private ReplicaSet replica(String name) {
    PodFixture pod = pod(name).label("app", name).cpu("4").priority(1).priorityClassName("low").terminationGracePeriodSeconds(30)
        .label(GpuCluster.QUEUE, remedy == Remedy.RECLAIM || remedy == Remedy.GANG_RECLAIM ? "b" : "a");
    Pod template = (claims ? pod.podResourceClaims(new PodResourceClaim("gpu", null, "gpu")) : pod.request(GpuCluster.GPU, "1")).obj();
    return replicaSet(name, 1, "app", name).edit().editSpec().withNewTemplate().withSpec(template.getSpec())
        .withNewMetadata().withLabels(template.getMetadata().getLabels()).endMetadata().endTemplate().endSpec().build();
  }

  static PodFixture urgent(String name, String cpus) {
    return pod(name).cpu(cpus).priority(90).priorityClassName("urgent").label(GpuCluster.QUEUE, "a");
  }

  /** Returns a pod that needs a whole node. */
  private PodFixture winner(int number) {
    PodFixture pod = urgent("winner-" + number, "8");
    return claims ? pod.claims("winner-" + number) : pod.request(GpuCluster.GPU, "2");
  }

  void replaceVictims(boolean on) {
    replicaSets.forEach(on ? Controller::start : Controller::stop);
  }

  void ask(Stage stage) {
    if (remedy == Remedy.RESIZE) {
      stage.changePod("winner-0", pod -> pod.editSpec().editFirstContainer().editResources().addToRequests("cpu", new Quantity("8"))
          .endResources().endContainer().endSpec());
    } else if (remedy.isForGang()) {
      Stream.of(winner(0), winner(1))
          .forEach(
              pod -> stage.create(remedy == Remedy.GANG_PREEMPTION ? pod.podGroupName("gang") : pod.annotation("pod-group-name", "gang")));
    } else {
      stage.create(winner(0));
    }
  }

  static boolean hasStarted(Stage stage, String name) {
    return requireNonNull(stage.cluster().pod(name)).getStatus().getContainerStatuses().stream()
        .anyMatch(status -> new Quantity("8").equals(status.getAllocatedResources().get("cpu")));
  }

  static long victims(Stage stage) {
    return stage.cluster().events().stream().filter(event -> Set.of("Preempted", "EvictedByPlan").contains(event.reason())).count();
  }

  static List<String> events(Stage stage, String reason) {
    return stage.cluster().events().stream().filter(event -> event.reason().equals(reason)).map(RecordedEvent::note).toList();
  }

  static String condition(Stage stage, String name) {
    return requireNonNull(stage.cluster().pod(name)).getStatus().getConditions().stream()
        .filter(condition -> condition.getType().equals("PodScheduled")).map(PodCondition::getMessage).collect(Collectors.joining());
  }
}
