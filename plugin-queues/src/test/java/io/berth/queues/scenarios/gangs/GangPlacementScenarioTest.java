package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.kai;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiGroup;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiMembers;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.condition;
import static io.berth.scenario.internal.gangs.Gangs.domains;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.members;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.scenario.internal.gangs.Gangs.upstream;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.SchedulerPluginsPodGroups;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.scenario.Scenario;
import io.berth.testkit.AffinityKind;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The group cycle. Most cases are reduced from faults that users have reported against other gang schedulers. */
class GangPlacementScenarioTest {
  private static void oneOfTwoInterleavedGangsRuns(Scenario scenario, BiFunction<PodFixture, String, PodFixture> link) {
    for (int i = 0; i < 4; i++) {
      scenario.arrives(link.apply(pod("a-" + i).cpu("1"), "a")).arrives(link.apply(pod("b-" + i).cpu("1"), "b"));
    }
    scenario.after(SETTLE).then(bound("a", 4)).then(bound("b", 0))
        .then(stage -> assertThat(stage.pod("b-2")).isNotNominated().isPendingBecause("gang default/b needs 4 pods, but none fits"))
        .when("the first gang ends", stage -> List.of("a-0", "a-1", "a-2", "a-3").forEach(stage::delete))
        .after(Duration.ofMinutes(1)).then(bound("b", 4)).run();
  }

  private static <T extends SpecObject> T object(T empty, String name, Map<String, Object> spec) {
    empty.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName(name).build());
    empty.setSpec(spec);
    return empty;
  }

  private static Scenario volcano(int... cpus) {
    return Scenario.withNodes(nodes(cpus)).strict().using(VolcanoPodGroups.NAME, VolcanoPodGroups.factory());
  }

  @Test
  void oneOfTwoInterleavedUpstreamGangsRuns() {
    oneOfTwoInterleavedGangsRuns(upstream(nodes(1, 1, 1, 1)).with(group("a", 4), group("b", 4)), PodFixture::podGroupName);
  }

  @Test
  void oneOfTwoInterleavedKaiGangsRuns() {
    oneOfTwoInterleavedGangsRuns(kai(nodes(1, 1, 1, 1)).with(kaiGroup("a", 4), kaiGroup("b", 4)),
        (pod, group) -> pod.annotation(KaiPodGroup.ANNOTATION, group));
  }

  @Test
  void oneOfTwoInterleavedVolcanoGangsRuns() {
    Scenario scenario = volcano(1, 1, 1, 1);
    List.of("a", "b").forEach(name -> scenario.with(object(new SpecObject.VolcanoPodGroup(), name, Map.of("minMember", 4))));
    oneOfTwoInterleavedGangsRuns(scenario, (pod, group) -> pod.annotation("scheduling.k8s.io/group-name", group));
  }

  @Test
  void oneOfTwoInterleavedSchedulerPluginsGangsRuns() {
    Scenario scenario =
        Scenario.withNodes(nodes(1, 1, 1, 1)).strict().using(SchedulerPluginsPodGroups.NAME, SchedulerPluginsPodGroups.factory());
    List.of("a", "b").forEach(name -> scenario.with(object(new SpecObject.SchedulerPluginsPodGroup(), name, Map.of("minMember", 4))));
    oneOfTwoInterleavedGangsRuns(scenario, (pod, group) -> pod.label("scheduling.x-k8s.io/pod-group", group));
  }

  @Test
  void withoutASourceMembersArePlacedOneByOne() {
    Scenario.withNodes(nodes(2)).strict().with(group("g", 3)).arrives(members("g", 3)).then(bound("g", 2)).run();
  }

  @Tag("slow")
  @Test
  void aGangThatCannotFitIsTriedOnceForEachHelpfulEvent() {
    upstream(nodes(8)).with(group("g", 16)).arrives(members("g", 16)).arrives(pod("other")).after(Duration.ofMinutes(2))
        .then(stage -> assertThat(stage.pod("g-7")).hasAttempts(1))
        .when("a node joins", stage -> stage.create(node("more").cpu("4"))).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("g-7")).hasAttempts(2))
        .when("another joins", stage -> stage.create(node("enough").cpu("4"))).after(SETTLE).then(bound("g", 16))
        .then(condition("g", "True")).run();
  }

  @Test
  void aMemberFollowsALaterOneToWhichItHasAnAffinity() {
    upstream(nodes(2, 2)).with(group("g", 2)).arrives(
        pod("g-0").podGroupName("g").cpu("1").podAffinityExists("head", "kubernetes.io/hostname", AffinityKind.REQUIRED),
        pod("g-1").podGroupName("g").cpu("1").label("head", "yes"))
        .then(bound("g", 2)).then(stage -> assertThat(domains(stage, "g", "kubernetes.io/hostname")).hasSize(1)).run();
  }

  @Test
  void succeededMembersCountTowardsTheMinimum() {
    upstream(nodes(3)).with(group("g", 3)).arrives(members("g", 3))
        .when("one succeeds and one fails", stage -> stage.changePod("g-0", pod -> pod.editStatus().withPhase("Succeeded").endStatus())
            .changePod("g-1", pod -> pod.editStatus().withPhase("Failed").endStatus()))
        .arrives(pod("again").podGroupName("g").cpu("1")).then(bound("again", 1))
        .when("the ended pods and the replacement are deleted", stage -> stage.delete("g-0").delete("again")).after(Duration.ofMinutes(1))
        .arrives(pod("late").podGroupName("g").cpu("1")).then(stage -> assertThat(stage.pod("late")).isHeldBecause("2 of 3 members exist"))
        .run();
  }

  @Test
  void aGatedMemberOfTheCoreHoldsTheOthers() {
    upstream(nodes(4)).with(group("g", 3)).arrives(members("g", 3, (pod, i) -> i == 1 ? pod.schedulingGates("later") : pod)).after(SETTLE)
        .then(stage -> assertThat(stage.pod("g-0")).isHeldBecause("waiting for pod g-1"))
        .when("the gate is removed", stage -> stage.changePod("g-1", pod -> pod.editSpec().withSchedulingGates(List.of()).endSpec()))
        .after(SETTLE).then(bound("g", 3)).run();
  }

  @Test
  void aPodThatTwoSourcesClaimIsHeld() {
    kai(nodes(4)).gate(FeatureGates.GENERIC_WORKLOAD, true).with(group("g", 2), kaiGroup("g", 2))
        .arrives(kaiMembers("g", 2, (pod, i) -> pod.podGroupName("g")))
        .then(stage -> assertThat(stage.pod("g-0")).isHeldBecause("pod groups of KaiPodGroups and GenericWorkload")).run();
  }

  @Test
  void theBasicGroupOfAJobGivesWayToAGangInAnotherFormat() {
    Scenario scenario = kai(nodes(1, 1, 1, 1)).gate(FeatureGates.GENERIC_WORKLOAD, true);
    List.of("a", "b").forEach(name -> scenario.with(kaiGroup(name, 4),
        group(name, 1).edit().editSpec().withNewSchedulingPolicy().withNewBasic().endBasic().endSchedulingPolicy().endSpec().build()));
    oneOfTwoInterleavedGangsRuns(scenario, (pod, group) -> pod.annotation(KaiPodGroup.ANNOTATION, group).podGroupName(group));
  }

  @Test
  void volcanoTasksKeepTheirMinimumsAndTheTotal() {
    BiFunction<String, String, PodFixture> task =
        (name, of) -> pod(name).cpu("1").annotation("scheduling.k8s.io/group-name", "g").annotation("volcano.sh/task-spec", of);
    volcano(3).with(object(new SpecObject.VolcanoPodGroup(), "g", Map.of("minMember", 3, "minTaskMember", Map.of("ps", 1))))
        .arrives(task.apply("a-0", "worker"), task.apply("a-1", "worker"), task.apply("a-2", "worker")).after(SETTLE)
        .then(stage -> assertThat(stage.pod("a-0")).isHeldBecause("0 of 1 members exist in task ps"))
        .arrives(task.apply("ps-0", "ps")).after(SETTLE).then(bound("ps", 1)).then(bound("a", 2)).run();
  }

  @Test
  void aVolcanoGroupWithAHardNetworkTopologyStaysPending() {
    volcano(3).with(object(new SpecObject.VolcanoPodGroup(), "g", Map.of("networkTopology", Map.of("mode", "hard"))))
        .arrives(pod("p").annotation("scheduling.k8s.io/group-name", "g"))
        .then(stage -> assertThat(stage.pod("p")).isHeldBecause("spec.networkTopology is not supported")).run();
  }

  @Test
  void aBrokenGangGoesFirstAmongEquals() {
    upstream(nodes(1)).with(group("g", 2)).running(members("g", 1, (pod, i) -> pod.on("n0")))
        .arrives(pod("earlier").cpu("1")).after(SETTLE).arrives(pod("again").podGroupName("g").cpu("1")).after(SETTLE)
        .when("the drained node is back", stage -> stage.create(node("n1").cpu("1"))).after(SETTLE)
        .then(bound("again", 1)).then(bound("earlier", 0)).run();
  }

  @Test
  void aUsersSourceMakesGangsAndItsExceptionHoldsOnlyThatPod() {
    PodGroupSource byLabel = new PodGroupSource() {
      @Override
      public String name() {
        return "BySize";
      }

      @Override
      public @Nullable String groupKeyOf(PodInfo pod) {
        return pod.labels().get("size");
      }

      @Override
      public Resolution resolve(PodInfo pod) {
        PodGroupInfo group = PodGroupInfo.builder("Team", "all").minPods(Integer.parseInt(pod.labels().get("size"))).build();
        return new Resolution.Member(group, group);
      }
    };
    Scenario.withNodes(nodes(4)).allowPluginExceptions()
        .using(byLabel).arrives(pod("g-0").label("size", "2"), pod("typo").label("size", "two"))
        .then(bound("", 0)).then(stage -> assertThat(stage.pod("typo")).isHeldBecause("plugin BySize failed", "two"))
        .arrives(pod("g-1").label("size", "2")).then(bound("g", 2)).run();
  }
}
