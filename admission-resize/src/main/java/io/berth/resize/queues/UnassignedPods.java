package io.berth.resize.queues;

import static java.util.Objects.requireNonNullElse;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The placed pods whose queue is unknown, because their owner has not been read yet. While the list of an owner's kind fails, they may be
 * in any queue, so they count against every bound. They cause no eviction.
 *
 * <p>For example, a JobSet runs with 8 GPUs, and its conversion webhook is down when a scheduler starts without a stored state. A queue with
 * a limit of 12 may then use only 4, until JobSets can be listed.
 */
final class UnassignedPods {
  private final QueueTree tree;
  private final QueueListener listener;
  private final Map<String, QueueAmounts> byKey = new HashMap<>();
  private final Set<String> failingKinds = new TreeSet<>();
  private QueueAmounts sum = QueueAmounts.ZERO;

  UnassignedPods(QueueTree tree, QueueListener listener) {
    this.tree = tree;
    this.listener = listener;
  }

  static boolean includes(QueuePod pod, PodJob job) {
    return job.awaitsOwner() && pod.placed() && job.membership().queue().isEmpty();
  }

  /** Sets the charge of a pod, or {@code null} if it is not such a pod. */
  void set(String key, @Nullable QueueAmounts charge) {
    QueueAmounts before = charge == null ? byKey.remove(key) : byKey.put(key, charge);
    if (!Objects.equals(before, charge)) {
      sum = sum.plus(requireNonNullElse(charge, QueueAmounts.ZERO)).minus(requireNonNullElse(before, QueueAmounts.ZERO));
      if (before != null && !failingKinds.isEmpty()) {
        released();
      }
    }
  }

  void setFailing(String kind, boolean failing) {
    if (failing) {
      failingKinds.add(kind);
    } else if (failingKinds.remove(kind)) {
      released();
    }
  }

  private void released() {
    tree.names().forEach(queue -> listener.usageChanged(queue, true));
  }

  /** Returns a hold if the demand would exceed a bound of the queue together with these pods, or else {@code null}. */
  @Nullable Block blockOf(QueueInfo queue, QueueUsage usage, QueueAmounts demand, boolean preemptible) {
    if (failingKinds.isEmpty() || Breach.ofPlacement(queue, usage.plus(QueueUsage.placed(sum, false)), demand, preemptible).isEmpty()) {
      return null;
    }
    return Block.of(queue.name(),
        "queue " + queue + " may be full: the queues of some running pods are unknown until the API server can list "
            + String.join(" and ", failingKinds) + "; the scheduler's log has the error");
  }
}
