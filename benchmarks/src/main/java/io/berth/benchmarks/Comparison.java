package io.berth.benchmarks;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The command {@code benchmarks/compare}: prints one JSON line a workload as soon as it is measured, and a summary. */
final class Comparison {
  private static final int UNUSABLE = 2;
  private static final int FAILED = 1;
  private static final String ALL = "--all";

  /** The options that take a value. */
  static final List<String> OPTIONS = List.of("perf", "run", "baseline", "nodes", "pods", "runs", "seconds", "openb", "out");

  private Comparison() {}

  public static void main(String[] args) throws InterruptedException {
    int status = run(args, System.out, System.err);
    if (status != 0) {
      System.exit(status);
    }
  }

  /** As {@link #main}; returns the exit status. A workload that fails does not stop the others. */
  static int run(String[] args, PrintStream out, PrintStream err) throws InterruptedException {
    List<Workload> workloads;
    Match match;
    String results;
    try {
      Options options = Options.parse(Stream.of(args).filter(arg -> !arg.equals(ALL)).toArray(String[]::new), OPTIONS);
      workloads = workloads(options, List.of(args).contains(ALL), err);
      match = new Match(options, err);
      results = options.values().get("out");
    } catch (IllegalArgumentException wrong) {
      err.println("benchmarks/compare: " + wrong.getMessage());
      return UNUSABLE;
    }
    List<Row> rows = new ArrayList<>();
    for (Workload workload : workloads) {
      try {
        Row row = match.play(workload);
        out.println(row.toJson());
        if (results != null) {
          Files.writeString(Path.of(results), row.toJson() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        rows.add(row);
      } catch (IOException | IllegalArgumentException failed) {
        err.println("benchmarks/compare: " + workload + ": " + failed.getMessage());
      }
    }
    if (workloads.size() > 1 && !rows.isEmpty()) {
      out.println(Summary.of(rows).toJson());
    }
    return rows.size() == workloads.size() ? 0 : FAILED;
  }

  private static List<Workload> workloads(Options options, boolean all, PrintStream err) {
    String openb = options.values().get("openb");
    List<String> names = new ArrayList<>();
    if (all) {
      Workloads.SUITE.forEach(workload -> names.add(workload.toString()));
      if (openb == null) {
        err.println("benchmarks/compare: openb is left out; give the folder of its trace with --openb DIR");
      } else {
        names.add(Workloads.OPENB);
      }
    }
    names.addAll(options.names());
    if (names.isEmpty()) {
      throw new IllegalArgumentException("give --all, or name workloads: " + Workloads.names());
    }
    return names.stream().distinct().map(name -> Workloads.find(name, openb)).toList();
  }
}
