package io.berth.scheduler.internal.runtime;

import io.berth.framework.PodNominator;
import io.berth.framework.Timers;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.model.PodInfo;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the runners of all profiles share.
 *
 * @param nominator nominations
 * @param room the room that is held beyond nominations
 * @param waitingPods pods in the permit phase
 * @param thread the scheduler's own thread
 * @param timers time
 * @param metrics measurements
 * @param isGroupMember whether a pod belongs to a pod group
 */
public record RunnerServices(
    PodNominator nominator,
    RoomFilter room,
    WaitingPods waitingPods,
    SchedulingThread thread,
    Timers timers,
    SchedulerMetrics metrics,
    Predicate<PodInfo> isGroupMember) {
  /** Returns a copy for a trial, which reads other nominations and ignores the room of the pods with these UIDs. */
  public RunnerServices inTrial(PodNominator remaining, Set<String> changedUids) {
    return new RunnerServices(remaining, room.inTrial(changedUids), waitingPods, thread, timers, metrics, isGroupMember);
  }

  /** Returns a copy for a group cycle, which reads other nominations and ignores the room of the pods with these UIDs. */
  public RunnerServices inGroupCycle(PodNominator remaining, Set<String> uids) {
    return new RunnerServices(remaining, room.ignoring(uids), waitingPods, thread, timers, metrics, isGroupMember);
  }
}
