package io.berth.scheduler.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Test;

/** The test plays the other executor, so it chooses when each turn runs. */
final class SerialExecutorTest {
  private final List<Runnable> turns = new ArrayList<>();
  private final List<String> ran = new ArrayList<>();
  private final List<Exception> lost = new ArrayList<>();
  private final SerialExecutor serial = new SerialExecutor(this::accept, lost::add);
  private int capacity = Integer.MAX_VALUE;

  private void accept(Runnable turn) {
    if (turns.size() >= capacity) {
      throw new RejectedExecutionException("full");
    }
    turns.add(turn);
  }

  private void submit(Executor executor, String... names) {
    for (String name : names) {
      executor.execute(() -> ran.add(name));
    }
  }

  @Test
  void onASerialExecutorEachTurnRunsOnlyItsOwnTask() {
    submit(serial, "a", "b");

    turns.get(0).run();
    assertThat(ran).containsExactly("a");
    turns.get(1).run();
    assertThat(ran).containsExactly("a", "b");
  }

  @Test
  void aTurnThatOvertakesRunsTheEarlierTasksFirst() {
    submit(serial, "a", "b", "c");

    turns.get(1).run();
    turns.get(0).run();

    assertThat(ran).containsExactly("a", "b");
  }

  @Test
  void aTaskThatIsSubmittedToADirectExecutorWaitsForTheRunningOne() {
    var direct = new SerialExecutor(Runnable::run, lost::add);

    direct.execute(() -> {
      submit(direct, "inner");
      ran.add("outer, in a task: " + direct.isInTask());
    });

    assertThat(ran).containsExactly("outer, in a task: true", "inner");
    assertThat(direct.isInTask()).isFalse();
  }

  @Test
  void anErrorIsThrownAfterTheTasksThatWereLeftToItsThread() {
    serial.execute(() -> {
      turns.get(1).run();
      throw new LinkageError("no class");
    });
    submit(serial, "b");

    assertThatThrownBy(turns.get(0)::run).hasMessage("no class");
    assertThat(ran).containsExactly("b");
  }

  @Test
  void aTaskThatAFullExecutorRefusesRunsInAnEarlierTurn() {
    capacity = 1;
    var onService = new SerialExecutor(new ScheduledThreadPoolExecutor(0) {
      @Override
      public void execute(Runnable turn) {
        accept(turn);
      }
    }, lost::add);
    onService.execute(() -> submit(onService, "c"));
    submit(onService, "b");

    turns.get(0).run();

    assertThat(ran).containsExactly("b", "c");
    assertThat(lost).isEmpty();
  }

  @Test
  void anExecutorThatMayHaveEndedIsTrustedOnlyWithARunningTurn() {
    capacity = 1;
    serial.execute(() -> submit(serial, "c"));
    assertThatThrownBy(() -> submit(serial, "b")).hasMessage("full");

    turns.get(0).run();

    assertThat(ran).containsExactly("c");
    assertThat(lost).hasSize(1);
  }

  @Test
  void aRefusedTaskWithoutAnEarlierTurnIsReportedAndNeverRuns() {
    capacity = 0;
    assertThatThrownBy(() -> submit(serial, "a")).hasMessage("full");
    capacity = 1;
    submit(serial, "b");

    turns.get(0).run();

    assertThat(ran).containsExactly("b");
    assertThat(lost).hasSize(1);
  }

  @Test
  void aTaskIsWithdrawnIfTheExecutorThrowsAnotherException() {
    var checking = new SerialExecutor(turn -> {
      turns.add(turn);
      if (turns.size() == 1) {
        throw new IllegalStateException("wrong thread");
      }
    }, lost::add);
    assertThatIllegalStateException().isThrownBy(() -> submit(checking, "a"));
    submit(checking, "b");

    turns.get(1).run();

    assertThat(ran).containsExactly("b");
  }

  @Test
  void aRefusedClosingTaskRunsOnTheCallersThreadAndLaterTasksAreDropped() {
    capacity = 1;
    submit(serial, "dropped by shutdownNow");

    serial.executeClosingTask(() -> ran.add("close"));
    submit(serial, "late");

    assertThat(ran).containsExactly("close");
    assertThat(lost).isEmpty();
  }

  @Test
  void theClosingTaskDoesNotRunATaskWhoseTurnWasDropped() {
    submit(serial, "a");
    serial.executeClosingTask(() -> ran.add("close"));

    turns.get(1).run();

    assertThat(ran).containsExactly("close");
  }

  @Test
  void aRefusedClosingTaskWaitsForTheRunningOne() {
    capacity = 1;
    serial.execute(() -> {
      serial.executeClosingTask(() -> ran.add("close"));
      ran.add("a");
    });

    turns.get(0).run();

    assertThat(ran).containsExactly("a", "close");
  }

  @Test
  void aManagedExecutorNeedNotSayWhetherItHasEnded() {
    var managed = new ScheduledThreadPoolExecutor(0) {
      @Override
      public boolean isShutdown() {
        throw new IllegalStateException("the life cycle is the server's");
      }

      @Override
      public void execute(Runnable turn) {
        turn.run();
      }
    };

    submit(new SerialExecutor(managed, lost::add), "a");

    assertThat(ran).containsExactly("a");
  }
}
