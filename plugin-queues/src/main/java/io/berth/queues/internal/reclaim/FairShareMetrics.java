package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.metrics.Counter;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.resize.plugins.Reclaim;
import io.berth.resize.queues.QueueResource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The metrics of fair share. Names without the prefix {@code berth_} are KAI's, with its units. */
final class FairShareMetrics {
  private static final String QUEUE = "queue_name";

  private final List<Series> series = new ArrayList<>();
  private final Counter evicted;
  private final Counter reclaims;
  /** The series of the counters, by queue. */
  private final Map<String, Set<Count>> counts = new HashMap<>();
  private Set<String> published = Set.of();

  private record Count(Counter counter, List<String> labels) {}

  private record Series(QueueResource resource, int decimals, Gauge share, Gauge usage) {}

  FairShareMetrics(SchedulerMetrics metrics) {
    register(metrics, QueueResource.CPU, "cpu_cores", 3);
    register(metrics, QueueResource.MEMORY, "memory_gb", 9);
    register(metrics, QueueResource.GPU, "gpu", 0);
    evicted = metrics.counter("pod_group_evicted_pods_total", "Pods evicted for other queues.", "namespace", QUEUE, "action");
    reclaims = metrics.counter("berth_reclaims_total", "Finished reclaims, by the queue that asked.", QUEUE, "result");
  }

  private void register(SchedulerMetrics metrics, QueueResource resource, String unit, int decimals) {
    series.add(new Series(resource, decimals,
        metrics.gauge("queue_fair_share_" + unit, "The queue's fair share.", QUEUE),
        metrics.gauge("queue_" + resource.key() + "_usage", "The queue's fraction of the cluster over the usage window.", QUEUE)));
  }

  void divided(Shares shares) {
    for (Series one : series) {
      published.stream().filter(queue -> !shares.byName().containsKey(queue)).forEach(queue -> {
        one.share.remove(queue);
        one.usage.remove(queue);
      });
      shares.byName().forEach((queue, share) -> {
        one.share.set(share.fairShare().get(one.resource).movePointLeft(one.decimals).doubleValue(), queue);
        Optional.ofNullable(shares.pastUsage().get(queue)).ifPresent(usage -> one.usage.set(usage.get(one.resource).doubleValue(), queue));
      });
    }
    published = shares.byName().keySet();
    for (String deleted : counts.keySet().stream().filter(queue -> !queue.isEmpty() && !published.contains(queue)).toList()) {
      requireNonNull(counts.remove(deleted)).forEach(count -> count.counter.remove(count.labels.toArray(String[]::new)));
    }
  }

  void evicted(ReclaimChoice.Victim victim) {
    increment(victim.queue(), evicted, victim.pod().namespace(), victim.queue(), victim.isPreempted() ? "preempt" : "reclaim");
  }

  void finished(Reclaim reclaim, boolean bound) {
    increment(reclaim.queue(), reclaims, reclaim.queue(), bound ? "bound" : "abandoned");
  }

  private void increment(String queue, Counter counter, String... labels) {
    counter.increment(labels);
    counts.computeIfAbsent(queue, name -> new HashSet<>()).add(new Count(counter, List.of(labels)));
  }
}
