package io.berth.testkit;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Usage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FakeServicesTest {
  private final FakeHandle handle = new FakeHandle(new FakeCache().nodes(node("n1"), node("n2")));
  private final Usage<String> byNode = handle.usage(PodInfo::nodeName);

  private record OnePodPerNode(String name) implements FilterPlugin {
    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return node.pods().isEmpty() ? Status.SUCCESS : Status.unschedulable("occupied");
    }
  }

  @Test
  void usageFollowsAReservationAndItsEnd() {
    handle.objects(ResourceKind.PODS).add(pod("p").obj());
    handle.cache().pods(pod("p").on("n1"));
    assertThat(byNode.keys()).containsExactly("n1");
    handle.cache().remove(pod("p").on("n1").info());
    assertThat(byNode.pendingPods("")).isOne();
    handle.objects(ResourceKind.PODS).delete(pod("p").obj());
    assertThat(byNode.keys()).isEmpty();
  }

  @Test
  void aTrialMovesAPodAndIsRolledBack() {
    PodInfo moved = pod("p").on("n1").info();
    handle.running(new OnePodPerNode("One")).cache().put(moved);

    Map<String, Status> fits = handle.planning().trial(trial -> {
      trial.remove(moved);
      trial.place(moved, "n2");
      return trial.fits(pod("other").info(), List.of("n1", "n2"));
    });

    assertThat(fits.values()).map(Status::isSuccess).containsExactly(true, false);
    assertThat(byNode.keys()).containsExactly("n1");
  }

  @Test
  void pluginMetricsAreRecordedBySeries() {
    handle.metrics().histogram("wait", "Waits.", new double[] {1}, "team").observe(3, "a");
    assertThat(handle.recordedMetrics().value("wait_sum", "a")).isEqualTo(3);
    assertThat(handle.recordedMetrics().value("wait_sum", "b")).isNaN();
  }
}
