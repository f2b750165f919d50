package io.berth.conformance.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.conformance.opsche.PaperSettings;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.Handle;
import io.berth.framework.Profile;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.CountedResource;
import io.berth.opsche.Opsche;
import io.berth.profile.DefaultProfile;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.Fixtures;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A resource named Seats, whose capacity is in a ConfigMap. All scenarios compute each of the scheduler's shortcuts again. */
final class CountedResourceScenarioTest {
  private static final ResourceKind<ConfigMap> CONFIG_MAPS = ResourceKind.of(ConfigMap.class);
  private static final String SEATS = "Seats";
  private static final String INSUFFICIENT = "Insufficient Seats";
  /** Longer than a backoff, and much shorter than the five minutes after which a pod is retried without an event. */
  private static final Duration SOON = ofSeconds(15);

  enum Scope {
    CLUSTER,
    NODE;

    CountedResource create(Handle handle) {
      ShortcutCheck.set(handle.room(), true);
      Lister<ConfigMap> maps = handle.lister(CONFIG_MAPS.inNamespace("default"));
      CountedResource seats = this == CLUSTER
          ? CountedResource.inCluster(handle, SEATS, pod -> need(pod, "seats"), () -> capacity(maps))
          : CountedResource.onNodes(handle, SEATS, pod -> need(pod, "seats"), node -> capacity(maps));
      return seats.watching(CONFIG_MAPS.inNamespace("default"));
    }

    Scenario addTo(Scenario scenario, int capacity) {
      return scenario.using(SEATS, this::create).with(seats(capacity));
    }

    /** Returns a cluster whose pods take their whole grace period to end. */
    Scenario with(int capacity, NodeFixture... nodes) {
      return addTo(Scenario.withNodes(nodes), capacity).kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)));
    }
  }

  private static long need(PodInfo pod, String key) {
    return Long.parseLong(pod.pod().getMetadata().getAnnotations().getOrDefault(key, "0"));
  }

  private static long capacity(Lister<ConfigMap> maps) {
    return maps.list().stream().mapToLong(map -> Long.parseLong(map.getData().get("seats"))).sum();
  }

  private static ConfigMap seats(int capacity) {
    return new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName("seats").endMetadata()
        .addToData("seats", Integer.toString(capacity)).build();
  }

  private static PodFixture needing(int seats, String name) {
    return pod(name).annotation("seats", Integer.toString(seats)).cpu("1");
  }

  private static NodeFixture large(String name) {
    return node(name).cpu("8").hostname();
  }

  private static PodFixture onlyOn(String node, PodFixture pod) {
    return pod.nodeSelector("kubernetes.io/hostname", node);
  }

  private static Consumer<Stage> runs(String pod) {
    return stage -> assertThat(stage.pod(pod)).isScheduled();
  }

  private static Consumer<Stage> lacksSeats(String pod) {
    return stage -> assertThat(stage.pod(pod)).isPendingBecause(INSUFFICIENT);
  }

  private static Consumer<Stage> setNeed(String pod, int seats) {
    return stage -> stage.changePod(pod, edit -> edit.editMetadata().addToAnnotations("seats", Integer.toString(seats)).endMetadata());
  }

  @ParameterizedTest
  @EnumSource
  void aPodWaitsUntilAHolderHasEnded(Scope scope) {
    scope.with(3, large("n1")).arrives(needing(2, "first"), needing(2, "second"), needing(1, "small"), needing(0, "other"))
        .then(runs("small")).then(runs("other")).then(lacksSeats("second"))
        .when("a pod without seats ends", stage -> stage.cluster().remove(pod("other").obj())).after(SOON)
        .then(stage -> assertThat(stage.pod("second")).hasAttempts(1))
        .when("the holder is deleted", stage -> stage.delete("first")).after(SOON).then(lacksSeats("second"))
        .after(ofSeconds(30)).then(runs("second")).run();
  }

  @Test
  void eachNodeHasItsOwnAmount() {
    Scenario.withNodes(large("n1").label("seats", "1"), large("n2").label("seats", "2"))
        .using(SEATS, handle -> CountedResource.onNodes(handle, SEATS, pod -> need(pod, "seats"),
            node -> Long.parseLong(node.labels().get("seats"))))
        .arrives(needing(2, "a"), needing(1, "b"), needing(1, "c")).then(stage -> assertThat(stage.pod("a")).isOn("n2"))
        .then(stage -> assertThat(stage.pod("b")).isOn("n1")).then(lacksSeats("c"))
        .when("n1 grows", stage -> stage.changeNode("n1", node -> node.editMetadata().addToLabels("seats", "2").endMetadata()))
        .after(SOON).then(stage -> assertThat(stage.pod("c")).isOn("n1")).run();
  }

  @Test
  void aPodTakesFromAllOfItsPoolsOrFromNone() {
    Scenario.withNodes(large("n1")).using(SEATS, handle -> CountedResource.inPools(handle, SEATS,
        pod -> Map.of("cad", need(pod, "cad"), "solver", need(pod, "solver")), pool -> 1))
        .arrives(pod("a").annotation("cad", "1"), pod("both").annotation("cad", "1").annotation("solver", "1"))
        .arrives(pod("b").annotation("solver", "1"), pod("huge").annotation("solver", "2")).then(runs("b"))
        .then(stage -> assertThat(stage.pod("both")).isPendingBecause("Insufficient Seats (cad)"))
        .then(stage -> assertThat(stage.pod("huge")).isPendingBecause("Seats (solver): the pod needs 2, and the capacity is 1")).run();
  }

  @ParameterizedTest
  @EnumSource
  void theCapacityFollowsAWatchedObjectAndEvictsNothingWhenItFalls(Scope scope) {
    scope.with(1, large("n1")).arrives(needing(1, "a"), needing(1, "b")).then(lacksSeats("b"))
        .when("it rises", stage -> stage.update(seats(2))).after(SOON).then(runs("b"))
        .when("it falls", stage -> stage.update(seats(1)).cluster().remove(pod("a").obj())).arrives(needing(1, "c")).after(SOON)
        .then(lacksSeats("c")).then(stage -> assertThat(stage.pod("b")).isScheduled().evictsNobody()).run();
  }

  @ParameterizedTest
  @EnumSource
  void aPolledCapacityIsReportedByACall(Scope scope) {
    Scenario.withNodes(large("n1")).using(SEATS, handle -> {
      var polled = new AtomicLong();
      CountedResource seats = scope == Scope.CLUSTER
          ? CountedResource.inCluster(handle, SEATS, pod -> 1, polled::get)
          : CountedResource.onNodes(handle, SEATS, pod -> 1, node -> polled.get());
      handle.every(ofMinutes(1), () -> {
        polled.incrementAndGet();
        seats.capacityChanged();
      });
      return seats;
    }).arrives(pod("p")).then(lacksSeats("p")).after(ofMinutes(1).plus(SOON)).then(runs("p")).run();
  }

  @ParameterizedTest
  @EnumSource
  void aChangedNeedRetriesThePodsThatItHelps(Scope scope) {
    scope.with(3, large("n1")).running(needing(3, "holder").on("n1")).arrives(needing(1, "a"), needing(2, "b"))
        .when("the holder needs less", setNeed("holder", 2)).after(SOON).then(runs("a")).then(lacksSeats("b"))
        .when("the waiting pod needs none", setNeed("b", 0)).after(SOON).then(runs("b")).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"two", "-1", "9223372036854775807"})
  void aBadNeedHarmsOnlyItsOwnPod(String need) {
    for (Scope scope : Scope.values()) {
      scope.with(1, large("n1")).allowPluginExceptions().inThisOrderOnly().running(pod("running").annotation("seats", need).on("n1"))
          .arrives(pod("bad").annotation("seats", need), needing(1, "a"), needing(1, "b")).then(runs("a")).then(lacksSeats("b"))
          .then(stage -> assertThat(stage.pod("bad")).isPendingBecause(SEATS, need)).run();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFailedBindingGivesTheAmountBack(Scope scope) {
    scope.with(1, large("n1"))
        .when("one pod cannot be bound", stage -> stage.faults().arm(WriteFault.failing().on(Verb.BIND).when(to -> to.name().equals("a"))))
        .arrives(needing(1, "a"), needing(1, "b")).after(SOON).then(runs("b"))
        .when("the fault ends", stage -> stage.faults().clear()).after(SOON).then(lacksSeats("a")).run();
  }

  @ParameterizedTest
  @EnumSource
  void aPodHasItsAmountWhileItsBindingIsUnderWayAndAfterARestart(Scope scope) {
    scope.with(1, large("n1"))
        .when("bindings are slow", stage -> stage.faults().arm(WriteFault.late(ofSeconds(5), ofSeconds(5)).on(Verb.BIND)))
        .arrives(needing(1, "a"), needing(1, "b")).then(lacksSeats("b")).after(SOON)
        .when("the scheduler crashes", stage -> stage.crashScheduler().startScheduler()).after(SOON)
        .then(runs("a")).then(lacksSeats("b")).run();
  }

  static Stream<Arguments> remediesInBothScopes() {
    return Stream.of(Remedy.values()).flatMap(remedy -> Stream.of(Scope.values()).map(scope -> Arguments.of(remedy, scope)));
  }

  /**
   * Most winners need no CPU, so only the seats make them evict. A queue's limit counts only requests, so that winner has
   * some. A lower priority has waited for a seat since before them.
   */
  @Tag("slow")
  @ParameterizedTest
  @MethodSource("remediesInBothScopes")
  void eachRemedyFreesJustTheSeatsOfItsWinners(Remedy remedy, Scope scope) {
    String cpus = remedy == Remedy.PREEMPTION_AT_LIMIT ? "4" : "0";
    remedy.cluster(scenario -> scope.addTo(scenario, scope == Scope.CLUSTER ? Remedy.NODES : 1), pod -> pod.annotation("seats", "1"))
        .arrives(needing(1, "waiting").cpu("0")).after(SOON)
        .arrives(remedy.winners(cpus, pod -> pod.annotation("seats", "1")))
        .after(ofMinutes(2)).then(remedy.startedAfterEvicting(remedy.pods())).then(lacksSeats("waiting")).run();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFreedSeatIsKeptOnAllNodesWhileASecondVictimEnds(boolean restarts) {
    Scope.CLUSTER.with(1, node("n1").cpu("2").hostname(), large("n2")).withStoredState()
        .running(needing(1, "holder").terminationGracePeriodSeconds(5).on("n1"), pod("slow").cpu("1").on("n1"))
        .arrives(needing(1, "waiting"), onlyOn("n1", needing(1, "urgent").cpu("2").priority(9))).after(ofSeconds(10))
        .when("the scheduler may crash", stage -> crashIf(restarts, stage)).after(ofSeconds(10)).then(lacksSeats("waiting"))
        .after(ofSeconds(30)).then(stage -> assertThat(stage.pod("urgent")).isOn("n1").evictsExactly("holder", "slow")).run();
  }

  private static void crashIf(boolean restarts, Stage stage) {
    if (restarts) {
      stage.crashScheduler().startScheduler();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSecondPreemptorEvictsOnlyOnePodAndDoesNotWaitForTheFirst(boolean restarts) {
    Scope.CLUSTER.with(3, large("n1"), large("n2")).withStoredState()
        .running(needing(1, "slow").terminationGracePeriodSeconds(200).on("n1"), needing(1, "low").on("n2"))
        .running(needing(1, "spared").priority(1).on("n2")).arrives(onlyOn("n1", needing(1, "first").priority(9))).after(ofSeconds(1))
        .when("the scheduler may crash", stage -> crashIf(restarts, stage))
        .arrives(onlyOn("n2", needing(1, "second").priority(9))).after(ofMinutes(1))
        .then(stage -> assertThat(stage.pod("second")).isOn("n2").evictsExactly("slow", "low")).then(lacksSeats("first"))
        .after(ofMinutes(3)).then(stage -> assertThat(stage.pod("first")).isOn("n1").evictsExactly("slow", "low")).run();
  }

  @Test
  void aSecondPreemptorDoesNotCountOnTheVictimOfTheFirst() {
    Scope.CLUSTER.with(2, large("n1")).running(needing(1, "a").on("n1"), needing(1, "b").priority(1).on("n1"))
        .arrives(needing(1, "first").priority(9), needing(1, "second").priority(9)).after(ofSeconds(45))
        .then(runs("first")).then(stage -> assertThat(stage.pod("second")).isScheduled().evictsExactly("a", "b")).run();
  }

  private static Scenario preemptorWhoseVictimHasNoSeat() {
    return Scope.CLUSTER.with(1, node("n1").cpu("1").hostname(), large("n2")).running(pod("victim").cpu("1").on("n1"))
        .arrives(onlyOn("n1", needing(1, "urgent").priority(9)), needing(1, "waiting")).then(lacksSeats("waiting"));
  }

  @Test
  void aPreemptorHoldsAFreeSeatUntilItIsDeletedOrNeedsNone() {
    preemptorWhoseVictimHasNoSeat().when("it is deleted", stage -> stage.delete("urgent")).after(SOON).then(runs("waiting")).run();
    preemptorWhoseVictimHasNoSeat().when("it needs none", setNeed("urgent", 0)).after(SOON).then(runs("waiting")).run();
  }

  @Test
  void aHigherPriorityTakesTheSeatOfAPreemptor() {
    Scope.CLUSTER.with(1, node("n1").cpu("1").hostname(), large("n2")).running(pod("victim").cpu("1").on("n1"))
        .arrives(onlyOn("n1", needing(1, "urgent").priority(5)), needing(1, "higher").priority(9)).then(runs("higher")).run();
  }

  @Test
  void oneOfTwoPreemptorsStartsIfTheCapacityFallsWhileTheyWait() {
    Scope.CLUSTER.with(2, large("n1"), large("n2")).inThisOrderOnly().running(needing(1, "a").on("n1"), needing(1, "b").on("n2"))
        .arrives(needing(1, "first").priority(9), needing(1, "second").priority(9))
        .when("a seat is lost", stage -> stage.update(seats(1))).after(ofMinutes(1))
        .then(stage -> assertThat(Stream.of("first", "second").filter(pod -> !stage.pod(pod).first().node().isEmpty())).hasSize(1)).run();
  }

  @Test
  void preemptionFreesSeatsOnOnlyOneNode() {
    Scope.CLUSTER.with(2, large("n1"), large("n2")).running(needing(1, "a").on("n1"), needing(1, "b").on("n2"))
        .arrives(needing(2, "urgent").priority(9)).after(ofMinutes(6))
        .then(stage -> assertThat(stage.pod("urgent")).isPendingBecause(INSUFFICIENT).evictsNobody()).run();
  }

  @Tag("slow")
  @Test
  void aReclaimFreesSeatsOnOnlyOneNodeToo() {
    Scope.CLUSTER.addTo(GpuCluster.withNodes(large("n1"), large("n2")), 2)
        .with(KaiQueue.of("owner", "").withQuota("cpu", 10_000), KaiQueue.of("guest", "").withQuota("cpu", 0))
        .running(needing(1, "a").label(GpuCluster.QUEUE, "guest").on("n1"), needing(1, "b").label(GpuCluster.QUEUE, "guest").on("n2"))
        .after(ofMinutes(20)).arrives(needing(2, "winner").label(GpuCluster.QUEUE, "owner")).after(ofMinutes(2))
        .then(stage -> assertThat(stage.pod("winner")).isPendingBecause(INSUFFICIENT).evictsNobody()).run();
  }

  @Test
  void profilesShareTheSeatsAndTheirHolds() {
    Profile batch = DefaultProfile.builder("batch").enable(SEATS, Scope.CLUSTER::create).build();
    Scope.CLUSTER.with(1, node("n1").cpu("1").hostname(), large("n2")).running(pod("victim").cpu("1").on("n1"))
        .when("a second profile starts", stage -> {
          stage.world().addProfile(batch);
          stage.world().replaceScheduler();
        })
        .arrives(onlyOn("n1", needing(1, "urgent").priority(9)), needing(1, "waiting").schedulerName("batch"))
        .then(lacksSeats("waiting")).after(ofMinutes(1)).then(runs("urgent")).then(lacksSeats("waiting")).run();
  }

  @ParameterizedTest
  @EnumSource
  void aGangThatLacksASeatTakesNone(Scope scope) {
    scope.with(2, large("n1")).withPodGroups(podGroup("gang", 2)).running(needing(1, "holder").on("n1"))
        .arrives(needing(1, "m1").podGroupName("gang"), needing(1, "m2").podGroupName("gang"), needing(1, "single"))
        .then(lacksSeats("m1")).then(runs("single"))
        .when("seats are added", stage -> stage.update(seats(4))).after(SOON).then(runs("m1")).then(runs("m2")).run();
  }

  /** The first member prefers the empty node, which is the only one for the second. */
  @Test
  void aGangWhoseMembersDifferOnlyInTheirSeatsFindsItsPlacement() {
    Scope.NODE.with(2, large("n1"), large("n2")).withPodGroups(podGroup("gang", 2)).running(needing(1, "holder").on("n1"))
        .arrives(needing(1, "a").podGroupName("gang"), needing(2, "b").podGroupName("gang"))
        .then(stage -> assertThat(stage.pod("a")).isOn("n1")).then(stage -> assertThat(stage.pod("b")).isOn("n2")).run();
  }

  private static Scenario reclaimOfTwoVictims() {
    return Scope.CLUSTER.addTo(GpuCluster.withNodes(node("n1").cpu("2").hostname(), large("n2")), 1)
        .with(KaiQueue.of("owner", "").withQuota("cpu", 10_000), KaiQueue.of("guest", "").withQuota("cpu", 0))
        .running(needing(1, "holder").label(GpuCluster.QUEUE, "guest").terminationGracePeriodSeconds(5).on("n1"))
        .running(pod("slow").cpu("1").label(GpuCluster.QUEUE, "guest").terminationGracePeriodSeconds(120).on("n1")).after(ofMinutes(20))
        .arrives(onlyOn("n1", needing(1, "winner").cpu("2").label(GpuCluster.QUEUE, "owner"))).after(SOON)
        .arrives(needing(1, "higher").priority(50)).after(SOON).then(lacksSeats("higher"));
  }

  @Tag("slow")
  @Test
  void aReclaimKeepsItsSeatFromAHigherPriorityUntilItsWinnerIsDeleted() {
    reclaimOfTwoVictims().after(ofSeconds(100)).then(runs("winner")).run();
    reclaimOfTwoVictims().when("the winner is deleted", stage -> stage.delete("winner")).after(SOON).then(runs("higher")).run();
  }

  @Tag("slow")
  @Test
  void aPlanKeepsTheSeatOfAMovedPodForItsReplacement() {
    PodFixture replica = needing(1, "web-0").cpu("2").label("app", "web").ownerReference("apps/v1", "ReplicaSet", "web");
    Pod template = replica.obj();
    Scope.CLUSTER.with(1, node("n1").cpu("4"), node("n2").cpu("3")).inThisOrderOnly()
        .using(Opsche.NAME, Opsche.factory(PaperSettings.args().build())).running(replica.on("n1"))
        .with(Fixtures.replicaSet("web", 1, "app", "web").edit().editSpec().withNewTemplate().withNewMetadata()
            .withLabels(template.getMetadata().getLabels()).withAnnotations(template.getMetadata().getAnnotations()).endMetadata()
            .withSpec(template.getSpec()).endTemplate().endSpec().build())
        .when("its controller starts", stage -> ReplicaSetController.on(stage.world().time(), stage.cluster()).start())
        .arrives(needing(1, "waiting")).after(ofMinutes(1)).arrives(pod("large").cpu("4")).after(ofMinutes(3))
        .then(stage -> assertThat(stage.pod("large")).isOn("n1").evictsExactly("web-0")).then(lacksSeats("waiting"))
        .then(stage -> assertThat(stage.podsOf("replicaset/web").get(0)).isOn("n2")).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aTurnInBackfillHoldsTheSeatsWithTheNode(Scope scope) {
    Pod holder = needing(1, "holder").cpu("2").on("n1").obj().edit().editSpec().withActiveDeadlineSeconds(3600L).endSpec().build();
    scope.with(2, node("n1").cpu("4")).using(Backfill.NAME, Backfill.factory()).with(holder).arrives(needing(2, "large").cpu("3"))
        .after(ofMinutes(10)).then(stage -> assertThat(stage.pod("large")).isPendingBecause("room is held"))
        .arrives(needing(1, "small").cpu("0")).after(SOON)
        .then(stage -> assertThat(stage.pod("small")).isPending()).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aFitCheckCountsTheSeatsOfItsQuestionAndKeepsNone(Scope scope) throws InterruptedException {
    List<HasMetadata> objects = List.of(large("n1").pods(9).obj(), needing(1, "a").on("n1").obj(), seats(2));
    Profile profile = DefaultProfile.profile().toBuilder().enable(SEATS, scope::create).build();
    FitQuestion two = FitQuestion.ofPods(List.of(needing(1, "b").obj(), needing(1, "c").obj()));
    try (FitCheck check = FitCheck.builder().profile(profile).load(objects)) {
      assertThat(check.ask(two).reason().orElseThrow()).contains(INSUFFICIENT);
      assertThat(check.ask(two.with(List.of(seats(3)))).reason()).isEmpty();
      assertThat(check.ask(two).reason()).isPresent();
      assertThat(check.ask(FitQuestion.ofPods(List.of(needing(1, "d").obj()))).reason()).isEmpty();
    }
  }
}
