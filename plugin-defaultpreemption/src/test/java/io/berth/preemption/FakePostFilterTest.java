package io.berth.preemption;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeHandle;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Preemption with the helpers that a user's test of a PostFilter plugin has. */
class FakePostFilterTest {
  private final FakeHandle handle = new FakeHandle();

  /** Allows one pod on a node. It does not name itself as its own PreFilter extensions. */
  private static final class OnePod implements PreFilterPlugin, PreFilterExtensions, FilterPlugin {
    private int removed;

    @Override
    public String name() {
      return "OnePod";
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      return PreFilterDecision.ALL_NODES;
    }

    @Override
    public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
      removed--;
      return Status.SUCCESS;
    }

    @Override
    public Status removePod(CycleState state, PodInfo pod, PodInfo gone, NodeInfo node) {
      removed++;
      return Status.SUCCESS;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return removed > 0 ? Status.SUCCESS : Status.unschedulable("taken");
    }
  }

  private PostFilterPlugin preemption() {
    handle.cache().nodes(node("n1"));
    handle.pods(pod("low").on("n1"), pod("high").priority(9));
    return (PostFilterPlugin) DefaultPreemption.withDefaults().factory().create(handle);
  }

  @Test
  void aPreemptorIsNominatedAndItsVictimDeleted() {
    PostFilterPlugin plugin = preemption();
    handle.running(new OnePod());

    PostFilterResult result = handle.postFilter(plugin, "default/high").join();

    assertThat(result.nominating().nominatedNodeName()).isEqualTo("n1");
    assertThat(handle.nominator().nominatedPodsForNode("n1")).extracting(PodInfo::name).containsExactly("high");
    assertThat(handle.recordedWrites().requests()).anyMatch(request -> request.startsWith("delete") && request.contains("low"));
  }

  @Test
  void aPodThatIsMissingOrFitsIsAMistakeOfTheTest() {
    PostFilterPlugin plugin = preemption();

    assertThatIllegalArgumentException().isThrownBy(() -> handle.postFilter(plugin, "default/low").join())
        .withMessageStartingWith("there is no pending pod default/low");
    assertThatIllegalArgumentException().isThrownBy(() -> handle.postFilter(plugin, "default/high").join())
        .withMessageStartingWith("pod default/high fits node n1");
  }

  @Test
  void aHandleFailsForAPeriodicTaskThatThrowsUnlessThatIsAllowed() {
    var runs = new AtomicInteger();
    handle.every(Duration.ofSeconds(1), () -> {
      throw new IllegalStateException("boom " + runs.incrementAndGet());
    });

    assertThatIllegalStateException().isThrownBy(() -> handle.time().advance(Duration.ofSeconds(1))).withMessageContaining("boom");
    handle.allowPluginExceptions().time().advance(Duration.ofSeconds(2));
    assertThat(runs).hasValue(3);
  }
}
