package io.berth.manifests;

import io.berth.objects.internal.Plurals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Collects everything that is wrong with an input, so that the user sees it all at once. Errors make the input unusable; warnings tell
 * what was left out. Warnings of one kind are kept once, with a count. Not thread-safe.
 */
public final class Problems {

  /** How many errors (and how many kinds of warning) are kept; the rest is counted. */
  public static final int CAP = 50;

  private final List<Problem> errors = new ArrayList<>();
  private final Map<String, Counted> warnings = new LinkedHashMap<>();
  private final Map<String, Problem> guesses = new LinkedHashMap<>();
  private final Map<Topic, Long> guessCounts = new HashMap<>();
  private final List<Problems> repetitions = new ArrayList<>();
  private long errorCount;
  private long guessCount;
  private long warningCount;

  /** The kind of a guess, and the object that it is about. */
  private record Topic(String kind, String subject) {}

  /** Adds an error. */
  public void error(Problem problem) {
    errorCount++;
    if (errors.size() < CAP) {
      errors.add(problem);
    }
  }

  /**
   * Adds a warning.
   *
   * @param kind warnings of the same kind are told once, with a count
   */
  public void warning(String kind, Problem problem) {
    warningCount++;
    count(warnings, kind, problem);
  }

  /**
   * Adds a warning about something that had to be guessed or left out, and that could change the answer.
   *
   * @param kind as for {@link #warning}
   */
  public void guess(String kind, Problem problem) {
    guessCount++;
    guessCounts.merge(new Topic(kind, problem.subject()), 1L, Long::sum);
    if (guesses.size() < CAP) {
      guesses.putIfAbsent(kind, problem);
    }
  }

  /**
   * Returns the collector for a further simulation of the same input. Its guesses become guesses here too. One that several
   * simulations make about the same object counts once. Its errors and other warnings are left to the caller.
   */
  public Problems forRepetition() {
    var repetition = new Problems();
    repetitions.add(repetition);
    return repetition;
  }

  /** Warns of an object that is left out without effect. All kinds that are left out for one reason share a line. */
  public void harmlessKind(String kind, String reason, Origin origin) {
    warning(reason, new Problem(origin, "", "", "kind " + kind + " is " + reason + ", and the object is left out", ""));
    Optional.ofNullable(warnings.get(reason)).ifPresent(counted -> counted.kinds.add(kind));
  }

  private static void count(Map<String, Counted> byKind, String kind, Problem problem) {
    var known = byKind.get(kind);
    if (known != null) {
      known.count++;
    } else if (byKind.size() < CAP) {
      byKind.put(kind, new Counted(problem, 1));
    }
  }

  /** Whether the input cannot be used. */
  public boolean hasErrors() {
    return errorCount > 0;
  }

  /** How many errors there are, those that were not kept included. */
  public long errorCount() {
    return errorCount;
  }

  /** How many warnings there are, repetitions included. */
  public long warningCount() {
    return warningCount + guessCount;
  }

  /** The errors, in the order of the input, and a last line for those that were not kept. */
  public List<String> errors() {
    var lines = new ArrayList<String>();
    errors.forEach(e -> lines.add(e.toString()));
    if (errorCount > errors.size()) {
      lines.add("and " + Plurals.count(errorCount - errors.size(), "more error"));
    }
    return List.copyOf(lines);
  }

  /** The warnings, one line a kind: first the {@link #guesses}, then the others, each in the order in which the kinds came up. */
  public List<String> warnings() {
    return Stream.concat(guesses().stream(), lines(warnings, warningCount).stream()).toList();
  }

  /** Returns the warnings that could change the answer. */
  public List<String> guesses() {
    Map<String, Problem> firsts = new LinkedHashMap<>();
    Map<Topic, Long> counts = new HashMap<>();
    collectGuesses(firsts, counts);
    Map<String, Long> countsByKind = new HashMap<>();
    counts.forEach((topic, count) -> countsByKind.merge(topic.kind, count, Long::sum));
    Map<String, Counted> listed = new LinkedHashMap<>();
    firsts.entrySet().stream().limit(CAP)
        .forEach(first -> listed.put(first.getKey(), new Counted(first.getValue(), countsByKind.getOrDefault(first.getKey(), 1L))));
    return lines(listed, counts.values().stream().mapToLong(Long::longValue).sum());
  }

  private void collectGuesses(Map<String, Problem> firsts, Map<Topic, Long> counts) {
    guesses.forEach(firsts::putIfAbsent);
    guessCounts.forEach((topic, count) -> counts.merge(topic, count, Math::max));
    repetitions.forEach(repetition -> repetition.collectGuesses(firsts, counts));
  }

  private static List<String> lines(Map<String, Counted> byKind, long all) {
    var lines = new ArrayList<String>();
    long told = 0;
    for (var entry : byKind.entrySet()) {
      Counted w = entry.getValue();
      told += w.count;
      if (w.kinds.size() > 1) {
        String what = w.count + " objects are left out, since their kinds are " + entry.getKey() + ": " + String.join(", ", w.kinds);
        lines.add(new Problem(null, "", "", what, "").toString());
      } else {
        lines.add(w.count == 1 ? w.first.toString() : w.first + " (" + w.count + " times; this is the first)");
      }
    }
    if (told < all) {
      lines.add("and " + Plurals.count(all - told, "more warning"));
    }
    return List.copyOf(lines);
  }

  private static final class Counted {
    final Problem first;
    final Set<String> kinds = new LinkedHashSet<>();
    long count;

    Counted(Problem first, long count) {
      this.first = first;
      this.count = count;
    }
  }
}
