package io.berth.resize.queues;

import io.berth.framework.config.GoDurations;
import io.berth.resize.kai.KaiQueue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The checks of one queue. All findings are warnings: no queue is ever refused. */
final class QueueFindings {
  private final QueueInfo queue;
  private final List<Finding> findings = new ArrayList<>();

  private QueueFindings(QueueInfo queue) {
    this.queue = queue;
  }

  static List<Finding> of(QueueInfo queue, QueueTree tree, Set<QueueResource> counted) {
    var checks = new QueueFindings(queue);
    String defect = tree.defect(queue.name());
    if (defect != null) {
      checks.add("Orphan", defect);
    }
    for (Breach breach : Breach.existing(queue, tree.usage(queue.name()))) {
      if (counted.contains(breach.resource())) {
        checks.add(breach.bound().reason(),
            breach.describe() + "; nothing is evicted, and growth is blocked until usage falls or the " + breach.bound() + " is raised");
      }
    }
    checks.resourceKeys();
    checks.duration("preemptMinRuntime", queue.spec().preemptMinRuntime());
    checks.duration("reclaimMinRuntime", queue.spec().reclaimMinRuntime());
    List<QueueInfo> children = tree.children(queue.name());
    for (QueueResource resource : QueueResource.values()) {
      checks.negativeBounds(resource);
      checks.childQuotas(children, resource);
    }
    return checks.findings;
  }

  private void resourceKeys() {
    Map<String, KaiQueue.Share> shares = queue.spec().resources();
    if (shares == null) {
      add("MissingResources", "queue " + queue + " has no spec.resources, so its limits are 0 for new pods and it does not bound resizes;"
          + " set quota and limit for cpu, memory and gpu (-1 means unlimited)");
      return;
    }
    Set<String> unknown = new TreeSet<>(shares.keySet());
    Stream.of(QueueResource.values()).map(QueueResource::key).forEach(unknown::remove);
    unknown.forEach(key -> add("IgnoredField", "queue " + queue + " cannot bound " + Finding.quote(key) + "; use cpu, memory or gpu"));
  }

  private void duration(String field, @Nullable String text) {
    if (text != null && GoDurations.parse(text) == null) {
      add("IgnoredField", "queue " + queue + " has the " + field + " " + Finding.quote(text) + "; use a duration such as 90s or 1h30m");
    }
  }

  private void negativeBounds(QueueResource resource) {
    for (Bound bound : Bound.values()) {
      BigDecimal value = queue.bound(bound, resource);
      if (value != null && value.signum() < 0) {
        add("NegativeBound", "queue " + queue + " has the " + resource + " " + bound + " " + resource.format(value)
            + ", which no new pod can meet; use -1 for unlimited");
      }
    }
  }

  private void childQuotas(List<QueueInfo> children, QueueResource resource) {
    BigDecimal quota = queue.bound(Bound.QUOTA, resource);
    if (quota == null || children.isEmpty()) {
      return;
    }
    String prefix = "queue " + queue + " has a " + resource + " quota of " + resource.format(quota) + ", but ";
    BigDecimal sum = BigDecimal.ZERO;
    for (QueueInfo child : children) {
      BigDecimal part = child.bound(Bound.QUOTA, resource);
      if (part == null) {
        add("QuotaOversubscribed", prefix + "the quota of its child " + child + " is unlimited; give the child a finite quota");
        return;
      }
      sum = sum.add(part.max(BigDecimal.ZERO));
    }
    if (sum.compareTo(quota) > 0) {
      add("QuotaOversubscribed", prefix + "its children's quotas add up to " + resource.format(sum) + "; lower them or raise the parent's");
    }
  }

  private void add(String reason, String message) {
    findings.add(new Finding(queue.ref(), reason, message));
  }
}
