package io.berth.services.internal.gangs;

import io.berth.framework.PodActivator;
import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.services.internal.room.LeavingPods;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Retries the pending members of groups whose tree or members have changed. No cluster event shows these changes. */
final class GroupWakeUps {
  /** The reasons of members without a quorum are renewed this late, so that creating n members does not cost n² checks. */
  private static final Duration REASON_DELAY = Duration.ofSeconds(1);

  private final Timers timers;
  private final Executor executor;
  private final Runnable resolve;
  private final Consumer<IndexedGroup> updateTree;
  /** The earliest time at which a timer reviews each group's {@link Scaling}. */
  private final Map<IndexedGroup, Instant> scalingReviews = new HashMap<>();
  private final Map<IndexedGroup, Change> changes = new LinkedHashMap<>();
  private final Set<IndexedGroup> withOldReasons = new LinkedHashSet<>();
  private final List<PodInfo> regrouped = new ArrayList<>();
  private PodActivator activator = pods -> {};
  private Consumer<IndexedGroup> observer = group -> {};
  /** The groups whose reasons are renewed when a terminating member is overdue. */
  private final Set<IndexedGroup> awaitingOverdue = new HashSet<>();
  private boolean posted;

  /** A group before its changes, and the kinds of those. */
  private static final class Change {
    final boolean hadQuorum;
    final boolean awaitedClaims;
    final boolean wasBound;
    boolean tree;
    boolean members;

    Change(IndexedGroup group) {
      hadQuorum = group.hasQuorum();
      awaitedClaims = group.awaitsClaims();
      wasBound = group.hasBoundMinimum();
    }
  }

  GroupWakeUps(Timers timers, Executor executor, Runnable resolve, Consumer<IndexedGroup> updateTree) {
    this.timers = timers;
    this.executor = executor;
    this.resolve = resolve;
    this.updateTree = updateTree;
  }

  void activateBy(PodActivator queue) {
    activator = queue;
  }

  void alsoReportTo(Consumer<IndexedGroup> callback) {
    observer = observer.andThen(callback);
  }

  void post() {
    if (!posted) {
      posted = true;
      executor.execute(this::run);
    }
  }

  /** Must be called before a group changes. */
  void changing(IndexedGroup group) {
    changes.computeIfAbsent(group, Change::new);
  }

  void treeChanged(IndexedGroup group) {
    changes.computeIfAbsent(group, Change::new).tree = true;
  }

  /** Reports that a member has left, or was bound by another client. */
  void memberChanged(IndexedGroup group) {
    changes.computeIfAbsent(group, Change::new).members = true;
  }

  void regrouped(PodInfo unbound) {
    regrouped.add(unbound);
  }

  private void run() {
    resolve.run();
    List.copyOf(changes.keySet()).forEach(this::reviewScaling);
    posted = false;
    List<PodInfo> woken = new ArrayList<>(regrouped);
    Map<IndexedGroup, Change> changed = new LinkedHashMap<>(changes);
    regrouped.clear();
    changes.clear();
    changed.forEach((group, change) -> {
      group.reportChange();
      observer.accept(group);
      if (group.hasQuorum() && mayHelp(group, change)) {
        woken.addAll(group.pending());
      } else if (!group.hasQuorum() || !group.root().children().isEmpty()) {
        renewReasonsLater(group);
      }
    });
    if (!woken.isEmpty()) {
      activator.activate(woken);
    }
  }

  private void reviewScaling(IndexedGroup group) {
    Instant now = timers.now();
    boolean hadLowered = group.scaling.hasLowered();
    Instant due = group.scaling.review(now);
    if (hadLowered || group.scaling.hasLowered()) {
      updateTree.accept(group);
    }
    if (due.isBefore(scalingReviews.getOrDefault(group, Instant.MAX))) {
      scalingReviews.put(group, due);
      timers.schedule(Duration.between(now, due), () -> executor.execute(() -> {
        scalingReviews.remove(group, due);
        changing(group);
        post();
      }));
    }
  }

  /** A member that leaves may have tied the group to a domain. */
  private static boolean mayHelp(IndexedGroup group, Change change) {
    return !change.hadQuorum || change.tree || (change.awaitedClaims && !group.awaitsClaims())
        || (change.members && (!change.wasBound || group.root().tree().anyMatch(PodGroupInfo::hasTopology)));
  }

  private void renewReasonsLater(IndexedGroup group) {
    if (withOldReasons.isEmpty()) {
      timers.schedule(REASON_DELAY, () -> executor.execute(this::renewReasons));
    }
    withOldReasons.add(group);
  }

  private void renewReasons() {
    resolve.run();
    List<PodInfo> lacking =
        withOldReasons.stream().flatMap(group -> group.pending().stream().filter(pod -> group.missingQuorum(pod) != null)).toList();
    withOldReasons.forEach(this::renewWhenOverdue);
    withOldReasons.clear();
    activator.activate(lacking);
  }

  private void renewWhenOverdue(IndexedGroup group) {
    Instant now = timers.now();
    Instant due = group.leaving().stream().map(LeavingPods::overdueAt).filter(now::isBefore).min(Comparator.naturalOrder())
        .orElse(Instant.MAX);
    if (due.isBefore(Instant.MAX) && !group.pending().isEmpty() && awaitingOverdue.add(group)) {
      timers.schedule(Duration.between(now, due), () -> executor.execute(() -> {
        awaitingOverdue.remove(group);
        renewReasonsLater(group);
      }));
    }
  }
}
