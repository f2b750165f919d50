package io.berth.whatif.internal.replay;

import io.berth.app.manifest.Printable;
import io.berth.app.timeline.internal.Card;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.report.TableReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/** The results of a job log beside the tables of jobs: what was read, the use of the GPUs, and the rows that never ran. */
public final class JobLogReport {

  private static final int MOST_REASONS = 5;

  private final LogSummary summary;
  private final GpuUse use;
  private final SortedMap<Integer, String> neverRan;

  JobLogReport(LogSummary summary, GpuUse use, SortedMap<Integer, String> neverRan) {
    this.summary = summary;
    this.use = use;
    this.neverRan = neverRan;
  }

  /** Returns the report's section. Its text lacks what was read, since the run opens with that. */
  public Section section() {
    Map<String, Object> tree = summary.tree();
    tree.put("gpuUse", use.tree());
    tree.put("neverRan", neverRan.entrySet().stream().map(row -> ReportTree.map("line", row.getKey(), "reason", row.getValue())).toList());
    return new Section(String.join("\n", lines()) + "\n\n", Map.of("jobLog", tree));
  }

  Card card() {
    return Card.of("job log", TableReport.count(summary.jobs(), "job"),
        Stream.concat(Stream.of(summary.sentence()), lines().stream()).toList());
  }

  private List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(use.sentence()));
    if (!neverRan.isEmpty()) {
      lines.add("Never ran, and left out of the figures: " + TableReport.count(neverRan.size(), "row"));
    }
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    neverRan.forEach((line, reason) -> byReason.computeIfAbsent(reason, key -> new ArrayList<>()).add(line.toString()));
    byReason.entrySet().stream().limit(MOST_REASONS).forEach(group -> lines.add(
        (group.getValue().size() == 1 ? "  line " : "  lines ") + TableReport.names(group.getValue()) + ": "
            + Printable.line(group.getKey())));
    if (byReason.size() > MOST_REASONS) {
      lines.add("  ... and others; -o json has them all");
    }
    return lines;
  }
}
