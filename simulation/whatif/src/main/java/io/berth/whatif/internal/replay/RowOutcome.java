package io.berth.whatif.internal.replay;

import io.berth.objects.internal.Plurals;
import io.berth.simulator.internal.LoggedJobs;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.timeline.TimeText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fate of one row of a job log. Times count from the start of the run. */
final class RowOutcome {

  private final LoggedJobs.Row row;
  private String job = "";
  private @Nullable Duration start;
  private Duration lastEnd = Duration.ZERO;
  private boolean unfinished;
  private int evictions;
  private String lastReason = "";

  RowOutcome(LoggedJobs.Row row) {
    this.row = row;
  }

  int line() {
    return row.line();
  }

  /** Returns the name of the row's Job; empty if it has not been created. */
  String job() {
    return job;
  }

  void submittedAs(String name) {
    job = name;
  }

  /** Returns whether this is the row's ID, that of its Slurm array, or the name of its Job. */
  boolean isNamed(String name) {
    return name.equals(row.id()) || row.id().startsWith(name + "_") || name.equals(job);
  }

  void waitsBecause(String reason) {
    lastReason = reason;
  }

  /** Adds the outcome of the Job's gang. Without a plugin for gangs, each pod has its own. */
  void add(@Nullable Duration started, @Nullable Duration ended, int evicted) {
    if (started != null && (start == null || started.compareTo(start) < 0)) {
      start = started;
    }
    if (ended == null) {
      unfinished = true;
    } else if (ended.compareTo(lastEnd) > 0) {
      lastEnd = ended;
    }
    evictions += evicted;
  }

  boolean isFinished() {
    return start != null && !unfinished;
  }

  Map<String, Object> tree(LogDates dates) {
    Map<String, Object> tree = ReportTree.map("line", row.line(), "id", row.id(), "job", job, "team", row.team(), "gpus", row.gpus());
    dates.put(tree, "submit", LogRows.isJob(row) ? row.submission() : null);
    dates.put(tree, "start", start);
    dates.put(tree, "end", isFinished() ? lastEnd : null);
    tree.put("evictions", evictions);
    if (!lastReason.isEmpty()) {
      tree.put("lastWaitReason", lastReason);
    }
    return tree;
  }

  /** Returns the lines for {@code --explain}, given the reason why the row was not played, if it was not. */
  List<String> explanation(LogDates dates, @Nullable String neverRan) {
    String title = "Job " + (row.id().isEmpty() ? job : row.id()) + ": line " + row.line() + ", " + Plurals.count(row.gpus(), "GPU")
        + " for " + row.team() + (job.isEmpty() || row.id().isEmpty() ? "" : ", played as " + job);
    if (neverRan != null) {
      return List.of(title, "  not played: " + neverRan);
    }
    List<String> lines = new ArrayList<>(List.of(title, "  submitted at " + dates.text(row.submission())));
    if (!lastReason.isEmpty()) {
      lines.add("  last reason to wait: " + lastReason);
    }
    if (start == null) {
      lines.add("  not started by the end of the run");
    } else {
      lines.add(
          "  started at " + dates.text(start) + ", after " + TimeText.of(start.minus(row.submission()).truncatedTo(ChronoUnit.SECONDS)));
      lines.add(
          (isFinished() ? "  ended at " + dates.text(lastEnd) : "  unfinished") + ", with " + Plurals.count(evictions, "eviction"));
    }
    return Collections.unmodifiableList(lines);
  }
}
