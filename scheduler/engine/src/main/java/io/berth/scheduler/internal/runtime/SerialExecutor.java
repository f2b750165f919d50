package io.berth.scheduler.internal.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An executor that runs its tasks one at a time and in order, on the threads of any other executor. Thread-safe.
 *
 * <p>Each task joins a queue, and the other executor gets one <em>turn</em> for it. When a turn runs, its task and all earlier ones are
 * due. The turn runs them, unless a thread is running tasks already; that thread then runs them too. For example, a pool starts the turns
 * of A, B and C at once, and C's is the fastest. It runs A, B and C, and the other two return. No thread waits for another.
 *
 * <p>So on a serial executor each turn runs exactly its own task. That is why there is a turn for each task, and not one for the whole
 * queue: in virtual time, a task keeps its place among the events of the cluster.
 */
final class SerialExecutor implements Executor {
  private final Executor executor;
  private final Consumer<RejectedExecutionException> onLostTask;
  // All of these are guarded by this.
  private final Deque<Turn> queue = new ArrayDeque<>();
  private long submitted;
  /** The tasks up to this number are due. */
  private long due;
  private @Nullable Thread runner;
  private boolean closing;

  private enum ExecutorState {
    ALIVE,
    ENDED,
    UNKNOWN
  }

  private final class Turn implements Runnable {
    final Runnable task;
    final long number;

    Turn(Runnable task, long number) {
      this.task = task;
      this.number = number;
    }

    @Override
    public void run() {
      if (becomeRunner(this)) {
        runDueTasks();
      }
    }
  }

  /**
   * Wraps the executor.
   *
   * @param onLostTask is called before {@link #execute(Runnable)} throws because the executor has refused a task
   */
  SerialExecutor(Executor executor, Consumer<RejectedExecutionException> onLostTask) {
    this.executor = executor;
    this.onLostTask = onLostTask;
  }

  @Override
  public void execute(Runnable task) {
    execute(task, onLostTask);
  }

  /** As {@link #execute(Runnable)}, for a caller that deals with a refusal itself. The task does not count as lost. */
  void executeOrThrow(Runnable task) {
    execute(task, refusal -> {});
  }

  private void execute(Runnable task, Consumer<RejectedExecutionException> onRefusal) {
    Turn turn = enqueue(task);
    try {
      submit(turn);
    } catch (RejectedExecutionException e) {
      if (!leaveToEarlierTurn(turn) && !isClosing()) {
        onRefusal.accept(e);
        throw e;
      }
    } catch (RuntimeException e) {
      withdraw(turn);
      throw e;
    }
  }

  /**
   * Runs a task even if the executor refuses it: then on the caller's thread, or after the task that is running. Earlier tasks whose turns
   * have not come by then are dropped, since the executor may have dropped their turns. From now on, a refused task is dropped too.
   */
  void executeClosingTask(Runnable task) {
    Turn turn;
    synchronized (this) {
      closing = true;
      turn = enqueue(task);
    }
    Runnable closingTurn = () -> {
      dropTasksNotDueBefore(turn);
      turn.run();
    };
    try {
      submit(closingTurn);
    } catch (RejectedExecutionException e) {
      closingTurn.run();
    }
  }

  /** Returns whether the caller is inside one of the tasks. */
  synchronized boolean isInTask() {
    return Thread.currentThread().equals(runner);
  }

  private synchronized Turn enqueue(Runnable task) {
    var turn = new Turn(task, ++submitted);
    queue.add(turn);
    return turn;
  }

  private void submit(Runnable turn) {
    if (executorState() == ExecutorState.ENDED) { // a pool with CallerRunsPolicy or DiscardPolicy would drop the turn silently
      throw new RejectedExecutionException("the executor has been shut down");
    }
    executor.execute(turn);
  }

  private ExecutorState executorState() {
    if (!(executor instanceof ExecutorService service)) {
      return ExecutorState.UNKNOWN;
    }
    try {
      return service.isShutdown() ? ExecutorState.ENDED : ExecutorState.ALIVE;
    } catch (IllegalStateException e) { // an application server's managed executor refuses all methods of the life cycle
      return ExecutorState.UNKNOWN;
    }
  }

  /**
   * Handles a refused turn, and returns whether its task will still run. A full executor has often accepted an earlier turn, which can run
   * this task too. One that has ended may have dropped that turn, so a waiting turn counts only if the executor is known to be alive.
   */
  private boolean leaveToEarlierTurn(Turn turn) {
    ExecutorState state = executorState();
    synchronized (this) {
      boolean earlierTurnWaits = state == ExecutorState.ALIVE && !turn.equals(queue.peek());
      if (state == ExecutorState.ENDED || (runner == null && !earlierTurnWaits)) {
        return !withdraw(turn);
      }
      due = Math.max(due, turn.number);
      return true;
    }
  }

  /** Returns false if the task has begun. */
  private synchronized boolean withdraw(Turn turn) {
    return queue.removeLastOccurrence(turn);
  }

  private synchronized void dropTasksNotDueBefore(Turn turn) {
    queue.removeIf(waiting -> waiting.number > due && waiting.number < turn.number);
  }

  private synchronized boolean isClosing() {
    return closing;
  }

  private synchronized boolean becomeRunner(Turn turn) {
    due = Math.max(due, turn.number);
    if (runner != null) {
      return false;
    }
    runner = Thread.currentThread();
    return true;
  }

  /** Throws the first failure at the end, because the turns of the remaining tasks have returned already. */
  private void runDueTasks() {
    Throwable failure = null;
    for (Runnable task = nextDueTask(); task != null; task = nextDueTask()) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        failure = failure == null ? e : failure;
      }
    }
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure instanceof RuntimeException exception) {
      throw exception;
    }
  }

  /** Returns {@code null} if no task is due. The caller is then no longer the runner. */
  private synchronized @Nullable Runnable nextDueTask() {
    if (queue.isEmpty() || queue.element().number > due) {
      runner = null;
      return null;
    }
    return queue.remove().task;
  }
}
