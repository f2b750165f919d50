package io.berth.queues.internal.accounting;

import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueTree;
import io.berth.resize.queues.QueueUsage;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The gauges of the queues, in cores, bytes and GPUs. Where KAI has the same gauge, it has KAI's name. */
final class QueueMetrics {
  private static final String LABEL = "queue_name";

  private final List<Series> series = new ArrayList<>();
  private final Gauge conditions;

  private interface Figure {
    /** Returns the amount, or {@code null} for an unlimited bound. */
    @Nullable BigDecimal of(QueueInfo queue, QueueUsage usage, QueueResource resource);
  }

  private record Series(Gauge gauge, QueueResource resource, Figure figure) {
    double value(QueueInfo queue, QueueUsage usage) {
      BigDecimal amount = figure.of(queue, usage, resource);
      return amount == null ? KaiQueue.UNLIMITED : amount.movePointLeft(resource == QueueResource.CPU ? 3 : 0).doubleValue();
    }
  }

  QueueMetrics(SchedulerMetrics metrics, EffectiveRequests rule) {
    metrics.gauge("berth_effective_requests_rule", "The rule by which pod requests are counted.", "rule").set(1, rule.name());
    conditions = metrics.gauge("queue_condition", "1 if the queue's condition is true, else 0.", LABEL, "condition");
    register(metrics, "allocated", "Requests of placed pods.", (queue, usage, resource) -> usage.allocated().get(resource));
    register(metrics, "allocated_non_preemptible", "Requests of placed non-preemptible pods.",
        (queue, usage, resource) -> usage.allocatedNonPreemptible().get(resource));
    register(metrics, "requested", "Requests of placed and pending pods.", (queue, usage, resource) -> usage.requested().get(resource));
    register(metrics, "quota", "The quota; -1 is unlimited.", (queue, usage, resource) -> queue.bound(Bound.QUOTA, resource));
    register(metrics, "limit", "The limit; -1 is unlimited.", (queue, usage, resource) -> queue.bound(Bound.LIMIT, resource));
  }

  private void register(SchedulerMetrics metrics, String stem, String help, Figure figure) {
    for (QueueResource resource : QueueResource.values()) {
      String name = switch (resource) {
        case CPU -> stem + "_cpu_cores";
        case MEMORY -> stem + "_memory_bytes";
        case GPU -> stem.equals("quota") ? "deserved_gpus" : stem + "_gpus";
      };
      series.add(new Series(metrics.gauge("queue_" + name, help, LABEL), resource, figure));
    }
  }

  /** Sets the gauges of a queue, or removes them if the queue has been deleted. */
  void update(String name, QueueTree tree, QueueUsage countedTwice) {
    QueueInfo queue = tree.queue(name);
    if (queue == null) {
      series.forEach(one -> one.gauge().remove(name));
      QueueCondition.TYPES.forEach(type -> conditions.remove(name, type));
    } else {
      series.forEach(one -> one.gauge().set(one.value(queue, tree.usage(name)), name));
      QueueCondition.of(queue, tree, countedTwice)
          .forEach(condition -> conditions.set(condition.active() ? 1 : 0, name, condition.type()));
    }
  }
}
