package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.plugins.internal.accounting.Losses;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueuePod;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pods that a reclaim might evict, for one round. Most rounds refuse every job, so a queue's pods are read only when it may give. */
final class Candidates {
  private final SharedFairShare shared;
  private final SchedulerQueues queues;
  private final Handle handle;
  private final Supplier<Snapshot> snapshot;
  private final Losses losses;
  private final Comparator<Candidate> leastImportantFirst;
  private final Map<String, Optional<Candidate>> byUid = new HashMap<>();
  private final Map<QueueShare, List<Candidate>> byQueue = new HashMap<>();
  private final Map<QueueShare, Loanable> loanableByQueue = new HashMap<>();
  private final Map<Object, Instant> protections = new HashMap<>();
  private final Map<String, QueueShare> orphans = new HashMap<>();

  /** The pods of a queue that lose little work, and whether it has any others. */
  record Loanable(List<Candidate> pods, boolean hasOthers) {}

  Candidates(Supplier<Snapshot> snapshot, SharedFairShare shared, Handle handle, Losses losses) {
    this.snapshot = snapshot;
    this.shared = shared;
    this.queues = shared.queues;
    this.handle = handle;
    this.losses = losses;
    leastImportantFirst = Comparator.comparing(Candidate::pod, losses.cheapestFirst());
  }

  Comparator<Candidate> leastImportantFirst() {
    return leastImportantFirst;
  }

  @Nullable Candidate get(PodInfo pod) {
    return byUid.computeIfAbsent(pod.uid(), uid -> Optional.ofNullable(snapshot.get().node(pod.nodeName())).map(node -> node.pod(uid))
        .filter(placed -> !placed.terminating()).map(this::read)).orElse(null);
  }

  private @Nullable Candidate read(PodInfo pod) {
    QueueAccounting accounting = queues.accounting();
    QueuePod counted = queues.counted(pod);
    if (counted == null) {
      QueuePod placeholder = queues.isPlaceholder(pod) && handle.podGroups().of(pod) == null ? QueuePod.of(pod) : null;
      return placeholder == null ? null
          : new Candidate(pod, placeholder, ReclaimCheck.PLACEHOLDERS, accounting.demand(placeholder, pod.nodeName()));
    }
    Membership member = accounting.membership(counted);
    QueueShare queue = member.preemptible() ? shareOf(member.queue()) : null;
    return queue == null ? null : new Candidate(pod, counted, queue, accounting.demand(counted, pod.nodeName()));
  }

  private @Nullable QueueShare shareOf(String queue) {
    QueueShare share = shared.shares.byName().get(queue);
    boolean isOrphan = share == null && !queue.isEmpty() && queues.accounting().tree().defect(queue) != null;
    return isOrphan ? orphans.computeIfAbsent(queue, ReclaimCheck::orphan) : share;
  }

  /** Returns the queues that run preemptible pods and may give them up, with stand-ins for placeholders and orphans. */
  List<QueueShare> giversBy(ReclaimCheck check) {
    Stream<QueueShare> real = queues.placed().queuesWithPreemptible().flatMap(queue -> Stream.ofNullable(shareOf(queue)));
    return Stream.concat(shared.hasPlaceholders() ? Stream.of(ReclaimCheck.PLACEHOLDERS) : Stream.empty(), real.filter(check::mayTakeFrom))
        .toList();
  }

  /** Returns a queue's own pods, least important first. */
  List<Candidate> of(QueueShare queue) {
    return byQueue.computeIfAbsent(queue, unused -> sorted(podsOf(queue)));
  }

  /** Returns those of them that {@code leastLostWork} lets a loan take. */
  Loanable loanableOf(QueueShare queue) {
    return loanableByQueue.computeIfAbsent(queue, unused -> {
      List<PodInfo> all = podsOf(queue);
      List<PodInfo> little = all.stream().filter(losses::isLittle).toList();
      return new Loanable(sorted(little), little.size() < all.size());
    });
  }

  /** Returns the earliest end of a protection among a queue's pods, or {@code MIN} if one has none. Equal inputs share the answer. */
  Instant protectedUntil(Object inputs, QueueShare queue, Function<Candidate, Instant> endOfProtection) {
    return protections.computeIfAbsent(inputs, unused -> {
      Instant first = Instant.MAX;
      for (Candidate pod : of(queue)) {
        Instant end = endOfProtection.apply(pod);
        if (end.equals(Instant.MIN)) {
          return end;
        }
        first = end.isBefore(first) ? end : first;
      }
      return first;
    });
  }

  private List<PodInfo> podsOf(QueueShare queue) {
    return queue.equals(ReclaimCheck.PLACEHOLDERS)
        ? snapshot.get().nodes().stream().flatMap(node -> node.pods().stream()).filter(queues::isPlaceholder).toList()
        : queues.placed().in(queue.name(), true).map(queues::info).toList();
  }

  private List<Candidate> sorted(List<PodInfo> pods) {
    return pods.stream().flatMap(pod -> Stream.ofNullable(get(pod))).sorted(leastImportantFirst).toList();
  }
}
