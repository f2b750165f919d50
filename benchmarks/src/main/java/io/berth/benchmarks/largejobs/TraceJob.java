package io.berth.benchmarks.largejobs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A job of the trace, or one of the large gangs that are added to it. Times are in minutes.
 *
 * @param name sorts in the order of submission
 */
record TraceJob(String name, int submitted, int gpus, int runTime, boolean added) {
  static final int GPUS_PER_NODE = 8;
  static final int MINUTES_PER_DAY = 24 * 60;

  private static final String HEADER = "submit_minute,gpus,run_minutes";
  private static final Pattern ROW = Pattern.compile("(\\d{1,7}),([1-9]\\d{0,2}),([1-9]\\d{0,6})");
  private static final int ADDED_GPUS = 256;
  private static final int ADDED_MINUTES = 120;

  /**
   * Returns the jobs of the first days, and a large gang at noon of each day, in the order of submission.
   *
   * @throws IllegalArgumentException for a line that is no job
   */
  static List<TraceJob> read(List<String> lines, int days) {
    if (lines.isEmpty() || !lines.get(0).strip().equals(HEADER)) {
      throw new IllegalArgumentException("line 1: expected " + HEADER);
    }
    List<TraceJob> jobs = new ArrayList<>();
    for (int i = 1; i < lines.size(); i++) {
      Matcher row = ROW.matcher(lines.get(i).strip());
      if (!row.matches()) {
        throw new IllegalArgumentException("line " + (i + 1) + ": expected a minute, 1 to 999 GPUs, and a run time of at least a minute");
      }
      int submitted = Integer.parseInt(row.group(1));
      jobs.add(new TraceJob(name(submitted, i), submitted, Integer.parseInt(row.group(2)), Integer.parseInt(row.group(3)), false));
    }
    jobs.removeIf(job -> job.submitted >= days * MINUTES_PER_DAY);
    for (int noon = MINUTES_PER_DAY / 2; noon < days * MINUTES_PER_DAY; noon += MINUTES_PER_DAY) {
      jobs.add(new TraceJob(name(noon, lines.size()), noon, ADDED_GPUS, ADDED_MINUTES, true));
    }
    jobs.sort(Comparator.comparing(TraceJob::name));
    return jobs;
  }

  private static String name(int minute, int line) {
    return String.format(Locale.ROOT, "job-%07d-%07d", minute, line);
  }

  /** A job above one node is a gang of whole nodes. */
  int pods() {
    return (gpus + GPUS_PER_NODE - 1) / GPUS_PER_NODE;
  }

  int gpusPerPod() {
    return Math.min(gpus, GPUS_PER_NODE);
  }
}
