package io.berth.resize.queues;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The core of a semi-preemptible gang whose status names none. */
@Tag("gangs")
final class GangCoresTest {
  private static final EffectiveRequests RULE = EffectiveRequests.perContainer();

  private static KaiPodGroup gang(@Nullable Integer pods, @Nullable Integer children, List<Map<String, Object>> subGroups) {
    KaiPodGroup group = KaiPodGroup.of("default", "g", "q");
    group.setSpec(new KaiPodGroup.Spec("q", "semi-preemptible", null, pods, children, subGroups, null));
    return group;
  }

  private static PodFixture member(String name) {
    return pod(name).cpu("1").annotation(KaiPodGroup.ANNOTATION, "g");
  }

  private static PodFixture member(String name, String subGroup) {
    return member(name).label("kai.scheduler/subgroup-name", subGroup);
  }

  private static Pod boundAt(int second, PodFixture fixture) {
    Pod pod = fixture.on("n").phase("Running").obj();
    pod.getStatus().setConditions(List.of(new PodConditionBuilder().withType("PodScheduled").withStatus("True")
        .withLastTransitionTime("2026-01-01T00:00:0" + second + "Z").build()));
    return pod;
  }

  private static List<String> coreIn(QueueAccounting accounting) {
    return accounting.allPods().stream().filter(pod -> !accounting.membership(pod).preemptible()).map(QueuePod::name).sorted().toList();
  }

  /** Expects the same core for many orders of the events. */
  private static void assertCore(List<HasMetadata> objects, String... names) {
    for (int seed = 0; seed < 30; seed++) {
      List<HasMetadata> events = new ArrayList<>(objects);
      events.add(KaiQueue.of("q", ""));
      Collections.shuffle(events, new Random(seed));
      var accounting = new QueueAccounting();
      events.forEach(object -> accounting.put(object, RULE));

      assertThat(coreIn(accounting)).as("seed %d", seed).containsExactly(names);
      long placed = accounting.allPods().stream().filter(pod -> pod.placed() && List.of(names).contains(pod.name())).count();
      assertThat(accounting.tree().usage("q").allocatedNonPreemptible()).isEqualTo(QueueAmounts.of(1000 * placed, 0));
    }
  }

  @Test
  void theCoreIsTheLeaderAndThePodsThatWereBoundFirst() {
    assertCore(List.of(gang(3, null, List.of()), boundAt(3, member("a")), boundAt(2, member("c")), boundAt(2, member("b")),
        boundAt(1, member("d")), boundAt(4, member("head").label("ray.io/node-type", "head")), member("pending").obj()), "b", "d", "head");
  }

  @Test
  void sizeDecidesOnlyAmongPodsThatWereBoundInOneSecond() {
    var accounting = new QueueAccounting();
    List.of(gang(2, null, List.of()), boundAt(1, member("first").cpu("8")), boundAt(2, member("a").cpu("4")),
        boundAt(2, member("b").cpu("2")), boundAt(3, member("last"))).forEach(object -> accounting.put(object, RULE));
    assertThat(coreIn(accounting)).containsExactly("b", "first");

    accounting.put(boundAt(2, member("b").cpu("6")), RULE);
    assertThat(coreIn(accounting)).containsExactly("a", "first");
  }

  @Test
  void aLeaderThatComesLateNeedsQuota() {
    assertCore(List.of(gang(1, null, List.of()), boundAt(1, member("a")), member("head").label("ray.io/node-type", "head").obj()),
        "a", "head");
  }

  @Test
  void belowTheMinimumEachPodThatStaysNeedsQuota() {
    Pod leaving = boundAt(0, member("leaving"));
    leaving.getMetadata().setDeletionTimestamp("2026-01-01T00:01:00Z");

    assertCore(List.of(gang(2, null, List.of()), leaving, boundAt(1, member("a")), member("b").obj(), member("c").obj()), "a", "b", "c");
  }

  @Test
  void aMinimumOfZeroProtectsNoPod() {
    assertCore(List.of(gang(0, null, List.of()), boundAt(1, member("a")), member("b").obj()));
  }

  @Test
  void eachNeededSubgroupHasItsOwnCore() {
    List<Map<String, Object>> subGroups = List.of(Map.of("name", "router"), Map.of("name", "replicas", "minSubGroup", 1),
        Map.of("name", "r0", "parent", "replicas", "minMember", 2), Map.of("name", "r1", "parent", "replicas", "minMember", 2));

    assertCore(List.of(gang(null, null, subGroups), boundAt(5, member("router-0", "router")), boundAt(6, member("router-1", "router")),
        boundAt(1, member("r0-0", "r0")), member("r0-1", "r0").obj(), boundAt(2, member("r1-0", "r1")), boundAt(2, member("r1-1", "r1"))),
        "r1-0", "r1-1", "router-0");
  }

  @Test
  void subgroupsThatFormACircleHaveNoCore() {
    List<Map<String, Object>> subGroups = List.of(Map.of("name", ""), Map.of("name", "x", "parent", "x"));

    assertCore(List.of(gang(null, null, subGroups), boundAt(1, member("a", "x"))));
  }

  @Test
  void theAnnotationOfALabelledOwnerIsItsMinimum() {
    List<HasMetadata> objects = new ArrayList<>(List.of(new JobBuilder().withNewMetadata().withNamespace("default").withName("j")
        .withUid("j").addToLabels(Map.of("kai.scheduler/queue", "q", "kai.scheduler/preemptibility", "semi-preemptible"))
        .addToAnnotations(KaiPodGroup.MIN_MEMBER, "2").endMetadata().build()));
    for (int i = 0; i < 4; i++) {
      Pod pod = boundAt(i, pod("p" + i).cpu("1"));
      pod.getMetadata().setOwnerReferences(
          List.of(new OwnerReferenceBuilder().withApiVersion("batch/v1").withKind("Job").withName("j").withUid("j").withController(true)
              .build()));
      objects.add(pod);
    }

    assertCore(objects, "p0", "p1");
  }

  @Test
  void theCoreFollowsAnEditedMinimumAndADeletedPod() {
    var accounting = new QueueAccounting();
    List.of(gang(1, null, List.of()), boundAt(1, member("a")), boundAt(2, member("b")), boundAt(3, member("c")))
        .forEach(object -> accounting.put(object, RULE));

    accounting.putPodGroup(gang(2, null, List.of()));
    assertThat(coreIn(accounting)).containsExactly("a", "b");

    accounting.removePod("default/a");
    assertThat(coreIn(accounting)).containsExactly("b", "c");
  }
}
