package io.berth.simulator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.time.Duration;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BusyLoopCheckTest {
  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.on(time);
  private final BusyLoopCheck check = new BusyLoopCheck(time, cluster);

  private boolean findsLoop(IntConsumer task) {
    return IntStream.range(0, 10_000).anyMatch(i -> {
      task.accept(i);
      return check.countTask();
    });
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1, true", "100, false"})
  void tasksThatRepeatAtOnceOrAfterATinyDelayAreALoopAndAPollIsNot(int millis, boolean isLoop) {
    assertThat(findsLoop(i -> time.advance(Duration.ofMillis(millis)))).isEqualTo(isLoop);
  }

  @Test
  void tasksThatChangeTheClusterAreNoLoop() {
    assertThat(findsLoop(i -> {
      if (i % 1_000 == 0) {
        cluster.create(new NodeBuilder().withNewMetadata().withName("n" + i).endMetadata().build());
      }
    })).isFalse();
  }
}
