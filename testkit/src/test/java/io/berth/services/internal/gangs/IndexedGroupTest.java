package io.berth.services.internal.gangs;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.testkit.FakeCache;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.PodFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The members that a tree needs: a launcher, and two of three workers. */
class IndexedGroupTest {
  private final PodGroupInfo tree = PodGroupInfo.builder("PodGroup", "default/job")
      .children(List.of(leaf("launcher", 1), leaf("workers", 2)), 2).build();
  private final FakeHandle handle = new FakeHandle(new FakeCache().nodes(node("n1"))).podGroups(tree);

  private static PodGroupInfo leaf(String name, int minimum) {
    return PodGroupInfo.builder("subgroup", "default/" + name).minPods(minimum).build();
  }

  private static PodFixture launcher() {
    return pod("launcher").podGroupName("launcher");
  }

  private static PodFixture worker(String name) {
    return pod(name).podGroupName("workers");
  }

  private PodGroupState groupOf(PodFixture member) {
    return requireNonNull(handle.podGroups().of(member.info()));
  }

  @Test
  void theCoreHasTheSmallestMembersOfEachSubgroup() {
    handle.pods(launcher(), worker("large").cpu("8"), worker("small").cpu("1"), worker("medium").cpu("2"));

    assertThat(groupOf(launcher()).missingCore()).extracting(PodInfo::name).containsExactlyInAnyOrder("launcher", "small", "medium");
  }

  @Test
  void theCoreIsChosenAgainOnlyIfAChangeCouldAlterIt() {
    handle.pods(launcher(), worker("w1").cpu("2"), worker("w2").cpu("2"));
    var group = (IndexedGroup) groupOf(launcher());
    Object first = group.coreIdentity();

    handle.pods(worker("w3").cpu("2"));
    assertThat(((IndexedGroup) groupOf(launcher())).coreIdentity()).as("after a spare").isSameAs(first);
    handle.objects(ResourceKind.PODS).update(worker("w1").cpu("2").phase("Pending").obj());
    assertThat(((IndexedGroup) groupOf(launcher())).coreIdentity()).as("after a new status").isSameAs(first);
    assertThat(group.missingCore()).anyMatch(pod -> pod.pod().getStatus() != null && "Pending".equals(pod.pod().getStatus().getPhase()));

    handle.pods(worker("w4").cpu("1"));
    assertThat(groupOf(launcher()).missingCore()).extracting(PodInfo::name).containsExactlyInAnyOrder("launcher", "w1", "w4");
  }

  @Test
  void thereIsNoCoreWhileASubgroupLacksPods() {
    handle.pods(worker("w1"), worker("w2"), worker("w3"));

    assertThat(groupOf(worker("w1")).missingCore()).isEmpty();
  }

  @Test
  void anElasticMemberIsPlacedAloneOnceTheTreeHasItsMinimum() {
    handle.pods(launcher().on("n1"), worker("w1").on("n1"), worker("w2").on("n1"), worker("w3"));
    PodInfo elastic = requireNonNull(handle.pod("default/w3"));

    assertThat(groupOf(worker("w3")).neededWith(elastic)).containsExactly(elastic);
    assertThat(handle.podGroups().canBePlacedAlone(elastic)).isTrue();
  }

  @Test
  void aSurplusOfWorkersDoesNotMakeUpForTheLauncher() {
    handle.pods(launcher().on("n1"), worker("w1").on("n1"), worker("w2").on("n1"), worker("w3").on("n1"));
    PodGroupState group = groupOf(launcher());

    assertThat(group.hasMinimumWithout(pod -> pod.name().equals("w1"))).isTrue();
    assertThat(group.hasMinimumWithout(pod -> pod.name().equals("launcher"))).isFalse();
  }

  @Test
  void theRunningMembersOfABrokenTreeAreStrandedUnlessOneHasSucceeded() {
    handle.pods(worker("w1").on("n1"), worker("w2").on("n1"));
    assertThat(groupOf(worker("w1")).stranded()).extracting(PodInfo::name).containsExactly("w1", "w2");

    handle.objects(ResourceKind.PODS).add(worker("w3").on("n1").restartPolicy("Never").phase("Succeeded").obj());

    assertThat(groupOf(worker("w1")).stranded()).isEmpty();
  }
}
