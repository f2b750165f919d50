package io.berth.whatif.internal.replay;

import static io.berth.objects.internal.Plurals.count;

import io.berth.framework.internal.ControlCharacters;
import io.berth.simulator.internal.LoggedJobs;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.timeline.TimeText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * The figures by which a user sees that a job log was read as it was meant.
 *
 * @param span the time from the first submission to the last
 */
record LogSummary(Path file, int jobs, int teams, Duration span, double gpuHours, int timeLimits, int steps,
    List<String> ignoredColumns) {

  /** Sums up these jobs of a log, of which there must be at least one. */
  static LogSummary of(Path file, LoggedJobs log, List<LoggedJobs.Row> jobs) {
    LongSummaryStatistics submissions = jobs.stream().mapToLong(job -> job.submission().toSeconds()).summaryStatistics();
    double gpuSeconds = jobs.stream().mapToDouble(job -> job.gpus() * (job.runTime().toMillis() / 1000.0)).sum();
    return new LogSummary(file, jobs.size(),
        (int) jobs.stream().map(LoggedJobs.Row::team).distinct().map(TeamNames::asName).distinct().count(),
        Duration.ofSeconds(submissions.getMax() - submissions.getMin()), gpuSeconds / 3600,
        (int) jobs.stream().filter(job -> job.timeLimit() != null).count(), log.steps(), log.ignoredColumns());
  }

  String sentence() {
    String ignored =
        ignoredColumns.isEmpty() ? ""
            : "; ignored the column" + (ignoredColumns.size() == 1 ? " " : "s ") + String.join(", ", ignoredColumns);
    return ControlCharacters
        .escapeLine(String.format(Locale.ROOT, "Read %s: %s of %s, submitted over %s, %,.1f GPU-hours, %s%s", file.getFileName(),
            count(jobs, "job"), count(teams, "team"), TimeText.of(span), gpuHours,
            timeLimits == 0 ? "no time limits" : count(timeLimits, "time limit"), steps == 0 ? "" : "; skipped " + count(steps, "job step"))
            + ignored);
  }

  Map<String, Object> tree() {
    return ReportTree.map("jobs", jobs, "teams", teams, "spanSeconds", span.toSeconds(), "gpuHours", Math.round(gpuHours * 1000) / 1000.0,
        "timeLimits", timeLimits, "skippedSteps", steps, "ignoredColumns", ignoredColumns);
  }
}
