package io.berth.simulator.trace;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The columns of a job log, and the titles by which they are found. */
final class JobLogColumns {

  static final String SUBMIT = "submit";
  static final String TEAM = "team";
  static final String GPUS = "gpus";
  static final String RUN_TIME = "run_time";
  static final String TIME_LIMIT = "time_limit";
  static final String JOB_ID = "job_id";
  static final List<String> REQUIRED = List.of(SUBMIT, TEAM, GPUS, RUN_TIME);
  static final List<String> ALL = List.of(SUBMIT, TEAM, GPUS, RUN_TIME, TIME_LIMIT, JOB_ID);

  private static final String SECONDS = "\\(?(s|secs?|seconds)\\)?";
  private static final String MINUTES = "\\(?(mins?|minutes)\\)?";
  private static final String IN_SECONDS = "(_?" + SECONDS + ")?";
  private static final Pattern TITLE_IN_SECONDS = Pattern.compile(".*[_(]" + SECONDS);
  private static final Pattern TITLE_IN_MINUTES = Pattern.compile("timelimitraw|.*[_(]" + MINUTES);
  /** The name of a column that is not read, although its title is one of {@link #ALL}. */
  private static final String UNREAD = "(unread)";

  private record Synonym(String column, Pattern titles) {
    Synonym(String column, String titles) {
      this(column, Pattern.compile(titles));
    }
  }

  /** A synonym counts only if the column has not been found by its name, or by an earlier synonym. */
  private static final List<Synonym> SYNONYMS = List.of(
      new Synonym(SUBMIT, "(submit|submitted|submission)(_?(time|at|date))?" + IN_SECONDS),
      new Synonym(TEAM, "tenant|queue|account"),
      new Synonym(GPUS, "(num_?)?gpus?|gpu_?(num|count)"),
      new Synonym(GPUS, "alloc_?tres"),
      new Synonym(RUN_TIME, "(run(_?time)?|duration|elapsed)" + IN_SECONDS),
      new Synonym(RUN_TIME, "elapsedraw"),
      new Synonym(TIME_LIMIT, "time_?limit" + IN_SECONDS),
      new Synonym(TIME_LIMIT, "time_?limit_?(raw|" + MINUTES + ")"),
      new Synonym(JOB_ID, "jobid(raw)?"));

  private JobLogColumns() {}

  /** Returns the columns of a log in which the user has chosen the titles of some. An empty title turns an optional column off. */
  static CsvColumns with(Map<String, String> chosen) {
    List<String> required = ALL.stream().filter(name -> REQUIRED.contains(name) || !chosen.getOrDefault(name, "").isEmpty()).toList();
    return new CsvColumns(required, List.of(List.of(TIME_LIMIT)), titles -> renamed(titles, chosen),
        header -> "the header is " + header.quoted() + "; say which column is which with --job-log-columns NAME=TITLE");
  }

  private static List<String> renamed(List<String> titles, Map<String, String> chosen) {
    Map<String, String> byTitle = new HashMap<>();
    chosen.keySet().forEach(name -> byTitle.put(name, UNREAD));
    new TreeMap<>(chosen).forEach((name, title) -> byTitle.put(CsvHeader.normalised(title), name));
    byTitle.remove("");
    List<String> names = new ArrayList<>(titles);
    names.replaceAll(title -> byTitle.getOrDefault(title, title));
    for (Synonym synonym : SYNONYMS) {
      if (!chosen.containsKey(synonym.column) && !names.contains(synonym.column)) {
        names.replaceAll(title -> synonym.titles.matcher(title).matches() ? synonym.column : title);
      }
    }
    return names;
  }

  /** Returns the seconds in the unit that a title names, as {@code time_limit_min} does. */
  static OptionalInt secondsPerUnit(String title) {
    String name = CsvHeader.normalised(title);
    if (TITLE_IN_MINUTES.matcher(name).matches()) {
      return OptionalInt.of(60);
    }
    return TITLE_IN_SECONDS.matcher(name).matches() ? OptionalInt.of(1) : OptionalInt.empty();
  }
}
