package io.berth.conformance.harm;

import static io.berth.conformance.harm.FullCluster.condition;
import static io.berth.conformance.harm.FullCluster.events;
import static io.berth.conformance.harm.FullCluster.hasStarted;
import static io.berth.conformance.harm.FullCluster.victims;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static io.berth.testkit.Fixtures.priorityClass;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.conformance.harm.FullCluster.Remedy;
import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.scenario.World;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.WriteInterceptor.WriteDecision;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.PodFixture;
import io.berth.testkit.internal.Sweep;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One waiting job never empties the cluster, whichever remedy it uses and whatever fails. */
final class FaultsScenarioTest {
  private static final String ANSWER = "denied by the webhook";

  private int refusedDeletions;

  enum Fault {
    NO_RELEASE,
    NO_RELEASE_WITH_RESTARTS,
    REFUSED_PRE_BIND,
    REFUSED_BIND,
    REFUSED_DELETION,
    HUNG_VICTIM,
    NO_REPLACEMENT
  }

  /** A resize has no binding and needs no devices, and only a plan counts on replacements. */
  static List<Arguments> remediesAndFaults() {
    return Sweep.share(Stream.of(Remedy.values()).flatMap(remedy -> Stream.of(Fault.values())
        .filter(fault -> remedy != Remedy.RESIZE || fault == Fault.REFUSED_DELETION || fault == Fault.HUNG_VICTIM)
        .filter(fault -> remedy == Remedy.PLAN || fault != Fault.NO_REPLACEMENT).map(fault -> Arguments.of(remedy, fault))).toList());
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("remediesAndFaults")
  void aWinnerCostsAtMostTwiceItsVictimsInAnHourAndStartsAfterTheFault(Remedy remedy, Fault fault) {
    // After a refused binding, claims stay allocated and would keep the victims' replacements out.
    var cluster = new FullCluster(remedy, fault != Fault.REFUSED_BIND);
    Scenario scenario =
        cluster.scenario.when("the fault begins", stage -> begin(fault, cluster, stage)).when("the winner asks", cluster::ask);
    for (int quarter = 0; quarter < 4; quarter++) {
      if (fault == Fault.NO_RELEASE_WITH_RESTARTS && quarter > 0) {
        scenario.when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler());
      }
      scenario.after(ofMinutes(15));
    }
    scenario.then(stage -> checkAfterAnHour(remedy, fault, stage))
        .when("the fault ends", stage -> end(cluster, stage)).after(ofMinutes(fault.name().startsWith("NO_") ? 1 : 40))
        .then(stage -> assertThat(hasStarted(stage, "winner-0")).as(condition(stage, "winner-0")).isTrue()).run();
  }

  private void checkAfterAnHour(Remedy remedy, Fault fault, Stage stage) {
    long needed = remedy.victims;
    assertThat(hasStarted(stage, "winner-0")).isEqualTo(fault == Fault.NO_REPLACEMENT);
    switch (fault) {
      case NO_RELEASE, NO_RELEASE_WITH_RESTARTS -> {
        assertThat(victims(stage)).isEqualTo(needed);
        assertThat(stage.cluster().pod("winner-0").getStatus().getNominatedNodeName()).isNotEmpty();
        assertThat(condition(stage, "winner-0")).contains("default/low");
        assertThat(events(stage, "ReleaseOverdue")).isNotEmpty().allMatch(note -> note.contains("claim default/low"));
      }
      case REFUSED_PRE_BIND, REFUSED_BIND -> {
        assertThat(victims(stage)).isBetween(needed, 2 * needed);
        assertThat(condition(stage, "winner-0")).contains(ANSWER);
        assertThat(events(stage, "EvictedInVain")).isNotEmpty().allMatch(note -> note.contains(ANSWER));
      }
      case REFUSED_DELETION -> {
        assertThat(refusedDeletions).isBetween(1, 75 * remedy.victims);
        assertThat(events(stage, "FailedEviction")).isNotEmpty().allMatch(note -> note.contains(ANSWER));
      }
      case HUNG_VICTIM ->
          assertThat(victims(stage)).isEqualTo(remedy == Remedy.RESIZE || remedy == Remedy.POD_PREEMPTION ? needed : 2 * needed);
      case NO_REPLACEMENT -> assertThat(victims(stage)).isEqualTo(needed);
    }
  }

  private void begin(Fault fault, FullCluster cluster, Stage stage) {
    WriteFault refusal = WriteFault.of(new WriteDecision.Fail(ANSWER));
    switch (fault) {
      case NO_RELEASE, NO_RELEASE_WITH_RESTARTS -> stage.stopClaimController();
      case REFUSED_PRE_BIND -> stage.faults().arm(refusal.ofKind(ResourceKind.RESOURCE_CLAIMS).when(it -> it.name().startsWith("winner")));
      case REFUSED_BIND -> refuseBindings(stage, "winner");
      case REFUSED_DELETION ->
          stage.faults().arm(refusal.on(Verb.DELETE, Verb.EVICT).ofKind(ResourceKind.PODS).when(it -> ++refusedDeletions > 0));
      case HUNG_VICTIM -> stage.world().time().schedule(ofSeconds(8), stage.world().kubelets()::stop);
      case NO_REPLACEMENT -> cluster.replaceVictims(false);
    }
  }

  private static void refuseBindings(Stage stage, String prefix) {
    stage.faults().arm(WriteFault.of(new WriteDecision.Fail(ANSWER)).on(Verb.BIND).when(it -> it.name().startsWith(prefix)));
  }

  private static void end(FullCluster cluster, Stage stage) {
    stage.faults().clear();
    stage.stopClaimController().startClaimController();
    stage.world().kubelets().start();
    cluster.replaceVictims(true);
  }

  /** The faults that pass by themselves, each with its duration. */
  enum Disturbance {
    NO_SLICE_FOR_A_MOMENT(5),
    NO_SLICE(20),
    NO_DEVICE_PLUGIN(20),
    NOT_READY(40),
    CORDON(50),
    NO_API_SERVER(20);

    final int seconds;

    Disturbance(int seconds) {
      this.seconds = seconds;
    }
  }

  /** A single pod without queues preempts elsewhere as soon as its node is unresolvable, as the parity cases of upstream demand. */
  static List<Arguments> remediesAndDisturbances() {
    return Sweep.share(Stream.of(Remedy.values()).flatMap(remedy -> Stream.of(Disturbance.values())
        .filter(disturbance -> remedy != Remedy.POD_PREEMPTION || disturbance == Disturbance.NO_API_SERVER)
        .flatMap(disturbance -> Stream.of(false, true).map(isAfterVictims -> Arguments.of(remedy, disturbance, isAfterVictims)))).toList());
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0}, {1}, when a victim has just gone: {2}")
  @MethodSource("remediesAndDisturbances")
  void aPassingDisturbanceCostsNoFurtherVictim(Remedy remedy, Disturbance disturbance, boolean isAfterVictims) {
    var cluster = new FullCluster(remedy, disturbance != Disturbance.NO_DEVICE_PLUGIN);
    cluster.scenario
        .when("a disturbance awaits the first victim",
            stage -> atFirstVictim(stage, isAfterVictims, node -> disturb(disturbance, node, stage)))
        .when("the winner asks", cluster::ask).after(ofMinutes(4)).then(stage -> {
          assertThat(hasStarted(stage, "winner-0")).as(condition(stage, "winner-0")).isTrue();
          assertThat(victims(stage)).isEqualTo(remedy.victims);
          assertThat(events(stage, "EvictedInVain")).isEmpty();
        }).run();
  }

  /** Calls back with the first victim's node, two seconds after its eviction or as soon as it is gone. */
  private static void atFirstVictim(Stage stage, boolean isGone, Consumer<String> action) {
    WorldAccess.get().observe(stage.world(), new WorldObserver() {
      private @Nullable Pod victim;
      private boolean isDone;

      @Override
      public void afterEvent(World world) {
        if (victim == null) {
          victim = world.cluster().list(ResourceKind.PODS).stream().filter(Pod::isMarkedForDeletion).findFirst().orElse(null);
        } else if (!isDone && (!isGone || world.cluster().get(victim) == null)) {
          isDone = true;
          String node = victim.getSpec().getNodeName();
          if (isGone) {
            action.accept(node);
          } else {
            world.time().schedule(ofSeconds(2), () -> action.accept(node));
          }
        }
      }
    });
  }

  private static void disturb(Disturbance disturbance, String node, Stage stage) {
    Runnable end = switch (disturbance) {
      case NO_SLICE_FOR_A_MOMENT, NO_SLICE -> {
        stage.cluster().remove(slice(node, "gpu-0", "gpu-1"));
        yield () -> stage.create(slice(node, "gpu-0", "gpu-1"));
      }
      case NO_DEVICE_PLUGIN -> {
        offerGpus(stage, node, "0");
        yield () -> offerGpus(stage, node, "2");
      }
      case NOT_READY -> {
        stage.changeNode(node,
            it -> it.editOrNewSpec().withTaints(new Taint("NoSchedule", "node.kubernetes.io/not-ready", null, null)).endSpec());
        yield () -> stage.changeNode(node, it -> it.editSpec().withTaints(List.of()).endSpec());
      }
      case CORDON -> {
        stage.changeNode(node, it -> it.editOrNewSpec().withUnschedulable(true).endSpec());
        yield () -> stage.changeNode(node, it -> it.editSpec().withUnschedulable(false).endSpec());
      }
      case NO_API_SERVER -> {
        stage.faults().arm(WriteFault.of(new WriteDecision.Fail("the connection was refused")).when(any -> true));
        Stream.of(ResourceKind.PODS, ResourceKind.RESOURCE_CLAIMS)
            .forEach(kind -> stage.cluster().disconnectWatches(kind, ofSeconds(disturbance.seconds)));
        yield stage.faults()::clear;
      }
    };
    stage.world().time().schedule(ofSeconds(disturbance.seconds), end);
  }

  private static void offerGpus(Stage stage, String node, String count) {
    stage.changeNode(node, it -> it.editStatus().addToAllocatable(GpuCluster.GPU, new Quantity(count)).endStatus());
  }

  /** With queues, a winner waits two minutes for its node to return, and otherwise one. */
  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"GANG_PREEMPTION", "GANG_PREEMPTION_IN_QUEUE", "GANG_RECLAIM"})
  void aGangThatLosesOneNodeEvictsOnlyForThatPlace(Remedy remedy) {
    var cluster = new FullCluster(remedy);
    cluster.scenario.when("a cordon awaits the first victim", stage -> atFirstVictim(stage, false,
        node -> stage.changeNode(node, it -> it.editOrNewSpec().withUnschedulable(true).endSpec())))
        .when("the winner asks", cluster::ask).after(ofSeconds(remedy == Remedy.GANG_PREEMPTION ? 100 : 160)).then(stage -> {
          assertThat(hasStarted(stage, "winner-0")).as(condition(stage, "winner-0")).isTrue();
          assertThat(victims(stage)).isEqualTo(6);
          assertThat(events(stage, "EvictedInVain")).isEmpty();
        }).run();
  }

  @Test
  void theWinnerOfAPlanGivesUpANodeThatStaysCordoned() {
    var cluster = new FullCluster(Remedy.PLAN);
    var cordoned = new StringBuilder();
    cluster.scenario.when("a cordon awaits the first victim", stage -> atFirstVictim(stage, true, node -> {
      cordoned.append(node);
      stage.changeNode(node, it -> it.editOrNewSpec().withUnschedulable(true).endSpec());
    })).when("the winner asks", cluster::ask).after(ofMinutes(4)).then(stage -> {
      assertThat(cordoned).isNotEmpty();
      assertThat(stage.cluster().pod("winner-0").getStatus().getNominatedNodeName()).isNotEqualTo(cordoned.toString());
    }).run();
  }

  @Test
  void aWinnerThatSharesItsVictimsClaimWaitsForTheDriver() {
    GpuCluster.withNodes(node("n0").hostname().cpu("8"), node("n1").hostname().cpu("8")).strict().inThisOrderOnly()
        .gate(FeatureGates.DRA_PREEMPTION, true).withClaimController()
        .kubelets(kubelets -> kubelets.withTerminationDelay(ofSeconds(10)).withRunTime(pod -> Optional.empty()))
        .with(GpuCluster.queue("a", 4), deviceClass("gpu"), priorityClass("urgent", 90), priorityClass("low", 1))
        .with(slice("n0", "gpu-0"), slice("n1", "gpu-0"), claim("shared", "gpu", 1))
        .arrives(low("sharing").claims("shared")).arrives(low("other")).after(ofMinutes(20))
        .when("a disturbance awaits the victim", stage -> atFirstVictim(stage, false, node -> {
          stage.cluster().remove(slice(node, "gpu-0"));
          stage.world().time().schedule(ofSeconds(20), () -> stage.create(slice(node, "gpu-0")));
        }))
        .arrives(FullCluster.urgent("winner-0", "8").claims("shared")).after(ofMinutes(4)).then(stage -> {
          assertThat(hasStarted(stage, "winner-0")).as(condition(stage, "winner-0")).isTrue();
          assertThat(victims(stage)).isOne();
        }).run();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeIsNotAwayBecauseAVictimElsewhereStillHasTheWinnersClaim(boolean restarts) {
    GpuCluster.withNodes(node("n0").hostname().cpu("8"), node("n1").hostname().cpu("8")).strict().inThisOrderOnly()
        .gate(FeatureGates.DRA_PREEMPTION, true).withClaimController()
        .with(GpuCluster.queue("a", 4).withQuota("cpu", 8000), GpuCluster.queue("b", 0), deviceClass("gpu"))
        .with(priorityClass("urgent", 90), priorityClass("low", 1), KaiPodGroup.of("default", "pair", "b").withMinMember(2))
        .with(slice("n0", "gpu-0"), slice("n1", "gpu-0"), claim("shared", "gpu", 1))
        .arrives(slowMember("sharing", "n0").claims("shared"), slowMember("other", "n1")).after(ofMinutes(20))
        .arrives(FullCluster.urgent("winner-0", "8").claims("shared").nodeSelector("kubernetes.io/hostname", "n1")).after(ofSeconds(5))
        .when("the node is judged again", stage -> {
          if (restarts) {
            stage.crashScheduler().startScheduler();
          }
          stage.changeNode("n1", node -> node.editMetadata().addToLabels("any", "label").endMetadata());
        })
        .after(ofSeconds(90))
        .then(stage -> assertThat(stage.cluster().pod("winner-0").getStatus().getNominatedNodeName()).isEqualTo("n1"))
        .after(ofMinutes(1)).then(stage -> assertThat(hasStarted(stage, "winner-0")).as(condition(stage, "winner-0")).isTrue()).run();
  }

  private static PodFixture slowMember(String name, String node) {
    return low(name).label(GpuCluster.QUEUE, "b").annotation(KaiPodGroup.ANNOTATION, "pair").terminationGracePeriodSeconds(120)
        .nodeSelector("kubernetes.io/hostname", node);
  }

  private static PodFixture low(String name) {
    return pod(name).cpu("8").priority(1).priorityClassName("low").terminationGracePeriodSeconds(30).label(GpuCluster.QUEUE, "a");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"POD_PREEMPTION", "GANG_PREEMPTION", "POD_PREEMPTION_IN_QUEUE", "AT_LIMIT", "RECLAIM", "GANG_RECLAIM"})
  void aWinnerThatLosesItsNodeDuringTheWaitChoosesAgain(Remedy remedy) {
    var cluster = new FullCluster(remedy);
    cluster.scenario.when("the controller stops", Stage::stopClaimController).when("the winner asks", cluster::ask);
    for (int i = 0; i < 2; i++) {
      cluster.scenario.after(ofMinutes(10))
          .when("its node is deleted", stage -> stage.removeNode(stage.cluster().pod("winner-0").getStatus().getNominatedNodeName()));
    }
    cluster.scenario.after(ofMinutes(10)).when("the controller is back", Stage::startClaimController).after(ofMinutes(1)).then(stage -> {
      assertThat(hasStarted(stage, "winner-0")).isTrue();
      assertThat(events(stage, "EvictedInVain")).isEmpty();
    }).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"POD_PREEMPTION", "POD_PREEMPTION_IN_QUEUE", "AT_LIMIT", "RECLAIM"})
  void theBrakeStopsNewPodsOfTheWorkloadButNoEqualPodOfAnother(Remedy remedy) {
    var before = new AtomicLong();
    new FullCluster(remedy).scenario.when("bindings are refused", stage -> refuseBindings(stage, "winner-0"))
        .arrives(ofJob("first", "winner-0")).after(ofMinutes(10)).when("the pod is deleted", stage -> stage.delete("winner-0"))
        .after(ofMinutes(3)).then(stage -> before.set(victims(stage))).arrives(ofJob("first", "winner-1")).after(ofMinutes(3))
        .then(stage -> {
          assertThat(victims(stage)).isEqualTo(before.get());
          assertThat(condition(stage, "winner-1")).contains("in vain", ANSWER);
        })
        .arrives(ofJob("second", "winner-2")).after(ofMinutes(3)).then(stage -> assertThat(hasStarted(stage, "winner-2")).isTrue()).run();
  }

  private static PodFixture ofJob(String job, String name) {
    return FullCluster.urgent(name, "8").podResourceClaims(new PodResourceClaim("gpu", null, "gpu")).ownerReference("batch/v1", "Job", job);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"GANG_PREEMPTION", "GANG_PREEMPTION_IN_QUEUE"})
  void aGangThatLosesItsRoomToAHigherPriorityIsNotStopped(Remedy remedy) {
    var cluster = new FullCluster(remedy);
    cluster.scenario.with(priorityClass("top", 95)).when("the controller stops", Stage::stopClaimController).when("the winner asks",
        cluster::ask);
    for (String name : List.of("top-0", "top-1")) {
      cluster.scenario.after(ofMinutes(5)).arrives(FullCluster.urgent(name, "8").priority(95).priorityClassName("top"));
    }
    cluster.scenario.after(ofMinutes(5)).when("the controller is back", Stage::startClaimController).after(ofMinutes(1)).then(stage -> {
      assertThat(Stream.of("top-0", "top-1", "winner-0")).allMatch(name -> hasStarted(stage, name));
      assertThat(victims(stage)).as("its first choice, and one for each loss").isLessThanOrEqualTo(3L * remedy.victims);
      assertThat(events(stage, "EvictedInVain")).isEmpty();
    }).run();
  }

  @Tag("slow")
  @Test
  void thePauseDoublesUpToFourHours() {
    var cluster = new FullCluster(Remedy.RECLAIM, false);
    cluster.scenario.when("bindings are refused", stage -> refuseBindings(stage, "winner")).when("the winner asks", cluster::ask)
        .after(Duration.ofHours(9))
        .then(stage -> assertThat(events(stage, "EvictedInVain")).map(note -> note.replaceFirst(".* for (\\d+) minutes.*", "$1"))
            .containsExactly("30", "60", "120", "240", "240"))
        .run();
  }

  @Tag("slow")
  @Test
  void aPodWithAnotherImageIsNotStopped() {
    new FullCluster(Remedy.RECLAIM).scenario.when("bindings are refused", stage -> refuseBindings(stage, "winner-0"))
        .arrives(ofJob("job", "winner-0")).after(ofMinutes(5)).then(stage -> assertThat(events(stage, "EvictedInVain")).hasSize(1))
        .arrives(ofJob("job", "winner-1").container("mended")).after(ofMinutes(3))
        .then(stage -> assertThat(hasStarted(stage, "winner-1")).isTrue()).run();
  }

  @Test
  void thePodsOfADeletedQueueAreReclaimedOnlyAfterTenMinutes() {
    var cluster = new FullCluster(Remedy.RECLAIM, false);
    cluster.scenario.when("the borrower's queue is deleted", stage -> stage.cluster().delete(GpuCluster.queue("b", 0)))
        .when("the winner asks", cluster::ask).after(ofSeconds(590)).then(stage -> {
          assertThat(victims(stage)).isZero();
          assertThat(condition(stage, "winner-0")).contains("less than ten minutes ago");
        }).after(ofSeconds(40)).then(stage -> assertThat(hasStarted(stage, "winner-0")).isTrue()).run();
  }

  @Test
  void aGangOfWhichNoMemberCanBeBoundKeepsNoNomination() {
    Scenario.withNodes(node("n1").cpu("8"), node("n2").cpu("8")).strict().gate(FeatureGates.GENERIC_WORKLOAD, true)
        .withPodGroups(podGroup("gang", 2)).when("bindings are refused", stage -> refuseBindings(stage, "member"))
        .arrives(pod("member-0").cpu("8").podGroupName("gang"), pod("member-1").cpu("8").podGroupName("gang")).after(ofSeconds(20))
        .then(stage -> assertThat(stage.world().nominations()).isEmpty())
        .then(stage -> assertThat(condition(stage, "member-0")).contains(ANSWER)).run();
  }
}
