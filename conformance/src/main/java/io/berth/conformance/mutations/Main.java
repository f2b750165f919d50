package io.berth.conformance.mutations;

import io.berth.conformance.histories.FailureSearch;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongFunction;

/** The command behind {@code conformance/mutations}. */
public final class Main {
  static final String USAGE =
      """
      usage: conformance/mutations [--count N] [--seed S] [--threads N] [--list] [NAME...]

      Puts small faults into the source, one at a time, and looks whether random histories find each: all mutations
      of conformance/mutants, or those that are named. The sources themselves are not touched. A history counts only
      if it passes on the unchanged source. A mutation that names a test class must make that class fail instead.

        --count N       how many histories are run until a mutation counts as missed (1000)
        --seed S        the first one's seed; the others follow (1)
        --threads N     how many histories run at once (the number of processors)
        --list          says what there is

      One line for each mutation; the last line is "N found, M missed". Exit status: 0 all found, 1 some missed,
      2 unusable arguments, a mutation that no longer applies to the source, or a test that fails without it.""";

  private static final int WIDEST = 220;

  private final Path root;
  private final PrintStream out;
  private final NamedTests tests;
  private final Map<String, Long> numbers = new LinkedHashMap<>();
  private final List<String> names = new ArrayList<>();
  private boolean list;

  private Main(Path root, PrintStream out) {
    this.root = root;
    this.out = out;
    this.tests = new NamedTests(root);
    numbers.put("--count", 1000L);
    numbers.put("--seed", 1L);
    numbers.put("--threads", (long) Runtime.getRuntime().availableProcessors());
  }

  /** Runs the command and ends the process with its exit status; the first argument is the folder with all modules. */
  public static void main(String[] args) throws IOException {
    List<String> rest = List.of(args).subList(1, args.length);
    int status = run(Path.of(args[0]), rest, System.out, System.err);
    if (status != 0) {
      System.exit(status);
    }
  }

  static int run(Path root, List<String> args, PrintStream out, PrintStream err) throws IOException {
    if (args.contains("--help") || args.contains("-h")) {
      out.println(USAGE);
      return 0;
    }
    try {
      Main main = new Main(root, out);
      main.parse(args);
      return main.run();
    } catch (IllegalArgumentException unusable) {
      err.println(unusable.getMessage());
      return 2;
    }
  }

  private void parse(List<String> args) {
    for (int i = 0; i < args.size(); i++) {
      String arg = args.get(i);
      if (numbers.containsKey(arg)) {
        String value = ++i < args.size() ? args.get(i) : "nothing";
        if (!value.matches("-?\\d{1,18}")) {
          throw new IllegalArgumentException(arg + " wants a number, not " + value);
        }
        numbers.put(arg, Long.valueOf(value));
      } else if (arg.equals("--list")) {
        list = true;
      } else if (arg.startsWith("-")) {
        throw new IllegalArgumentException("what is " + arg + "?\n" + USAGE);
      } else {
        names.add(arg);
      }
    }
  }

  private int run() throws IOException {
    List<Mutation> mutations = chosen(MutationFile.readAll(root.resolve("conformance/mutants")));
    if (list) {
      mutations.forEach(mutation -> out.println(mutation.name() + ": " + mutation.what() + " (" + mutation.className() + ")"));
      return 0;
    }
    for (Mutation mutation : mutations) {
      mutation.applyTo(Files.readString(root.resolve(mutation.file())));
    }
    int threads = (int) Math.max(1, number("--threads"));
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      int found = 0;
      int missed = 0;
      for (Mutation mutation : mutations) {
        if (isFound(mutation, pool, threads)) {
          found++;
        } else {
          missed++;
        }
      }
      out.println(found + " found, " + missed + " missed");
      return missed == 0 ? 0 : 1;
    } finally {
      pool.shutdownNow();
    }
  }

  private List<Mutation> chosen(List<Mutation> all) {
    List<String> known = all.stream().map(Mutation::name).toList();
    for (String name : names) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException("there is no mutation " + name + "; there are " + String.join(", ", known));
      }
    }
    return names.isEmpty() ? all : all.stream().filter(mutation -> names.contains(mutation.name())).toList();
  }

  private boolean isFound(Mutation mutation, ExecutorService pool, int threads) throws IOException {
    Path scratch = root.resolve("conformance/target/mutants").resolve(mutation.name());
    try (Mutant mutant = Mutant.of(mutation, root, scratch)) {
      boolean namesTest = !mutation.test().isEmpty();
      Optional<String> finder =
          namesTest ? tests.firstFailure(mutation.test(), mutant.classes()) : firstFailingHistory(mutant, mutation.themes(), pool, threads);
      String passing = namesTest ? Mutation.classOf(mutation.test()) + " passes" : number("--count") + " histories hold";
      String line = finder.map(failure -> "found " + mutation.name() + " by " + failure)
          .orElse("MISSED " + mutation.name() + ": " + passing + " although " + mutation.what());
      out.println(line.length() > WIDEST ? line.substring(0, WIDEST) + "..." : line);
      return finder.isPresent();
    }
  }

  private Optional<String> firstFailingHistory(Mutant mutant, String themes, ExecutorService pool, int threads) {
    LongFunction<String> question = Search.onlyIn(mutant.search(themes), new FailureSearch(themes));
    return Optional.ofNullable(Search.first(question, number("--seed"), number("--count"), pool, threads))
        .map(found -> "history " + found.history() + ": " + found.message().lines().findFirst().orElse(""));
  }

  private long number(String option) {
    return numbers.getOrDefault(option, 0L);
  }
}
