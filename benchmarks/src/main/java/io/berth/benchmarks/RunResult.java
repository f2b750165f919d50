package io.berth.benchmarks;

import org.jspecify.annotations.Nullable;

/**
 * What one run came to.
 *
 * @param bound how many pods were bound
 * @param seconds from the first cycle to the last binding, or until the run gave up
 * @param cpuMicrosPerPod how long the scheduler's own thread ran for each pod, in microseconds; unlike the rest, hardly touched by
 *     what else the machine does
 * @param processCpuMicrosPerPod the same for all threads, those of the collector and the compiler included
 * @param cyclesPerPod how many scheduling cycles a pod took
 * @param kibPerPod how much that thread allocated for each pod, in KiB
 * @param p50Micros the median cycle, in microseconds
 * @param p99Micros the cycle that one in a hundred exceeds
 * @param heapMiB what was alive at the end: cluster, scheduler and all
 * @param arrival what a backlog took to settle before the clock started, or {@code null} for other workloads
 */
record RunResult(
    int bound,
    double seconds,
    double cyclesPerPod,
    double cpuMicrosPerPod,
    double processCpuMicrosPerPod,
    double kibPerPod,
    double p50Micros,
    double p99Micros,
    long heapMiB,
    @Nullable Arrival arrival) {
  /** The time from a backlog's first cycle until it has settled, and the work of the scheduler's thread for each waiting pod. */
  record Arrival(double seconds, double cyclesPerPod, double cpuMicrosPerPod, double kibPerPod) {}

  double podsPerSecond() {
    return seconds == 0 ? 0 : bound / seconds;
  }
}
