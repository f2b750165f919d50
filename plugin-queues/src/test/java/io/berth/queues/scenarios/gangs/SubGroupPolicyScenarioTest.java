package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.declared;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.events;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.scenario.Scenario;
import io.berth.services.internal.base.GroupWarnings;
import io.berth.testkit.PodFixture;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Volcano's PodGroups with a {@code subGroupPolicy}, as KubeRay and Volcano's own controller write it. */
class SubGroupPolicyScenarioTest {
  private static Map<String, Object> policy(String role, int size, int needed) {
    return Map.of("name", role, "subGroupSize", size, "minSubGroups", needed, "matchLabelKeys", List.of("part"),
        "labelSelector", Map.of("matchLabels", Map.of("role", role)));
  }

  private static Map<String, Object> workersWith(String field, Object value) {
    Map<String, Object> policy = new HashMap<>(policy("worker", 1, 1));
    policy.put(field, value);
    return policy;
  }

  private static Scenario group(int cpus, Map<String, Object> spec) {
    return Scenario.withNodes(nodes(cpus)).strict().inThisOrderOnly().using(VolcanoPodGroups.NAME, VolcanoPodGroups.factory())
        .with(declared(new SpecObject.VolcanoPodGroup(), "g", spec));
  }

  private static PodFixture member(String role, int part, int number) {
    return pod(role + "-" + part + "-" + number).cpu("1").annotation("scheduling.k8s.io/group-name", "g").label("role", role)
        .label("part", "" + part).annotation("volcano.sh/task-spec", role);
  }

  @Test
  void eachEntryNeedsItsOwnPodsBeforeAnyStarts() {
    group(3, Map.of("minMember", 3, "subGroupPolicy", List.of(policy("head", 1, 1), policy("worker", 1, 2))))
        .arrives(member("worker", 0, 0), member("worker", 1, 0), member("worker", 2, 0)).after(SETTLE)
        .then(stage -> assertThat(stage.pod("worker-0-0")).isHeldBecause("0 of 1 members exist in task head"))
        .arrives(member("head", 0, 0)).after(SETTLE).then(bound("head", 1)).then(bound("worker", 2)).run();
  }

  @Test
  void aPodThatNoEntrySelectsIsElastic() {
    group(2, Map.of("minMember", 1, "subGroupPolicy", List.of(policy("head", 1, 1), policy("worker", 1, 0))))
        .arrives(member("logger", 0, 0)).after(SETTLE).then(bound("logger", 0))
        .arrives(member("head", 0, 0)).after(SETTLE).then(bound("head", 1)).then(bound("logger", 1)).run();
  }

  @Test
  void anEntryRaisesTheMinimumOfItsTask() {
    group(3, Map.of("minMember", 2, "minTaskMember", Map.of("ps", 1, "worker", 1), "subGroupPolicy", List.of(policy("worker", 2, 1))))
        .arrives(member("ps", 0, 0), member("worker", 0, 0)).after(SETTLE).then(bound("ps", 0))
        .arrives(member("worker", 0, 1)).after(SETTLE).then(bound("ps", 1)).then(bound("worker", 2)).run();
  }

  static Stream<Arguments> invalidEntries() {
    return Stream.of(
        Arguments.of(workersWith("networkTopology", Map.of("mode", "hard")), "a hard networkTopology in spec.subGroupPolicy"),
        Arguments.of(workersWith("name", ""), "a name of its own"),
        Arguments.of(workersWith("name", "other"), "is not a task of spec.minTaskMember"),
        Arguments.of(workersWith("subGroupSize", -1), "subGroupSize is \"-1\""),
        Arguments.of(workersWith("labelSelector", Map.of("matchLabels", List.of(1))), "a labelSelector in spec.subGroupPolicy is invalid"));
  }

  @ParameterizedTest
  @MethodSource("invalidEntries")
  void anInvalidEntryHoldsThePodsWithItsReason(Map<String, Object> entry, String reason) {
    group(1, Map.of("minTaskMember", Map.of("worker", 1), "subGroupPolicy", List.of(entry))).arrives(member("worker", 0, 0))
        .then(stage -> assertThat(stage.pod("worker-0-0")).isHeldBecause(reason)).run();
  }

  @Test
  void aSoftTopologyOfAnEntryIsIgnoredWithAWarning() {
    group(1, Map.of("subGroupPolicy", List.of(workersWith("networkTopology", Map.of("mode", "soft"))))).arrives(member("worker", 0, 0))
        .after(SETTLE).then(bound("worker", 1))
        .then(stage -> assertThat(events(stage, "g", GroupWarnings.REASON)).singleElement().asString().contains("is ignored")).run();
  }
}
