package io.berth.resize.admission;

import static java.util.stream.Collectors.joining;

import io.berth.resize.queues.Bound;
import io.berth.resize.queues.Breach;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The texts of a decision. A refusal has the parts, order and units of KAI's, followed by the largest request that passes. */
final class Messages {
  private Messages() {}

  /** {@code releasing} is the part of the breaches' usage that the pod's earlier resize gives back. */
  static String refusal(Resize resize, Membership member, List<Breach> breaches, Size releasing, boolean strict,
      Function<QueueInfo, QueueUsage> nominated) {
    return "resize refused for pod " + resize.pod().key() + (member.podGroup().isEmpty() ? ": " : " (PodGroup " + member.podGroup() + "): ")
        + breaches.stream().map(breach -> strict ? bounded(breach) : exceeded(breach, nominated.apply(breach.queue())))
            .collect(joining("; "))
        + (strict ? ". blockUpsizeOnBoundedQueues is on" : "")
        + (resize.wasInfeasible() ? ". The previous resize was infeasible, so all that the pod does not hold yet counts as growth" : "")
        + (countsShrinkingContainer(resize, breaches) ? ". A shrinking container counts at its old size until it is resized" : "")
        + (releasing.equals(resize.releasing()) ? "" : ". The pod counts at the size that its previous resize asked for")
        + ". For the whole pod, at most " + largestPassing(resize, breaches, releasing, strict) + " passes";
  }

  static String violation(Breach bound) {
    QueueResource resource = bound.resource();
    return "queue " + bound.queue().name() + " is already over its " + resource + " " + bound.bound() + " (" + bound.bound().usageName()
        + " " + resource.format(bound.used()) + " of " + resource.format(bound.max()) + "); growth is blocked until usage falls";
  }

  private static String exceeded(Breach breach, QueueUsage nominated) {
    QueueResource resource = breach.resource();
    BigDecimal kept = breach.bound().used(nominated).get(resource);
    return resource + " of queue " + breach.queue().name() + ": " + breach.bound().usageName() + " "
        + resource.format(breach.used().subtract(kept)) + (kept.signum() == 0 ? "" : " + nominated pods " + resource.format(kept))
        + " + delta " + resource.format(breach.added()) + " = " + resource.format(breach.used().add(breach.added()))
        + " exceeds " + breach.bound() + " " + resource.format(breach.max());
  }

  private static String bounded(Breach breach) {
    QueueResource resource = breach.resource();
    return (breach.bound() == Bound.QUOTA ? "non-preemptible " : "") + resource + " may not grow in queue " + breach.queue().name()
        + ", which has the finite " + breach.bound() + " " + resource.format(breach.max())
        + " (delta " + resource.format(breach.added()) + ")";
  }

  private static boolean countsShrinkingContainer(Resize resize, List<Breach> breaches) {
    QueueAmounts beyondTotals = resize.delta().above(resize.requested().above(resize.held())).amounts();
    return breaches.stream().anyMatch(breach -> beyondTotals.get(breach.resource()).signum() > 0);
  }

  private static String largestPassing(Resize resize, List<Breach> breaches, Size releasing, boolean strict) {
    QueueAmounts settled = resize.settled().amounts();
    Map<QueueResource, BigDecimal> largest = new EnumMap<>(QueueResource.class);
    for (Breach breach : breaches) {
      BigDecimal staying = breach.used().subtract(releasing.amounts().get(breach.resource()));
      BigDecimal room = strict ? BigDecimal.ZERO : breach.max().subtract(staying).max(BigDecimal.ZERO);
      largest.merge(breach.resource(), settled.get(breach.resource()).add(room).setScale(0, RoundingMode.FLOOR), BigDecimal::min);
    }
    return largest.entrySet().stream().map(it -> it.getKey() + " " + it.getKey().format(it.getValue())).collect(joining(" and "));
  }
}
