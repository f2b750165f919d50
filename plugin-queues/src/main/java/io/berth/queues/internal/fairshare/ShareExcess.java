package io.berth.queues.internal.fairshare;

import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;

/**
 * The figures by which a job may not reclaim at all.
 *
 * @param bound the queue's fair share, or its quota if {@code nonPreemptible}
 * @param nonPreemptible whether only the non-preemptible pods are counted
 */
public record ShareExcess(String queue, QueueResource resource, BigDecimal used, BigDecimal demand, BigDecimal bound,
    boolean nonPreemptible) {
  @Override
  public String toString() {
    return nonPreemptible
        ? "non-preemptible pods would exceed the " + resource + " quota of queue " + queue
        : "queue " + queue + " would exceed its fair share of " + resource;
  }
}
