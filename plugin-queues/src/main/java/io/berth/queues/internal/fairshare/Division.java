package io.berth.queues.internal.fairshare;

import static java.util.Objects.requireNonNull;

import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueTree;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The division of a cluster over a queue tree. Each resource is divided by itself; children share their parent's result. Immutable. */
public final class Division {
  private final Function<String, ShareAmounts> requests;
  private final Function<String, ShareAmounts> pastUsage;
  private final BigDecimal k;

  private Division(Function<String, ShareAmounts> requests, Function<String, ShareAmounts> pastUsage, BigDecimal k) {
    this.requests = requests;
    this.pastUsage = pastUsage;
    this.k = k;
  }

  /** Returns a division for these requests by queue name, each including the queue's descendants. */
  public static Division of(Function<String, ShareAmounts> requests) {
    return new Division(requests, queue -> ShareAmounts.ZERO, BigDecimal.ZERO);
  }

  /**
   * Returns a copy with time-based weights: a normalized weight {@code w} becomes {@code max(0, w + k * (w - usage))}.
   *
   * @param usage each queue's past usage as a fraction of the cluster
   */
  public Division withPastUsage(Function<String, ShareAmounts> usage, BigDecimal k) {
    return new Division(requests, usage, k);
  }

  /** Returns the shares by name, parents before children. Queues without a path to a root have none. */
  public Map<String, QueueShare> divide(QueueTree tree, ShareAmounts total) {
    List<QueueInfo> roots = tree.roots().stream().filter(queue -> queue.parent().isEmpty()).toList();
    Map<String, QueueShare> shares = new LinkedHashMap<>();
    Deque<QueueShare> open = new ArrayDeque<>(among(roots, null, total));
    while (!open.isEmpty()) {
      QueueShare share = open.remove();
      shares.put(share.name(), share);
      open.addAll(among(tree.children(share.name()), share, share.fairShare()));
    }
    return Collections.unmodifiableMap(shares);
  }

  private List<QueueShare> among(List<QueueInfo> siblings, @Nullable QueueShare parent, ShareAmounts total) {
    if (siblings.isEmpty()) {
      return List.of();
    }
    Map<QueueResource, List<BigDecimal>> parts = new EnumMap<>(QueueResource.class);
    for (QueueResource resource : ShareAmounts.RESOURCES) {
      var division = new SiblingDivision(resource, total.get(resource), k);
      for (QueueInfo queue : siblings) {
        division.add(queue, requests.apply(queue.name()).get(resource), pastUsage.apply(queue.name()).get(resource));
      }
      parts.put(resource, division.finish());
    }
    return IntStream.range(0, siblings.size())
        .mapToObj(i -> new QueueShare(siblings.get(i), parent, ShareAmounts.of(resource -> requireNonNull(parts.get(resource)).get(i))))
        .toList();
  }
}
