package io.berth.opsche.enforce.internal;

import static io.berth.opsche.FakeCluster.replica;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.FakeCluster;
import io.berth.opsche.enforce.PlanState;
import io.berth.services.internal.SchedulerServices;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The pods of a plan that have the first claim on a custom plugin's quota. The plan moves {@code moved} and places {@code planned}. */
class PlannedOrderTest {
  private static final String REPLACEMENT = "moved (replacement) on n2";
  private static final String PLANNED = "planned on n1";

  private final PodFixture moved = replica("moved", 1).priority(5).on("n1");
  private final PodFixture planned = replica("planned", 1).priority(5);
  private final FakeCluster cluster = new FakeCluster().nodes(1, 1).put(moved, planned);
  private final FakeHandle handle = cluster.handle.pods(moved, planned);
  private final Slots slots = new Slots(handle, SchedulerServices.of(handle).queueRules, SchedulerServices.of(handle).room,
      cluster.plan("moved>n2", "planned>n1"), new NoTasks());

  private static final class NoTasks implements RunControl {
    @Override
    public void execute(Runnable task) {
      throw new AssertionError("a task was posted");
    }

    @Override
    public void after(Duration delay, Runnable task) {
      throw new AssertionError("a timer was set");
    }

    @Override
    public void end(PlanState outcome, String reason) {
      throw new AssertionError("the run has ended: " + reason);
    }
  }

  private List<String> aheadOf(PodFixture pod) {
    return slots.aheadOf(pod.info(), counted -> true).stream().map(ahead -> ahead.name() + " on " + ahead.nodeName()).toList();
  }

  @Test
  void allPodsOfThePlanGoBeforeAnotherPodUnlessThatHasAHigherPriority() {
    assertThat(aheadOf(pod("other").priority(5))).containsExactly(REPLACEMENT, PLANNED);
    assertThat(aheadOf(pod("other").priority(6))).isEmpty();
  }

  @Test
  void onlyAReplacementGoesBeforeAPlannedPod() {
    assertThat(aheadOf(planned)).containsExactly(REPLACEMENT);
  }

  @Test
  void aPlannedPodThatIsReservedNeedsNoFurtherQuota() {
    slots.setReserved(planned.info(), true);

    assertThat(aheadOf(pod("other"))).containsExactly(REPLACEMENT);
  }

  @Test
  void aPlannedPodThatIsDeletedNeedsNoQuota() {
    cluster.handle.objects(ResourceKind.PODS).delete(planned.obj());

    assertThat(aheadOf(pod("other"))).containsExactly(REPLACEMENT);
  }

  @Test
  void aVictimsQuotaIsStillToComeFreeUntilItIsGone() {
    assertThat(slots.remainingVictims()).extracting(PodInfo::name).containsExactly("moved");

    cluster.handle.objects(ResourceKind.PODS).delete(moved.obj());

    assertThat(slots.remainingVictims()).isEmpty();
  }
}
