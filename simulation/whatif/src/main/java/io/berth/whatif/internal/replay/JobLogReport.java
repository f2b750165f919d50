package io.berth.whatif.internal.replay;

import io.berth.framework.internal.ControlCharacters;
import io.berth.objects.internal.Plurals;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.report.TableReport;
import io.berth.whatif.internal.timeline.Card;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The results of a job log beside the tables of jobs: what was read, the use of the GPUs, and the fate of each row. */
public final class JobLogReport {

  private static final int MOST_REASONS = 5;

  private final LogSummary summary;
  private final GpuUse use;
  private final SortedMap<Integer, String> neverRan;
  private final LogDates dates;
  private final List<RowOutcome> outcomes;
  private final List<RowOutcome> explained;
  private final boolean leavesJobsWaiting;

  /** The rows for the report's tree, which are built while they are written, since a log may have a million. */
  private static final class RowTrees extends AbstractList<Map<String, Object>> {
    private final List<RowOutcome> rows;
    private final LogDates dates;

    RowTrees(List<RowOutcome> rows, LogDates dates) {
      this.rows = rows;
      this.dates = dates;
    }

    @Override
    public Map<String, Object> get(int index) {
      return rows.get(index).tree(dates);
    }

    @Override
    public int size() {
      return rows.size();
    }
  }

  JobLogReport(LogRows rows, GpuUse use, List<RowOutcome> outcomes, Predicate<RowOutcome> isExplained, boolean leavesJobsWaiting) {
    this.use = use;
    this.outcomes = outcomes;
    this.leavesJobsWaiting = leavesJobsWaiting;
    summary = rows.summary();
    neverRan = rows.neverRan();
    dates = rows.dates();
    explained = outcomes.stream().filter(isExplained).toList();
  }

  /** Returns whether some of the jobs would stay pending for ever on this cluster. */
  public boolean leavesJobsWaiting() {
    return leavesJobsWaiting;
  }

  /** Returns the report's last line. */
  public String closing() {
    long finished = outcomes.stream().filter(RowOutcome::isFinished).count();
    long unfinished = outcomes.stream().filter(row -> !row.isFinished() && !neverRan.containsKey(row.line())).count();
    return Plurals.count(summary.jobs(), "job") + " in the log: " + finished + " finished, " + unfinished + " unfinished, "
        + (summary.jobs() - finished - unfinished) + " cannot run\n";
  }

  /** Returns the report's section. Its text lacks what was read, since the run opens with that. */
  public Section section() {
    Map<String, Object> tree = summary.tree();
    tree.put("gpuUse", use.tree());
    tree.put("neverRan", neverRan.entrySet().stream().map(row -> ReportTree.map("line", row.getKey(), "reason", row.getValue())).toList());
    tree.put("rows", new RowTrees(outcomes, dates));
    var text = new StringBuilder(String.join("\n", lines())).append("\n\n");
    for (RowOutcome row : explained) {
      row.explanation(dates, neverRan.get(row.line())).forEach(line -> text.append(ControlCharacters.escapeLine(line)).append('\n'));
      text.append('\n');
    }
    return new Section(text.toString(), Map.of("jobLog", tree));
  }

  Card card() {
    return Card.of("job log", Plurals.count(summary.jobs(), "job"),
        Stream.concat(Stream.of(summary.sentence()), lines().stream()).toList());
  }

  private List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(use.sentence(), use.period()));
    if (!neverRan.isEmpty()) {
      lines.add("Not played, and left out of the figures: " + Plurals.count(neverRan.size(), "row"));
    }
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    neverRan.forEach((line, reason) -> byReason.computeIfAbsent(reason, key -> new ArrayList<>()).add(line.toString()));
    byReason.entrySet().stream().limit(MOST_REASONS).forEach(group -> lines.add(
        (group.getValue().size() == 1 ? "  line " : "  lines ") + TableReport.names(group.getValue()) + ": "
            + ControlCharacters.escapeLine(group.getKey())));
    if (byReason.size() > MOST_REASONS) {
      lines.add("  ... and others; -o json has them all");
    }
    return lines;
  }
}
