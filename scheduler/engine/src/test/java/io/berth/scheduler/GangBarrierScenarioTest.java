package io.berth.scheduler;

import static io.berth.scheduler.GangCluster.gang;
import static io.berth.scheduler.GangCluster.member;
import static io.berth.scheduler.GangCluster.members;
import static io.berth.scheduler.fake.Plugins.now;
import static io.berth.scheduler.fake.Plugins.permit;
import static io.berth.scheduler.fake.Plugins.preBind;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.PermitDecision;
import io.berth.framework.Plugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The barrier before Bind. Four nodes have one CPU each, and the gang needs three of them. */
@Tag("gangs")
class GangBarrierScenarioTest {
  private final CompletableFuture<Status> slowPreBind = new CompletableFuture<>();

  /** Returns a cluster in which the member {@code g-1} is in PreBind, and the others have passed it. */
  private GangCluster waitingForOneOf(int members) {
    Plugin slow = preBind("SlowMember", PreFlightDecision.runInParallel(), this::answerPreBind);
    GangCluster cluster = new GangCluster(slow).nodesWithCpus(1, 1, 1, 1).add(gang("g", 3)).add(members("g", members));
    assertThat(cluster.nodesOf("g")).isEmpty();
    return cluster;
  }

  private CompletionStage<Status> answerPreBind(PodInfo pod, Cancellation cancellation) {
    if (!pod.name().equals("g-1")) {
      return now(Status.SUCCESS);
    }
    CompletableFuture<Status> result = slowPreBind.copy();
    cancellation.onCancel(() -> result.complete(Status.error("cancelled")));
    return result;
  }

  @Test
  void noMemberBindsBeforeTheWholeCoreHasPassedPreBind() {
    GangCluster cluster = waitingForOneOf(3);
    assertThat(cluster.whyWaits("g-0")).contains("waiting for the other members of its gang");
    assertThat(cluster.add(member("g", 3).obj()).nodesOf("g")).as("after an elastic member has arrived").isEmpty();

    slowPreBind.complete(Status.SUCCESS);

    assertThat(cluster.settle().nodesOf("g")).hasSize(4);
    assertThat(cluster.conditionsOf("g")).containsExactly("PodGroupInitiallyScheduled=True");
  }

  @Test
  void membersThatWaitAtTheBarrierAreNominatedLikeTheSlowOne() {
    GangCluster cluster = waitingForOneOf(3);

    assertThat(List.of("g-0", "g-1", "g-2")).map(name -> cluster.harness.cluster.pod(name).getStatus().getNominatedNodeName())
        .doesNotContainNull().doesNotHaveDuplicates();
  }

  @Test
  void aGangWithQuickPreBindsIsBoundWithoutNominations() {
    slowPreBind.complete(Status.SUCCESS);
    Plugin quick = preBind("Quick", PreFlightDecision.runInParallel(), this::answerPreBind);

    GangCluster cluster = new GangCluster(quick).nodesWithCpus(1, 1, 1, 1).add(gang("g", 3)).add(members("g", 3));

    assertThat(cluster.nodesOf("g")).hasSize(3);
    assertThat(cluster.harness.cluster.patches()).allMatch(patch -> patch.nominatedNodeName() == null);
  }

  @Test
  void aFailedPreBindUnreservesAllMembers() {
    GangCluster cluster = waitingForOneOf(4);

    slowPreBind.complete(Status.error("no disk"));
    cluster.harness.run();

    assertThat(cluster.podsWithRoom()).isZero();
    assertThat(cluster.conditionsOf("g")).containsExactly("PodGroupInitiallyScheduled=False");
    assertThat(cluster.harness.cluster.pod("g-0").getStatus().getNominatedNodeName()).isNull();
    assertThat(cluster.settle().nodesOf("g")).isEmpty();
  }

  @Test
  void aMemberThatIsDeletedAtTheBarrierUnreservesTheOthers() {
    GangCluster cluster = waitingForOneOf(3);

    assertThat(cluster.delete("g-0").podsWithRoom()).isZero();
    slowPreBind.complete(Status.SUCCESS);

    assertThat(cluster.settle().nodesOf("g")).isEmpty();
    assertThat(cluster.add(member("g", 3).obj()).nodesOf("g")).hasSize(3);
  }

  @Test
  void anElasticMemberThatIsDeletedAtTheBarrierStopsNoOther() {
    GangCluster cluster = waitingForOneOf(4);

    assertThat(cluster.delete("g-3").podsWithRoom()).isEqualTo(3);
    slowPreBind.complete(Status.SUCCESS);
    cluster.harness.run();

    assertThat(cluster.nodesOf("g")).hasSize(3);
  }

  @Test
  void aMinimumThatGrowsBeforeBindIsObserved() {
    GangCluster cluster = waitingForOneOf(3).add(gang("g", 4));

    slowPreBind.complete(Status.SUCCESS);

    assertThat(cluster.settle().nodesOf("g")).isEmpty();
    assertThat(cluster.podsWithRoom()).isZero();
  }

  @Test
  void aPreBindThatNeverEndsGivesTheRoomBackAfterFifteenMinutes() {
    GangCluster cluster = waitingForOneOf(3); // 15 s have passed

    cluster.harness.advance(Duration.ofMinutes(14).plusSeconds(44));
    assertThat(cluster.podsWithRoom()).isEqualTo(3);
    cluster.harness.advance(Duration.ofSeconds(1));

    assertThat(cluster.podsWithRoom()).isZero();
  }

  @Test
  void aMemberThatPermitRejectsStopsAll() {
    Plugin refusal = permit("Refusal",
        pod -> pod.name().equals("g-1") ? new PermitDecision.Reject(Status.unschedulable("not approved")) : new PermitDecision.Allow());

    GangCluster cluster = new GangCluster(refusal).nodesWithCpus(3).add(gang("g", 3)).add(members("g", 3));

    assertThat(cluster.podsWithRoom()).isZero();
    assertThat(cluster.harness.cluster.conditionMessage("g-2")).contains("gang default/g is not bound, because of pod g-1", "not approved");
  }
}
