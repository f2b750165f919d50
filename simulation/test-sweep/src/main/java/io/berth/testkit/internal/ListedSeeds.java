package io.berth.testkit.internal;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Compares the outcome of a seeded test with {@code conformance/expected-failures.txt}. */
public final class ListedSeeds {
  private static final String FILE = "conformance/expected-failures.txt";

  private final List<String> lines;

  /** The assertions for one seed. */
  public interface Assertions {
    void run() throws IOException;
  }

  private record Listed(String partOfMessage, String cause) {}

  public ListedSeeds(List<String> lines) {
    this.lines = List.copyOf(lines);
  }

  /** Returns the seed that {@code conformance/expected-failures} asks for, or else the test's own. */
  public static IntStream askedOr(IntStream own) {
    Integer asked = Integer.getInteger("berth.seed");
    return asked == null ? own : IntStream.of(asked);
  }

  /** Checks a seed against the list, from the folder of a top-level module. A listed failure is printed. */
  public static void play(Class<?> test, long seed, PrintStream out, Assertions assertions) throws IOException {
    new ListedSeeds(Files.readAllLines(Path.of("..", FILE))).check(test, seed, assertions).ifPresent(out::println);
  }

  /** Runs the assertions, which must fail as listed, or pass if the seed is not listed. Returns the line to print for a listed failure. */
  public Optional<String> check(Class<?> test, long seed, Assertions assertions) throws IOException {
    Optional<Listed> listed = lines.stream().map(line -> line.split(" *\\| *", 5))
        .filter(fields -> fields[0].equals(test.getSimpleName()) && fields[2].equals(Long.toString(seed)))
        .map(fields -> new Listed(fields[3], fields[4])).findFirst();
    try {
      assertions.run();
    } catch (AssertionError failure) {
      Listed expected = listed.filter(line -> String.valueOf(failure.getMessage()).contains(line.partOfMessage)).orElseThrow(() -> failure);
      return Optional.of("seed " + seed + " fails as expected: " + expected.cause);
    }
    if (listed.isPresent()) {
      throw new AssertionError("seed " + seed + " is in " + FILE + ", but passes; remove its line");
    }
    return Optional.empty();
  }
}
