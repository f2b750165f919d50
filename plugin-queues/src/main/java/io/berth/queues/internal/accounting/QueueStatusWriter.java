package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueTree;
import io.berth.resize.queues.QueueUsage;
import io.berth.services.internal.base.GroupWarnings;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the status of queues where it differs from the accounting. It stops for good when it notices {@linkplain OtherWriters another
 * writer}, since the two would correct each other without end.
 *
 * <p>At most one write is in flight for each queue, and the queue then rests for {@code queueStatusInterval}. Only a few writes are in
 * flight in all, so that bindings and evictions do not queue behind them in the client.
 */
final class QueueStatusWriter {
  private static final Logger LOG = LoggerFactory.getLogger(QueueStatusWriter.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
  private static final int MAX_IN_FLIGHT = 4;
  private static final KaiQueue.Status EMPTY = new KaiQueue.Status(null, null, null, null, null);

  private final Handle handle;
  private final Lister<KaiQueue> queues;
  private final QueueTree tree;
  private final Vacancies vacancies;
  private final Duration interval;
  private final Batch retries;
  private final Set<String> inFlight = new HashSet<>();
  private final Set<String> resting = new HashSet<>();
  private final Set<String> dueAfterRest = new HashSet<>();
  /** The queues that wait for a write of another queue to end, the longest waiting first. */
  private final Set<String> waiting = new LinkedHashSet<>();
  private final Batch changedShares;
  private Map<String, QueueAmounts> shares = Map.of();
  /** Berth's own fields as last sent for each queue. KAI's schema drops them, which must not cause a write each time. */
  private final Map<String, String> sentOwnFields = new HashMap<>();
  private final OtherWriters otherWriters;
  private boolean failing;
  private boolean stopped;

  QueueStatusWriter(Handle handle, Lister<KaiQueue> queues, QueueTree tree, Vacancies vacancies, Duration interval) {
    this.handle = handle;
    this.queues = queues;
    this.tree = tree;
    this.vacancies = vacancies;
    this.interval = interval;
    this.otherWriters = new OtherWriters(interval);
    this.retries = new Batch(handle, RETRY_DELAY, names -> names.forEach(this::update));
    this.changedShares = new Batch(handle, Duration.ZERO, names -> names.forEach(this::update));
  }

  void setShares(Map<String, QueueShare> division) {
    Map<String, QueueAmounts> before = shares;
    shares = new LinkedHashMap<>();
    division.forEach((name, share) -> shares.put(name, amounts(share.fairShare())));
    if (handle.planning().isRunning()) {
      Stream.concat(before.keySet().stream(), shares.keySet().stream()).filter(name -> !Objects.equals(before.get(name), shares.get(name)))
          .forEach(changedShares::add);
    }
  }

  private static QueueAmounts amounts(ShareAmounts share) {
    return QueueAmounts.of(share.get(QueueResource.CPU).longValue(), share.get(QueueResource.MEMORY).longValue())
        .plusGpus(share.get(QueueResource.GPU));
  }

  void update(String name) {
    KaiQueue object = queues.get("", name);
    QueueInfo queue = tree.queue(name);
    if (object == null || queue == null || stopped) {
      sentOwnFields.remove(name);
      otherWriters.forget(name);
      return;
    }
    KaiQueue.Status old = requireNonNullElse(object.getStatus(), EMPTY);
    if (object.getStatus() == null) { // the queue was replaced as a whole; a controller leaves at least an empty status
      otherWriters.forget(name);
    } else if (!inFlight.contains(name)
        && otherWriters.completesSeries(name, version(object), () -> written(object), handle.timers().now())) {
      yieldTo(object);
      return;
    }
    if (resting.contains(name)) {
      dueAfterRest.add(name);
      return;
    }
    KaiQueue.Status status = status(queue, requireNonNullElse(old.conditions(), List.of()));
    QueueAmounts share = shares.get(name);
    Map<String, Quantity> fairShare = share == null ? null : share.toResourceList();
    Map<String, Quantity> summary = summary(tree.usage(name).allocated(), share);
    String ownFields = text(fairShare) + text(summary);
    String shown = object.summary() == null ? sentOwnFields.get(name) : ownFields(object);
    if (ownFields.equals(shown) && content(status).equals(content(old))) {
      return;
    }
    if (inFlight.contains(name)) {
      retries.add(name);
    } else if (inFlight.size() < MAX_IN_FLIGHT) {
      inFlight.add(name);
      sentOwnFields.put(name, ownFields);
      handle.writes().updateStatus(KaiQueue.KIND, object.withStatus(status, fairShare, summary))
          .thenAcceptAsync(outcome -> finished(object, outcome), handle.schedulingExecutor());
    } else {
      waiting.add(name);
    }
  }

  private void rest(String name) {
    resting.add(name);
    handle.timers().schedule(interval, () -> handle.schedulingExecutor().execute(() -> {
      resting.remove(name);
      if (dueAfterRest.remove(name)) {
        resume(name);
      }
    }));
  }

  /** The scheduler may have stopped running since the update was put off. The retries wait until it runs again. */
  private void resume(String name) {
    if (handle.planning().isRunning()) {
      update(name);
    } else {
      retries.add(name);
    }
  }

  private void updateWaiting() {
    while (inFlight.size() < MAX_IN_FLIGHT && !waiting.isEmpty()) {
      String name = waiting.iterator().next();
      waiting.remove(name);
      resume(name);
    }
  }

  private void yieldTo(KaiQueue overwritten) {
    stopped = true;
    new GroupWarnings(handle).warnOnce(ObjectRef.of(KaiQueue.KIND, overwritten), "StatusHasOtherWriter",
        "another program keeps overwriting the status of queue " + overwritten.getMetadata().getName() + ", such as KAI's queue controller "
            + "or a second Berth, so this scheduler writes no queue's status until it restarts; turn writeQueueStatus off, or stop the other");
  }

  private static String version(KaiQueue object) {
    return String.valueOf(object.getMetadata().getResourceVersion());
  }

  private static List<Object> written(KaiQueue object) {
    return List.of(content(requireNonNullElse(object.getStatus(), EMPTY)), ownFields(object));
  }

  private static String ownFields(KaiQueue object) {
    return text(object.fairShare()) + text(object.summary());
  }

  /**
   * Returns the figures for kubectl's columns. A column can only copy a field, and the resource lists do not suit it: they omit zeros, name
   * each kind of GPU by itself, and have other units than the quotas beside them.
   */
  private static Map<String, Quantity> summary(QueueAmounts used, @Nullable QueueAmounts share) {
    Map<String, Quantity> summary = new TreeMap<>();
    for (QueueResource resource : QueueResource.values()) {
      summary.put(resource.key() + "Used", inSpecUnit(used, resource));
      if (share != null) {
        summary.put(resource.key() + "Share", inSpecUnit(share, resource));
      }
    }
    return summary;
  }

  private static Quantity inSpecUnit(QueueAmounts amounts, QueueResource resource) {
    BigDecimal amount = amounts.get(resource);
    BigDecimal rounded = switch (resource) {
      case CPU -> amount;
      case MEMORY -> amount.movePointLeft(6).setScale(0, RoundingMode.UP);
      case GPU -> amount.setScale(2, RoundingMode.UP);
    };
    return new Quantity(rounded.stripTrailingZeros().toPlainString());
  }

  private void finished(KaiQueue base, WriteOutcome<KaiQueue> outcome) {
    String name = base.getMetadata().getName();
    inFlight.remove(name);
    if (handle.planning().isClosed()) {
      return;
    }
    if (!interval.isZero()) {
      rest(name);
    }
    updateWaiting();
    if (outcome instanceof WriteOutcome.Done<KaiQueue> done) {
      otherWriters.wrote(name, version(base), version(done.object()), written(done.object()));
      failing = false;
      return;
    }
    sentOwnFields.remove(name);
    retries.add(name);
    if (!failing && !(outcome instanceof WriteOutcome.Conflict)) {
      failing = true;
      String advice = outcome.describe().contains("forbidden")
          ? ". The scheduler needs update on queues/status; or turn writeQueueStatus off"
          : "";
      LOG.warn("cannot write the status of queue {}, retrying: {}{}", name, outcome.describe(), advice);
    }
  }

  private KaiQueue.Status status(QueueInfo queue, List<KaiQueue.Condition> old) {
    List<KaiQueue.Condition> conditions = new ArrayList<>(old);
    for (QueueCondition condition : QueueCondition.of(queue, tree, vacancies.countedTwiceIn(queue.name()))) {
      conditions.removeIf(other -> condition.type().equals(other.type()));
      conditions.add(withTransitionTime(condition, old));
    }
    QueueUsage usage = tree.usage(queue.name());
    return new KaiQueue.Status(
        usage.allocated().toResourceList(),
        usage.allocatedNonPreemptible().toResourceList(),
        usage.requested().toResourceList(),
        tree.children(queue.name()).stream().map(QueueInfo::name).toList(),
        conditions);
  }

  private KaiQueue.Condition withTransitionTime(QueueCondition condition, List<KaiQueue.Condition> old) {
    String status = condition.active() ? "True" : "False";
    String since = old.stream()
        .filter(other -> condition.type().equals(other.type()) && status.equals(other.status()))
        .flatMap(other -> Stream.ofNullable(other.lastTransitionTime()))
        .findFirst()
        .orElseGet(() -> handle.timers().now().truncatedTo(ChronoUnit.SECONDS).toString());
    return new KaiQueue.Condition(condition.type(), status, condition.reason(), condition.message(), null, since);
  }

  /** Returns a value for comparisons in which an absent list equals an empty one. */
  private static List<Object> content(KaiQueue.Status status) {
    return List.of(text(status.allocated()), text(status.allocatedNonPreemptible()), text(status.requested()),
        requireNonNullElse(status.childQueues(), List.of()), requireNonNullElse(status.conditions(), List.of()));
  }

  private static String text(@Nullable Map<String, Quantity> list) {
    return new TreeMap<String, Quantity>(requireNonNullElse(list, Map.of())).toString();
  }
}
