package io.berth.whatif.internal.report;

import io.berth.framework.internal.ControlCharacters;
import io.berth.whatif.internal.timeline.TimeText;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A series of evictions, attempts or plans without progress, with the pods and plugins that take part. Grows while the series lasts. */
public final class Loop {
  /** The number of rounds from which a series is a loop. */
  public static final int ROUNDS = 10;

  public enum Kind {
    EVICTIONS,
    RETRIES,
    PLANS
  }

  public final Set<String> pods = new LinkedHashSet<>();
  public final Set<String> preemptors = new LinkedHashSet<>();
  public final Set<String> plugins = new TreeSet<>();

  private final Kind kind;
  private String detail = "";
  private Duration from;
  private Duration to;
  private long rounds;
  /** The rounds in which the pod was not evicted, but failed for a fault of its node or its containers. */
  private long failures;

  public Loop(Kind kind, Duration now) {
    this.kind = kind;
    from = now;
    to = now;
  }

  /** Counts a round. The detail is the workload that loses pods, or the reason why the attempt or plan has failed. */
  public void round(Duration now, String latestDetail) {
    to = now;
    detail = latestDetail;
    rounds++;
  }

  /** Notes that the pod of the next round has failed without an eviction. */
  public void countFailure() {
    failures++;
  }

  public long rounds() {
    return rounds;
  }

  /** Returns what the loops that are reported as one have in common. */
  public String subject() {
    return kind + " " + (kind == Kind.EVICTIONS || plugins.isEmpty() ? detail : plugins);
  }

  /** Joins loops with the same subject. Leaves out the retries of preemptors, which a loop of evictions explains. */
  public static List<Loop> merged(Collection<Loop> loops) {
    Set<String> preempting = loops.stream().flatMap(loop -> loop.preemptors.stream()).collect(Collectors.toSet());
    Map<String, Loop> bySubject = new LinkedHashMap<>();
    loops.stream()
        .filter(loop -> loop.kind != Kind.RETRIES || !preempting.containsAll(loop.pods))
        .forEach(loop -> bySubject.computeIfAbsent(loop.subject(), subject -> new Loop(loop.kind, loop.from)).add(loop));
    return List.copyOf(bySubject.values());
  }

  private void add(Loop other) {
    pods.addAll(other.pods);
    preemptors.addAll(other.preemptors);
    plugins.addAll(other.plugins);
    detail = other.detail;
    from = other.from.compareTo(from) < 0 ? other.from : from;
    to = other.to.compareTo(to) > 0 ? other.to : to;
    rounds += other.rounds;
    failures += other.failures;
  }

  public String sentence() {
    String by = plugins.isEmpty() ? "" : " by " + String.join(", ", plugins);
    return switch (kind) {
      case EVICTIONS ->
          "pods of " + detail + " " + lossVerb() + " again and again" + by + (preemptors.isEmpty() ? "" : " for " + names(preemptors));
      case RETRIES ->
          names(pods) + (pods.size() == 1 ? " is" : " are") + " tried again and again" + (by.isEmpty() ? "" : ", and rejected" + by);
      case PLANS -> "plans" + by + " for " + names(pods) + " fail again and again";
    };
  }

  private String lossVerb() {
    if (failures == 0) {
      return "are evicted";
    }
    return failures == rounds ? "fail" : "fail or are evicted";
  }

  private static String names(Collection<String> keys) {
    return TableReport.names(List.copyOf(keys));
  }

  /** Returns the report's section; empty if there is no loop. */
  public static Section section(List<Loop> loops) {
    String text = loops.stream().map(Loop::text).collect(Collectors.joining("", "Loops\n", "\n"));
    return loops.isEmpty() ? Section.EMPTY : new Section(text, Map.of("loops", loops.stream().map(Loop::entry).toList()));
  }

  private String text() {
    String figures = switch (kind) {
      case EVICTIONS -> rounds + (failures == 0 ? " evictions: " : " lost pods: ") + names(pods);
      case RETRIES -> rounds + " attempts; the last: " + detail;
      case PLANS -> rounds + " plans; the last: " + detail;
    };
    return ControlCharacters.escapeLine(TimeText.of(from) + " to " + TimeText.of(to) + ": " + sentence()) + "\n  "
        + ControlCharacters.escapeLine(figures) + "\n";
  }

  private Map<String, Object> entry() {
    return ReportTree.map(
        "kind", kind.name().toLowerCase(Locale.ROOT),
        "message", sentence(),
        kind == Kind.EVICTIONS ? "workload" : "reason", detail,
        "pods", List.copyOf(pods),
        "preemptors", List.copyOf(preemptors),
        "plugins", List.copyOf(plugins),
        "count", rounds,
        "startSeconds", from.toMillis() / 1000.0,
        "lastSeconds", to.toMillis() / 1000.0);
  }
}
