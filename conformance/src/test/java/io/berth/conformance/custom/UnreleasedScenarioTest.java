package io.berth.conformance.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PluginFactory;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.RelevancePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The promises of {@code VictimExtensions.unreleased} and {@code departedPods}. */
final class UnreleasedScenarioTest {
  private static PodFixture withDisk(PodFixture pod) {
    return pod.label(Disks.LABEL, "");
  }

  private static Scenario cluster(Remedy remedy, UnaryOperator<Scenario> plugins) {
    Scenario scenario = remedy.cluster(plugins, UnreleasedScenarioTest::withDisk);
    IntStream.range(0, Remedy.NODES).forEach(i -> scenario.with(Disks.of("low" + i, "low" + i, "n" + i)));
    return scenario;
  }

  private static Scenario evicted(Remedy remedy, UnaryOperator<Scenario> plugins) {
    return cluster(remedy, plugins).arrives(remedy.winners(UnreleasedScenarioTest::withDisk)).after(ofMinutes(1));
  }

  private static Scenario wiped(Scenario scenario) {
    return scenario.when("the disks are wiped", Disks::wipe).after(ofSeconds(2));
  }

  private static String nominatedNode(Stage stage) {
    return requireNonNull(stage.cluster().pod("urgent0")).getStatus().getNominatedNodeName();
  }

  static Stream<Arguments> remediesAndStyles() {
    return Stream.of(Remedy.values()).flatMap(remedy -> Stream.of(Disks.Style.values()).map(style -> Arguments.of(remedy, style)));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("remediesAndStyles")
  void aWinnerWaitsAnHourForTheDisksOfItsVictims(Remedy remedy, Disks.Style style) {
    wiped(evicted(remedy, style::addTo).after(ofMinutes(61)).then(stage -> assertThat(stage.pod("urgent0")).isNotBound()))
        .then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  @Test
  void aPreemptorOfTheDefaultProfileNamesTheDiskThatItWaitsFor() {
    wiped(evicted(Remedy.PREEMPTION, Disks.Style.COMPLETE::addTo).then(stage -> assertThat(Remedy.message(stage, "urgent0"))
        .contains("not eligible until its victims have released the disk of " + nominatedNode(stage))))
        .then(Remedy.PREEMPTION.startedAfterEvicting(1)).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aNewSchedulerWaitsForTheDisksOfTheEarlierOnesVictims(Remedy remedy) {
    wiped(evicted(remedy, Disks.Style.COMPLETE::addTo).when("it restarts", stage -> stage.crashScheduler().startScheduler())
        .after(ofMinutes(21))).then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  private static Scenario afterTwoPodsHaveEnded(Remedy remedy, Disks.Style style) {
    return cluster(remedy, style::addTo).when("two pods end", stage -> stage.delete("low1").delete("low2")).after(ofSeconds(10))
        .arrives(remedy.winners(UnreleasedScenarioTest::withDisk));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void noPodIsEvictedInPlaceOfADiskThatIsComingFree(Remedy remedy) {
    wiped(afterTwoPodsHaveEnded(remedy, Disks.Style.COMPLETE).after(ofMinutes(3))).then(remedy.startedAfterEvicting(0)).run();
  }

  @ParameterizedTest
  @EnumSource
  void aSinglePodEvictsNoPodInPlaceOfADiskWhateverThePluginsStyle(Disks.Style style) {
    wiped(afterTwoPodsHaveEnded(Remedy.PREEMPTION, style).after(ofMinutes(3))).then(Remedy.PREEMPTION.startedAfterEvicting(0)).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void theDisksOfOtherPodsCeaseToCountAfterFourMinutes(Remedy remedy) {
    afterTwoPodsHaveEnded(remedy, Disks.Style.COMPLETE).after(ofSeconds(230)).then(stage -> assertThat(Remedy.victims(stage)).isEmpty())
        .after(ofMinutes(2)).then(stage -> assertThat(Remedy.victims(stage)).hasSize(remedy.pods())).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void theSuccessorOfADeletedWinnerWaitsForTheSameDisks(Remedy remedy) {
    Scenario scenario = evicted(remedy, Disks.Style.COMPLETE::addTo)
        .when("the winners are deleted", stage -> IntStream.range(0, remedy.pods()).forEach(i -> stage.delete("urgent" + i)))
        .after(ofSeconds(10)).arrives(remedy.winners(pod -> withDisk(pod).uid(pod.obj().getMetadata().getName() + "-again")));
    wiped(scenario.after(ofMinutes(2))).then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  @ParameterizedTest
  @EnumSource
  void aSecondPreemptorDoesNotWaitForTheDiskThatTheFirstHasWon(Disks.Style style) {
    evicted(Remedy.PREEMPTION, style::addTo).arrives(withDisk(pod("second").priority(90))).after(ofSeconds(1))
        .then(stage -> assertThat(Remedy.victims(stage)).hasSize(2)).run();
  }

  @Test
  void podsThatKeepEndingDoNotStopAPreemptorWhosePluginCannotTryTheirRelease() {
    Scenario scenario = cluster(Remedy.PREEMPTION, Disks.Style.FILTER_ONLY::addTo);
    for (int minute = 0; minute < 9; minute++) {
      String name = "brief" + minute;
      scenario.when("a pod starts beside a disk in use", stage -> stage.create(Disks.of(name, name, "n0")).create(pod(name).on("n0")))
          .when("it ends", stage -> stage.delete(name)).after(ofSeconds(10));
      if (minute == 0) {
        scenario.arrives(withDisk(pod("urgent0").priority(90)));
      }
      scenario.after(ofSeconds(50));
    }
    scenario.then(stage -> assertThat(Remedy.victims(stage)).hasSize(1)).run();
  }

  @Test
  void aPreemptorWaitsForAResourceOfTheWholeClusterThatPreFilterChecks() {
    PluginFactory factory = handle -> new Disks.Complete(handle) {
      @Override
      public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
        PreFilterDecision decision = super.preFilter(state, pod, snapshot);
        boolean isWiping = !departedPods(Set.of("n0", "n1", "n2", "n3")).isEmpty();
        return isWiping ? PreFilterDecision.reject(Status.unschedulable("a disk is being wiped")) : decision;
      }
    };
    wiped(evicted(Remedy.PREEMPTION, scenario -> scenario.using(Disks.NAME, factory)).after(ofMinutes(10)))
        .then(Remedy.PREEMPTION.startedAfterEvicting(1)).run();
  }

  @ParameterizedTest
  @EnumSource
  void aPreemptorWhoseNodeIsDeletedEvictsElsewhere(Disks.Style style) {
    evicted(Remedy.PREEMPTION, style::addTo).when("its node is deleted", stage -> stage.removeNode(nominatedNode(stage)))
        .after(ofMinutes(10)).then(stage -> assertThat(Remedy.victims(stage)).hasSize(2)).run();
  }

  @ParameterizedTest
  @EnumSource
  void aPreemptorWhoseNodeIsCordonedEvictsElsewhere(Disks.Style style) {
    evicted(Remedy.PREEMPTION, style::addTo)
        .when("its node is cordoned",
            stage -> stage.changeNode(nominatedNode(stage), node -> node.editOrNewSpec().withUnschedulable(true).endSpec()))
        .after(ofMinutes(10)).then(stage -> assertThat(Remedy.victims(stage)).hasSize(2)).run();
  }

  @ParameterizedTest
  @EnumSource
  void aPreemptorWhoseCpusAHigherPriorityHasTakenEvictsElsewhere(Disks.Style style) {
    evicted(Remedy.PREEMPTION, style::addTo).arrives(pod("higher").cpu("4").priority(99)).after(ofMinutes(10))
        .then(stage -> assertThat(stage.pod("higher")).isScheduled()).then(stage -> assertThat(Remedy.victims(stage)).hasSize(2)).run();
  }

  @Test
  void aPreemptorThatNeedsNoDiskStartsBeforeTheRelease() {
    cluster(Remedy.PREEMPTION, Disks.Style.COMPLETE::addTo).arrives(Remedy.PREEMPTION.winners(pod -> pod)).after(ofSeconds(10))
        .then(Remedy.PREEMPTION.startedAfterEvicting(1)).run();
  }

  @Test
  void aPreemptorWaitsAlthoughThePluginCallsTheNodeUnresolvableUntilTheRelease() {
    PluginFactory factory = handle -> new Disks.Filtering(handle) {
      @Override
      public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return departedPods(Set.of(node.name())).isEmpty() ? super.filter(state, pod, node)
            : Status.unresolvable("the disk is being wiped");
      }
    };
    wiped(evicted(Remedy.PREEMPTION, scenario -> scenario.using(Disks.NAME, factory)).after(ofMinutes(10)))
        .then(Remedy.PREEMPTION.startedAfterEvicting(1)).run();
  }

  @Test
  void aResizeWaitsForTheDiskOfItsVictim() {
    final class ForResizes extends Disks.Filtering implements RelevancePlugin {
      ForResizes(Handle handle) {
        super(handle);
      }

      @Override
      public boolean isRelevantForPodResize() {
        return true;
      }

      // A pod may grow beside one other pod, or its disk.
      @Override
      public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        long others = node.pods().stream().filter(other -> !other.uid().equals(pod.uid())).count();
        return others + departedPods(Set.of(node.name())).size() > 1 ? Status.unschedulable("the disk is shared") : Status.SUCCESS;
      }
    }
    Scenario.withNodes(node("n0").cpu("4")).strict().inThisOrderOnly().using(Disks.NAME, ForResizes::new)
        .with(Disks.of("low0", "low0", "n0"), Disks.of("low1", "low1", "n0"))
        .running(pod("low0").cpu("1").on("n0"), pod("low1").cpu("1").on("n0"), pod("grows").cpu("2").priority(9).on("n0"))
        .when("it grows", stage -> stage.changePod("grows", pod -> pod.editSpec().editFirstContainer().editResources()
            .addToRequests("cpu", new Quantity("3")).endResources().endContainer().endSpec()))
        .after(ofMinutes(10)).then(stage -> assertThat(Remedy.victims(stage)).hasSize(1)).run();
  }

  @Test
  void theDiskOfAPodOfAnotherProfileCountsAsComingFree() {
    Scenario scenario = Scenario.withNodes(node("n0"), node("n1")).strict().inThisOrderOnly()
        .with(Disks.of("low0", "low0", "n0"), Disks.of("low1", "low1", "n1"))
        .running(withDisk(pod("low0").on("n0")), withDisk(pod("low1").on("n1")))
        .when("a second profile has the plugin", stage -> {
          stage.crashScheduler().world().addProfile(DefaultProfile.builder("disks").enable(Disks.NAME, Disks.Complete::new).build());
          stage.startScheduler();
        }).when("a pod ends", stage -> stage.delete("low1")).after(ofMinutes(1))
        .arrives(withDisk(pod("urgent0").priority(9).schedulerName("disks"))).after(ofMinutes(1));
    wiped(scenario).then(Remedy.PREEMPTION.startedAfterEvicting(0)).run();
  }

  @Test
  void aPluginMayRecordTheEndOfAPodInItsOwnEventHandler() {
    PluginFactory factory = handle -> {
      Set<String> ended = new HashSet<>();
      handle.informer(ResourceKind.PODS).addHandler(ResourceEventHandler.onChange(pod -> {
        if (handle.lister(ResourceKind.PODS).get("default", pod.getMetadata().getName()) == null) {
          ended.add(pod.getMetadata().getUid());
        }
      }));
      return new Disks.Complete(handle) {
        @Override
        public List<String> unreleased(PodInfo victim) {
          return ended.contains(victim.uid()) ? super.unreleased(victim) : List.of();
        }
      };
    };
    wiped(cluster(Remedy.PREEMPTION, scenario -> scenario.using(Disks.NAME, factory)).when("a pod ends", stage -> stage.delete("low1"))
        .after(ofSeconds(10)).arrives(Remedy.PREEMPTION.winners(UnreleasedScenarioTest::withDisk)).after(ofMinutes(1)))
        .then(Remedy.PREEMPTION.startedAfterEvicting(0)).run();
  }

  /** A plugin whose disks count as wiped when a condition holds, although their ConfigMaps stay. */
  private static Scenario evictedUntil(Function<Handle, BooleanSupplier> isWiped) {
    return evicted(Remedy.PREEMPTION, scenario -> scenario.using(Disks.NAME, handle -> {
      BooleanSupplier condition = isWiped.apply(handle);
      return new Disks.Filtering(handle) {
        @Override
        public List<String> unreleased(PodInfo victim) {
          return condition.getAsBoolean() ? List.of() : super.unreleased(victim);
        }

        @Override
        public List<PodInfo> departedPods(Set<String> nodeNames) {
          return condition.getAsBoolean() ? List.of() : super.departedPods(nodeNames);
        }
      };
    })).after(ofSeconds(372));
  }

  @Test
  void aReleaseThatNoWatchShowsIsNoticedWithinThirtySeconds() {
    var isWiped = new AtomicBoolean();
    evictedUntil(handle -> isWiped::get).when("the disk is wiped", stage -> isWiped.set(true)).after(ofSeconds(30))
        .then(Remedy.PREEMPTION.startedAfterEvicting(1)).run();
  }

  static Stream<HasMetadata> receipts() {
    return Stream.of(node("receipt").obj(), pod("receipt").on("n0").obj(),
        new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName("receipt").endMetadata().build());
  }

  @ParameterizedTest
  @MethodSource("receipts")
  void aReleaseThatANewObjectShowsIsNoticedAtOnce(HasMetadata receipt) {
    evictedUntil(handle -> {
      Lister<? extends HasMetadata> objects = handle.lister(ResourceKind.of(receipt.getClass()));
      return () -> objects.list().stream().anyMatch(object -> object.getMetadata().getName().equals("receipt"));
    }).when("the receipt is created", stage -> stage.create(receipt)).after(ofSeconds(1))
        .then(Remedy.PREEMPTION.startedAfterEvicting(1)).run();
  }
}
