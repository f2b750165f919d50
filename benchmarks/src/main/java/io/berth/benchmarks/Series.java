package io.berth.benchmarks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The runs of one contender, in their order. */
final class Series {
  private final Contender contender;
  private final int nodes;
  private final Input input;
  private final List<RunResult> measured = new ArrayList<>();
  private @Nullable RunResult first;
  private int warmups;

  Series(Contender contender, int nodes, int pods) {
    this.contender = contender;
    this.nodes = nodes;
    this.input = contender.workload().input(nodes, pods);
  }

  Contender contender() {
    return contender;
  }

  Input input() {
    return input;
  }

  int pods() {
    return input.goal();
  }

  /** One more run; those of the warm-up do not count. */
  void add(RunResult result, boolean counts) {
    first = first == null ? result : first;
    if (counts) {
      measured.add(result);
    } else {
      warmups++;
    }
  }

  /** What is printed: the run in the middle by its speed, and how all compare with those of another series, one by one. */
  Map<String, Object> line(Series baseline) {
    RunResult run = middle();
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("workload", contender.toString());
    line.put("nodes", nodes);
    line.put("pods", pods());
    line.put("bound", run.bound());
    line.put("seconds", round(run.seconds(), 1000));
    line.put("podsPerSecond", round(run.podsPerSecond(), 10));
    if (baseline == this && first != null) {
      line.put("coldPodsPerSecond", round(first.podsPerSecond(), 10));
    }
    line.put("cyclesPerPod", round(run.cyclesPerPod(), 100));
    line.put("cpuMicrosPerPod", round(run.cpuMicrosPerPod(), 10));
    line.put("processCpuMicrosPerPod", round(run.processCpuMicrosPerPod(), 10));
    line.put("kibPerPod", round(run.kibPerPod(), 10));
    line.put("p50Micros", round(run.p50Micros(), 10));
    line.put("p99Micros", round(run.p99Micros(), 10));
    line.put("heapMiB", run.heapMiB());
    line.put("warmups", warmups);
    line.put("rates", measured.stream().map(each -> round(each.podsPerSecond(), 10)).toList());
    if (run.arrival() != null) {
      line.put("cyclesPerPodOfRuns", measured.stream().map(each -> round(each.cyclesPerPod(), 100)).toList());
      line.put("arrivalSeconds", ofArrivals(RunResult.Arrival::seconds));
      line.put("arrivalCyclesPerPod", ofArrivals(RunResult.Arrival::cyclesPerPod));
      line.put("arrivalCpuMicrosPerPod", ofArrivals(RunResult.Arrival::cpuMicrosPerPod));
      line.put("arrivalKibPerPod", ofArrivals(RunResult.Arrival::kibPerPod));
    }
    if (baseline != this) {
      line.put("ratio", ratio(baseline, RunResult::podsPerSecond));
      line.put("cpuRatio", ratio(baseline, RunResult::cpuMicrosPerPod));
    }
    return line;
  }

  private double ofArrivals(Function<RunResult.Arrival, Double> figure) {
    return round(median(measured.stream().flatMap(run -> Stream.ofNullable(run.arrival())).map(figure).toList()), 100);
  }

  private RunResult middle() {
    List<RunResult> sorted = measured.stream().sorted(Comparator.comparingDouble(RunResult::podsPerSecond)).toList();
    return sorted.get((sorted.size() - 1) / 2);
  }

  private double ratio(Series baseline, ToDoubleFunction<RunResult> figure) {
    List<Double> ratios = new ArrayList<>();
    for (int i = 0; i < measured.size(); i++) {
      ratios.add(figure.applyAsDouble(measured.get(i)) / figure.applyAsDouble(baseline.measured.get(i)));
    }
    return round(median(ratios), 1000);
  }

  /** Returns the median of at least one value. */
  static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  private static double round(double value, int steps) {
    return (double) Math.round(value * steps) / steps;
  }
}
