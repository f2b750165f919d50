package io.berth.resize.queues;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bound of a queue that is exceeded, or would be by an addition. Reaching a bound exactly is allowed. Lists of breaches have limits
 * before quotas, and within each the order of {@link QueueResource}.
 *
 * @param queue the queue that has the bound
 * @param resource the resource, which gives the unit of the amounts
 * @param bound the kind of bound
 * @param used the usage without the addition
 * @param added the addition; zero for an existing violation
 * @param max the value of the bound
 */
public record Breach(QueueInfo queue, QueueResource resource, Bound bound, BigDecimal used, BigDecimal added, BigDecimal max) {

  private static final Bound[] BOUNDS = Bound.values();
  private static final QueueResource[] RESOURCES = QueueResource.values();

  /** Returns the bounds that placing a pod would exceed. Resources that the pod does not request are not compared. */
  public static List<Breach> ofPlacement(QueueInfo queue, QueueUsage usage, QueueAmounts requests, boolean preemptible) {
    return find(queue, usage, requests,
        (bound, resource) -> bound.appliesTo(preemptible) && queue.bound(bound, resource) != null && requests.get(resource).signum() > 0
            ? queue.bound(bound, resource)
            : null);
  }

  /** Returns the bounds that a resize would exceed. Resources that do not grow are not compared. */
  public static List<Breach> ofResize(QueueInfo queue, QueueUsage usage, QueueAmounts delta, boolean preemptible) {
    return find(queue, usage, delta,
        (bound, resource) -> bound.appliesTo(preemptible) && delta.get(resource).signum() > 0 ? queue.resizeBound(bound, resource) : null);
  }

  /** Returns the bounds that are exceeded already. */
  public static List<Breach> existing(QueueInfo queue, QueueUsage usage) {
    return find(queue, usage, QueueAmounts.ZERO,
        (bound, resource) -> bound.used(usage).get(resource).signum() > 0 ? queue.bound(bound, resource) : null);
  }

  private interface ComparedBounds {
    @Nullable BigDecimal get(Bound bound, QueueResource resource);
  }

  private static List<Breach> find(QueueInfo queue, QueueUsage usage, QueueAmounts added, ComparedBounds compared) {
    List<Breach> breaches = new ArrayList<>(0);
    for (Bound bound : BOUNDS) {
      for (QueueResource resource : RESOURCES) {
        BigDecimal max = compared.get(bound, resource);
        if (max == null) {
          continue;
        }
        BigDecimal used = bound.used(usage).get(resource);
        if (used.add(added.get(resource)).compareTo(max) > 0) {
          breaches.add(new Breach(queue, resource, bound, used, added.get(resource), max));
        }
      }
    }
    return breaches;
  }

  /** Returns text such as {@code CPU of queue a: Allocated 3000m + 2000m exceeds limit 4000m}. */
  public String describe() {
    return resource + " of queue " + queue.name() + ": " + bound.usageName() + " " + resource.format(used)
        + (added.signum() == 0 ? "" : " + " + resource.format(added)) + " exceeds " + bound + " " + resource.format(max);
  }
}
