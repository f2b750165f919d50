package io.berth.resize.queues;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.state.StateFormat;
import io.berth.objects.internal.state.StatePart;
import io.berth.objects.internal.state.StatePart.Rank;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        .withLastTransitionTime(Instant.parse("2026-01-01T00:00:00Z").plusSeconds(second).toString()).build()));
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

  private static KaiQueue department(int cpus) {
    return KaiQueue.of("top", "").withQuota("cpu", 1000 * cpus);
  }

  /** Returns an accounting with a gang that needs two pods, in a queue whose department has this quota. */
  private static QueueAccounting under(int cpus, HasMetadata... objects) {
    var accounting = new QueueAccounting();
    List.of(department(cpus), KaiQueue.of("q", "top"), gang(2, null, List.of())).forEach(object -> accounting.put(object, RULE));
    List.of(objects).forEach(object -> accounting.put(object, RULE));
    return accounting;
  }

  private static HasMetadata[] twoSmallAndALargeBorrower() {
    return new HasMetadata[] {boundAt(1, member("a")), boundAt(1, member("b")), boundAt(2, member("large").cpu("6"))};
  }

  @Test
  void aLargerBorrowerJoinsOnlyWhenTheQuotaCoversIt() {
    QueueAccounting accounting = under(6, twoSmallAndALargeBorrower());

    accounting.removePod("default/a");
    assertThat(coreIn(accounting)).containsExactly("b");

    accounting.putQueue(department(7));
    assertThat(coreIn(accounting)).containsExactly("b", "large");

    accounting.putQueue(department(1));
    accounting.put(member("c").obj(), RULE);
    assertThat(coreIn(accounting)).as("a lowered quota demotes no pod").containsExactly("b", "large");
  }

  @Test
  void replacementsStayTheCoreBesideAnOlderBorrower() {
    QueueAccounting accounting = under(6, twoSmallAndALargeBorrower());
    List.of("default/a", "default/b").forEach(accounting::removePod);
    List.of(member("c").obj(), member("d").obj()).forEach(pod -> accounting.put(pod, RULE));
    accounting.putQueue(department(8));
    assertThat(coreIn(accounting)).containsExactly("c", "d");

    List.of(boundAt(3, member("c")), boundAt(3, member("d"))).forEach(pod -> accounting.put(pod, RULE));
    assertThat(coreIn(accounting)).containsExactly("c", "d");
  }

  @Test
  void aBorrowerThatIsNoLargerThanTheDepartedMemberNeedsNoQuota() {
    QueueAccounting accounting = under(0, boundAt(1, member("a")), boundAt(1, member("b").cpu("3")), boundAt(2, member("large").cpu("6")),
        boundAt(3, member("medium").cpu("2")));

    accounting.removePod("default/b");

    assertThat(coreIn(accounting)).containsExactly("a", "medium");
  }

  /** A scheduler sees both deletions before it settles the cores. */
  @Test
  void aBorrowerDoesNotTakeThePlacesOfTwoMembersThatLeaveTogether() {
    QueueAccounting accounting = under(4);
    accounting.cores.settleOnRequest(() -> {});
    List.of(boundAt(1, member("a").cpu("2")), boundAt(1, member("b").cpu("2")), boundAt(2, member("large").cpu("3")))
        .forEach(pod -> accounting.put(pod, RULE));
    accounting.cores.settle((_, _) -> QueueUsage.ZERO);

    List.of("default/a", "default/b").forEach(accounting::removePod);
    accounting.cores.settle((_, _) -> QueueUsage.ZERO);

    assertThat(coreIn(accounting)).isEmpty();
    assertThat(new CapacityCheck(accounting).blockOf(QueuePod.of(member("c").cpu("2").obj(), RULE))).isNull();
  }

  @Test
  void aBorrowerTakesNoQuotaFromTheCoreOfAnotherGangNorFromItsMissingMember() {
    QueueAccounting accounting = under(10, twoSmallAndALargeBorrower());
    accounting.putPodGroup(KaiPodGroup.of("default", "other", "q").withMinMember(2).withPreemptibility("semi-preemptible"));
    List.of("x", "y").forEach(name -> accounting.put(boundAt(3, pod(name).cpu("3").annotation(KaiPodGroup.ANNOTATION, "other")), RULE));

    accounting.removePod("default/a");
    assertThat(coreIn(accounting)).containsExactly("b", "x", "y");

    accounting.removePod("default/x");
    assertThat(coreIn(accounting)).containsExactly("b", "y");

    accounting.removePod("default/y");
    assertThat(coreIn(accounting)).containsExactly("b", "large");
  }

  @Test
  void aRaisedMinimumTakesInNoLargerBorrowerBeyondTheQuota() {
    QueueAccounting accounting = under(3, twoSmallAndALargeBorrower());
    accounting.put(boundAt(1, member("a")), RULE);

    accounting.putPodGroup(gang(3, null, List.of()));

    assertThat(coreIn(accounting)).containsExactly("a", "b");
  }

  private static HasMetadata[] fourEqualPods() {
    return new HasMetadata[] {boundAt(1, member("a")), boundAt(2, member("b")), boundAt(3, member("c")), boundAt(4, member("d"))};
  }

  @Test
  void aRaisedMinimumTakesInEqualBorrowersOnlyWhenTheQuotaCoversThem() {
    QueueAccounting accounting = under(3, fourEqualPods());

    accounting.putPodGroup(gang(4, null, List.of()));
    assertThat(coreIn(accounting)).containsExactly("a", "b");

    accounting.putQueue(department(4));
    assertThat(coreIn(accounting)).containsExactly("a", "b", "c", "d");

    accounting.putPodGroup(gang(1, null, List.of()));
    assertThat(coreIn(accounting)).containsExactly("a");

    accounting.putQueue(department(1));
    accounting.putPodGroup(gang(2, null, List.of()));
    assertThat(coreIn(accounting)).as("the lowered minimum has given up its quota").containsExactly("a");
  }

  @ParameterizedTest
  @CsvSource({"3, a b c", "6, a b c d pending"})
  void withEnoughQuotaARaisedMinimumTakesInBorrowersBesideAPendingPod(int minimum, String core) {
    QueueAccounting accounting = under(6, fourEqualPods());
    accounting.put(member("pending").obj(), RULE);

    accounting.putPodGroup(gang(minimum, null, List.of()));

    assertThat(coreIn(accounting)).containsExactly(core.split(" "));
  }

  @Test
  void aBorrowerThatIsBeingBoundDuringARaiseNeedsQuota() {
    QueueAccounting accounting = under(2, boundAt(1, member("a")), boundAt(1, member("b")), member("c").obj());
    accounting.put(boundAt(1, member("a")), RULE);
    accounting.putPod(QueuePod.of(member("c").obj(), RULE).withNode("n"));

    accounting.putPodGroup(gang(3, null, List.of()));
    accounting.put(boundAt(2, member("c")), RULE);

    assertThat(coreIn(accounting)).containsExactly("a", "b");
  }

  @Test
  void theOldestBorrowerIsNextAgainAfterARefusedRaiseIsUndone() {
    QueueAccounting accounting = under(2, fourEqualPods());
    List.of(gang(3, null, List.of()), gang(2, null, List.of()), boundAt(5, member("e"))).forEach(object -> accounting.put(object, RULE));

    accounting.removePod("default/a");

    assertThat(coreIn(accounting)).containsExactly("b", "c");
  }

  @Test
  void aRaisedMinimumOfASubgroupNeedsQuota() {
    QueueAccounting accounting =
        under(1, gang(null, null, List.of(Map.of("name", "w"))), boundAt(1, member("a", "w")), boundAt(2, member("b", "w")));

    accounting.putPodGroup(gang(null, null, List.of(Map.of("name", "w", "minMember", 2))));

    assertThat(coreIn(accounting)).containsExactly("a");
  }

  /** Members are bound whenever the quota lets them, and end at random. */
  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void noHistoryTakesTheCoreBeyondTheQuotaAndEqualPodsJoinOldestFirst(int largest) {
    for (int seed = 0; seed < 100; seed++) {
      var random = new Random(seed);
      int quota = 2 + random.nextInt(2 * largest);
      QueueAccounting accounting = under(quota);
      List<String> running = new ArrayList<>();
      for (int step = 10; step < 60; step++) {
        PodFixture next = member("p" + step).cpu("" + (1 + random.nextInt(largest)));
        if (!running.isEmpty() && random.nextBoolean()) {
          accounting.removePod("default/" + running.remove(random.nextInt(running.size())));
        } else if (new CapacityCheck(accounting).blockOf(QueuePod.of(next.obj(), RULE)) == null) {
          accounting.put(next.obj(), RULE);
          accounting.put(boundAt(10 * step, next), RULE);
          running.add("p" + step);
        }

        assertThat(accounting.tree().usage("q").allocatedNonPreemptible().get(QueueResource.CPU).intValue()).as("seed %d", seed)
            .isLessThanOrEqualTo(1000 * quota);
        if (largest == 1) {
          assertThat(coreIn(accounting)).as("seed %d", seed).isEqualTo(running.stream().limit(2).toList());
        }
      }
    }
  }

  /** Returns the core at a first sight, which must not depend on the order of the pods. */
  private static List<String> coreAtFirstSight(int cpus, HasMetadata... pods) {
    List<String> core = coreIn(under(cpus, pods));
    assertThat(coreIn(under(cpus, List.of(pods).reversed().toArray(HasMetadata[]::new)))).isEqualTo(core);
    return core;
  }

  @Test
  void atFirstSightOnlyALikelyBorrowerNeedsQuota() {
    Pod large = boundAt(60, member("large").cpu("6"));

    assertThat(coreAtFirstSight(2, boundAt(0, member("a")), large)).containsExactly("a");
    assertThat(coreAtFirstSight(7, boundAt(0, member("a")), large)).containsExactly("a", "large");
    assertThat(coreAtFirstSight(2, large, boundAt(900, member("a")), boundAt(900, member("b")))).containsExactly("a", "b");
    assertThat(coreAtFirstSight(0, large, boundAt(59, member("a")))).containsExactly("a", "large");
    assertThat(coreAtFirstSight(0, large, boundAt(60, member("twin").cpu("6")), boundAt(900, member("a")), boundAt(900, member("b"))))
        .containsExactly("large", "twin");
    assertThat(coreAtFirstSight(0, large, boundAt(0, member("head").label("ray.io/node-type", "head")))).containsExactly("head", "large");
  }

  @Test
  void aWebhookFollowsTheDecisionsOfTheScheduler() {
    Pod large = boundAt(60, member("large").cpu("6"));
    QueueAccounting accounting = under(7, boundAt(0, member("a")), large);

    follow(accounting, large, false);
    assertThat(coreIn(accounting)).containsExactly("a");

    accounting.putQueue(department(2));
    follow(accounting, large, true);
    assertThat(coreIn(accounting)).containsExactly("a", "large");
  }

  private static void follow(QueueAccounting accounting, Pod pod, boolean inCore) {
    List<Object> decisions = List.of(Map.of("pod", QueuePod.of(pod, RULE).uid(), "inCore", inCore));
    byte[] state = StateFormat.write(List.of(StatePart.of("gangCores", Object.class, Rank.ROOM).with(decisions)), _ -> {});
    OwnerWatches.jobsStoredIn(new ConfigMapBuilder().addToBinaryData(StateFormat.KEY, Base64.getEncoder().encodeToString(state)).build())
        .accept(accounting);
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

  private static HasMetadata jobWithMinimum(int pods) {
    return new JobBuilder().withNewMetadata().withNamespace("default").withName("j").withUid("j")
        .addToLabels(Map.of("kai.scheduler/queue", "q", "kai.scheduler/preemptibility", "semi-preemptible"))
        .addToAnnotations(KaiPodGroup.MIN_MEMBER, "" + pods).endMetadata().build();
  }

  @Test
  void theAnnotationOfALabelledOwnerIsItsMinimumAndRisesOnlyWithinTheQuota() {
    List<HasMetadata> objects = new ArrayList<>(List.of(jobWithMinimum(2)));
    for (int i = 0; i < 4; i++) {
      Pod pod = boundAt(i, pod("p" + i).cpu("1"));
      pod.getMetadata().setOwnerReferences(
          List.of(new OwnerReferenceBuilder().withApiVersion("batch/v1").withKind("Job").withName("j").withUid("j").withController(true)
              .build()));
      objects.add(pod);
    }

    assertCore(objects, "p0", "p1");

    QueueAccounting accounting = under(3, objects.toArray(HasMetadata[]::new));
    List.of(jobWithMinimum(3), jobWithMinimum(4)).forEach(job -> accounting.put(job, RULE));
    assertThat(coreIn(accounting)).containsExactly("p0", "p1", "p2");
  }

  @Test
  void theCoreFollowsAnEditedMinimumAndADeletedPod() {
    QueueAccounting accounting =
        under(2, gang(1, null, List.of()), boundAt(1, member("a")), boundAt(2, member("b")), boundAt(3, member("c")));

    accounting.putPodGroup(gang(2, null, List.of()));
    assertThat(coreIn(accounting)).containsExactly("a", "b");

    accounting.removePod("default/a");
    assertThat(coreIn(accounting)).containsExactly("b", "c");
  }
}
