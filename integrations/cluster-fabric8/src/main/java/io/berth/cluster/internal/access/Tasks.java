package io.berth.cluster.internal.access;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Starts and awaits the rare blocking work of this package. */
final class Tasks {
  private Tasks() {}

  /** Runs a task on a new daemon thread. */
  static void start(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns the result, or throws what {@code describe} makes of a failure, a timeout or an interrupt. */
  static <T> T await(Future<T> result, Duration timeout, Function<Throwable, AccessException> describe) throws AccessException {
    try {
      return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw describe.apply(e);
    } catch (TimeoutException e) {
      throw describe.apply(new TimeoutException("no complete answer within " + timeout.toSeconds() + " s"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw describe.apply(e);
    }
  }
}
