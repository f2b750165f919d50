package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.FailingJobStories.HEALTHY;
import static io.berth.queues.scenarios.queues.FailingJobStories.WRONG_IMAGE;
import static io.berth.queues.scenarios.queues.FailingJobStories.besideWaiter;
import static io.berth.queues.scenarios.queues.FailingJobStories.gang;
import static io.berth.queues.scenarios.queues.FailingJobStories.inSecondRound;
import static io.berth.queues.scenarios.queues.FailingJobStories.member;
import static io.berth.queues.scenarios.queues.FailingJobStories.nodes;
import static io.berth.queues.scenarios.queues.FailingJobStories.now;
import static io.berth.queues.scenarios.queues.FailingJobStories.ofJob;
import static io.berth.queues.scenarios.queues.FailingJobStories.rayCluster;
import static io.berth.queues.scenarios.queues.FailingJobStories.remark;
import static io.berth.queues.scenarios.queues.FailingJobStories.single;
import static io.berth.queues.scenarios.queues.FailingJobStories.status;
import static io.berth.queues.scenarios.queues.FailingJobStories.stored;
import static io.berth.queues.scenarios.queues.FailingJobStories.succeeds;
import static io.berth.queues.scenarios.queues.FailingJobStories.upgradeWith;
import static io.berth.queues.scenarios.queues.FailingJobStories.waiter;
import static io.berth.queues.scenarios.queues.FailingJobStories.withoutSandboxes;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.scenario.internal.gangs.Gangs.events;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.NodeFault;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The errors that count against a job that does no work, and the events that start its clock again. */
@Tag("gangs")
@Tag("slow")
final class ErrorClockScenarioTest {
  private static UnaryOperator<PodFixture> crashingAfter(String time) {
    return pod -> pod.annotation("berth.io/simulated-crash-after", time);
  }

  @ParameterizedTest
  @CsvSource({"20s, 40", "75s, 45", "9m, 70"})
  void aGangThatKeepsCrashingGivesWay(String run, int minutes) {
    besideWaiter(nodes(2), gang(0, crashingAfter(run))).after(ofMinutes(35)).then(evicted())
        .after(ofMinutes(minutes - 35)).then(evicted("g0", "g1")).then(placed("waiter", 1)).run();
  }

  @Test
  void aGangThatCrashesEveryHalfHourKeepsItsGpus() {
    besideWaiter(nodes(2), crashingAfter("31m").apply(member(0)), crashingAfter("29m").apply(member(1)))
        .after(ofHours(24)).then(evicted()).then(remark("waiter", false)).run();
  }

  @Test
  void aCheckpointStartsTheClockAgain() {
    Scenario story = besideWaiter(nodes(2), gang(0, crashingAfter("75s")));
    for (int i = 0; i < 5; i++) {
      story.after(ofMinutes(25)).when("it saves", stage -> stage.changePod("g0",
          pod -> pod.editMetadata().addToAnnotations("berth.io/last-checkpoint", now(stage).toString()).endMetadata()));
    }
    story.after(ofMinutes(34)).then(evicted()).after(ofMinutes(25)).then(evicted("g0", "g1")).run();
  }

  @Test
  void aMissingSandboxCountsAfterFourPeriods() {
    besideWaiter(withoutSandboxes(nodes(2)), gang(0, HEALTHY)).after(ofMinutes(124)).then(evicted())
        .after(ofMinutes(3)).then(evicted("g0", "g1"))
        .then(stage -> assertThat(events(stage, "g", "GangEvicted")).singleElement().asString().contains("has no sandbox")).run();
  }

  /** Before Kubernetes 1.36, a pod that pulls has the status of one without a sandbox. */
  @Test
  void aPullOfFiftyMinutesKeepsItsGpusEvenAfterAnOverdueError() {
    nodes(2).arrives(gang(0, WRONG_IMAGE)).after(ofMinutes(40))
        .when("pulls become slow", stage -> stage.breakNode("n0", NodeFault.noSandbox()).breakNode("n1", NodeFault.noSandbox()))
        .when("the pod is replaced", stage -> stage.delete("g1")).arrives(member(2)).after(ofMinutes(1)).arrives(waiter())
        .after(ofMinutes(50)).then(placed("g", 2))
        .when("the pull ends", stage -> stage.repairNode("n0").repairNode("n1")).after(ofHours(3)).then(evicted()).run();
  }

  @Test
  void anInitContainerMayLoadForHoursBesideACrashingSidecar() {
    var sidecar = new ContainerStatusBuilder().withName("sidecar").withRestartCount(9).withNewState().withNewWaiting()
        .withReason("CrashLoopBackOff").endWaiting().endState().build();
    var loader = new ContainerStatusBuilder().withName("loader").withNewState().withNewRunning().endRunning().endState().build();
    PodFixture loading = single("s0").initContainers(new ContainerBuilder().withName("sidecar").withRestartPolicy("Always").build(),
        new ContainerBuilder().withName("loader").build());
    besideWaiter(nodes(1).kubelets(options -> options.withStartDelay(ofHours(100))), loading)
        .when("it loads", status("s0", status -> status.withInitContainerStatuses(sidecar, loader).addNewCondition().withType("Initialized")
            .withStatus("False").endCondition()))
        .after(ofHours(6)).then(evicted()).run();
  }

  @Test
  void aWorkerMayCrashWhileItsPeerIsStillStarting() {
    besideWaiter(withoutSandboxes(nodes(2)), crashingAfter("75s").apply(member(0)), crashingAfter("75s").apply(member(1)))
        .after(ofMinutes(110)).then(evicted()).run();
  }

  /** The workers of a PyTorchJob have such an init container. */
  @ParameterizedTest
  @CsvSource({"CrashLoopBackOff, 0", "ImagePullBackOff, 1"})
  void anInitContainerMayGiveUpOnAPeerThatIsLoading(String reason, int evictions) {
    var notReached = new ContainerStatusBuilder().withNewState().withNewWaiting().withReason("PodInitializing").endWaiting().endState();
    var loads = new ContainerStatusBuilder().withName("init").withNewState().withNewRunning().endRunning().endState().build();
    var fails = new ContainerStatusBuilder().withName("init").withNewState().withNewWaiting().withReason(reason).endWaiting().endState()
        .build();
    var init = new ContainerBuilder().withName("init").build();
    besideWaiter(nodes(2).kubelets(options -> options.withStartDelay(ofHours(100))), member(0).initContainers(init),
        member(1).initContainers(init))
        .when("one member loads, and the other fails", stage -> {
          var main = notReached.withName(stored(stage, "g0").getSpec().getContainers().getFirst().getName()).build();
          status("g0", status -> status.withInitContainerStatuses(loads).withContainerStatuses(main)).accept(stage);
          status("g1", status -> status.withInitContainerStatuses(fails).withContainerStatuses(main)).accept(stage);
        })
        .after(ofHours(3)).then(gangEvictions(evictions)).run();
  }

  private static PodFixture withRole(String role, PodFixture pod) {
    return switch (role) {
      case "master", "launcher", "worker" -> pod.label("training.kubeflow.org/job-role", role);
      case "head" -> pod.label("ray.io/node-type", role);
      case "leader" -> pod.label("leaderworkerset.sigs.k8s.io/worker-index", "0");
      default -> pod;
    };
  }

  /** Gives a pod with one init container the status in which it {@code crashes}, {@code pulls}, or its init container runs or crashes. */
  private static Consumer<Stage> shows(String name, String state) {
    return stage -> {
      boolean isInitialized = state.equals("crashes") || state.equals("pulls");
      var init = new ContainerStatusBuilder().withName("init").withNewState();
      switch (state) {
        case "init runs" -> init.withNewRunning().endRunning();
        case "init crashes" -> init.withNewWaiting().withReason("CrashLoopBackOff").endWaiting();
        default -> init.withNewTerminated().withExitCode(0).endTerminated();
      }
      var main = new ContainerStatusBuilder().withName(stored(stage, name).getSpec().getContainers().getFirst().getName()).withNewState()
          .withNewWaiting().withReason(state.equals("crashes") ? "CrashLoopBackOff" : "PodInitializing").endWaiting().endState().build();
      status(name, status -> status.withPhase(state.equals("crashes") ? "Running" : "Pending").withContainerStatuses(main)
          .withInitContainerStatuses(init.endState().build()).addNewCondition().withType("Initialized")
          .withStatus(isInitialized ? "True" : "False").endCondition()).accept(stage);
    };
  }

  /** The last column has the periods after which the gang gives way, or 0 if it stays. */
  @ParameterizedTest
  @CsvSource({"master, crashes, worker, init runs, 1", "head, crashes, none, init runs, 1", "leader, crashes, none, init runs, 1",
    "master, init crashes, worker, init runs, 1", "master, crashes, worker, init crashes, 1", "none, crashes, none, init runs, 4",
    "master, crashes, worker, pulls, 0", "launcher, crashes, worker, init runs, 0", "worker, crashes, master, init runs, 0",
    "worker, init crashes, master, init runs, 0", "none, init crashes, none, init runs, 0", "none, init runs, none, init runs, 0"})
  void aCrashBesideAStartingPeerCountsByItsRole(String role, String state, String peerRole, String peerState, int periods) {
    var init = new ContainerBuilder().withName("init").build();
    besideWaiter(nodes(2).kubelets(options -> options.withStartDelay(ofHours(100))), withRole(role, member(0)).initContainers(init),
        withRole(peerRole, member(1)).initContainers(init))
        .when("the kubelets report", shows("g0", state).andThen(shows("g1", peerState)))
        .after(periods == 0 ? ofHours(3) : ofMinutes(30L * periods + 4)).then(gangEvictions(0))
        .after(ofMinutes(3)).then(gangEvictions(periods == 0 ? 0 : 1)).run();
  }

  @Test
  void aCrashingSpareMemberCostsTheGangNothing() {
    besideWaiter(nodes(3), member(0), member(1), crashingAfter("20s").apply(member(2))).after(ofHours(3)).then(evicted())
        .then(remark("waiter", false)).run();
  }

  /** Returns a gang whose first member has succeeded after 25 minutes. Another job has taken its node, and a third waits. */
  private static Scenario afterASuccess(Scenario cluster, UnaryOperator<PodFixture> fault) {
    return cluster.arrives(gang(0, fault)).after(ofMinutes(25)).when("a member succeeds", succeeds("g0"))
        .arrives(ofJob("other", in("a", "other", 8))).after(ofSeconds(5)).arrives(waiter());
  }

  @Test
  void aSuccessOnlyStartsTheClockAgain() {
    afterASuccess(nodes(2), crashingAfter("20s")).after(ofMinutes(34)).then(evicted()).after(ofMinutes(12)).then(evicted("g1"))
        .then(placed("waiter", 1)).run();
  }

  @Test
  void aNewLeaderStartsTheClockOfAGangWithASuccessOnce() {
    afterASuccess(nodes(2).withStoredState(), WRONG_IMAGE).after(ofMinutes(20)).when("the leader crashes", Stage::crashScheduler)
        .when("another starts", Stage::startScheduler).after(ofMinutes(34)).then(evicted()).after(ofMinutes(4)).then(evicted("g1")).run();
  }

  @Test
  void aGangWhoseLastMemberRunsStays() {
    afterASuccess(nodes(2), HEALTHY).after(ofHours(3)).then(evicted()).run();
  }

  @Test
  void aFinishingGangThatLacksAMemberStays() {
    nodes(3).with(KaiPodGroup.of("default", "three", "a").withMinMember(3))
        .arrives(IntStream.range(0, 3).mapToObj(i -> member(i).annotation(KaiPodGroup.ANNOTATION, "three")).toArray(PodFixture[]::new))
        .after(ofMinutes(5)).when("a member succeeds", succeeds("g0")).when("another is lost", stage -> stage.delete("g1"))
        .arrives(ofJob("waiter", in("b", "waiter", 8)).nodeSelector("no", "node")).after(ofHours(1)).then(placed("g2", 1))
        .then(stage -> assertThat(events(stage, "three", "GangEvicted")).isEmpty()).run();
  }

  @Test
  void aSecondRoundInWhichAMemberRunsStays() {
    inSecondRound(gang(2, WRONG_IMAGE)).after(ofHours(3)).then(evicted()).run();
  }

  @Test
  void theStaleErrorOfAnUnreachableNodeDoesNotCount() {
    besideWaiter(nodes(2), WRONG_IMAGE.apply(member(0)), WRONG_IMAGE.apply(member(1))).after(ofMinutes(1))
        .when("the nodes fall silent", stage -> List.of("n0", "n1").forEach(name -> stage.cluster().updateStatus(ResourceKind.NODES,
            stage.cluster().list(ResourceKind.NODES).stream().filter(node -> node.getMetadata().getName().equals(name))
                .findFirst().orElseThrow().edit().editStatus().withConditions().addNewCondition().withType("Ready").withStatus("Unknown")
                .endCondition().endStatus().build())))
        .after(ofHours(2)).then(evicted()).then(remark("waiter", false)).run();
  }

  private static PodFixture[] attempt(int number, UnaryOperator<PodFixture> change) {
    return IntStream.range(2 * number, 2 * number + 2)
        .mapToObj(i -> change.apply(ofJob("job-" + number, member(i)).label("jobset.sigs.k8s.io/jobset-name", "set")
            .label("jobset.sigs.k8s.io/jobset-uid", "uid").zeroTerminationGracePeriod()))
        .toArray(PodFixture[]::new);
  }

  private static Scenario restarted(Scenario story, int number, UnaryOperator<PodFixture> change) {
    return story.when("the operator restarts the job", stage -> {
      List.of(attempt(number, change)).forEach(stage::create);
      stage.delete("g" + (2 * number - 2)).delete("g" + (2 * number - 1));
    });
  }

  private static Consumer<Stage> gangEvictions(int count) {
    return stage -> assertThat(events(stage, "g", "GangEvicted")).hasSize(count);
  }

  @Test
  void theClockAndTheGracePeriodSurviveRestartsByAnOperator() {
    Scenario story = besideWaiter(nodes(2), attempt(0, WRONG_IMAGE));
    for (int number = 1; number <= 11; number++) {
      restarted(story.after(ofMinutes(3)), number, WRONG_IMAGE);
    }
    story.then(gangEvictions(0)).after(ofMinutes(4)).then(gangEvictions(1)).then(placed("waiter", 1)).run();
  }

  @ParameterizedTest
  @CsvSource({"RayJob, first, 1", "RayJob, second, 0", "RayService, first, 0"})
  void theClockLastsAsLongAsTheSubmittedOwner(String kind, String nextOwner, int evictions) {
    Map<String, HasMetadata> owners = new HashMap<>();
    nodes(2).withStoredState().when("it is submitted", rayCluster(0, kind, "first", owners)).after(ofSeconds(5)).arrives(waiter())
        .after(ofMinutes(15))
        .when("its cluster is replaced", rayCluster(1, kind, nextOwner, owners).andThen(stage -> stage.delete("g0").delete("g1")))
        .after(ofMinutes(10)).then(placed("g", 2))
        .when("the leader crashes", Stage::crashScheduler).when("another starts", Stage::startScheduler)
        .after(ofMinutes(13)).then(stage -> assertThat(events(stage, "g", "GangEvicted")).hasSize(evictions)).run();
  }

  @Test
  void timeWithoutANodeDoesNotCount() {
    Scenario story = nodes(2).arrives(attempt(0, WRONG_IMAGE)).after(ofMinutes(20));
    restarted(story, 1, pod -> WRONG_IMAGE.apply(pod).schedulingGates("later")).after(ofHours(2))
        .when("the gates open", stage -> List.of("g2", "g3")
            .forEach(name -> stage.changePod(name, pod -> pod.editSpec().withSchedulingGates().endSpec())))
        .after(ofSeconds(10)).arrives(waiter()).after(ofMinutes(14)).then(gangEvictions(0)).after(ofMinutes(3)).then(gangEvictions(1))
        .run();
  }

  @Test
  void aNewTemplateStartsTheClockAgain() {
    restarted(besideWaiter(nodes(2), attempt(0, WRONG_IMAGE)).after(ofMinutes(25)), 1,
        pod -> WRONG_IMAGE.apply(pod).label("controller-revision-hash", "2"))
        .after(ofMinutes(34)).then(gangEvictions(0)).after(ofMinutes(3)).then(gangEvictions(1)).run();
  }

  @ParameterizedTest
  @CsvSource({"9, 1", "11, 0"})
  void tenMinutesOfRunningStartTheClockAgain(int minutes, int evictions) {
    Scenario story = besideWaiter(nodes(2), attempt(0, WRONG_IMAGE)).after(ofMinutes(25));
    restarted(story, 1, HEALTHY).after(ofMinutes(minutes));
    restarted(story, 2, WRONG_IMAGE).after(ofMinutes(20)).then(gangEvictions(evictions)).run();
  }

  @Test
  void aPreemptionStartsTheClockAgain() {
    nodes(2).arrives(gang(0, WRONG_IMAGE)).after(ofMinutes(25))
        .arrives(in("a", "urgent", 8).priority(90).restartPolicy("Never")).after(ofMinutes(3)).then(evicted("g0", "g1"))
        .when("it ends", stage -> stage.delete("urgent")).arrives(gang(2, WRONG_IMAGE)).after(ofMinutes(1)).then(placed("g", 2))
        .arrives(waiter()).after(ofMinutes(33)).then(gangEvictions(0)).after(ofMinutes(4)).then(gangEvictions(1)).run();
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "20, 0"})
  void aNewLeaderKeepsASinglePodsClockUnlessItWasAwayForLong(int minutesAway, int waitersPlaced) {
    besideWaiter(nodes(1).withStoredState(), WRONG_IMAGE.apply(single("s0"))).after(ofMinutes(24))
        .when("the leader crashes", Stage::crashScheduler).after(ofMinutes(minutesAway).plusSeconds(1))
        .when("another starts", Stage::startScheduler).after(ofMinutes(13)).then(placed("waiter", waitersPlaced)).run();
  }

  @Test
  void theTimeOfAnErrorInAnOlderStateCounts() {
    besideWaiter(nodes(2).withStoredState(), gang(0, WRONG_IMAGE)).after(ofSeconds(20))
        .when("an upgrade", upgradeWith("startErrors",
            stage -> Map.of("pod", stored(stage, "g1").getMetadata().getUid(), "since", now(stage).minus(ofMinutes(20)).toString())))
        .after(ofMinutes(14)).then(evicted()).after(ofMinutes(3)).then(evicted("g0", "g1")).run();
  }
}
