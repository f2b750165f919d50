package io.berth.services.internal.room;

import static io.berth.testkit.AffinityKind.REQUIRED;
import static io.berth.testkit.Fixtures.matching;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.testkit.PodFixture;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Room that is held on {@code n1} for a job's turn, without victims. */
class JobRoomTest {
  private final RoomBench bench = new RoomBench();
  private final HeldRoom held = bench.room.held();
  private final RoomPrecedence precedence = bench.room.precedence();
  private final PodInfo other = pod("other").info();

  private JobRoom holdWith(JobRoom.Access access) {
    return holdFor(pod("job"), access);
  }

  private JobRoom holdFor(PodFixture job, JobRoom.Access access) {
    var view = new JobHold("pod default/job", List.of(new RoomRequest.Placement(job.info(), "n1", false)), List.of(), null);
    var hold = new JobRoom(JobRoom.Reason.TURN, "Test", view, List.of(), Map.of(), new JobRoom.InQueues(List.of(), Resources.EMPTY),
        pod -> access);
    held.put(null, hold);
    return hold;
  }

  @Test
  void daemonSetsAndSystemCriticalPodsPassAHoldThatKeepsOthersOut() {
    JobRoom hold = holdWith(JobRoom.Access.CLOSED);

    assertThat(precedence.jobsOn("n1", other)).containsExactly(hold);
    assertThat(precedence.jobsOn("n2", other)).isEmpty();
    assertThat(precedence.jobsOn("n1", pod("agent").ownerReference("apps/v1", "DaemonSet", "agent").info())).isEmpty();
    assertThat(precedence.jobsOn("n1", pod("dns").priority(2_000_000_000).info())).isEmpty();
  }

  @Test
  void aPodThatHasWonRoomOnTheNodeKeepsIt() {
    bench.preempt(bench.pending(pod("other")), bench.running(pod("victim")));

    holdWith(JobRoom.Access.CLOSED);

    assertThat(precedence.jobsOn("n1", other)).isEmpty();
  }

  @Test
  void aLastResortIsClosedOnlyInTheFirstSearch() {
    JobRoom hold = holdWith(JobRoom.Access.LAST_RESORT);

    assertThat(precedence.hasLastResort(other)).isTrue();
    assertThat(precedence.withoutLastResort(() -> precedence.jobsAgainst(other))).containsExactly(hold);
    assertThat(precedence.jobsAgainst(other)).isEmpty();
  }

  @Test
  void thePodsThatWereKeptOutAreRetriedWhenTheHoldEnds() {
    JobRoom hold = holdWith(JobRoom.Access.CLOSED);
    hold.retryLater(other);

    held.end(hold, "the job has started");
    bench.pass(0);

    assertThat(precedence.jobsOn("n1", other)).isEmpty();
    assertThat(bench.handle.activated()).containsExactly(other);
  }

  @Test
  void onlyTheHoldsThatARuleLinksToAPodMayCloseDomainsToIt() {
    PodInfo web = pod("web").label("app", "web").podAntiAffinityIn("app", "zone", REQUIRED, "db").info();
    JobRoom avoided = holdFor(pod("db").label("app", "db"), JobRoom.Access.CLOSED);
    assertThat(precedence.jobsClosingDomainsTo(web)).containsExactly(avoided);

    JobRoom avoiding = holdFor(pod("a").podAntiAffinityIn("app", "zone", REQUIRED, "web"), JobRoom.Access.CLOSED);
    JobRoom avoidingAll = holdFor(pod("b").podAntiAffinityExists("app", "zone", REQUIRED), JobRoom.Access.CLOSED);
    JobRoom spread = holdFor(pod("c").spreadConstraint(1, "zone", "DoNotSchedule", matching("app", "web")), JobRoom.Access.CLOSED);
    holdFor(pod("unrelated").label("app", "mail").podAntiAffinityIn("app", "zone", REQUIRED, "mail"), JobRoom.Access.CLOSED);
    holdFor(pod("open").label("app", "db"), JobRoom.Access.OPEN);
    held.end(avoided, "the job has started");

    assertThat(precedence.jobsClosingDomainsTo(web)).containsExactly(avoiding, avoidingAll, spread);
  }
}
