package io.berth.solver.cpsat;

import com.google.ortools.Loader;
import com.google.ortools.init.OrToolsVersion;
import io.berth.framework.Cancellation;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.Solver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A complete solver with the objective of the OPSche paper: for each priority, highest first, place as many pods as possible, then
 * disturb as few as possible. That objective evicts a pod if more pods of the same priority can run instead. The goals that empty nodes
 * are supported, too; they evict no pod without a new node.
 *
 * <p>The search starts from the plan of the {@link LocalSearch} and never returns a worse one. When it is stopped or out of time, it
 * returns its best plan so far. {@link Plan#isProvenOptimal} reports whether every phase ended with a proof.
 *
 * <p>Immutable and thread-safe. A run occupies one task of the work executor; with several workers, CP-SAT starts native threads.
 *
 * <p>The models do not bound needless moves, since such a bound would weaken every proof. An unproven result is bounded afterwards.
 */
public final class CpSatSolver implements Solver {
  private final Settings settings;

  record Settings(int workers, double alpha, boolean deterministic, Consumer<Plan> listener) {}

  /**
   * Creates a solver with one worker for each processor, up to eight, and a time limit on the wall clock. The first call in a process
   * loads the native library, which takes about a second.
   *
   * @throws IllegalStateException if the native library cannot be loaded
   */
  public CpSatSolver() {
    this(new Settings(Math.min(8, Runtime.getRuntime().availableProcessors()), 0.8, false, plan -> {}));
    loadNativeLibrary();
  }

  private CpSatSolver(Settings settings) {
    this.settings = settings;
  }

  /** Returns a copy that searches with this many threads. */
  public CpSatSolver withWorkers(int value) {
    if (value < 1) {
      throw new IllegalArgumentException("the number of workers must be at least 1, but is " + value);
    }
    return new CpSatSolver(new Settings(value, settings.alpha(), settings.deterministic(), settings.listener()));
  }

  /** Returns a copy that reserves this share of the time limit evenly for the phases; any phase may use the rest. The default is 0.8. */
  public CpSatSolver withAlpha(double value) {
    if (!(value >= 0 && value <= 1)) {
      throw new IllegalArgumentException("alpha must be between 0 and 1, but is " + value);
    }
    return new CpSatSolver(new Settings(settings.workers(), value, settings.deterministic(), settings.listener()));
  }

  /**
   * Returns a copy for simulations and tests, whose plans do not depend on the machine's speed. It has one worker, and reads the time limit
   * as CP-SAT's deterministic time, a count of work of which one second can take several real seconds.
   */
  public CpSatSolver withDeterministicTime() {
    return new CpSatSolver(new Settings(1, settings.alpha(), true, settings.listener()));
  }

  /** Returns a copy that calls the listener, on the searching thread, with the starting plan and after each phase that improves it. */
  public CpSatSolver withListener(Consumer<Plan> value) {
    return new CpSatSolver(new Settings(settings.workers(), settings.alpha(), settings.deterministic(), value));
  }

  @Override
  public CompletionStage<Plan> solve(Problem problem, Executor work, Cancellation stop) {
    return CompletableFuture.supplyAsync(() -> search(problem, stop), work);
  }

  /** Searches on the calling thread. */
  public Plan search(Problem problem, Cancellation stop) {
    return new LexicographicSearch(problem, settings, stop).run();
  }

  private static void loadNativeLibrary() {
    try {
      Loader.loadNativeLibraries();
      OrToolsVersion.getMajorNumber(); // the loader ignores some failures
    } catch (RuntimeException | LinkageError e) {
      throw new IllegalStateException("cannot load OR-Tools (" + e + "); it needs Linux with glibc, macOS or Windows, and a "
          + "java.io.tmpdir that is writable and allows execution", e);
    }
  }
}
