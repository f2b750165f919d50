package io.berth.opsche.solver.internal;

import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Solver;
import java.lang.reflect.InvocationTargetException;
import java.util.List;

/**
 * The solvers that an option or a configuration can name.
 *
 * <p>CP-SAT is loaded by the name of its class. Even an optional dependency would make {@code ./berth} download OR-Tools.
 */
public final class Solvers {
  /** The local search, the same with {@link LocalSearch#thorough}, and the solver of {@code berth-solver-cpsat}. */
  public static final List<String> NAMES = List.of("local", "thorough", "cpsat");

  private Solvers() {}

  /**
   * Returns a new solver.
   *
   * @throws IllegalArgumentException if the name is unknown or the solver cannot be loaded; the message says what to do
   */
  public static Solver named(String name) {
    return switch (name) {
      case "local" -> new LocalSearch();
      case "thorough" -> new LocalSearch().thorough();
      case "cpsat" -> cpSat();
      default -> throw new IllegalArgumentException("unknown solver \"" + name + "\"; use one of " + NAMES);
    };
  }

  /** No module depends on that solver, because of the size of OR-Tools. */
  private static Solver cpSat() {
    try {
      return Class.forName("io.berth.solver.cpsat.CpSatSolver").asSubclass(Solver.class).getConstructor().newInstance();
    } catch (InvocationTargetException e) {
      throw new IllegalArgumentException(e.getTargetException().getMessage(), e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("add io.berth:berth-solver-cpsat to the class path, or use ./berth, which fetches it", e);
    }
  }
}
