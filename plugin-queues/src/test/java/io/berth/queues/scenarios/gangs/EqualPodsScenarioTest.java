package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.kai;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.scenario.internal.gangs.Gangs.upstream;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FeatureGates;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PostBindPlugin;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.usage.CountedResource;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.internal.ListedSeeds;
import io.berth.testkit.internal.Sweep;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** In a long queue, one pod is retried for all that are equal to it. The tests count attempts, and compare with retrying every pod. */
class EqualPodsScenarioTest {
  private static final int MANY = 112;
  private static final int NODE_CPUS = 8;
  private static final String POOL = "pool";

  private final List<String> bindings = new ArrayList<>();
  private int failedAttempts;
  private int gateChecks;

  /** A PostFilter plugin without a signature, with which every pod is retried. */
  private static final class Unsigned implements PostFilterPlugin {
    @Override
    public String name() {
      return "Unsigned";
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      return CompletableFuture.completedStage(PostFilterResult.unschedulable());
    }
  }

  /** Admits one pod of each team. Its signature is equal for all teams that have a pod, although their pods are not alike. */
  private static final class OnePerTeam implements FilterPlugin, EnqueueExtensions {
    @Override
    public String name() {
      return "OnePerTeam";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      boolean taken = node.pods().stream().anyMatch(other -> other.labels().equals(pod.labels()));
      return taken ? Status.unschedulable("the team has a pod") : Status.SUCCESS;
    }

    @Override
    public Object filterSignature(CycleState state, PodInfo pod) {
      return pod.labels();
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(ClusterEventWithHint.of(EventResource.ASSIGNED_POD, ActionType.DELETE));
    }
  }

  /** Records bindings, and counts failed attempts and calls of PreEnqueue. */
  private final class Log implements PostBindPlugin, PreEnqueuePlugin {
    private final Handle handle;

    Log(Handle handle) {
      this.handle = handle;
    }

    @Override
    public String name() {
      return "Log";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      gateChecks++;
      return Status.SUCCESS;
    }

    @Override
    public @Nullable String whyNoNodeIsNeeded(PodInfo pod) {
      failedAttempts++;
      return null;
    }

    @Override
    public void postBind(CycleState state, PodInfo pod, String nodeName) {
      bindings.add(handle.timers().now().truncatedTo(ChronoUnit.SECONDS) + " " + pod.name());
    }
  }

  enum Setup {
    DEFAULT(1, false),
    GANGS(2, false),
    QUEUES(1, true),
    GANGS_IN_QUEUES(2, true);

    final int gangSize;
    final boolean queued;

    Setup(int gangSize, boolean queued) {
      this.gangSize = gangSize;
      this.queued = queued;
    }
  }

  private Scenario cluster(Setup setup, NodeFixture... nodes) {
    Scenario scenario = !setup.queued ? upstream(nodes).gate(FeatureGates.RETRY_FIRST_OF_EQUAL_PODS, true)
        : kai(nodes).with(KaiQueue.of("r", "").withQuota("cpu", -1))
            .without("PrioritySort").using(FairShare.NAME, FairShareSettings.kai()).using(Backfill.NAME, Backfill.factory());
    return scenario.inThisOrderOnly()
        .kubelets(options -> options.withTerminationDelay(Duration.ZERO).withRunTime(pod -> Optional.empty()))
        .using("Log", Log::new);
  }

  /** Creates a pod or a gang. */
  private static void submit(Stage stage, Setup setup, String name, String queue, UnaryOperator<PodFixture> change) {
    if (setup.gangSize > 1) {
      stage.create(setup.queued ? KaiPodGroup.of("default", name, queue).withMinMember(setup.gangSize) : group(name, setup.gangSize));
    }
    for (int i = 0; i < setup.gangSize; i++) {
      PodFixture pod = pod(name + "-" + i).cpu("1").restartPolicy("Never").label("kai.scheduler/queue", queue);
      if (setup.gangSize > 1) {
        pod = setup.queued ? pod.annotation(KaiPodGroup.ANNOTATION, name) : pod.podGroupName(name);
      }
      stage.create(change.apply(pod));
    }
  }

  /** Returns a node that two jobs fill, and equal jobs w0, w1 and so on that wait for it. */
  private Scenario backlog(Setup setup, int pods) {
    return cluster(setup, nodes(2 * setup.gangSize))
        .when("two jobs come", stage -> Stream.of("a", "b").forEach(name -> submit(stage, setup, name, "q", pod -> pod))).after(SETTLE)
        .when("many come", stage -> IntStream.range(0, pods / setup.gangSize).forEach(i -> submit(stage, setup, "w" + i, "q", pod -> pod)))
        .after(SETTLE).then(stage -> failedAttempts = 0);
  }

  /** With queues the job may fail twice, since a new answer of the reclaim costs it a cycle. */
  private Consumer<Stage> onlyOneJobHasFailed(Setup setup) {
    return stage -> {
      assertThat(failedAttempts).isBetween(setup.gangSize, (setup.queued ? 2 : 1) * setup.gangSize);
      failedAttempts = 0;
    };
  }

  private static List<Pod> podsOf(Stage stage, String job) {
    return stage.cluster().list(ResourceKind.PODS).stream().filter(pod -> pod.getMetadata().getName().startsWith(job + "-")).toList();
  }

  private static Consumer<Stage> ends(String job) {
    return stage -> podsOf(stage, job).forEach(
        pod -> stage.cluster().updateStatus(ResourceKind.PODS, pod.edit().editStatus().withPhase("Succeeded").endStatus().build()));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void whenAJobEndsTheFirstIsPlacedAndOnlyTheSecondFails(Setup setup) {
    backlog(setup, MANY).when("one ends", ends("a")).after(SETTLE)
        .then(bound("w0-", setup.gangSize)).then(bound("w", setup.gangSize))
        .then(onlyOneJobHasFailed(setup))
        .when("two end", ends("b").andThen(ends("w0"))).after(SETTLE)
        .then(bound("w1-", setup.gangSize)).then(bound("w2-", setup.gangSize))
        .then(onlyOneJobHasFailed(setup))
        .then(stage -> assertThat(stage.pod("w50-0")).isPendingBecause("Insufficient cpu")).run();
  }

  @Test
  void inAShortQueueEveryPodIsRetried() {
    backlog(Setup.DEFAULT, 20).when("one ends", ends("a")).after(SETTLE).then(stage -> assertThat(failedAttempts).isEqualTo(19)).run();
  }

  @Test
  void withoutTheGateEveryPodIsRetried() {
    backlog(Setup.DEFAULT, MANY).gate(FeatureGates.RETRY_FIRST_OF_EQUAL_PODS, false).when("one ends", ends("a")).after(SETTLE)
        .then(stage -> assertThat(failedAttempts).isEqualTo(MANY - 1)).run();
  }

  @Tag("slow")
  @Test
  void withAPostFilterPluginWithoutASignatureEveryPodIsRetried() {
    backlog(Setup.DEFAULT, MANY).using(new Unsigned()).when("one ends", ends("a")).after(SETTLE)
        .then(stage -> assertThat(failedAttempts).isEqualTo(MANY - 1)).run();
  }

  @Tag("slow")
  @Test
  void podsThatAUsersFilterRejectsAreAllRetried() {
    cluster(Setup.DEFAULT, nodes(10)).using(new OnePerTeam()).running(pod("a-0").on("n0"), pod("b-0").label("team", "b").on("n0"))
        .arrives(IntStream.range(0, MANY).mapToObj(i -> pod("w" + i)).toArray(PodFixture[]::new)).after(SETTLE)
        .then(stage -> failedAttempts = 0).when("the other team's pod ends", ends("b")).after(SETTLE)
        .then(stage -> assertThat(failedAttempts).isEqualTo(MANY)).run();
  }

  /** A pod needs as many seats as it has CPUs. */
  private static Scenario withSeats(Scenario scenario, int seats) {
    return scenario.using("Seats", handle -> {
      ShortcutCheck.set(handle.room(), true);
      return CountedResource.inCluster(handle, "Seats", pod -> pod.resources().incoming().get(ResourceName.CPU) / 1000, () -> seats);
    });
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"DEFAULT", "GANGS_IN_QUEUES"})
  void ofEqualJobsThatLackACountedResourceOnlyTheSecondFails(Setup setup) {
    withSeats(cluster(setup, nodes(NODE_CPUS)), setup.gangSize)
        .when("a job comes", stage -> submit(stage, setup, "a", "q", pod -> pod)).after(SETTLE)
        .when("many come", stage -> IntStream.range(0, MANY / setup.gangSize).forEach(i -> submit(stage, setup, "w" + i, "q", pod -> pod)))
        .after(SETTLE).then(bound("w", 0))
        .then(stage -> failedAttempts = 0).when("one ends", ends("a")).after(SETTLE)
        .then(bound("w0-", setup.gangSize)).then(bound("w", setup.gangSize))
        .then(stage -> assertThat(failedAttempts).isLessThan(10))
        .then(stage -> assertThat(stage.pod("w50-0")).isPendingBecause("Insufficient Seats")).run();
  }

  @Tag("slow")
  @Test
  void aPodThatNeedsLessOfACountedResourceDoesNotWaitForTheFirst() {
    cluster(Setup.DEFAULT, nodes(10))
        .using("Seats", handle -> CountedResource.inCluster(handle, "Seats", pod -> pod.name().startsWith("w") ? 2 : 1, () -> 2))
        .running(pod("a-0").on("n0"), pod("b-0").on("n0"))
        .arrives(IntStream.range(0, MANY).mapToObj(i -> pod("w" + i)).toArray(PodFixture[]::new)).arrives(pod("small")).after(SETTLE)
        .when("one ends", ends("a")).after(SETTLE).then(bound("small", 1)).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aNewNodeIsFilled(Setup setup) {
    backlog(setup, MANY).when("a node comes", stage -> stage.create(node("large").cpu("8"))).after(SETTLE).then(bound("w", 8))
        .then(onlyOneJobHasFailed(setup)).run();
  }

  @Tag("slow")
  @Test
  void theNextPodTakesOverWhenTheFirstIsDeleted() {
    backlog(Setup.DEFAULT, MANY).when("the first is deleted", stage -> stage.delete("w0-0")).after(SETTLE)
        .when("one ends", ends("a")).after(SETTLE).then(bound("w1-", 1)).run();
  }

  @Tag("slow")
  @Test
  void aPodThatChangesNoLongerWaitsForTheFirst() {
    backlog(Setup.DEFAULT, MANY).when("a tainted node comes", stage -> stage.create(node("t").cpu("1").obj().edit().editOrNewSpec()
        .addNewTaint().withKey("k").withEffect("NoSchedule").endTaint().endSpec().build())).after(SETTLE)
        .when("one pod tolerates it", stage -> stage.changePod("w70-0",
            pod -> pod.editSpec().addNewToleration().withKey("k").withOperator("Exists").endToleration().endSpec()))
        .after(SETTLE).then(bound("w70-", 1)).run();
  }

  @Tag("slow")
  @Test
  void aGangWhoseMinimumIsLoweredNoLongerWaitsForTheFirst() {
    backlog(Setup.GANGS_IN_QUEUES, MANY).when("a small node comes", stage -> stage.create(node("small").cpu("1"))).after(SETTLE)
        .when("one gang needs less", stage -> stage.update(KaiPodGroup.of("default", "w40", "q").withMinMember(1))).after(SETTLE)
        .then(bound("w40-", 1)).run();
  }

  @Tag("slow")
  @Test
  void aNewReasonReachesAllPodsAtOnceAndNewNumbersWithinFiveMinutes() {
    backlog(Setup.DEFAULT, MANY).when("a node comes", stage -> stage.create(node("small").cpu("1"))).after(Duration.ofMinutes(5))
        .then(stage -> assertThat(stage.pod("w99-0")).isPendingBecause("0/2 nodes are available: 2 Insufficient cpu"))
        .when("a node is cordoned", stage -> stage.changeNode("n0", node -> node.editOrNewSpec().withUnschedulable(true).endSpec()))
        .after(SETTLE).when("one ends", ends("a")).after(SETTLE)
        .then(stage -> assertThat(stage.pod("w99-0")).isPendingBecause("1 node(s) were unschedulable")).run();
  }

  @Tag("slow")
  @Test
  void theNextGangTakesRoomThatTheFirstHasMissedByOneMember() {
    backlog(Setup.GANGS, MANY).when("one member ends", stage -> stage.delete("a-0")).after(Duration.ZERO)
        .when("the other too", stage -> stage.delete("a-1")).after(Duration.ZERO).then(bound("w", 2)).run();
  }

  /** Returns a large node and a limit of two jobs. Jobs w0, w1 and so on come together, so that each fails a cycle before it is held. */
  private Scenario atALimit(Setup setup) {
    return cluster(setup, nodes(100))
        .when("the queue gets a limit",
            stage -> stage.update(KaiQueue.of("q", "").withQuota("cpu", -1).withLimit("cpu", 2000 * setup.gangSize)))
        .after(SETTLE)
        .when("many come", stage -> IntStream.range(0, MANY / setup.gangSize).forEach(i -> submit(stage, setup, "w" + i, "q", pod -> pod)))
        .after(SETTLE).then(bound("w", 2 * setup.gangSize)).then(stage -> {
          failedAttempts = 0;
          gateChecks = 0;
        });
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"QUEUES", "GANGS_IN_QUEUES"})
  void atALimitOnlyTheJobsThatFitAreTouched(Setup setup) {
    int checksOfAJob = 2 * setup.gangSize - 1; // each pod when it is released, and a gang's other members again in its cycle
    atALimit(setup)
        .when("one job ends now, and one just before the second round", stage -> {
          ShortcutCheck.set(requireNonNull(stage.world().scheduler()).room(), false); // it would ask each gate twice
          stage.world().time().schedule(Duration.ofSeconds(1), () -> ends("w1").accept(stage));
          ends("w0").accept(stage);
        })
        .after(SETTLE).then(bound("w2-", setup.gangSize)).then(bound("w3-", setup.gangSize))
        .then(stage -> assertThat(failedAttempts).isZero()).then(stage -> assertThat(gateChecks).isEqualTo(2 * checksOfAJob))
        .then(stage -> assertThat(stage.pod("w50-0")).isPendingBecause("OverLimit")).run();
  }

  @Tag("slow")
  @Test
  void atALimitAPodThatFindsNoNodeDoesNotHoldUpItsEquals() {
    atALimit(Setup.QUEUES).when("the waiting pods go", stage -> IntStream.range(2, MANY).forEach(i -> stage.delete("w" + i + "-0")))
        .when("a pod with a wrong selector comes", stage -> submit(stage, Setup.QUEUES, "x", "q", pod -> pod.nodeSelector(POOL, "none")))
        .when("another comes", stage -> submit(stage, Setup.QUEUES, "y", "q", pod -> pod)).after(SETTLE)
        .when("one ends", ends("w0")).after(Duration.ofSeconds(1)).then(bound("y-", 1)).run();
  }

  @Tag("slow")
  @Test
  void atALimitAGangWhoseMinimumIsLoweredLeavesItsLine() {
    atALimit(Setup.GANGS_IN_QUEUES)
        .when("one gang needs less", stage -> stage.update(KaiPodGroup.of("default", "w40", "q").withMinMember(1)))
        .after(SETTLE)
        .when("the limit grows by one pod", stage -> stage.update(KaiQueue.of("q", "").withQuota("cpu", -1).withLimit("cpu", 5000)))
        .after(SETTLE).then(bound("w40-", 1)).run();
  }

  @Test
  void atALimitAPodThatGetsADeadlineLeavesItsLineAndPassesTheHold() {
    cluster(Setup.QUEUES, nodes(100))
        .when("the queue gets a limit", stage -> stage.update(KaiQueue.of("q", "").withQuota("cpu", -1).withLimit("cpu", 2000)))
        .when("a job comes", stage -> submit(stage, Setup.QUEUES, "a", "q", pod -> pod)).after(SETTLE)
        .when("it gets a deadline", stage -> stage.changePod("a-0", pod -> pod.editSpec().withActiveDeadlineSeconds(3600L).endSpec()))
        .when("a large one comes", stage -> submit(stage, Setup.QUEUES, "large", "q", pod -> pod.cpu("2"))).after(Duration.ofMinutes(6))
        .when("two small ones come", stage -> Stream.of("w0", "w1").forEach(name -> submit(stage, Setup.QUEUES, name, "q", pod -> pod)))
        .after(SETTLE).then(bound("w", 0))
        .when("the second gets a deadline",
            stage -> stage.changePod("w1-0", pod -> pod.editSpec().withActiveDeadlineSeconds(60L).endSpec()))
        .after(SETTLE).then(bound("w1-", 1)).run();
  }

  @Tag("slow")
  @Test
  void whenAHoldEndsOnlyTheFirstOfThePodsThatItKeptOutIsRetried() {
    cluster(Setup.QUEUES, nodes(2))
        .when("two jobs come", stage -> Stream.of("a", "b").forEach(name -> submit(stage, Setup.QUEUES, name, "q", pod -> pod)))
        .after(SETTLE)
        .when("a large one comes", stage -> submit(stage, Setup.QUEUES, "large", "q", pod -> pod.cpu("2"))).after(SETTLE)
        .when("many come", stage -> IntStream.range(0, MANY).forEach(i -> submit(stage, Setup.QUEUES, "w" + i, "q", pod -> pod)))
        .after(Duration.ofMinutes(6)).when("one ends", ends("a")).after(Duration.ofMinutes(5))
        .then(stage -> assertThat(stage.pod("w99-0")).isPendingBecause("room held for pod default/large-0"))
        .then(stage -> failedAttempts = 0)
        .when("the other ends", ends("b")).after(SETTLE).then(bound("large-", 1))
        .then(stage -> assertThat(failedAttempts).isLessThan(10)).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"DEFAULT", "GANGS"})
  void podsAreBoundInTheSameOrderAndSecondAsWhenAllAreRetried(Setup setup) {
    List<String> expected = bindingsWhileJobsEnd(setup, scenario -> scenario.using(new Unsigned()));
    assertThat(bindingsWhileJobsEnd(setup, scenario -> scenario)).hasSizeGreaterThan(10).containsExactlyElementsOf(expected);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = "GANGS")
  void withACountedResourcePodsAreBoundAsWhenAllAreRetried(Setup setup) {
    List<String> expected = bindingsWhileJobsEnd(setup, scenario -> withSeats(scenario, 12).using(new Unsigned()));
    assertThat(bindingsWhileJobsEnd(setup, scenario -> withSeats(scenario, 12))).hasSizeGreaterThan(10).containsExactlyElementsOf(expected);
  }

  private List<String> bindingsWhileJobsEnd(Setup setup, UnaryOperator<Scenario> change) {
    var random = new Random(0);
    bindings.clear();
    Scenario scenario = change.apply(mixedBacklog(setup, random));
    for (int step = 0; step < 6; step++) {
      scenario = scenario.after(SETTLE).when("a job ends", stage -> endOneJob(stage, random));
    }
    scenario.after(SETTLE).run();
    return List.copyOf(bindings);
  }

  static List<Setup> sweptSetups() {
    return Sweep.share(List.of(Setup.values()));
  }

  /** Jobs end, come and are deleted. They preempt, reclaim and have room held. More seeds: {@code -Dberth.sweep -DequalPods.runs=20}. */
  @Tag("slow")
  @ParameterizedTest
  @MethodSource("seeds")
  void noJobWaitsBesideRoomThatFits(int seed) throws IOException {
    ListedSeeds.play(getClass(), seed, System.out, () -> sweptSetups().forEach(setup -> playBacklog(setup, seed)));
  }

  static IntStream seeds() {
    return ListedSeeds.askedOr(IntStream.range(0, Integer.getInteger("equalPods.runs", 1)));
  }

  private void playBacklog(Setup setup, int seed) {
    var random = new Random(seed);
    Scenario scenario = mixedBacklog(setup, random);
    for (int step = 0; step < 12; step++) {
      String name = "late" + step;
      scenario = scenario.after(Duration.ofSeconds(step == 8 ? 200 : random.nextInt(10))).when(setup + ", " + name, stage -> {
        switch (random.nextInt(8)) {
          case 0, 1 -> submit(stage, setup, name, random.nextBoolean() ? "q" : "r", shape(random, random.nextInt(2)));
          case 2 -> podsOf(stage, jobsIn(stage, "Pending").get(0)).forEach(pod -> stage.delete(pod.getMetadata().getName()));
          default -> endOneJob(stage, random);
        }
      }).after(SETTLE).then(stage -> assertNoJobFits(stage, setup));
    }
    scenario.run();
  }

  private static void assertNoJobFits(Stage stage, Setup setup) {
    List<Pod> pods =
        stage.cluster().list(ResourceKind.PODS).stream().filter(pod -> !"Succeeded".equals(pod.getStatus().getPhase())).toList();
    Map<String, Integer> free = new HashMap<>(Map.of("n0", NODE_CPUS, "n1", NODE_CPUS));
    pods.stream().filter(pod -> pod.getSpec().getNodeName() != null)
        .forEach(pod -> free.merge(pod.getSpec().getNodeName(), -cpus(pod), Integer::sum));
    Pattern held = Pattern.compile("room is held for this job on node (n.)");
    pods.forEach(pod -> held.matcher(pod.getStatus().getConditions().toString()).results().forEach(match -> free.put(match.group(1), 0)));
    assertThat(pods.stream().filter(pod -> pod.getSpec().getNodeName() == null)
        .filter(pod -> cpus(pod) * setup.gangSize <= free.getOrDefault("n" + pod.getSpec().getNodeSelector().get(POOL), 0))
        .map(pod -> pod.getMetadata().getName())).as("the pods that wait although they fit").isEmpty();
  }

  private static int cpus(Pod pod) {
    return Integer.parseInt(pod.getSpec().getContainers().get(0).getResources().getRequests().get("cpu").getAmount());
  }

  /** Returns two nodes for which jobs of two sizes wait. Each job selects one node, so that no choice is left to chance. */
  private Scenario mixedBacklog(Setup setup, Random random) {
    return cluster(setup, node("n0").label(POOL, "0").cpu("" + NODE_CPUS), node("n1").label(POOL, "1").cpu("" + NODE_CPUS))
        .when("the queues get quotas", stage -> Stream.of("q", "r").filter(queue -> setup.queued)
            .forEach(queue -> stage.update(KaiQueue.of(queue, "").withQuota("cpu", 6000))))
        .when("the jobs come", stage -> IntStream.range(0, 140 / setup.gangSize)
            .forEach(i -> submit(stage, setup, "j" + i, i < 20 || random.nextBoolean() ? "q" : "r", shape(random, 0))))
        .after(SETTLE);
  }

  private static void endOneJob(Stage stage, Random random) {
    List<String> running = jobsIn(stage, "Running");
    ends(running.get(random.nextInt(running.size()))).accept(stage);
  }

  private static List<String> jobsIn(Stage stage, String phase) {
    return stage.cluster().list(ResourceKind.PODS).stream().filter(pod -> phase.equals(pod.getStatus().getPhase()))
        .map(pod -> pod.getMetadata().getName().replaceFirst("-.*", "")).distinct()
        .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder())).toList();
  }

  private static UnaryOperator<PodFixture> shape(Random random, int priority) {
    String cpus = "" + (1 + random.nextInt(2));
    String pool = "" + random.nextInt(2);
    return pod -> pod.cpu(cpus).priority(priority).nodeSelector(POOL, pool);
  }
}
