package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.events;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.objects.internal.state.StateFormat;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.scheduler.internal.state.ConfigMapStorage;
import io.berth.simulator.KubeletOptions;
import io.berth.simulator.NodeFault;
import io.berth.testkit.DeviceFixtures;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs that do no work, on simulated kubelets. The queue {@code a} has a quota for all GPUs, and {@code b} has none. */
@Tag("gangs")
@Tag("slow")
final class FailingJobsScenarioTest {
  private static final String REMARK = "A job in its way cannot start.";
  private static final UnaryOperator<PodFixture> WRONG_IMAGE = failingWith("ImagePullBackOff");
  private static final UnaryOperator<PodFixture> HEALTHY = UnaryOperator.identity();

  /** Returns a cluster with this many nodes of eight GPUs. */
  private static Scenario nodes(int count) {
    return nodes(count, queue("a", "", 8 * count));
  }

  private static Scenario nodes(int count, KaiQueue a) {
    return cluster(FairShare.factory(), IntStream.range(0, count).map(_ -> 8).toArray()).using(Backfill.NAME, Backfill.factory())
        .kubelets(FailingJobsScenarioTest::endless).with(a, queue("b", "", 0), KaiPodGroup.of("default", "g", "a").withMinMember(2));
  }

  private static KubeletOptions endless(KubeletOptions options) {
    return options.withRunTime(_ -> Optional.empty());
  }

  private static UnaryOperator<PodFixture> failingWith(String reason) {
    return pod -> pod.annotation("berth.io/simulated-start-error", reason);
  }

  private static UnaryOperator<PodFixture> crashingAfter(String time) {
    return pod -> pod.annotation("berth.io/simulated-crash-after", time);
  }

  private static PodFixture ofJob(String job, PodFixture pod) {
    return pod.restartPolicy("OnFailure").ownerReference("batch/v1", "Job", job);
  }

  private static PodFixture member(int index) {
    return ofJob("train", in("a", "g" + index, 8).annotation(KaiPodGroup.ANNOTATION, "g"));
  }

  /** Returns two members, the second of which has the fault. */
  private static PodFixture[] gang(int first, UnaryOperator<PodFixture> fault) {
    return new PodFixture[] {member(first), fault.apply(member(first + 1))};
  }

  private static PodFixture single(String name) {
    return ofJob("typo", in("a", name, 8));
  }

  private static PodFixture waiter() {
    return ofJob("waiter", in("b", "waiter", 8));
  }

  private static Job job(String name, int pods, int backoffLimit) {
    return new JobBuilder().withNewMetadata().withNamespace("default").withName(name).withUid(name).endMetadata()
        .withNewSpec().withParallelism(pods).withBackoffLimit(backoffLimit).endSpec()
        .withNewStatus().withActive(pods).withStartTime("2026-01-01T00:00:00Z").endStatus().build();
  }

  private static Scenario besideWaiter(Scenario cluster, PodFixture... pods) {
    return cluster.arrives(pods).after(ofSeconds(5)).arrives(waiter());
  }

  private static Pod stored(Stage stage, String name) {
    return requireNonNull(stage.cluster().pod(name));
  }

  private static Instant now(Stage stage) {
    return stage.world().time().now();
  }

  private static Consumer<Stage> status(String name, UnaryOperator<PodStatusBuilder> change) {
    return stage -> {
      Pod pod = stored(stage, name);
      stage.cluster().updateStatus(ResourceKind.PODS, pod.edit().withStatus(change.apply(pod.getStatus().edit()).build()).build());
    };
  }

  private static Consumer<Stage> remark(String pod, boolean isGiven) {
    return stage -> assertThat(stored(stage, pod).getStatus().getConditions()).singleElement()
        .satisfies(condition -> assertThat(condition.getMessage().contains(REMARK)).as(condition.getMessage()).isEqualTo(isGiven));
  }

  private static Scenario withoutSandboxes(Scenario cluster) {
    return cluster.when("n1 breaks", stage -> stage.breakNode("n1", NodeFault.noSandbox()));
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

  private static Consumer<Stage> succeeds(String pod) {
    return status(pod, status -> status.withPhase("Succeeded"));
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

  private static Scenario inSecondRound(PodFixture... round) {
    return besideWaiter(nodes(2).arrives(gang(0, HEALTHY)).after(ofMinutes(5))
        .when("the first round succeeds", succeeds("g0").andThen(succeeds("g1"))), round);
  }

  @Test
  void aSecondRoundThatCannotPullGivesWayAndYields() {
    inSecondRound(WRONG_IMAGE.apply(member(2)), WRONG_IMAGE.apply(member(3))).after(ofMinutes(34)).then(evicted())
        .after(ofMinutes(4)).then(evicted("g2", "g3")).then(placed("waiter", 1))
        .arrives(WRONG_IMAGE.apply(member(4)), WRONG_IMAGE.apply(member(5))).after(ofMinutes(20)).then(placed("waiter", 1))
        .then(placed("g4", 1)).then(placed("g5", 0)).run();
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

  private static HasMetadata createOwner(Stage stage, String kind, String name, HasMetadata... owners) {
    stage.cluster()
        .register(new ResourceKind<>("ray.io", "v1", kind.toLowerCase(Locale.ROOT) + "s", kind, true, GenericKubernetesResource.class));
    return stage.cluster().create(new GenericKubernetesResourceBuilder().withApiVersion("ray.io/v1").withKind(kind).withNewMetadata()
        .withNamespace("default").withName(name).withUid(name).withOwnerReferences(references(owners)).endMetadata().build());
  }

  private static List<OwnerReference> references(HasMetadata... owners) {
    return Stream.of(owners).map(owner -> new OwnerReference(owner.getApiVersion(), null, true, owner.getKind(),
        owner.getMetadata().getName(), owner.getMetadata().getUid())).toList();
  }

  /** Creates a RayCluster with a wrong image below the named owner, and that owner if it is not among the existing ones. */
  private static Consumer<Stage> rayCluster(int number, String kind, String name, Map<String, HasMetadata> existing) {
    return stage -> {
      HasMetadata top = existing.computeIfAbsent(name, _ -> createOwner(stage, kind, name));
      HasMetadata cluster = createOwner(stage, "RayCluster", "cluster-" + number, top);
      for (PodFixture pod : gang(2 * number, WRONG_IMAGE)) {
        stage.create(pod.zeroTerminationGracePeriod().obj().edit().editMetadata().withOwnerReferences(references(cluster)).endMetadata()
            .build());
      }
    };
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

  @ParameterizedTest
  @CsvSource({"RayJob, first, 0", "RayJob, second, 2", "RayService, first, 2"})
  void aRetryYieldsButAResubmittedJobDoesNot(String kind, String nextOwner, int started) {
    Map<String, HasMetadata> owners = new HashMap<>();
    nodes(2).when("it is submitted", rayCluster(0, kind, "first", owners)).after(ofSeconds(5)).arrives(waiter())
        .after(ofMinutes(39)).then(placed("waiter", 1))
        .when("it gets a new cluster", rayCluster(1, kind, nextOwner, owners)).after(ofMinutes(3)).then(placed("g", started)).run();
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

  @Test
  void theSinglePodOfAJobGivesWayAndItsReplacementYields() {
    besideWaiter(nodes(1).with(job("typo", 1, 6)), WRONG_IMAGE.apply(single("s0"))).after(ofMinutes(35)).then(evicted())
        .after(ofMinutes(2)).then(evicted("s0")).then(placed("waiter", 1))
        .then(stage -> assertThat(events(stage, "typo", "StalledPodEvicted")).singleElement().asString()
            .contains("ImagePullBackOff", "pod default/waiter waits for the room"))
        .arrives(WRONG_IMAGE.apply(single("s1"))).after(ofMinutes(27)).then(placed("waiter", 1))
        .then(stage -> assertThat(stored(stage, "s1").getStatus().getConditions().getFirst().getMessage())
            .startsWith("The job lets others pass, because its last pods could not start (ImagePullBackOff)"))
        .after(ofMinutes(5)).then(placed("s1", 1)).run();
  }

  @Test
  void aSinglePodWithAClaimGivesWay() {
    UnaryOperator<PodFixture> queued = pod -> pod.label("kai.scheduler/queue", "a");
    cluster(FairShare.factory(), 0).kubelets(FailingJobsScenarioTest::endless).withClaimController()
        .with(queue("a", "", 1), DeviceFixtures.deviceClass("gpu"), DeviceFixtures.slice("n0", "gpu-0"),
            DeviceFixtures.claim("first", "gpu", 1), DeviceFixtures.claim("second", "gpu", 1))
        .arrives(WRONG_IMAGE.apply(ofJob("typo", queued.apply(pod("s0").cpu("1").claims("first"))))).after(ofSeconds(5))
        .arrives(ofJob("waiter", queued.apply(pod("waiter").claims("second")))).after(ofMinutes(38)).then(evicted("s0"))
        .then(placed("waiter", 1)).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "session", "no controller", "no GPUs", "eviction off"})
  void otherSinglePodsStay(String kind) {
    PodFixture stuck = switch (kind) {
      case "server" -> in("a", "s0", 8).ownerReference("apps/v1", "ReplicaSet", "web");
      case "session" -> single("s0").annotation("berth.io/session", "true");
      case "no controller" -> in("a", "s0", 8).restartPolicy("Never");
      case "no GPUs" -> ofJob("typo", pod("s0").label("kai.scheduler/queue", "a"));
      default -> single("s0").annotation(PodGroupSource.STALENESS_GRACE_PERIOD, "-1s");
    };
    nodes(1).arrives(WRONG_IMAGE.apply(stuck.cpu("8"))).after(ofSeconds(5)).arrives(waiter().cpu("8")).after(ofHours(1)).then(evicted())
        .then(placed("waiter", 0)).run();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "6, 1"})
  void aPodStaysIfItsEvictionWouldFailAJobInWhichAnotherWorks(int backoffLimit, int waitersPlaced) {
    besideWaiter(nodes(2).with(job("typo", 2, backoffLimit)), single("s0"), WRONG_IMAGE.apply(single("s1"))).after(ofHours(1))
        .then(placed("waiter", waitersPlaced)).then(placed("s0", 1)).run();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aJobWithWorkingPodsLosesTheStalledPodWhoseNodeIsNeeded(int needed) {
    cluster(FairShare.factory(), 4, needed == 1 ? 8 : 4, needed == 2 ? 8 : 4).kubelets(FailingJobsScenarioTest::endless)
        .with(queue("a", "", 16), queue("b", "", 0), job("typo", 3, 6))
        .arrives(WRONG_IMAGE.apply(ofJob("typo", in("a", "s" + needed, 8)))).after(ofSeconds(1))
        .arrives(ofJob("typo", in("a", "s0", 4)), WRONG_IMAGE.apply(ofJob("typo", in("a", "s" + (3 - needed), 4))))
        .after(ofSeconds(5)).then(placed("s", 3)).arrives(waiter()).after(ofMinutes(38)).then(evicted("s" + needed))
        .then(placed("waiter", 1)).after(ofHours(1)).then(evicted("s" + needed)).run();
  }

  @Test
  void onlyTheReplacementsThatFitIntoFreeRoomPass() {
    besideWaiter(nodes(3).with(job("typo", 1, 6)).arrives(ofJob("other", in("a", "o0", 8)), ofJob("other", in("a", "o1", 8))),
        WRONG_IMAGE.apply(single("s0"))).after(ofMinutes(37)).then(evicted("s0"))
        .when("two nodes come free", stage -> stage.delete("o0").delete("o1")).arrives(single("s1"), single("s2"), single("s3"))
        .after(ofMinutes(20)).then(placed("s", 2)).then(placed("waiter", 1)).run();
  }

  @Test
  void aPodIsNotEvictedForItsOwnSibling() {
    nodes(1).arrives(WRONG_IMAGE.apply(single("s0")), WRONG_IMAGE.apply(single("s1"))).after(ofHours(1)).then(evicted()).run();
  }

  @Test
  void theWaitingJobsMessageNamesTheObstacleWhileItLasts() {
    besideWaiter(withoutSandboxes(nodes(2)), gang(0, HEALTHY)).arrives(in("b", "huge", 9)).after(ofMinutes(3)).then(remark("waiter", false))
        .after(ofMinutes(3)).then(remark("waiter", true)).then(remark("huge", false))
        .when("n1 is repaired", stage -> stage.repairNode("n1")).after(ofMinutes(11)).then(remark("waiter", false)).run();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 30})
  void aJobAtItsLimitGetsTheMessageAndThenThePlaceOfTheEvictedGang(int graceSeconds) {
    nodes(3, queue("a", "", 16).withLimit("gpu", 16)).with(job("train", 2, 6))
        .arrives(member(0).terminationGracePeriodSeconds(graceSeconds),
            WRONG_IMAGE.apply(member(1)).terminationGracePeriodSeconds(graceSeconds))
        .after(ofSeconds(5)).arrives(ofJob("waiter", in("a", "waiter", 8))).after(ofMinutes(3)).then(remark("waiter", true))
        .after(ofSeconds(33 * 60 + graceSeconds)).then(evicted("g0", "g1")).then(placed("waiter", 1)).run();
  }

  @Test
  void aGangWithoutAGracePeriodDoesNotGetItsNodesBackAsALostMember() {
    besideWaiter(nodes(2).with(job("train", 2, 6)), member(0).zeroTerminationGracePeriod(),
        WRONG_IMAGE.apply(member(1)).zeroTerminationGracePeriod())
        .after(ofSeconds(35 * 60 + 30)).then(evicted("g0", "g1")).arrives(gang(2, WRONG_IMAGE))
        .after(ofMinutes(1)).then(placed("waiter", 1)).then(placed("g", 0)).run();
  }

  @ParameterizedTest
  @CsvSource({"train, '', 0", "recreated, '', 2", "train, 2, 2"})
  void aCorrectedGangIsNotHeldBack(String owner, String revision, int started) {
    UnaryOperator<PodFixture> corrected = pod -> ofJob(owner, pod).label("controller-revision-hash", revision);
    besideWaiter(nodes(2), gang(0, WRONG_IMAGE)).after(ofMinutes(39)).then(placed("waiter", 1))
        .arrives(corrected.apply(member(2)), corrected.apply(member(3))).after(ofMinutes(3)).then(placed("g", started)).run();
  }

  @ParameterizedTest
  @CsvSource({"n0, n1", "n1, n0"})
  void aJobDoesNotReturnToTheNodeThatMadeNoSandboxForIt(String broken, String healthy) {
    nodes(2).when("a node breaks", stage -> stage.breakNode(broken, NodeFault.noSandbox()))
        .arrives(single("s0").node(broken)).after(ofSeconds(5))
        .arrives(ofJob("other", in("b", "other", 8))).after(ofSeconds(5)).arrives(waiter()).after(ofMinutes(127)).then(evicted("s0"))
        .when("the others end", stage -> stage.delete("other").delete("waiter")).after(ofMinutes(1)).arrives(single("s1"))
        .after(ofMinutes(1)).then(stage -> assertThat(stored(stage, "s1").getSpec().getNodeName()).isEqualTo(healthy)).run();
  }

  @Test
  void aNodeWithoutSandboxesCostsOneJobInFourPeriods() {
    besideWaiter(nodes(1).when("n0 breaks", stage -> stage.breakNode("n0", NodeFault.noSandbox())), single("s0"))
        .after(ofMinutes(127)).then(evicted("s0")).then(placed("waiter", 1))
        .arrives(ofJob("third", in("b", "third", 8))).after(ofMinutes(122)).then(evicted("s0"))
        .after(ofMinutes(5)).then(evicted("s0", "waiter"))
        .arrives(ofJob("waiter", in("b", "again", 8))).after(ofMinutes(120)).then(evicted("s0", "waiter")).then(placed("third", 1)).run();
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "20, 0"})
  void aNewLeaderKeepsASinglePodsClockUnlessItWasAwayForLong(int minutesAway, int waitersPlaced) {
    besideWaiter(nodes(1).withStoredState(), WRONG_IMAGE.apply(single("s0"))).after(ofMinutes(24))
        .when("the leader crashes", Stage::crashScheduler).after(ofMinutes(minutesAway).plusSeconds(1))
        .when("another starts", Stage::startScheduler).after(ofMinutes(13)).then(placed("waiter", waitersPlaced)).run();
  }

  private static Consumer<Stage> upgradeWith(String part, Function<Stage, Map<String, String>> entry) {
    return stage -> {
      stage.crashScheduler();
      var _ = new ConfigMapStorage(stage.cluster(), "kube-system", "berth-state")
          .write(StateFormat.write(Map.of(part, List.of(entry.apply(stage))), _ -> {}));
      stage.startScheduler();
    };
  }

  @Test
  void theTimeOfAnErrorInAnOlderStateCounts() {
    besideWaiter(nodes(2).withStoredState(), gang(0, WRONG_IMAGE)).after(ofSeconds(20))
        .when("an upgrade", upgradeWith("startErrors",
            stage -> Map.of("pod", stored(stage, "g1").getMetadata().getUid(), "since", now(stage).minus(ofMinutes(20)).toString())))
        .after(ofMinutes(14)).then(evicted()).after(ofMinutes(3)).then(evicted("g0", "g1")).run();
  }

  @Test
  void aGangThatYieldsInAnOlderStateGoesOnYielding() {
    nodes(2).withStoredState().arrives(waiter()).after(ofMinutes(5))
        .when("an upgrade", upgradeWith("yieldingGangs", stage -> Map.of("gang", "KaiPodGroups PodGroup default/g", "reason",
            "ErrImagePull", "until", now(stage).plus(ofMinutes(20)).toString())))
        .after(ofSeconds(5)).arrives(gang(0, HEALTHY)).after(ofMinutes(19))
        .then(stage -> assertThat(stage.pod("g0")).isHeldBecause("could not start (ErrImagePull)"))
        .after(ofMinutes(4)).then(placed("g", 2)).run();
  }

  @Test
  void aJobAtItsLimitCostsOnlyTheJobsOfItsQueue() {
    Scenario story = nodes(8, queue("a", "", 16).withLimit("gpu", 16));
    for (String name : List.of("s0-b", "s1-a", "s2-b", "s3-b", "s4-a", "s5-b")) {
      story.arrives(WRONG_IMAGE.apply(ofJob(name, in(name.substring(3), name, 8))));
    }
    story.after(ofSeconds(5)).arrives(gang(0, HEALTHY)).after(ofMinutes(37)).then(evicted("s1-a", "s4-a")).then(placed("g", 2)).run();
  }

  /** Each gang has two nodes, and each waiting job needs one. */
  @Test
  void manyWaitingJobsShareTheRoomOfFewGangs() {
    Scenario story = nodes(24);
    for (int i = 0; i < 12; i++) {
      String name = "h" + i;
      story.with(KaiPodGroup.of("default", name, "a").withMinMember(2)).arrives(IntStream.range(0, 2)
          .mapToObj(j -> WRONG_IMAGE.apply(ofJob(name, in("a", name + "-" + j, 8).annotation(KaiPodGroup.ANNOTATION, name))))
          .toArray(PodFixture[]::new));
    }
    story.after(ofSeconds(5)).arrives(IntStream.range(0, 10).mapToObj(i -> ofJob("w" + i, in("b", "w" + i, 8))).toArray(PodFixture[]::new))
        .after(ofMinutes(37)).then(placed("w", 10)).after(ofMinutes(20)).then(placed("h", 14)).run();
  }
}
