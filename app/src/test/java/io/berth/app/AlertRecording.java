package io.berth.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The scrapes of one fault, one a minute, and the alerts of the chart that must fire, as a test file for promtool.
 *
 * <p>The proof has two halves, because the Java tests need no promtool. {@link #verify} requires that the file in {@code
 * conformance/alerts} has exactly the series that Berth has just exported, and {@code conformance/chart} evaluates the rules on that file.
 * Only the series that some rule selects are kept.
 */
public final class AlertRecording {
  private static final Path RULES = Path.of("../charts/berth/files/alerts.yaml");
  private static final Path FOLDER = Path.of("../conformance/alerts");
  private static final Pattern SELECTOR = Pattern.compile("(\\w+)\\{\\$(?:SCHEDULER|WEBHOOK)([^}]*)}");
  private static final Pattern EQUAL_LABEL = Pattern.compile("\\w+=\"[^\"]*\"");
  private static final Pattern SAMPLE = Pattern.compile("^(\\w+)(?:\\{(.*)})? (\\S+)$");
  private static final String MISSING = "_";
  private static final String STALE = "stale";

  private final String job;
  private final String alertOfOtherJob;
  private final Instant start;
  private final List<MatchResult> selectors;
  private final Set<String> selectedNames;
  /** The value of each series, by minute. */
  private final Map<String, Map<Integer, Long>> series = new TreeMap<>();
  private final StringBuilder expectations = new StringBuilder();
  private int minutes;

  private AlertRecording(String job, String alertOfOtherJob, Instant start) throws IOException {
    this.job = job;
    this.alertOfOtherJob = alertOfOtherJob;
    this.start = start;
    this.selectors = SELECTOR.matcher(Files.readString(RULES)).results().toList();
    this.selectedNames = selectors.stream().map(selector -> selector.group(1)).collect(Collectors.toSet());
  }

  public static AlertRecording ofScheduler() throws IOException {
    return new AlertRecording("berth-scheduler", "BerthWebhookDown", Instant.EPOCH);
  }

  /** Returns a recording whose timestamps count from {@code start}, since promtool's clock starts at 0. */
  public static AlertRecording ofWebhook(Instant start) throws IOException {
    return new AlertRecording("berth-webhook", "BerthNoLeader", start);
  }

  /** Adds the next minutes, in which the replicas {@code a}, {@code b} and so on give these answers. {@code null} is a failed scrape. */
  public void add(int count, @Nullable String... scrapes) {
    for (int replica = 0; replica < scrapes.length; replica++) {
      addScrape(Character.toString('a' + replica), scrapes[replica], count);
    }
    minutes += count;
  }

  private void addScrape(String replica, @Nullable String scrape, int count) {
    String target = "namespace=\"berth-system\",job=\"%s\",instance=\"%s\"".formatted(job, replica);
    String withUp = scrape == null ? "up 0" : scrape + "\nup 1"; // Prometheus adds this series
    for (MatchResult sample : withUp.lines().filter(this::hasSelectedName).flatMap(line -> SAMPLE.matcher(line).results()).toList()) {
      String name = sample.group(1);
      String labels = sample.group(2) == null ? "" : "," + sample.group(2);
      if (isSelected(name, labels)) {
        double value = Double.parseDouble(sample.group(3));
        assertThat(value).as(sample.group()).isEqualTo(Math.rint(value));
        long origin = name.endsWith("_timestamp_seconds") ? start.getEpochSecond() : 0;
        Map<Integer, Long> values = series.computeIfAbsent(name + "{" + target + labels + "}", key -> new HashMap<>());
        IntStream.range(minutes, minutes + count).forEach(minute -> values.put(minute, (long) value - origin));
      }
    }
  }

  private boolean hasSelectedName(String line) {
    return selectedNames.contains(line.substring(0, Math.max(0, line.replace('{', ' ').indexOf(' '))));
  }

  private boolean isSelected(String name, String labels) {
    return selectors.stream().anyMatch(selector -> selector.group(1).equals(name)
        && EQUAL_LABEL.matcher(selector.group(2)).results().allMatch(label -> labels.contains(label.group())));
  }

  /** Expects that exactly these alerts fire in the last minute so far. Each is a name, followed by its queue, resource or cause. */
  public void expectFiring(String... alerts) {
    expectations.append("      - eval_time: %dm\n        expr: %s\n        exp_samples:%s\n"
        .formatted(minutes - 1, expectations.isEmpty() ? firingAlerts() : "*firing", alerts.length == 0 ? " []" : ""));
    for (String alert : alerts) {
      String labels = ("alertname=" + alert).replaceAll("=(\\S+)", "=\"$1\"").replace(" ", ", ");
      expectations.append("          - {labels: '{%s}', value: 1}\n".formatted(labels));
    }
  }

  private String firingAlerts() {
    return "&firing count by (alertname, queue_name, resource, cause) (ALERTS{alertstate=\"firing\", alertname!=\"%s\"})"
        .formatted(alertOfOtherJob);
  }

  /** Compares the recording with its file. With {@code -Dberth.record=true}, it writes the file first. */
  public void verify(String name) throws IOException {
    var text = new StringBuilder("""
        # Recorded by the tests *AlertsTest in app, with -Dberth.record=true. Do not edit.
        rule_files: [../rules.yaml]
        evaluation_interval: 1m
        tests:
          - interval: 1m
            input_series:
        """);
    series.forEach((key, values) -> text.append("      - {series: '%s', values: %s}\n".formatted(key, notation(values))));
    text.append("    promql_expr_test:\n").append(expectations);
    Path file = FOLDER.resolve(name + ".yaml");
    if (Boolean.getBoolean("berth.record")) {
      Files.writeString(file, text);
    }
    assertThat(file).as("the exported series; record them with -Dberth.record=true, and run conformance/chart").hasContent(text.toString());
  }

  /** Returns the values in promtool's notation, in which {@code 5+2x3} is 5, 7, 9 and 11. A series that has vanished is stale. */
  private String notation(Map<Integer, Long> values) {
    var terms = new StringJoiner(" ");
    List<Long> run = new ArrayList<>();
    for (int minute = 0; minute < minutes; minute++) {
      Long value = values.get(minute);
      if (!run.isEmpty() && (value == null || !continues(run, value))) {
        terms.add(term(run));
        run.clear();
      }
      if (value == null) {
        terms.add(values.containsKey(minute - 1) ? STALE : MISSING);
      } else {
        run.add(value);
      }
    }
    return run.isEmpty() ? terms.toString().replaceFirst("( _)+$", "") : terms.add(term(run)).toString();
  }

  private static boolean continues(List<Long> run, long value) {
    return run.size() == 1 || value == run.get(0) + run.size() * (run.get(1) - run.get(0));
  }

  private static String term(List<Long> run) {
    return run.size() == 1 ? run.get(0).toString() : "%d%+dx%d".formatted(run.get(0), run.get(1) - run.get(0), run.size() - 1);
  }
}
