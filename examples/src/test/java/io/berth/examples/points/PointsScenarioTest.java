package io.berth.examples.points;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.NominatingInfo;
import io.berth.framework.model.NodeInfo;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each sample of an extension point's Javadoc does what its text says. */
final class PointsScenarioTest {
  private static Scenario cluster(NodeFixture... nodes) {
    return Scenario.withNodes(nodes);
  }

  private static NodeFixture inRack(String rack, String name, int cpus) {
    return node(name).label("rack", rack).cpu(String.valueOf(cpus));
  }

  private static PodFixture[] pair() {
    return new PodFixture[] {pod("left").label("pair", "p").cpu("1"), pod("right").label("pair", "p").cpu("1")};
  }

  private static List<String> nodesOf(Stage stage, String... pods) {
    return Stream.of(pods).map(name -> stage.pod(name).first().node()).filter(name -> name != null && !name.isEmpty()).toList();
  }

  @Test
  void theInteractivePodGetsTheOnlyPlace() {
    cluster(node("n1").cpu("1")).without("PrioritySort").using(new InteractiveFirst())
        .arrives(pod("batch").cpu("1"), pod("shell").label("interactive", "yes").cpu("1"))
        .then(stage -> assertThat(stage.pod("shell")).isOn("n1")).run();
  }

  @Test
  void eachNamespaceGetsOneOfTwoPlaces() {
    cluster(node("n1").cpu("2")).using(new NamespacesTakeTurns())
        .arrives(pod("a1").namespace("a").cpu("1"), pod("a2").namespace("a").cpu("1"), pod("b1").namespace("b").cpu("1"))
        .then(stage -> assertThat(nodesOf(stage, "a/a1", "b/b1")).hasSize(2)).run();
  }

  @Test
  void aHeldPodStartsWhenItsLabelIsRemoved() {
    cluster(node("n1")).using(new OnHold()).arrives(pod("p").label("hold", "yes"))
        .then(stage -> assertThat(stage.pod("p")).isHeldBecause("remove the label"))
        .when("the label is removed", stage -> stage.changePod("p", pod -> pod.editMetadata().removeFromLabels("hold").endMetadata()))
        .then(stage -> assertThat(stage.pod("p")).isOn("n1")).run();
  }

  @Test
  void aPodGoesToAnAllowedOrPreferredRack() {
    Scenario racks = cluster(inRack("a", "a1", 8), inRack("b", "b1", 2)).using(new AllowedRacks()).using(new PreferredRack());

    assertThat(racks.schedule(pod("p").cpu("1"))).isOn("a1");
    assertThat(racks.schedule(pod("p").cpu("1").label("racks", "b.c"))).isOn("b1");
    assertThat(racks.schedule(pod("p").cpu("1").label("preferred-rack", "b"))).isOn("b1");
  }

  @Test
  void aPodEvictsASpotPodOfItsOwnPriority() {
    cluster(node("n1").cpu("2")).using("EvictSpot", EvictSpot::new)
        .running(pod("spot").label("spot", "yes").cpu("1").on("n1"), pod("regular").cpu("1").on("n1"))
        .arrives(pod("p").cpu("1")).after(ofMinutes(1))
        .then(stage -> assertThat(stage.pod("p")).isOn("n1").evictsExactly("spot")).run();
  }

  @Test
  void theNodeWithFewerPodsWinsAlthoughItIsSmaller() {
    assertThat(cluster(node("large").cpu("8"), node("small").cpu("2")).using("QuietNodes", QuietNodes::new)
        .running(pod("other").on("large")).schedule(pod("p").cpu("1"))).isOn("small");
  }

  @Test
  void aNominatedPodCountsForItsNode() {
    var handle = new FakeHandle();
    handle.nominator().addNominatedPod(pod("urgent").info(), NominatingInfo.override("n1"));

    assertThat(new QuietNodes(handle).score(new CycleState(), pod("p").info(), NodeInfo.of(node("n1").obj()))).isOne();
  }

  @Test
  void aHerdIsBoundOnePodASecondAndAvoidsTheNodeOfAWaitingPod() {
    cluster(node("large").cpu("64"), node("small").cpu("8"))
        .using("OnePerSecond", OnePerSecond::new).using("FewestBindings", handle -> new FewestBindings())
        .arrives(pod("p0").label("herd", "yes").cpu("1"))
        .arrives(pod("p1").label("herd", "yes").cpu("1"), pod("p2").label("herd", "yes").cpu("1"))
        .then(stage -> assertThat(nodesOf(stage, "p0", "p1", "p2")).containsExactly("large"))
        .after(ofSeconds(1))
        .then(stage -> assertThat(nodesOf(stage, "p0", "p1", "p2")).containsExactly("large", "large"))
        .after(ofSeconds(1))
        .then(stage -> assertThat(stage.pod("p2")).isOn("small")).run();
  }

  @Test
  void onlyALabelledPodIsRegistered() {
    Map<String, String> inventory = new TreeMap<>();
    cluster(node("n1")).using("RegisterPod", handle -> new RegisterPod(handle, inventory::put))
        .arrives(pod("p").label("register", "yes"), pod("plain"))
        .then(stage -> assertThat(nodesOf(stage, "p", "plain")).hasSize(2)).run();

    assertThat(inventory).isEqualTo(Map.of("default/p", "n1"));
  }

  @Test
  void anOwnBinderLeavesOtherPodsToTheNextOne() {
    Scenario scenario = cluster(node("n1")).using("LabelledBinder", LabelledBinder::new)
        .profile(profile -> profile.firstAt(ExtensionPoint.BIND, List.of("LabelledBinder")));
    assertThat(scenario.schedule(pod("plain"))).isOn("n1");

    scenario.profile(profile -> profile.disable("DefaultBinder"));
    assertThat(scenario.schedule(pod("p").label("own-binder", "yes"))).isOn("n1");
    assertThat(scenario.schedule(pod("plain")).first().message()).contains("every Bind plugin skipped");
  }

  @Test
  void boundPodsAreCounted() {
    var handle = new FakeHandle();
    cluster(node("n1")).inThisOrderOnly().using(new BoundPods(handle)).arrives(pod("p"), pod("large").cpu("1000")).run();

    assertThat(handle.recordedMetrics().value("bound_pods_total", "default")).isEqualTo(1);
  }

  @Test
  void aPairThatDoesNotFitIsNotSplitAndAsksForNodes() {
    var handle = new FakeHandle();
    cluster(node("n1").cpu("1")).using(new Pairs()).using(new AskForNodes(handle)).arrives(pair())
        .then(stage -> assertThat(nodesOf(stage, "left", "right")).isEmpty()).run();

    assertThat(handle.recordedMetrics().value("last_unfit_gang_members")).isEqualTo(2);
  }

  @Test
  void aPairGoesToTheRackWithASpareNode() {
    cluster(inRack("a", "a1", 2), inRack("b", "b1", 1), inRack("b", "b2", 1), inRack("b", "b3", 1))
        .using(new Pairs()).using(new OneRack()).using(new SpareNode()).arrives(pair())
        .then(stage -> assertThat(nodesOf(stage, "left", "right")).hasSize(2).allMatch(name -> name.startsWith("b"))).run();
  }

  @Test
  void aPairGoesToTheRackWhereItNeedsOneNode() {
    cluster(inRack("a", "a1", 1), inRack("a", "a2", 1), inRack("b", "b1", 3))
        .using(new Pairs()).using(new OneRack()).using(new FewestNodes()).arrives(pair())
        .then(stage -> assertThat(nodesOf(stage, "left", "right")).containsExactly("b1", "b1")).run();
  }

  @Test
  void aPodIsEvictedOnlyAfterItsCheckpoint() {
    cluster(node("n1").cpu("1")).using(new SpareCheckpoints()).running(pod("low").label("saving", "yes").cpu("1").on("n1"))
        .arrives(pod("urgent").priority(10).cpu("1"))
        .then(stage -> assertThat(stage.pod("urgent")).isPendingBecause("checkpoint"))
        .when("it is written", stage -> stage.changePod("low", pod -> pod.editMetadata().removeFromLabels("saving").endMetadata()))
        .after(ofMinutes(1))
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n1").evictsExactly("low")).run();
  }
}
