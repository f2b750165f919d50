package io.berth.resize.queues;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.NodeInfo;
import io.berth.testkit.PodFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** KAI's fractions of GPUs on a node with two GPUs. */
@Tag("devices")
class SharedGpusTest {
  private static PodFixture fraction(String name, String share) {
    return pod(name).annotation("gpu-fraction", share);
  }

  private static boolean fitsBeside(PodFixture pod, PodFixture... running) {
    NodeInfo node = node("n1").resource("nvidia.com/gpu", "2").info();
    for (PodFixture other : running) {
      node = node.withPod(other.on("n1").info());
    }
    return new SharedGpus(new QueueAccounting()).fits(pod.info(), node);
  }

  @ParameterizedTest
  @CsvSource({"0.4, true", "0.5, false"})
  void aFractionMustFitIntoTheRestOfOneGpu(String share, boolean fits) {
    assertThat(fitsBeside(fraction("new", share), fraction("a", "0.6"), fraction("b", "0.6"))).isEqualTo(fits);
  }

  @Test
  void aWholeGpuIsLeftOnlyIfTheFractionsCanShareTheOther() {
    PodFixture whole = pod("whole").res("nvidia.com/gpu", "1");

    assertThat(fitsBeside(whole, fraction("a", "0.5"), fraction("b", "0.5"))).isTrue();
    assertThat(fitsBeside(whole, fraction("a", "0.5").label("runai-gpu-group", "0"), fraction("b", "0.5").label("runai-gpu-group", "1")))
        .as("after KAI has assigned them to two GPUs").isFalse();
  }
}
