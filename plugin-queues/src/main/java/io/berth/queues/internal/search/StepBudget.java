package io.berth.queues.internal.search;

import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.services.internal.room.TrialBudget;

/**
 * The work that searches may do, in counted steps, so that the same input gives the same decision on any machine. A step is about one pod
 * added to a set of victims, or one node filtered. The budget of a task grows with the cluster.
 */
public final class StepBudget implements TrialBudget {
  static final int TO_PRICE_A_POD = 2;
  /** The number of entries of a list that one step reads. */
  private static final int READS_IN_A_STEP = 8;
  private static final int FOR_ANY_CLUSTER = 40_000;
  private static final int FOR_EACH_RUNNING_POD = 20;
  private static final int MOST = 500_000;

  private final long size;
  private final long start;
  private final Counter counter;

  private static final class Counter {
    long steps;
  }

  private StepBudget(long size, Counter counter) {
    this.size = size;
    this.start = counter.steps;
    this.counter = counter;
  }

  /** Returns the budget of one task. Once it is spent, the task leaves its other jobs to a later task. */
  public static StepBudget ofTask(SchedulerQueues queues) {
    return forPods(queues.placed().size());
  }

  /** Returns the same for a cluster that runs so many pods of queues. */
  public static StepBudget forPods(int running) {
    return new StepBudget(Math.min(MOST, FOR_ANY_CLUSTER + (long) FOR_EACH_RUNNING_POD * running), new Counter());
  }

  /** Returns a whole budget for one job, whose result must not depend on the jobs before it. Its steps count for this budget too. */
  public StepBudget forNextJob() {
    return new StepBudget(size, counter);
  }

  /** Returns a quarter of what is left, for work that a result can do without. */
  public StepBudget quarterOfRest() {
    return new StepBudget((start + size - counter.steps) / 4, counter);
  }

  /** Returns most of what is left, for work after which another way must still be tried. */
  StepBudget mostOfRest() {
    return new StepBudget((start + size - counter.steps) * 3 / 4, counter);
  }

  @Override
  public void spend(long steps) {
    counter.steps += steps;
  }

  public void read(int entries) {
    spend(entries / READS_IN_A_STEP);
  }

  public long spent() {
    return counter.steps - start;
  }

  @Override
  public boolean isSpent() {
    return spent() >= size;
  }
}
