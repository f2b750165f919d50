package io.berth.benchmarks.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.berth.app.internal.BerthCommand;
import io.berth.app.internal.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class InputsTest {
  private final Inputs inputs;

  InputsTest(@TempDir Path folder) {
    inputs = new Inputs(folder, 1);
  }

  /** Runs the case, checks its answer, and returns the bytes allocated, which measure work whatever the load of the machine. */
  private static long run(Inputs.Case input) {
    var out = new StringWriter();
    var console = new Console(InputStream.nullInputStream(), new PrintWriter(out), new PrintWriter(Writer.nullWriter()), false, () -> 0);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    BerthCommand.execute(console, Stream.concat(Stream.of("simulate"), input.arguments().stream()).toArray(String[]::new));
    assertThat(out.toString()).contains(input.answer());
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void smallInputsGiveTheExpectedAnswers() throws IOException {
    run(inputs.dump(10, 100));
    run(inputs.place(10, 100));
    run(inputs.plainJobs(8));
    run(inputs.queuedJobs(8, 2, "../examples/config/gpu-cluster.yaml"));
    run(inputs.jobLog(20, "../examples/config/gpu-cluster.yaml"));
  }

  /** The case script-steps-quadratic: each step used to copy and search the list of all pods. */
  @Test
  void theWorkOfAScriptGrowsLinearlyWithItsSteps() throws IOException {
    run(inputs.script(50));
    long tenth = run(inputs.script(400));

    assertThat(run(inputs.script(4_000))).isLessThanOrEqualTo(11 * tenth);
  }

  /** The case many-claims-quadratic. Nodes grow with the pods, so work for each pair of them would grow a hundredfold. */
  @Test
  void theWorkOfPodsWithClaimsGrowsLinearly() throws IOException {
    run(inputs.claims(80));
    long tenth = run(inputs.claims(320));

    assertThat(run(inputs.claims(3_200))).isLessThanOrEqualTo(11 * tenth);
  }
}
