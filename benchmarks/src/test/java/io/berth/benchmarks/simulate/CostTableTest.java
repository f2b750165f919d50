package io.berth.benchmarks.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class CostTableTest {
  private final CostTable table;

  CostTableTest(@TempDir Path folder) {
    table = new CostTable(new Inputs(folder, 1), "../examples/config/gpu-cluster.yaml");
  }

  static Stream<String> rows() {
    return CostTable.ROWS.stream().map(CostTable.Row::name);
  }

  private Work prepare(String name, int nodes) throws IOException, InterruptedException {
    return table.prepare(CostTable.ROWS.stream().filter(row -> row.name().equals(name)).findFirst().orElseThrow(), nodes);
  }

  @ParameterizedTest
  @MethodSource("rows")
  void eachRowGetsItsExpectedAnswer(String row) throws IOException, InterruptedException {
    try (Work work = prepare(row, 20)) {
      assertThatCode(work::run).doesNotThrowAnyException();
    }
  }

  /** Allocated bytes measure work whatever the load of the machine. */
  private long bytesOf(String row, int nodes) throws IOException, InterruptedException {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (Work work = prepare(row, nodes)) {
      long before = threads.getCurrentThreadAllocatedBytes();
      work.run();
      return threads.getCurrentThreadAllocatedBytes() - before;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"nodes-needed", "drain"})
  void theWorkOfAQuestionGrowsLinearly(String row) throws IOException, InterruptedException {
    bytesOf(row, 20);
    long tenth = bytesOf(row, 30);

    assertThat(bytesOf(row, 300)).isLessThanOrEqualTo(12 * tenth);
  }
}
