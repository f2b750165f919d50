package io.berth.benchmarks;

import com.sun.management.ThreadMXBean;
import java.io.File;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Constructor;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures what an ending pod costs in a {@link PacedBacklog}, and prints one JSON line a contender. The contenders take turns after a few
 * endings, so that the machine's load concerns them alike.
 */
final class PacedBenchmark {
  private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
  private static final String CONFIGURATION = "examples/config/gpu-cluster.yaml";
  private static final int SLICE = 5;

  private PacedBenchmark() {}

  /** One scheduler with its backlog, and what its counted endings have cost. */
  private static final class Lane {
    final String name;
    final IntConsumer backlog;
    long nanos;
    long bytes;

    Lane(String name, IntConsumer backlog) {
      this.name = name;
      this.backlog = backlog;
    }

    void play(int from, int to) {
      nanos -= THREADS.getCurrentThreadCpuTime();
      bytes -= THREADS.getCurrentThreadAllocatedBytes();
      for (int ending = from; ending < to; ending++) {
        backlog.accept(ending);
      }
      nanos += THREADS.getCurrentThreadCpuTime();
      bytes += THREADS.getCurrentThreadAllocatedBytes();
    }
  }

  public static void main(String[] args) throws ReflectiveOperationException, MalformedURLException {
    try {
      run(args, System.out);
    } catch (IllegalArgumentException wrong) {
      System.err.println("benchmarks/run paced: " + wrong.getMessage());
      System.exit(2);
    }
  }

  /** The options {@code other-root} and {@code other-libraries} name another commit's folder and class path. */
  static void run(String[] args, PrintStream out) throws ReflectiveOperationException, MalformedURLException {
    Options options = Options.parse(args, List.of("nodes", "pods", "warmups", "other-root", "other-libraries"));
    int nodes = options.positive("nodes", 200);
    int counted = options.positive("pods", 100);
    int warmups = options.number("warmups", 50);
    int endings = warmups + counted;
    Path configuration = Path.of(System.getProperty("berth.root", ".."), CONFIGURATION);
    List<Lane> lanes = new ArrayList<>();
    lanes.add(new Lane("paced", new PacedBacklog(configuration, nodes, Backlog.JOB_SIZE, endings)));
    lanes.add(new Lane("paced, twice the waiting pods", new PacedBacklog(configuration, nodes, 2 * Backlog.JOB_SIZE, endings)));
    if (options.values().containsKey("other-root")) {
      lanes.add(new Lane("paced, the other commit", ofOtherCommit(options, nodes, endings)));
    }
    lanes.forEach(lane -> IntStream.range(0, warmups).forEach(lane.backlog));
    List<Lane> order = new ArrayList<>(lanes);
    for (int from = warmups; from < endings; from += SLICE) {
      for (Lane lane : order) {
        lane.play(from, Math.min(from + SLICE, endings));
      }
      Collections.reverse(order);
    }
    lanes.forEach(lane -> out.println(new JsonMapper().writeValueAsString(line(lane, lanes.get(0), counted))));
  }

  private static IntConsumer ofOtherCommit(Options options, int nodes, int endings)
      throws ReflectiveOperationException, MalformedURLException {
    List<URL> urls = new ArrayList<>(List.of(PacedBacklog.class.getProtectionDomain().getCodeSource().getLocation()));
    for (String entry : options.required("other-libraries").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    Constructor<?> constructor = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())
        .loadClass(PacedBacklog.class.getName()).getDeclaredConstructor(Path.class, int.class, int.class, int.class);
    constructor.setAccessible(true);
    return (IntConsumer) constructor.newInstance(Path.of(options.required("other-root"), CONFIGURATION), nodes, Backlog.JOB_SIZE, endings);
  }

  private static Map<String, Object> line(Lane lane, Lane first, int endings) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("workload", lane.name);
    line.put("pods", endings);
    line.put("cpuMicrosPerPod", lane.nanos / 1000 / endings);
    line.put("kibPerPod", lane.bytes / 1024 / endings);
    line.put("cpuRatio", Match.round((double) lane.nanos / first.nanos));
    line.put("kibRatio", Match.round((double) lane.bytes / first.bytes));
    return line;
  }
}
