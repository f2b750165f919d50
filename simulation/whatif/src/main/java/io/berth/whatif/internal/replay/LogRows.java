package io.berth.whatif.internal.replay;

import io.berth.app.manifest.Origin;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.workload.internal.PodLimit;
import io.berth.simulator.trace.JobLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The rows of a job log, sorted into the jobs to play and those that never run. */
final class LogRows {

  private static final Duration SHORTEST = Duration.ofSeconds(1);
  /** The heap that a run keeps for each pod until its end, with a margin. */
  private static final long BYTES_PER_POD = 8 << 10;

  private final Path file;
  private final JobLog.Contents log;
  private final Problems problems;
  private final SortedMap<Integer, String> neverRan = new TreeMap<>();

  private record Request(String queue, int gpus) {}

  /** Reads the file, and reports what is wrong with it. */
  LogRows(Path file, Map<String, String> columns, Problems problems) {
    this.file = file;
    this.problems = problems;
    log = JobLog.read(file, columns, problem -> problems.error(Traces.told(problem)));
    for (JobLog.Entry row : log.entries()) {
      if (row.runTime().compareTo(SHORTEST) < 0) {
        neverRan.put(row.line(), "no run time in the log");
        problems.guess("job without run time", problem(row, "run_time", "is less than a second, or missing", "the job is left out"));
      } else if (row.gpus() == 0) {
        neverRan.put(row.line(), "no GPUs in the log");
        problems.guess("job without GPUs", problem(row, "gpus", "is 0, or missing", "the job is left out"));
      }
    }
    if (neverRan.size() == log.entries().size() && !problems.hasErrors()) {
      refuse("has no jobs", "give a row for each job, with its GPUs and run time");
    }
    log.unreadLimits()
        .forEach(title -> problems.guess("unread limits", Problem.ofFile(file.toString(), "the column \"" + title + "\" is not read",
            "if it has the time limits, name it with --job-log-columns time_limit=TITLE; time_limit= says that there are none")));
    if ("AllocTRES".equalsIgnoreCase(log.titles().get("gpus")) && !log.titles().containsKey("job_id")) {
      problems.guess("steps",
          Problem.ofFile(file.toString(), "has no column JobID, so any steps count as jobs", "add it to sacct's format"));
    }
  }

  /** Returns the rows with GPUs and a run time in figures. */
  LogSummary summary() {
    return LogSummary.of(file, log,
        log.entries().stream().filter(row -> row.gpus() > 0 && row.runTime().compareTo(SHORTEST) >= 0).toList());
  }

  /** Reports each team that has no queue, at its first row. */
  void requireQueues(TeamNames teams) {
    Set<String> seen = new HashSet<>();
    for (JobLog.Entry row : log.entries()) {
      if (!neverRan.containsKey(row.line()) && seen.add(row.team()) && !teams.hasQueue(row.team())) {
        problems.error(problem(row, "team", "\"" + row.team() + "\" has no queue", teams.adviceFor(row.team())));
      }
    }
  }

  /** Returns the jobs that can run, in the order of their submission. See {@link JobFit#of}. */
  List<TrainingJob> fitTo(GpuFleet fleet, TeamNames teams, boolean checksQueues) {
    Map<Request, JobFit> fits = new HashMap<>();
    List<TrainingJob> jobs = new ArrayList<>();
    for (int number = 0; number < log.entries().size(); number++) {
      JobLog.Entry row = log.entries().get(number);
      if (neverRan.containsKey(row.line())) {
        continue;
      }
      String queue = teams.queueOf(row.team());
      JobFit fit = fits.computeIfAbsent(new Request(queue, row.gpus()), key -> JobFit.of(key.gpus, key.queue, fleet, checksQueues));
      if (fit instanceof JobFit.Pods pods) {
        warnIfRounded(row, pods);
        jobs.add(new TrainingJob(teams.jobName(row.team(), number), queue, row, pods, log.timeLimits().get(row.line())));
      } else if (fit instanceof JobFit.Never never) {
        leaveOut(row, never.reason());
      }
    }
    requireHeapFor(jobs);
    jobs.sort(Comparator.comparing(job -> job.row().submission()));
    return jobs;
  }

  private void warnIfRounded(JobLog.Entry row, JobFit.Pods pods) {
    if (pods.gpus() != row.gpus()) {
      String what = row.gpus() + " GPUs cannot be divided evenly among " + pods.count() + " nodes";
      problems.guess("uneven job", problem(row, "gpus", what, "the job gets " + pods.gpus()));
    }
  }

  private void requireHeapFor(List<TrainingJob> jobs) {
    long pods = jobs.stream().mapToLong(job -> job.shape().count()).sum();
    long limit = Math.min(PodLimit.MOST, Runtime.getRuntime().maxMemory() / BYTES_PER_POD);
    if (pods > limit) {
      refuse("has jobs of " + pods + " pods, and the limit is " + limit,
          "play a shorter period" + (pods > PodLimit.MOST ? "" : ", or raise Java's heap with -Xmx in BERTH_JAVA_OPTS"));
    }
  }

  /** Records that a row cannot run on this cluster. */
  void leaveOut(JobLog.Entry row, String reason) {
    neverRan.put(row.line(), reason);
    problems.guess("job that cannot run", new Problem(originOf(row), "", "", "the job cannot run, and is left out: " + reason, ""));
  }

  /** Returns the reason of each row that never ran, by line. */
  SortedMap<Integer, String> neverRan() {
    return neverRan;
  }

  void refuse(String what, String advice) {
    problems.error(Problem.ofFile(file.toString(), what, advice));
  }

  Origin originOf(JobLog.Entry row) {
    return new Origin(file.toString(), 0, 0, row.line());
  }

  private Problem problem(JobLog.Entry row, String column, String what, String advice) {
    return new Problem(originOf(row), "", log.titles().getOrDefault(column, column), what, advice);
  }
}
