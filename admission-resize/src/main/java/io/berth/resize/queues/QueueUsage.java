package io.berth.resize.queues;

/**
 * The effective requests of the pods in a queue and its descendants.
 *
 * @param allocated the requests of pods that are bound or reserved
 * @param allocatedNonPreemptible the non-preemptible part of {@code allocated}
 * @param requested the requests of all pods, pending ones included
 */
public record QueueUsage(QueueAmounts allocated, QueueAmounts allocatedNonPreemptible, QueueAmounts requested) {
  /** The usage of an empty queue. */
  public static final QueueUsage ZERO = new QueueUsage(QueueAmounts.ZERO, QueueAmounts.ZERO, QueueAmounts.ZERO);

  /** Returns the usage of one pod that has a node. */
  public static QueueUsage placed(QueueAmounts requests, boolean preemptible) {
    return new QueueUsage(requests, preemptible ? QueueAmounts.ZERO : requests, requests);
  }

  static QueueUsage pending(QueueAmounts requests) {
    return new QueueUsage(QueueAmounts.ZERO, QueueAmounts.ZERO, requests);
  }

  boolean isZero() {
    return allocated.isZero() && allocatedNonPreemptible.isZero() && requested.isZero();
  }

  /** Returns the sum. */
  public QueueUsage plus(QueueUsage other) {
    return other.isZero() ? this : new QueueUsage(
        allocated.plus(other.allocated), allocatedNonPreemptible.plus(other.allocatedNonPreemptible), requested.plus(other.requested));
  }

  /** Returns the difference, which may be negative. */
  public QueueUsage minus(QueueUsage other) {
    return new QueueUsage(
        allocated.minus(other.allocated), allocatedNonPreemptible.minus(other.allocatedNonPreemptible), requested.minus(other.requested));
  }
}
