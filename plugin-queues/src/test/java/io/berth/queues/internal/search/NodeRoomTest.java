package io.berth.queues.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.objects.internal.gpus.GpuUse;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeRoomTest {
  private final NodeRoom twoGpus = new NodeRoom(new double[] {2}, 2);

  private int placesFor(double share) {
    return twoGpus.places(new NodeRoom.Need(new double[] {share}, share, 1), 100);
  }

  @Test
  void aShareNeedsItsRoomOnOneGpu() {
    twoGpus.free(List.of(new GpuUse("a", "gpu-0", 0.5, 0, 0), new GpuUse("b", "gpu-1", 0.5, 0, 0)), -1);
    assertThat(placesFor(0.75)).isZero();
    assertThat(placesFor(0.5)).isEqualTo(2);
    twoGpus.free(List.of(new GpuUse("b", "gpu-1", 0.5, 0, 0)), 1);
    assertThat(placesFor(0.75)).isEqualTo(1);
  }

  @Test
  void usesOfUnknownGpusMayAllBeOnOne() {
    twoGpus.free(List.of(GpuUse.ofAmount("a", 0.5), GpuUse.ofAmount("b", 0.5)), -1);
    assertThat(placesFor(0.75)).isEqualTo(1);
  }

  @Test
  void seventhsAddUpToWholeGpus() {
    assertThat(placesFor(1.0 / 7)).isEqualTo(14);
  }
}
