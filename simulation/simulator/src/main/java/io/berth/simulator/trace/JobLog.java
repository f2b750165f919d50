package io.berth.simulator.trace;

import static io.berth.simulator.trace.JobLogColumns.GPUS;
import static io.berth.simulator.trace.JobLogColumns.JOB_ID;
import static io.berth.simulator.trace.JobLogColumns.RUN_TIME;
import static io.berth.simulator.trace.JobLogColumns.SUBMIT;
import static io.berth.simulator.trace.JobLogColumns.TEAM;
import static io.berth.simulator.trace.JobLogColumns.TIME_LIMIT;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The reader of job logs: CSV files with the submission, team, GPUs and run time of each job. For Berth's own commands.
 *
 * @hidden not API
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the standard tag @hidden
public final class JobLog {
  private static final long MAX_GPUS = 100_000;
  /** The heap that reading takes for a line, with a margin. */
  private static final long BYTES_PER_LINE = 2 << 10;
  /** The spellings of a missing value by pandas, R, SQL, kubectl and Slurm. */
  private static final Pattern NO_VALUE = Pattern.compile("(?i)|-|n/?a|nan|nat|null|none|<none>|<na>|unknown|invalid");
  private static final Pattern NO_LIMIT = Pattern.compile(NO_VALUE + "|unlimited|infinite|partition_limit|0");

  /**
   * One row.
   *
   * @param line the line in the file
   * @param submission the time since the start of the run
   * @param team as the file spells it
   * @param gpus the GPUs of the whole job
   * @param runTime the length of an undisturbed run
   */
  public record Entry(int line, Duration submission, String team, int gpus, Duration runTime) {}

  /**
   * The contents of a log.
   *
   * @param entries the jobs in the order of the file. A job without GPUs or without a run time has 0 there
   * @param timeLimits the limits of the jobs that have one, by line
   * @param steps the number of rows that were skipped as steps of a Slurm job
   * @param titles the file's own title of each column that it has
   * @param unreadLimits the titles of the columns that seem to have time limits, if no column was taken for those
   */
  public record Contents(List<Entry> entries, Map<Integer, Duration> timeLimits, int steps, Map<String, String> titles,
      List<String> unreadLimits) {}

  private JobLog() {}

  /** Returns the usable rows in the order of the file, and passes everything that is wrong to {@code problems}. */
  public static List<Entry> read(Path file, Consumer<TraceProblem> problems) {
    return read(file, Map.of(), problems).entries();
  }

  /**
   * Reads a log, and passes everything that is wrong to {@code problems}.
   *
   * @param columns the file's titles of the columns that are not to be found by their usual names
   */
  public static Contents read(Path file, Map<String, String> columns, Consumer<TraceProblem> problems) {
    List<String> unknown = columns.keySet().stream().filter(name -> !JobLogColumns.ALL.contains(name)).sorted().toList();
    unknown.forEach(name -> problems.accept(TraceProblem.ofFile(file, "--job-log-columns has the unknown name \"" + name + "\"",
        "write NAME=TITLE, where NAME is one of " + String.join(", ", JobLogColumns.ALL))));
    List<CsvTable.Row> all = new ArrayList<>();
    if (unknown.isEmpty()) {
      CsvTable.read(file, JobLogColumns.with(columns), Runtime.getRuntime().maxMemory() / BYTES_PER_LINE, problems, all::add);
    }
    List<CsvTable.Row> jobs = withoutSteps(all);
    Map<String, String> titles = new HashMap<>();
    all.stream().limit(1).forEach(row -> JobLogColumns.ALL.stream().filter(row::has).forEach(name -> titles.put(name, row.title(name))));
    List<String> unreadLimits = all.isEmpty() || titles.containsKey(TIME_LIMIT) || columns.containsKey(TIME_LIMIT)
        ? List.of()
        : all.get(0).titles().stream().filter(title -> JobLogColumns.looksLikeTimeLimit(title) && !titles.containsValue(title)).toList();
    return new Contents(entries(jobs), timeLimits(jobs), all.size() - jobs.size(), titles, unreadLimits);
  }

  private static List<CsvTable.Row> withoutSteps(List<CsvTable.Row> rows) {
    Set<String> ids = rows.stream().filter(row -> row.has(JOB_ID)).map(row -> row.text(JOB_ID)).collect(Collectors.toSet());
    return ids.isEmpty() ? rows : rows.stream().filter(row -> !SlurmCells.isStep(row.text(JOB_ID), ids)).toList();
  }

  private static List<Entry> entries(List<CsvTable.Row> rows) {
    var submissions = new TimeColumn(SUBMIT, rows.stream().filter(row -> hasValue(row, SUBMIT)).toList());
    var runTimes = new TimeColumn(RUN_TIME, rows);
    List<Entry> entries = new ArrayList<>();
    for (CsvTable.Row row : rows) {
      int gpus = hasValue(row, GPUS) ? gpus(row) : 0;
      Duration runTime = hasValue(row, RUN_TIME) ? runTimes.duration(row) : Duration.ZERO;
      boolean played = gpus > 0 && !runTime.isZero(); // any other job may lack its submission and team
      Duration submission = played || hasValue(row, SUBMIT) ? submissions.sinceStart(row) : Duration.ZERO;
      var entry = new Entry(row.line(), submission, played ? row.name(TEAM) : row.text(TEAM), gpus, runTime);
      if (row.isUsable()) {
        entries.add(entry);
      }
    }
    return entries;
  }

  private static boolean hasValue(CsvTable.Row row, String column) {
    return !NO_VALUE.matcher(row.text(column)).matches();
  }

  private static int gpus(CsvTable.Row row) {
    if (row.text(GPUS).indexOf('=') <= 0) {
      return (int) row.count(GPUS, MAX_GPUS, "give the number of whole GPUs");
    }
    OptionalLong gpus = SlurmCells.gpus(row.text(GPUS));
    if (gpus.isEmpty() || gpus.getAsLong() > MAX_GPUS) {
      row.wrong(GPUS, "\"" + row.text(GPUS) + "\" is not a list like cpu=8,gres/gpu=4",
          "run sacct with --parsable2, which cuts nothing off");
    }
    return (int) gpus.orElse(0);
  }

  private static Map<Integer, Duration> timeLimits(List<CsvTable.Row> jobs) {
    List<CsvTable.Row> rows =
        jobs.stream().filter(row -> row.has(TIME_LIMIT) && !NO_LIMIT.matcher(row.text(TIME_LIMIT)).matches()).toList();
    var column = new TimeColumn(TIME_LIMIT, rows);
    Map<Integer, Duration> limits = new HashMap<>();
    for (CsvTable.Row row : rows) {
      if (isNumber(row, TIME_LIMIT) && JobLogColumns.unitOf(row.title(TIME_LIMIT)).isEmpty()) {
        row.wrong(TIME_LIMIT, "\"" + row.text(TIME_LIMIT) + "\" may be seconds, or minutes as in Slurm",
            "name the column time_limit_s or time_limit_min, or ignore it with --job-log-columns time_limit=");
        break;
      }
      limits.put(row.line(), column.duration(row));
    }
    limits.values().removeIf(Duration::isZero);
    return limits;
  }

  private static boolean isNumber(CsvTable.Row row, String column) {
    return TimeColumn.NUMBER.matcher(row.text(column)).matches();
  }
}
