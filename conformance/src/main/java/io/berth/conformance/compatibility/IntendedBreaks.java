package io.berth.conformance.compatibility;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The differences from the release that are intended, each with its upgrade step. */
final class IntendedBreaks {
  private final Map<String, String> stepByDifference = new LinkedHashMap<>();
  private final Set<String> seen = new LinkedHashSet<>();

  /** Parses entries that each have words of an upgrade step, and below them the indented ends of differences. */
  IntendedBreaks(List<String> lines) {
    String step = "";
    for (String line : lines) {
      if (!Character.isWhitespace(line.charAt(0))) {
        step = line.strip();
      } else if (step.isEmpty()) {
        throw new IllegalArgumentException("this break has no upgrade step above it: " + line.strip());
      } else {
        stepByDifference.put(line.strip(), step);
      }
    }
  }

  /** Returns the differences that are not listed, and records that the others have occurred. */
  List<String> unlisted(List<String> differences) {
    List<String> unlisted = new ArrayList<>();
    for (String difference : differences) {
      List<String> entries = stepByDifference.keySet().stream().filter(difference::endsWith).toList();
      seen.addAll(entries);
      if (entries.isEmpty()) {
        unlisted.add(difference);
      }
    }
    return unlisted;
  }

  /** Returns the faults of the list itself. Call it after all differences have been passed to {@link #unlisted}. */
  List<String> faults(String changelog) {
    String unreleased = changelog.replaceFirst("(?s).*?\n## Unreleased\n(.*?)\n## .*", "$1").replaceAll("\\s+", " ");
    List<String> faults = new ArrayList<>();
    stepByDifference.values().stream().distinct().filter(step -> !unreleased.contains(step))
        .forEach(step -> faults.add("the changelog lacks this step under \"Unreleased\": " + step));
    stepByDifference.keySet().stream().filter(difference -> !seen.contains(difference))
        .forEach(difference -> faults.add("this break does not occur: " + difference));
    return faults;
  }

  int size() {
    return stepByDifference.size();
  }
}
