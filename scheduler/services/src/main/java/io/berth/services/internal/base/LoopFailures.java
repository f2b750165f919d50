package io.berth.services.internal.base;

import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The exceptions in the loops that serve many jobs, such as the round of reclaims. An exception in the work for one job refuses that job,
 * and the loop goes on. Any other exception ends the run. A run also fails if the searches of several tenants throw and none succeeds. If
 * several runs in a row fail, waiting jobs are not served although cycles still bind pods, so the scheduler reports that it is not ready.
 *
 * <p>Owned by the scheduler's thread, except for {@link #notReadyReason}.
 */
public final class LoopFailures {
  /** The pause after which a loop runs again if it has failed, since the change that requested the run is lost. */
  public static final Duration RETRY = Duration.ofSeconds(10);

  /** The reason that the pods of a refused job show. */
  public static final String CLAUSE = "the search has failed, and the scheduler's log has the error";

  private static final int PERSISTENT = 3;

  private final SchedulerMetrics metrics;
  private final Map<String, Integer> inARow = new ConcurrentSkipListMap<>();
  private final Map<String, Searches> searchesByLoop = new HashMap<>();

  private record FailedJob(String namespace, Supplier<Optional<String>> queueWhileWaiting) {}

  /** A run may search for only some of the waiting jobs, so failures are kept until a search succeeds or their jobs stop waiting. */
  private static final class Searches {
    final Map<String, FailedJob> failedByPod = new HashMap<>();
    boolean hasThrownInRun;
    boolean hasSucceededInRun;

    /** Returns whether searches fail for several tenants. One tenant may use many namespaces, or label its pods with many queues. */
    boolean endRun() {
      boolean hasSucceeded = hasSucceededInRun;
      hasThrownInRun = false;
      hasSucceededInRun = false;
      failedByPod.values().removeIf(job -> hasSucceeded || job.queueWhileWaiting.get().isEmpty());
      return failedByPod.values().stream().map(FailedJob::namespace).distinct().count() > 1
          && failedByPod.values().stream().map(job -> job.queueWhileWaiting.get()).distinct().count() > 1;
    }
  }

  public LoopFailures(SchedulerMetrics metrics) {
    this.metrics = metrics;
  }

  /**
   * Returns the result of the work for one job. If that throws, it logs the exception with the pod's name, and returns the fallback.
   *
   * @param step a noun for the work, such as "the reclaim"
   */
  public static <T> T forJob(String step, PodInfo pod, Supplier<T> work, Supplier<T> fallback) {
    try {
      return work.get();
    } catch (RuntimeException e) {
      PluginExceptions.report("", step + " for pod " + pod.key(), e);
      return fallback.get();
    }
  }

  /** As {@link #forJob}, for work without a result. Returns false if it has thrown. */
  public static boolean runForJob(String step, PodInfo pod, Runnable work) {
    return forJob(step, pod, () -> {
      work.run();
      return true;
    }, () -> false);
  }

  /**
   * As {@link #forJob}, for a search that counts toward the outcome of a loop's run.
   *
   * @param queueWhileWaiting returns the job's queue, or nothing once the job has stopped waiting
   */
  public <T> T search(
      String loop, String step, PodInfo pod, Supplier<Optional<String>> queueWhileWaiting, Supplier<T> work, Supplier<T> fallback) {
    Searches searches = searchesByLoop.computeIfAbsent(loop, _ -> new Searches());
    return forJob(step, pod, () -> {
      T result = work.get();
      searches.hasSucceededInRun = true;
      return result;
    }, () -> {
      searches.hasThrownInRun = true;
      searches.failedByPod.put(pod.key(), new FailedJob(pod.namespace(), queueWhileWaiting));
      return fallback.get();
    });
  }

  /** Starts the loop's gauge at zero, so that a healthy scheduler has the series too. */
  public void register(String loop) {
    publish(loop, inARow.getOrDefault(loop, 0));
  }

  /** Runs a loop once. If the run fails, {@code retry} is called. An exception is then thrown on. */
  public void run(String loop, Runnable once, Runnable retry) {
    call(loop, () -> {
      once.run();
      return true;
    }, retry);
  }

  /** As {@link #run}, with a result. */
  public <T> T call(String loop, Supplier<T> once, Runnable retry) {
    T result;
    try {
      result = once.get();
    } catch (RuntimeException e) {
      publish(loop, inARow.merge(loop, 1, Integer::sum));
      retry.run();
      throw e;
    }
    Searches searches = searchesByLoop.get(loop);
    boolean hasThrown = searches != null && searches.hasThrownInRun;
    if (searches != null && searches.endRun()) {
      publish(loop, inARow.merge(loop, hasThrown ? 1 : 0, Integer::sum)); // a run without a search proves nothing
      retry.run();
    } else if (inARow.remove(loop) != null) {
      publish(loop, 0);
    }
    return result;
  }

  private void publish(String loop, int failures) {
    metrics.gauge("berth_loop_consecutive_failures", "The latest runs of a loop that have all ended in an exception.", "loop")
        .set(failures, loop);
  }

  /** Returns the loops that keep failing, in words. Any thread. */
  public Optional<String> notReadyReason() {
    String loops = inARow.entrySet().stream().filter(loop -> loop.getValue() >= PERSISTENT)
        .map(loop -> "the loop \"" + loop.getKey() + "\" has failed " + loop.getValue() + " times in a row; see the log")
        .collect(Collectors.joining("; "));
    return Optional.of(loops).filter(text -> !text.isEmpty());
  }
}
