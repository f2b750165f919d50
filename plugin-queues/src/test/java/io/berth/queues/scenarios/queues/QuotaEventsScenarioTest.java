package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.GPU;
import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.many;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FeatureGates;
import io.berth.framework.PluginFactory;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.scenario.internal.gangs.Gangs;
import io.berth.simulator.RecordedEvent;
import io.berth.testkit.AffinityKind;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue gets its quota after other queues were deleted, after a node was lost, and when it must also preempt its own pods. */
final class QuotaEventsScenarioTest {
  private static final KaiQueue A = queue("a", "", 2);
  private static final KaiQueue B = queue("b", "", 2);
  private static final String UNREACHABLE = "node.kubernetes.io/unreachable";

  private static List<String> warnings(Stage stage, String reason) {
    return stage.cluster().events().stream().filter(event -> event.reason().equals(reason)).map(RecordedEvent::regarding).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"gone", "parent"})
  void podsWhoseQueueIsGoneOrHasNoRootAreTheFirstVictims(String deleted) {
    cluster(4).with(A, queue("b", "", 0), queue("parent", "", 2), queue("gone", "parent", 2))
        .running(many("gone", 2, pod -> pod.on("n0").priority(9))).running(many("b", 2, "n0"))
        .when("a queue is deleted", stage -> stage.cluster().remove(requireNonNull(stage.cluster().get(KaiQueue.KIND, "", deleted))))
        .after(SETTLE).then(evicted())
        .then(stage -> assertThat(warnings(stage, "Orphan")).contains("default/gone0", "default/gone1"))
        .arrives(many("a", 2)).after(SETTLE).then(evicted("gone0", "gone1")).then(placed("a", 2)).run();
  }

  @Test
  void nonPreemptibleOrphansStayAndTheOtherQueuesShareTheRest() {
    cluster(4).with(queue("a", "", 0), queue("b", "", 0))
        .running(many("gone", 2, pod -> pod.on("n0").label("kai.scheduler/preemptibility", "non-preemptible"))).running(many("b", 2, "n0"))
        .arrives(many("a", 2)).after(SETTLE).then(evicted("b1")).then(placed("a", 1)).run();
  }

  private static Scenario withTerminatingPodOnN0(boolean unreachable) {
    return cluster(2, 2).with(A.withLimit("gpu", 2)).running(in("a", "old", 2).terminationGracePeriodSeconds(60).on("n0"))
        .when("the kubelet falls silent", stage -> silenceN0AndDeleteItsPod(stage, unreachable ? UNREACHABLE : "other"))
        .arrives(in("a", "new", 2));
  }

  private static void silenceN0AndDeleteItsPod(Stage stage, String taint) {
    stage.world().kubelets().disconnect("n0");
    stage.changeNode("n0", node -> node.editOrNewSpec().addNewTaint("NoSchedule", taint, null, null).endSpec());
    stage.cluster().delete(requireNonNull(stage.cluster().get(ResourceKind.PODS, "default", "old")));
  }

  @Test
  void aPodOfALostNodeIsNamedAndThenWrittenOffAfterTwiceItsGracePeriod() {
    withTerminatingPodOnN0(true).after(Duration.ofSeconds(110))
        .then(stage -> assertThat(stage.pod("new"))
            .isHeldBecause("the terminating pod default/old on the unreachable node n0 is charged until"))
        .after(SETTLE).then(stage -> assertThat(stage.pod("new")).isOn("n1")).run();
  }

  @Test
  void aNewSchedulerWritesThePodOffBeforeItsFirstCycle() {
    withTerminatingPodOnN0(true).when("the scheduler crashes", Stage::crashScheduler).after(Duration.ofMinutes(3))
        .when("another starts", Stage::startScheduler).after(Duration.ofMillis(1))
        .then(stage -> assertThat(stage.pod("new")).isOn("n1")).run();
  }

  @Test
  void aPodThatOverrunsOnAReachableNodeStaysCharged() {
    withTerminatingPodOnN0(false).after(Duration.ofMinutes(10)).then(placed("new", 0)).run();
  }

  @Test
  void aPodIsChargedAgainWhenItsNodeReturns() {
    withTerminatingPodOnN0(true).after(Duration.ofMinutes(3)).then(placed("new", 1))
        .when("the node returns", stage -> stage.changeNode("n0", node -> node.editSpec().withTaints(List.of()).endSpec()))
        .after(SETTLE).when("the replacement ends", stage -> stage.delete("new")).arrives(in("a", "third", 2)).after(SETTLE)
        .then(stage -> assertThat(stage.pod("third")).isHeldBecause("OverLimit")).run();
  }

  @ParameterizedTest(name = "grace period {0} s, node returns: {1}")
  @CsvSource({"30, true", "300, false"})
  void noRunningPodIsReclaimedBecauseOfItsQueuesPodOnALostNode(int grace, boolean returns) {
    cluster(2, 2).with(A, B).running(in("a", "old", 2).terminationGracePeriodSeconds(grace).on("n0"))
        .when("the node is lost", stage -> silenceN0AndDeleteItsPod(stage, UNREACHABLE))
        .arrives(in("a", "new", 2)).after(SETTLE).arrives(in("b", "waiting", 2)).after(Duration.ofMinutes(3))
        .when("the node may return", stage -> stage.changeNode("n0",
            node -> node.editSpec().removeMatchingFromTaints(taint -> returns).endSpec()))
        .after(Duration.ofMinutes(4)).then(evicted()).then(placed("new", 1)).run();
  }

  @Test
  void aPodPreemptsAndReclaimsInOneRequestAndTakesNoMoreThanItNeeds() {
    cluster(4, 1).with(queue("a", "", 4), queue("b", "", 1)).running(in("a", "low", 1).on("n0"), in("a", "aside", 1).priority(1).on("n1"))
        .running(many("b", 3, "n0")).arrives(in("a", "urgent", 3).priority(9)).after(SETTLE)
        .then(evicted("low", "b1", "b2")).then(placed("urgent", 1))
        .then(stage -> assertThat(stage.cluster().events()).anySatisfy(event -> assertThat(event.note())
            .isEqualTo("Preempted for pod default/urgent of queue a on node n0 because it has a lower priority in queue a")))
        .run();
  }

  @Test
  void whenTwoWinnersNoLongerFitTheirLimitOneStartsAndTheLimitKeepsTheOtherOut() {
    cluster(2, 2).profile(profile -> profile.replace(QueueCapacity.NAME, QueueCapacity.factory(Map.of("preemptAtLimit", true))))
        .kubelets(options -> options.withTerminationDelay(Duration.ofDays(1))).with(A.withLimit("gpu", 2))
        .running(many("a", 2, pod -> pod.on("n0").terminationGracePeriodSeconds(60)))
        .arrives(in("a", "urgent0", 1).priority(9), in("a", "urgent1", 1).priority(9)).after(SETTLE).then(evicted("a0", "a1"))
        .when("the limit is lowered", stage -> stage.update(A.withLimit("gpu", 1)))
        .after(Duration.ofMinutes(3)).then(placed("urgent", 1)).then(evicted("a0", "a1")).run();
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 1"})
  void atItsLimitAPodPreemptsAndReclaimsOnlyWithPreemptAtLimit(boolean preemptAtLimit, int placed) {
    cluster(4).profile(profile -> profile.replace(QueueCapacity.NAME, QueueCapacity.factory(Map.of("preemptAtLimit", preemptAtLimit))))
        .with(queue("a", "", 3).withLimit("gpu", 3), queue("b", "", 1)).running(many("a", 1, "n0")).running(many("b", 3, "n0"))
        .arrives(in("a", "urgent", 3).priority(9)).after(SETTLE).then(placed("urgent", placed))
        .then(preemptAtLimit ? evicted("a0", "b1", "b2") : evicted()).run();
  }

  @Test
  void aProfileWithoutPreemptionEvictsNoPodOfTheOwnQueue() {
    cluster(4).without("DefaultPreemption").with(queue("a", "", 3), queue("b", "", 1)).running(many("a", 1, "n0"))
        .running(many("b", 3, "n0")).arrives(in("a", "urgent", 3).priority(9)).after(SETTLE).then(evicted()).run();
  }

  @Test
  void aPreemptionThatIsEnoughTakesNothingFromOtherQueues() {
    cluster(2, 2).with(A, queue("b", "", 1)).running(many("a", 2, "n0")).running(many("b", 2, "n1"))
        .arrives(in("a", "urgent", 2).priority(9)).after(SETTLE).then(evicted("a0", "a1")).then(placed("urgent", 1)).run();
  }

  @Test
  void queuesThatShareTwoGpuModelsGetOneWarning() {
    cluster().with(A, B, node("n0").label("nvidia.com/gpu.product", "Tesla-T4").obj(),
        node("n1").label("nvidia.com/gpu.product", "Tesla-T4-SHARED").obj())
        .after(SETTLE).then(stage -> assertThat(warnings(stage, "MixedGpuModels")).isEmpty())
        .when("another model joins", stage -> stage.create(node("n2").label("nvidia.com/gpu.product", "NVIDIA-H100-80GB-HBM3")))
        .after(Duration.ofMinutes(1)).then(stage -> assertThat(warnings(stage, "MixedGpuModels")).hasSize(1)).run();
  }

  @Test
  void oneModelThatSourcesNameDifferentlyGetsNoWarning() {
    String gke = "cloud.google.com/gke-accelerator";
    cluster().with(A, B, node("n0").label(gke, "nvidia-l4").label("nvidia.com/gpu.product", "NVIDIA-L4").obj(),
        node("n1").label(gke, "nvidia-l4").obj(), node("n2").label("karpenter.k8s.aws/instance-gpu-name", "l4").obj())
        .after(Duration.ofMinutes(1)).then(stage -> assertThat(warnings(stage, "MixedGpuModels")).isEmpty())
        .when("another model joins", stage -> stage.create(node("n3").label(gke, "nvidia-tesla-t4").obj()))
        .after(Duration.ofMinutes(1)).then(stage -> assertThat(warnings(stage, "MixedGpuModels")).hasSize(1)).run();
  }

  @Test
  void requireQueueExemptsSystemPodsWithoutGpusOutsideOfTheTenantsNamespaces() {
    Map<String, Object> args = Map.of("requireQueue", true, "tenantNamespaces", List.of("team"));
    cluster(2).profile(profile -> profile.replace(QueueCapacity.NAME, QueueCapacity.factory(args)))
        .with(new NamespaceBuilder().withNewMetadata().withName("team").endMetadata().build())
        .arrives(pod("exempt-critical").priority(2_000_000_000), pod("exempt-agent").ownerReference("apps/v1", "DaemonSet", "agent"),
            pod("held-plain"), pod("held-gpu").priority(2_000_000_000).request(GPU, "1"),
            pod("held-fraction").priority(2_000_000_000).annotation("gpu-fraction", "0.5"),
            pod("held-tenant").namespace("team").priority(2_000_000_000))
        .after(SETTLE).then(placed("exempt", 2)).then(placed("held", 0)).run();
  }

  /** The parent's limit is used up by a queue that is over its share. */
  private static Scenario atTheParentsLimit() {
    return cluster(4).with(queue("parent", "", 2).withLimit("gpu", 2), queue("a", "parent", 2), queue("b", "parent", 0))
        .running(many("b", 2, "n0"));
  }

  @Test
  void aPodAtALimitReclaimsOnlyOnceItsPodGroupExists() {
    atTheParentsLimit().gate(FeatureGates.GENERIC_WORKLOAD, true).arrives(in("a", "member", 1).podGroupName("late")).after(SETTLE)
        .then(evicted()).then(stage -> assertThat(stage.pod("member")).isHeldBecause("create PodGroup default/late"))
        .when("the group arrives", stage -> stage.create(Gangs.group("late", 1))).after(SETTLE)
        .then(evicted("b1")).then(placed("member", 1)).run();
  }

  @Test
  void aPodAtALimitReclaimsOnlyOnceALaterPluginLetsItPass() {
    atTheParentsLimit().using(Approval.NAME, handle -> new Approval()).arrives(in("a", "job", 1).annotation(Approval.NAME, "pending"))
        .after(SETTLE).then(evicted()).then(stage -> assertThat(stage.pod("job")).isHeldBecause("not approved"))
        .when("it is approved", stage -> stage.changePod("job", pod -> pod.editMetadata().withAnnotations(Map.of()).endMetadata()))
        .after(SETTLE).then(evicted("b1")).then(placed("job", 1)).run();
  }

  @Test
  void aPluginThatWrapsQueueCapacityHoldsPodsWithIt() {
    PluginFactory wrapper = handle -> new PreEnqueuePlugin() {
      private final PreEnqueuePlugin inner = (PreEnqueuePlugin) QueueCapacity.factory().create(handle);

      @Override
      public String name() {
        return "Wrapper";
      }

      @Override
      public Status preEnqueue(PodInfo pod) {
        return inner.preEnqueue(pod);
      }
    };
    cluster(4).using("Wrapper", wrapper).with(A.withLimit("gpu", 1)).arrives(in("a", "large", 2)).after(SETTLE)
        .then(stage -> assertThat(stage.pod("large")).isHeldBecause("OverLimit")).run();
  }

  private static final class Approval implements PreEnqueuePlugin, EnqueueExtensions {
    static final String NAME = "Approval";

    @Override
    public String name() {
      return NAME;
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      return pod.pod().getMetadata().getAnnotations().containsKey(NAME) ? Status.unresolvable("not approved") : Status.SUCCESS;
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(ClusterEventWithHint.of(EventResource.TARGET_POD, ActionType.UPDATE));
    }
  }

  /** KAI's AllocateJob likewise checks the tasks of GetTasksToAllocate against the queue, and tries no other choice. */
  @Test
  void aQueueJudgesAGangByItsSmallestMembersAlone() {
    cluster(4).gate(FeatureGates.GENERIC_WORKLOAD, true).with(A.withLimit("memory", 1000), Gangs.group("g", 2))
        .arrives(Stream.of("0", "1").flatMap(i -> Stream.of(in("a", "large" + i, 2), in("a", "small" + i, 1).memory("1Gi")))
            .map(pod -> pod.podGroupName("g")).toArray(PodFixture[]::new))
        .after(SETTLE).then(stage -> assertThat(stage.pod("large0")).isHeldBecause("the gang's memory request")).run();
  }

  @Test
  void aVictimOnALostNodeNeverEnds() {
    cluster(2).with(A).running(in("a", "low", 2).terminationGracePeriodSeconds(5).on("n0"))
        .when("the kubelet falls silent", stage -> stage.world().kubelets().disconnect("n0"))
        .arrives(in("a", "urgent", 2).priority(9)).after(Duration.ofMinutes(2))
        .then(stage -> assertThat(requireNonNull(stage.cluster().get(ResourceKind.PODS, "default", "low")).isMarkedForDeletion()).isTrue())
        .then(placed("urgent", 0)).run();
  }

  @Test
  void theFirstOfPodsThatWantToBeTogetherKeepsTheOthersInItsDomain() {
    UnaryOperator<PodFixture> together = pod -> pod.label("app", "x").podAffinityExists("app", "zone", AffinityKind.REQUIRED);
    cluster().with(queue("a", "", 4), queue("b", "", 0), node("large").label("zone", "1").resource(GPU, "4").obj(),
        node("small").label("zone", "2").resource(GPU, "1").obj())
        .kubelets(options -> options.withTerminationDelay(Duration.ofMinutes(1)))
        .running(in("b", "old", 4).terminationGracePeriodSeconds(60).on("large")).arrives(together.apply(in("a", "a0", 3))).after(SETTLE)
        .arrives(together.apply(in("a", "a1", 1))).after(Duration.ofMinutes(2))
        .then(stage -> assertThat(stage.pod("a0")).isOn("large")).then(stage -> assertThat(stage.pod("a1")).isOn("large")).run();
  }
}
