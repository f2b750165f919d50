package io.berth.conformance.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares what scripts read: the exit status, the findings of {@code --fail-on}, and the keys of the JSON. Keys may be added.
 *
 * <p>The command lines are those of the release's manual, on its own examples, and those in {@code conformance/command-lines}. A line that
 * the release refuses promises nothing.
 */
record OutputComparison(CommandProcess released, CommandProcess current) {

  private static final Pattern IN_MANUAL =
      Pattern.compile("(?m)^[ $]*(?:\\./)?berth ((?:simulate|plan|queues|resize check) [\\w ./=,:-]*examples/[\\w ./=,:-]*?) *(?:#.*)?$");
  private static final Pattern PRESENTATION = Pattern.compile(" (-o|--output|--html|--speed|--fail-on)[ =]\\S+");
  private static final List<String> FINDINGS = List.of("pods stay pending", "the answer is no", "the answer rests on guesses");
  private static final int REFUSED = 2;
  private static final int FOUND = 5;

  /** Adds the differences to {@code found}, and returns the number of command lines that were compared. */
  int compare(Path releaseRoot, Path cases, List<String> found) throws IOException {
    Set<String> lines = linesOfManual(releaseRoot);
    lines.addAll(entries(cases.resolve("lines.txt")));
    int compared = 0;
    for (String line : lines) {
      List<String> arguments = arguments(line, cases);
      CommandProcess.Result before = released.run(arguments);
      if (before.status() != REFUSED) {
        compared++;
        differences(before, current.run(arguments)).forEach(difference -> found.add(line + ": " + difference));
      }
    }
    if (compared == 0) {
      throw new IllegalStateException("the release has refused all command lines");
    }
    return compared;
  }

  private List<String> arguments(String line, Path cases) throws IOException {
    boolean hasGates = released.run(List.of(line.substring(0, line.indexOf(' ')), "--help")).out().contains("--fail-on");
    String whole = line + " -o json" + (hasGates ? " --fail-on pending,no,guesses" : "");
    return Stream.of(whole.split(" +", -1)).map(word -> word.startsWith("./") ? cases.resolve(word).toString() : word).toList();
  }

  private static Set<String> linesOfManual(Path root) throws IOException {
    Set<String> lines = new TreeSet<>();
    for (Path page : Build.filesUnder(root, ".md")) {
      IN_MANUAL.matcher(Files.readString(page)).results().map(found -> PRESENTATION.matcher(found.group(1)).replaceAll(""))
          .filter(line -> !line.contains("--kubeconfig")).forEach(lines::add);
    }
    return lines;
  }

  /** Returns the lines of a list, without comments and blank lines. */
  static List<String> entries(Path file) throws IOException {
    return Files.readAllLines(file).stream().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
  }

  static List<String> differences(CommandProcess.Result before, CommandProcess.Result after) {
    List<String> found = new ArrayList<>();
    FINDINGS.stream().filter(finding -> fails(before, finding) != fails(after, finding))
        .forEach(finding -> found.add((fails(after, finding) ? "now" : "no longer") + " fails because " + finding));
    boolean onlyGates = !found.isEmpty() && Set.of(0, FOUND).containsAll(List.of(before.status(), after.status()));
    if (before.status() != after.status() && !onlyGates) {
      return List.of("exits with " + after.status() + " instead of " + before.status());
    }
    Set<String> lost = new TreeSet<>();
    addLostKeys("", List.of(JsonMapper.shared().readTree(before.out())), List.of(JsonMapper.shared().readTree(after.out())), lost);
    lost.forEach(key -> found.add("lacks " + key));
    return Collections.unmodifiableList(found);
  }

  private static boolean fails(CommandProcess.Result result, String finding) {
    return result.status() == FOUND && result.err().lines().anyMatch(line -> line.contains("--fail-on:") && line.contains(finding));
  }

  /** The elements of an array are compared together, since their order and number are results. An empty array has lost no key. */
  private static void addLostKeys(String path, List<JsonNode> before, List<JsonNode> after, Set<String> lost) {
    for (String key : before.stream().flatMap(node -> node.propertyNames().stream()).distinct().toList()) {
      List<JsonNode> values = valuesOf(after, key);
      if (values.isEmpty()) {
        lost.add(path + "." + key);
      } else {
        addLostKeys(path + "." + key, valuesOf(before, key), values, lost);
      }
    }
    if (!elementsOf(before).isEmpty() && !after.stream().allMatch(node -> node.isArray() && node.isEmpty())) {
      addLostKeys(path + "[]", elementsOf(before), elementsOf(after), lost);
    }
  }

  private static List<JsonNode> valuesOf(List<JsonNode> nodes, String key) {
    return nodes.stream().filter(node -> node.has(key)).map(node -> node.get(key)).toList();
  }

  private static List<JsonNode> elementsOf(List<JsonNode> nodes) {
    return nodes.stream().filter(JsonNode::isArray).flatMap(JsonNode::valueStream).toList();
  }
}
