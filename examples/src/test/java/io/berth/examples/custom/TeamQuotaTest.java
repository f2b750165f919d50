package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Scenario;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.PodFixture;
import io.berth.testkit.contract.PreEnqueueContract;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

final class TeamQuotaTest {
  private static ConfigMap quota(String cpu) {
    return new ConfigMapBuilder()
        .withNewMetadata().withNamespace("kube-system").withName("team-quota").endMetadata()
        .addToData("web", cpu)
        .build();
  }

  private static PodFixture web(String name) {
    return pod(name).label("team", "web").cpu("1").zeroTerminationGracePeriod();
  }

  private static Scenario withQuota(String cpu) {
    return Scenario.withNodes(node("n1").cpu("8")).with(quota(cpu)).using("TeamQuota", TeamQuota::new);
  }

  @Test
  void aPodMayFillTheQuotaExactlyAndOtherTeamsAreUnlimited() {
    var handle = new FakeHandle();
    handle.objects(ResourceKind.of(ConfigMap.class)).add(quota("2"));
    handle.cache().nodes(node("n1")).pods(web("running").on("n1"));
    var plugin = new TeamQuota(handle);

    assertThat(plugin.preEnqueue(web("p").info())).isSuccess();
    assertThat(plugin.preEnqueue(web("p").cpu("1001m").info())).hasReasons("team web would exceed its quota of 2 CPU");
    assertThat(plugin.preEnqueue(pod("p").label("team", "db").cpu("9").info())).isSuccess();
  }

  @Test
  void aBoundPodThatIsDeletedFreesItsQuota() {
    withQuota("1")
        .arrives(web("a"))
        .arrives(web("b"))
        .then(stage -> assertThat(stage.pod("b")).isGatedBy("TeamQuota"))
        .when("a is deleted", stage -> stage.delete("a"))
        .after(Duration.ofSeconds(1))
        .then(stage -> assertThat(stage.pod("b")).isOn("n1"))
        .run();
  }

  @Test
  void aReservedPodCountsAgainstAPodThatIsAlreadyQueued() {
    withQuota("1")
        .options(options -> options.manualCycles(true))
        .when("bindings are slow", stage -> stage.faults().arm(WriteFault.late(Duration.ofSeconds(5), Duration.ZERO).on(Verb.BIND)))
        .arrives(web("a"), web("b"))
        .cycle()
        .cycle()
        .then(stage -> assertThat(stage.pod("a")).isNotBound())
        .then(stage -> assertThat(stage.pod("b")).isRejectedBy("TeamQuota"))
        .run();
  }

  @Test
  void aPodThatWasQueuedBeforeItsQuotaArrivedIsHeld() {
    Scenario.withNodes(node("n1").cpu("8"))
        .using("TeamQuota", TeamQuota::new)
        .options(options -> options.manualCycles(true))
        .arrives(web("a"))
        .when("the quota arrives", stage -> stage.create(quota("500m")))
        .cycle()
        .then(stage -> assertThat(stage.pod("a")).isGatedBy("TeamQuota").isHeldBecause("quota of 500m CPU"))
        .run();
  }

  @Test
  void anInvalidQuotaHoldsPodsUntilItIsCorrected() {
    withQuota("two")
        .arrives(web("a"))
        .after(Duration.ofSeconds(6))
        .then(stage -> assertThat(stage.pod("a")).isPendingBecause("must be a quantity"))
        .when("the quota is corrected", stage -> stage.update(quota("2")))
        .then(stage -> assertThat(stage.pod("a")).isOn("n1"))
        .run();
  }

  @Test
  void aReclaimKeepsItsPartOfTheQuotaFromAHigherPriority() {
    var handle = new FakeHandle();
    handle.objects(ResourceKind.of(ConfigMap.class)).add(quota("1"));
    handle.cache().nodes(node("n1"));
    handle.pods(web("winner"));
    var plugin = new TeamQuota(handle);
    PodInfo winner = web("winner").info(handle.effectiveRequests());
    PodInfo higher = web("higher").priority(9).info(handle.effectiveRequests());

    plugin.addNomination(winner, "n1", null);
    assertThat(plugin.preEnqueue(higher)).isSuccess();
    handle.room().open(RoomRequest.builder("FairShare", EvictionCause.RECLAIM).place(winner, "n1").build(), new RoomListener() {});
    assertThat(plugin.preEnqueue(higher)).isUnresolvable();
  }

  @Nested
  class Blocks extends PreEnqueueContract<TeamQuota> {
    @Override
    protected TeamQuota create(Handle handle) {
      return new TeamQuota(handle);
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return pod.label("team", random.nextBoolean() ? "web" : "db");
    }

    @Override
    protected List<ConfigMap> otherObjects(RandomGenerator random) {
      return List.of(quota(Integer.toString(random.nextInt(10))));
    }
  }
}
