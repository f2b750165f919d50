package io.berth.benchmarks.solvers;

import io.berth.benchmarks.solvers.Reference.Run;
import io.berth.opsche.solver.LocalSearch;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The tables and checks of the comparison. Only the local search runs; the figures of CP-SAT are the stored ones. */
final class ComparisonReport {
  private static final List<Integer> EFFORTS = List.of(100, 20, 5);

  private final List<Reference> references;
  private final PrintStream out;
  private final Map<String, Boolean> checks = new LinkedHashMap<>();

  ComparisonReport(List<Reference> references, PrintStream out) {
    this.references = references;
    this.out = out;
  }

  /** Returns whether all checks passed. */
  boolean print() {
    checks.put("all instances have results (else run benchmarks/opsche-solvers solve)", references.size() == InstanceRecorder.INSTANCES);
    if (!references.isEmpty()) {
      compareCpSat();
      compareLocalSearch();
    }
    out.println();
    checks.forEach((claim, holds) -> out.println((holds ? "ok    " : "FAIL  ") + claim));
    int failed = Collections.frequency(checks.values(), false);
    line("%d passed, %d failed", checks.size() - failed, failed);
    return failed == 0;
  }

  private void compareCpSat() {
    line("| CP-SAT | Pods gained | Moves | Most moves in a plan | At the bound | Proven optimal | CPU time | Mean CPU time if unproven |");
    line("| --- | --- | --- | --- | --- | --- | --- | --- |");
    cpSatRow("plain model", Reference::plain);
    cpSatRow("Berth", Reference::berth);
    long matched = count(each -> each.matchMillis() != Reference.NEVER);
    double share = (double) sum(each -> each.matchMillis() == Reference.NEVER ? each.berth().millis() : each.matchMillis())
        / (double) sum(each -> each.plain().millis());
    line("%nBerth reaches the plain model's objective on %d of %d instances, on %d in at most half its time; in all, in %.1f %% of it.%n",
        matched, references.size(),
        count(each -> each.matchMillis() != Reference.NEVER && 2 * each.matchMillis() <= each.plain().millis()), 100 * share);
    checks.put("stored plans are feasible, and contradict no bound or proof",
        references.stream().allMatch(each -> each.admits(each.plain().solution()) && each.admits(each.berth().solution())));
    checks.put("CP-SAT with hints and cuts reaches the plain model's objective on every instance", matched == references.size());
    checks.put("it takes at most half of the plain model's time for that, in all", share <= 0.5);
  }

  private void cpSatRow(String name, Function<Reference, Run> solver) {
    List<Run> runs = references.stream().map(solver).toList();
    var moves = runs.stream().mapToLong(run -> run.solution().moves()).summaryStatistics();
    line("| %s | %d | %d | %d | %d | %d | %d s | %.1f s |", name,
        runs.stream().flatMap(run -> run.solution().gains().stream()).mapToInt(Integer::intValue).sum(), moves.getSum(), moves.getMax(),
        count(each -> solver.apply(each).solution().shortfall(each.bound()) == 0), runs.stream().filter(Run::proven).count(),
        runs.stream().mapToLong(Run::millis).sum() / 1000,
        runs.stream().filter(run -> !run.proven()).mapToLong(Run::millis).average().orElse(0) / 1000);
  }

  /** The longest effort comes first, and warms the virtual machine up for the short ones. */
  private void compareLocalSearch() {
    line("| Local search | As many pods | More than one fewer | Extra moves per plan | At most one extra move | Median CPU time |");
    line("| --- | --- | --- | --- | --- | --- |");
    LocalSearch paper = new LocalSearch().withPaperObjective();
    List<SearchQuality> curve = EFFORTS.stream()
        .map(millis -> searchRow("paper's objective, effort " + millis + " ms", paper.withEffort(Duration.ofMillis(millis)))).toList();
    SearchQuality quality = searchRow("paper's objective, default effort", paper);
    searchRow("default objective, default effort", new LocalSearch());
    checks.put("the local search with the paper's objective places as many pods on at least 90 %", quality.asMany() >= 90);
    checks.put("it places more than one fewer on at most 1 %", quality.farFewer() <= 1);
    checks.put("it needs at most one move more per plan, on average", quality.extraMoves() <= 1);
    SearchQuality knee = curve.stream().filter(point -> point.asMany() >= 90 && point.farFewer() <= 1 && point.extraMoves() <= 1)
        .reduce((longer, shorter) -> shorter).orElse(curve.get(0));
    checks.put("it takes under 5 ms at the median, or its default is the least effort of the curve that meets these targets",
        quality.medianMillis() < 5 || (quality.asMany() == knee.asMany() && quality.extraMoves() == knee.extraMoves()));
  }

  private SearchQuality searchRow(String name, LocalSearch search) {
    SearchQuality quality = SearchQuality.measure(search, references);
    line("| %s | %.1f %% | %.1f %% | %.2f | %.0f %% | %.1f ms |",
        name, quality.asMany(), quality.farFewer(), quality.extraMoves(), quality.withinOneMove(), quality.medianMillis());
    checks.merge("the local search's plans are feasible, and contradict no bound or proof", quality.consistent(), Boolean::logicalAnd);
    return quality;
  }

  private long count(Predicate<Reference> condition) {
    return references.stream().filter(condition).count();
  }

  private long sum(ToLongFunction<Reference> value) {
    return references.stream().mapToLong(value).sum();
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation would be this module's only use of its library
  private void line(String format, Object... values) {
    out.println(String.format(Locale.ROOT, format, values));
  }
}
