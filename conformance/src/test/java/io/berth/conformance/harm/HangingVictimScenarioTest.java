package io.berth.conformance.harm;

import static io.berth.conformance.harm.FullCluster.events;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static io.berth.testkit.Fixtures.priorityClass;
import static io.berth.testkit.Fixtures.replicaSet;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.conformance.opsche.PaperSettings;
import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.opsche.Opsche;
import io.berth.preemption.DefaultPreemption;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.NodeFault;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The choice after a victim hangs. The node {@code broken} never ends a pod, and has the youngest pods, so every search prefers it. */
final class HangingVictimScenarioTest {
  private static final String BROKEN = "broken";
  private static final Duration TWO_CHOICES = ofMinutes(4);

  /** The node of each pod that has run before the winner's arrival, by name. */
  private final Map<String, String> running = new LinkedHashMap<>();
  private Search search = Search.RECLAIM;
  private boolean claims;

  enum Search {
    WITHOUT_QUEUE,
    GANG_WITHOUT_QUEUE,
    IN_QUEUE,
    GANG_IN_QUEUE,
    AT_LIMIT,
    RECLAIM,
    GANG_RECLAIM,
    PLAN,
    GANG_PLAN,
    PLAIN_PROFILE;

    boolean isForGang() {
      return name().startsWith("GANG");
    }

    String queueOfVictims() {
      return this == RECLAIM || this == GANG_RECLAIM ? "b" : "a";
    }

    boolean hasQueues() {
      return List.of(IN_QUEUE, GANG_IN_QUEUE, AT_LIMIT, RECLAIM, GANG_RECLAIM).contains(this);
    }
  }

  static Stream<Arguments> searches() {
    return Stream.of(Search.values()).filter(each -> each != Search.PLAIN_PROFILE)
        .flatMap(each -> Stream.of(Arguments.of(each, false), Arguments.of(each, true)));
  }

  static Stream<Arguments> searchesOfGangs() {
    return searches().filter(arguments -> ((Search) arguments.get()[0]).isForGang());
  }

  /** Returns a cluster whose nodes have so many GPUs each, and four CPUs for each GPU. */
  private Scenario cluster(Search how, boolean withClaims, int gpus, String... nodes) {
    search = how;
    claims = withClaims;
    NodeFixture[] fixtures = Stream.of(nodes).map(name -> node(name).hostname().condition("Ready", "True", "", "")
        .capacity("cpu", String.valueOf(4 * gpus), "memory", "64Gi", "pods", "110", GpuCluster.GPU, claims ? "0" : String.valueOf(gpus)))
        .toArray(NodeFixture[]::new);
    int all = gpus * nodes.length;
    Scenario scenario = switch (how) {
      case GANG_WITHOUT_QUEUE, PLAIN_PROFILE -> Scenario.withNodes(fixtures);
      case PLAN, GANG_PLAN ->
          Scenario.withNodes(fixtures).without(DefaultPreemption.NAME).using(Opsche.NAME, Opsche.factory(PaperSettings.args().build()));
      case AT_LIMIT -> GpuCluster.withNodes(fixtures).with(GpuCluster.queue("a", all).withLimit("gpu", all));
      case WITHOUT_QUEUE, IN_QUEUE, GANG_IN_QUEUE, RECLAIM, GANG_RECLAIM ->
          GpuCluster.withNodes(fixtures).with(GpuCluster.queue("a", all), GpuCluster.queue("b", 0));
    };
    scenario.strict().inThisOrderOnly().gate(FeatureGates.DRA_PREEMPTION, true).withClaimController()
        .gate(FeatureGates.GENERIC_WORKLOAD, how.isForGang() && !how.hasQueues())
        .kubelets(kubelets -> kubelets.withTerminationDelay(ofSeconds(10)).withRunTime(_ -> Optional.empty()))
        .with(deviceClass("gpu"), priorityClass("urgent", 90), priorityClass("low", 1), priorityClass("lowest", 0))
        .with(new ResourceClaimTemplateBuilder()
            .withNewMetadata().withName("gpu").withNamespace("default").endMetadata()
            .withNewSpec().withSpec(claim("gpu", "gpu", 1).getSpec()).endSpec().build());
    for (String name : claims ? List.of(nodes) : List.<String>of()) {
      scenario.with(slice(name, IntStream.range(0, gpus).mapToObj(i -> "gpu-" + i).toArray(String[]::new)));
    }
    return scenario.when("the controller starts", stage -> ReplicaSetController.on(stage.world().time(), stage.cluster()).start());
  }

  private PodFixture withGpu(String name, String queue) {
    PodFixture pod = pod(name).label("app", name).cpu("4").terminationGracePeriodSeconds(30);
    PodFixture labelled = search.hasQueues() ? pod.label(GpuCluster.QUEUE, queue) : pod;
    return claims ? labelled.podResourceClaims(new PodResourceClaim("gpu", null, "gpu")) : labelled.request(GpuCluster.GPU, "1");
  }

  /** The preemption of a Kubernetes PodGroup does not prefer the node with the youngest pods, so a lower priority leads it there. */
  private PodFixture low(String name, String node) {
    PodFixture pod = withGpu(name, search.queueOfVictims());
    boolean isLowest = search == Search.GANG_WITHOUT_QUEUE && node.equals(BROKEN);
    return isLowest ? pod.priority(0).priorityClassName("lowest") : pod.priority(1).priorityClassName("low");
  }

  /** Returns a pod that runs once, and so loses all its work. */
  private PodFixture job(String name, String node) {
    running.put(name, node);
    return low(name, node).restartPolicy("Never").nodeSelector("kubernetes.io/hostname", node);
  }

  /** Starts replicas on the only nodes that are not cordoned or full. Their replacements take any room that is not held. */
  private void startReplicas(Scenario scenario, int perNode, String... nodes) {
    scenario.when("all nodes are cordoned", stage -> Stream.of(nodes).forEach(node -> cordon(stage, node, true)));
    for (String node : nodes) {
      scenario.when("replicas start on " + node, stage -> {
        cordon(stage, node, false);
        for (int i = 0; i < perNode; i++) {
          Pod template = low(node + i, node).obj();
          stage.create(replicaSet(node + i, 1, "app", node + i).edit().editSpec().withNewTemplate().withSpec(template.getSpec())
              .withNewMetadata().withLabels(template.getMetadata().getLabels()).endMetadata().endTemplate().endSpec().build());
        }
      }).after(ofMinutes(5));
    }
    scenario.then(stage -> stage.cluster().list(ResourceKind.PODS)
        .forEach(pod -> running.put(pod.getMetadata().getName(), pod.getSpec().getNodeName())));
  }

  private static void cordon(Stage stage, String node, boolean on) {
    stage.changeNode(node, it -> it.editOrNewSpec().withUnschedulable(on).endSpec());
  }

  private Scenario breakAndAsk(Scenario scenario, int members) {
    return ask(scenario.when("the node breaks", stage -> stage.breakNode(BROKEN, NodeFault.neverEndsPods())), "winner", members);
  }

  private Scenario ask(Scenario scenario, String name, int members) {
    return scenario.when(name + " arrives", stage -> {
      if (search.isForGang() && search.hasQueues()) {
        stage.create(kaiGang(name, "a", "urgent", members));
      } else if (search.isForGang()) {
        stage.create(podGroup(name, members).priority(90).obj());
      }
      for (int i = 0; i < members; i++) {
        PodFixture pod = withGpu(name + "-" + i, "a").priority(90).priorityClassName("urgent");
        stage.create(search.isForGang() ? inGang(pod, name) : pod);
      }
    });
  }

  private static KaiPodGroup kaiGang(String name, String queue, String priorityClass, int members) {
    return KaiPodGroup.of("default", name, queue).withSpec(new KaiPodGroup.Spec(queue, null, priorityClass, members, null, null, null));
  }

  private PodFixture inGang(PodFixture pod, String gang) {
    return search.hasQueues() ? pod.annotation("pod-group-name", gang) : pod.podGroupName(gang);
  }

  /** Returns the node of each of the first pods that was evicted. */
  private List<String> nodesOfVictims(Stage stage) {
    List<String> nodes = new ArrayList<>();
    running.forEach((name, node) -> {
      Pod pod = stage.cluster().pod(name);
      if (pod == null || pod.getMetadata().getDeletionTimestamp() != null) {
        nodes.add(node);
      }
    });
    return nodes;
  }

  private static String nodeOf(Stage stage, String pod) {
    return requireNonNullElse(requireNonNull(stage.cluster().pod(pod)).getSpec().getNodeName(), "");
  }

  private Scenario twoNodesOfReplicas(Search how, boolean withClaims) {
    Scenario scenario = cluster(how, withClaims, 2, "healthy", BROKEN);
    startReplicas(scenario, 2, "healthy", BROKEN);
    return scenario;
  }

  /** The pods of the healthy node are older by the given time. */
  private Scenario twoNodesOfJobs(Search how, Duration olderBy, int gpus) {
    Scenario scenario = cluster(how, false, gpus, "healthy", BROKEN);
    IntStream.range(0, gpus).forEach(i -> scenario.arrives(job("old" + i, "healthy")));
    scenario.after(olderBy);
    IntStream.range(0, gpus).forEach(i -> scenario.arrives(job("young" + i, BROKEN)));
    return scenario.after(ofMinutes(5));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("searches")
  void theFurtherChoiceAvoidsTheNode(Search how, boolean withClaims) {
    breakAndAsk(twoNodesOfReplicas(how, withClaims), 1).after(TWO_CHOICES).then(stage -> {
      assertThat(nodesOfVictims(stage)).containsExactlyInAnyOrder(BROKEN, "healthy");
      assertThat(nodeOf(stage, "winner-0")).isEqualTo("healthy");
    }).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("searchesOfGangs")
  void aGangKeepsThreeNodesAndEvictsOnlyForTheFourth(Search how, boolean withClaims) {
    String[] nodes = {"n1", "n2", "n3", "n4", "n5", "n6", "n7", BROKEN};
    Scenario scenario = cluster(how, withClaims, 1, nodes);
    startReplicas(scenario, 1, nodes);
    breakAndAsk(scenario, 4).after(TWO_CHOICES).then(stage -> {
      assertThat(nodesOfVictims(stage)).hasSize(5).contains(BROKEN);
      assertThat(FullCluster.victims(stage)).as("the victims, with replacements").isEqualTo(5);
      assertThat(IntStream.range(0, 4).mapToObj(i -> nodeOf(stage, "winner-" + i))).doesNotContain("");
    }).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("searches")
  void theOnlyNodeIsTakenAgainAndTheSecondHangingVictimBeginsTheBackOff(Search how, boolean withClaims) {
    Scenario scenario = cluster(how, withClaims, 3, BROKEN);
    startReplicas(scenario, 3, BROKEN);
    breakAndAsk(scenario, 1).after(ofSeconds(100)).then(stage -> assertThat(nodesOfVictims(stage)).hasSize(2))
        .after(ofMinutes(10)).then(stage -> {
          assertThat(nodesOfVictims(stage)).hasSize(2);
          assertThat(events(stage, "EvictedInVain")).singleElement().asString().contains("60 minutes", "node broken");
        }).run();
  }

  @Test
  void aSecondJobUnderANewLeaderAvoidsTheNodeFromTheStart() {
    Scenario scenario = breakAndAsk(twoNodesOfReplicas(Search.RECLAIM, false), 1).after(TWO_CHOICES)
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).after(ofMinutes(1));
    ask(scenario, "second", 1).after(ofSeconds(20)).then(stage -> {
      assertThat(nodesOfVictims(stage)).containsExactlyInAnyOrder(BROKEN, "healthy", "healthy");
      assertThat(nodeOf(stage, "second-0")).isEqualTo("healthy");
    }).run();
  }

  @Test
  void theNodeIsUsedAgainOnceItsPodHasEnded() {
    Scenario scenario = breakAndAsk(twoNodesOfJobs(Search.RECLAIM, ofMinutes(30), 2), 1).after(TWO_CHOICES)
        .when("the node is repaired", stage -> stage.repairNode(BROKEN)).after(ofMinutes(1));
    ask(ask(scenario, "second", 1).after(ofSeconds(20)), "third", 1).after(ofSeconds(20))
        .then(stage -> assertThat(nodesOfVictims(stage)).containsExactlyInAnyOrder(BROKEN, BROKEN, "healthy")).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"WITHOUT_QUEUE", "GANG_WITHOUT_QUEUE", "IN_QUEUE", "RECLAIM"})
  void onlyAJobThatHasEvictedInVainPaysFarMoreElsewhere(Search how) {
    Scenario scenario = breakAndAsk(twoNodesOfJobs(how, ofDays(1), 3), 1).after(TWO_CHOICES).then(stage -> {
      assertThat(nodesOfVictims(stage)).containsExactlyInAnyOrder(BROKEN, "healthy");
      assertThat(nodeOf(stage, "winner-0")).isEqualTo("healthy");
    });
    ask(scenario, "second", 1).after(ofSeconds(20))
        .then(stage -> assertThat(nodesOfVictims(stage)).containsExactlyInAnyOrder(BROKEN, BROKEN, "healthy")).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("searches")
  void aSecondHangingVictimOnAnotherNodeBeginsTheBackOff(Search how, boolean withClaims) {
    Scenario scenario = twoNodesOfReplicas(how, withClaims)
        .when("the other node breaks too", stage -> stage.breakNode("healthy", NodeFault.neverEndsPods()));
    breakAndAsk(scenario, 1).after(ofMinutes(12)).then(stage -> {
      assertThat(nodesOfVictims(stage)).containsExactlyInAnyOrder(BROKEN, "healthy");
      assertThat(events(stage, "EvictedInVain")).singleElement().asString().contains("60 minutes");
    }).run();
  }

  @Test
  void aFinalizerShieldsNoNeighbour() {
    Scenario scenario = cluster(Search.RECLAIM, false, 2, "healthy", BROKEN).arrives(job("old0", "healthy")).arrives(job("old1", "healthy"))
        .after(ofMinutes(30)).arrives(job("young0", BROKEN)).after(ofMinutes(5))
        .arrives(job("young1", BROKEN).finalizer("example.com/never")).after(ofMinutes(5));
    ask(ask(scenario, "winner", 1).after(TWO_CHOICES), "second", 1).after(ofSeconds(20)).then(stage -> {
      assertThat(nodesOfVictims(stage)).containsExactly(BROKEN, BROKEN);
      assertThat(stage.cluster().pod("young1")).isNotNull();
    }).run();
  }

  @Test
  void aPodThatItsOwnerHasDeletedShieldsNoNeighbour() {
    Scenario scenario = twoNodesOfJobs(Search.RECLAIM, ofMinutes(30), 2)
        .when("the node is slow", stage -> stage.breakNode(BROKEN, NodeFault.neverEndsPods()).delete("young0")).after(TWO_CHOICES);
    ask(scenario, "winner", 1).after(ofSeconds(20)).then(stage -> assertThat(nodesOfVictims(stage)).containsExactly(BROKEN, BROKEN)).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"IN_QUEUE", "GANG_IN_QUEUE", "AT_LIMIT", "RECLAIM", "GANG_RECLAIM"})
  void aGangWithAMemberOnTheNodeGoesForTheRoomOfItsOtherMember(Search how) {
    Scenario scenario = cluster(how, false, 3, "healthy", BROKEN)
        .when("a gang exists", stage -> stage.create(kaiGang("pair", how.queueOfVictims(), "low", 2)));
    Stream.of("fixed0", "fixed1").forEach(name -> scenario.arrives(withGpu(name, "a").priority(90).priorityClassName("urgent")
        .nodeSelector("kubernetes.io/hostname", "healthy")));
    scenario.arrives(inGang(job("pair0", "healthy"), "pair")).arrives(inGang(job("pair1", BROKEN), "pair")).after(ofMinutes(10))
        .arrives(job("young0", BROKEN)).arrives(job("young1", BROKEN)).after(ofMinutes(5));
    breakAndAsk(scenario, 1).after(TWO_CHOICES).then(stage -> {
      assertThat(nodeOf(stage, "winner-0")).isEqualTo("healthy");
      assertThat(Stream.of("young0", "young1").map(stage.cluster()::pod))
          .filteredOn(pod -> requireNonNull(pod).getMetadata().getDeletionTimestamp() == null).hasSize(1);
      assertThat(events(stage, "EvictedInVain")).isEmpty();
    }).run();
  }

  @Test
  void inThePlainProfileTheFirstChoiceOfAnotherGangIsUpstreams() {
    Scenario scenario = breakAndAsk(twoNodesOfJobs(Search.GANG_WITHOUT_QUEUE, ofMinutes(30), 2), 1).after(TWO_CHOICES);
    ask(scenario, "second", 1).after(ofSeconds(20))
        .then(stage -> assertThat(nodesOfVictims(stage)).containsExactlyInAnyOrder(BROKEN, "healthy", BROKEN)).run();
  }

  @Test
  void thePlainProfileWaitsForTheVictimAndSendsTheNextPodToTheSameNode() {
    Scenario scenario = breakAndAsk(twoNodesOfReplicas(Search.PLAIN_PROFILE, false), 1).after(TWO_CHOICES)
        .then(stage -> assertThat(nodesOfVictims(stage)).containsExactly(BROKEN))
        .when("the winner is deleted", stage -> stage.delete("winner-0"));
    ask(scenario, "second", 1).after(TWO_CHOICES).then(stage -> {
      assertThat(nodesOfVictims(stage)).containsExactly(BROKEN);
      assertThat(requireNonNull(stage.cluster().pod("second-0")).getStatus().getNominatedNodeName()).isEqualTo(BROKEN);
    }).run();
  }
}
