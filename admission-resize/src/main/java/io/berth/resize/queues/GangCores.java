package io.berth.resize.queues;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.queues.CoreHistory.Choice;
import io.berth.resize.queues.CoreHistory.Promotion;
import io.berth.resize.queues.CoreSelection.Core;
import io.berth.resize.queues.CoreSelection.Member;
import io.berth.resize.queues.internal.CoreDecisions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The non-preemptible pods of the semi-preemptible gangs whose status names none. The core is the gang's {@linkplain CoreSelection
 * minimum}. While the gang lacks it, each pending member may become a part of it, and so needs quota.
 *
 * <p>For example, a gang of four needs two pods. All four are non-preemptible until two are bound. The other two may then borrow. If one of
 * the first two ends, the oldest borrower takes its place at once, unless it {@linkplain CoreHistory makes the core larger}. It then stays
 * a borrower until the quota covers it, as it does if the minimum is raised. No quota ever takes a pod out of a core.
 *
 * <p>A scheduler {@linkplain #settle settles} the cores between its trials, and stores its decisions. Any other accounting settles them
 * with each change, and follows the stored decisions that it is given.
 */
final class GangCores implements CoreDecisions {
  private static final String SUBGROUP = "kai.scheduler/subgroup-name";

  private final QueueTree tree;
  private final Consumer<List<String>> recharge;
  private final Map<Minimum, Gang> gangs = new HashMap<>();
  /** By the key of the gang, since a history outlasts an edit of the minimum. */
  private final Map<String, Past> pasts = new HashMap<>();
  private final Map<String, Boolean> stored = new HashMap<>();
  private final Set<Minimum> changed = new LinkedHashSet<>();
  private final Set<Minimum> unremembered = new LinkedHashSet<>();
  private final Set<Minimum> emptied = new HashSet<>();
  private final Set<Minimum> incomplete = new HashSet<>();
  private final Set<Minimum> promotable = new HashSet<>();
  /** Set if a scheduler settles the cores. */
  private @Nullable Runnable onDue;
  private final List<Runnable> onNewDecision = new ArrayList<>();

  /**
   * A gang and the size of its core.
   *
   * @param gang the key of the PodGroup or owner
   * @param pods the minimum of a gang without subgroups
   * @param children the number of top-level subgroups that are needed, or {@code null} for all
   */
  record Minimum(String gang, int pods, @Nullable Integer children, List<Map<String, Object>> subGroups) {
    static Minimum of(String group, KaiPodGroup.Spec spec) {
      return new Minimum(
          group, requireNonNullElse(spec.minMember(), 1), spec.minSubGroup(), requireNonNullElse(spec.subGroups(), List.of()));
    }

    String leafOf(QueuePod pod) {
      return subGroups.isEmpty() ? "" : pod.job().label(SUBGROUP);
    }
  }

  private record Past(Minimum latest, CoreHistory history) {}

  private static final class Gang {
    final Map<String, Member> members = new LinkedHashMap<>();
    final CoreHistory history;
    Choice choice;
    QueueAmounts missing = QueueAmounts.ZERO;

    Gang(Minimum minimum, CoreHistory history) {
      this.history = history;
      choice = history.choose(minimum, List.of());
    }

    String queue() {
      return members.values().iterator().next().membership().queue();
    }
  }

  /** Takes the function that charges the pods with the given keys anew. */
  GangCores(QueueTree tree, Consumer<List<String>> recharge) {
    this.tree = tree;
    this.recharge = recharge;
  }

  /** Returns whether a pod, which need not be counted, is in the core of its gang. */
  boolean includes(QueuePod pod, Minimum minimum) {
    Gang gang = gangs.get(minimum);
    return (gang == null ? new CoreSelection(minimum, List.of()).select(_ -> true) : gang.choice.core()).includes(pod, minimum);
  }

  /** Records a member as it is charged. */
  void put(Member member, Minimum minimum) {
    QueuePod pod = member.pod();
    Gang gang = gangs.computeIfAbsent(minimum, this::newGang);
    Member before = gang.members.put(pod.key(), member);
    boolean isRankedAlike = before == null ? !member.isRunning() && !promotable.contains(minimum)
        : Objects.equals(before.pod().runsSince(), pod.runsSince()) && before.pod().isTerminating() == pod.isTerminating()
            && before.uid().equals(member.uid()) && before.pod().job().equals(pod.job())
            && before.pod().requests().equals(pod.requests()) && (!member.isRunning() || before.size().equals(member.size()));
    if (!isRankedAlike) {
      changed.add(minimum);
    } else if (before == null) {
      unremembered.add(minimum);
    }
  }

  private Gang newGang(Minimum minimum) {
    Past past = pasts.get(minimum.gang);
    CoreHistory history = past == null ? new CoreHistory(stored) : past.history;
    pasts.put(minimum.gang, new Past(minimum, history));
    return new Gang(minimum, history);
  }

  void remove(String pod, Minimum minimum) {
    Gang gang = requireNonNull(gangs.get(minimum));
    Member before = requireNonNull(gang.members.remove(pod));
    if (gang.members.isEmpty()) {
      gangs.remove(minimum);
      List.of(changed, unremembered, incomplete, promotable).forEach(set -> set.remove(minimum));
      if (gang.history.isEmpty()) { // a standby never settles, and must not collect these
        pasts.remove(minimum.gang, new Past(minimum, gang.history));
      } else {
        emptied.add(minimum);
      }
    } else if (before.isRunning() || !gang.choice.core().passedOver().isEmpty()) {
      changed.add(minimum);
    }
  }

  /** Selects the cores of the changed gangs again, and returns the keys of the pods that have joined or left one. */
  List<String> update() {
    if (changed.isEmpty()) {
      return List.of();
    }
    List<String> outdated = new ArrayList<>();
    for (Minimum minimum : changed) {
      Gang gang = requireNonNull(gangs.get(minimum));
      gang.choice = gang.history.choose(minimum, gang.members.values());
      Core core = gang.choice.core();
      gang.missing = core.isComplete() ? QueueAmounts.ZERO : gang.history.missingFrom(core);
      setIn(incomplete, minimum, !gang.missing.isZero());
      setIn(promotable, minimum, gang.choice.promotion() != null);
      gang.members.values().stream().filter(member -> member.membership().preemptible() == core.includes(member.pod(), minimum))
          .forEach(member -> outdated.add(member.pod().key()));
    }
    unremembered.addAll(changed);
    changed.clear();
    return Collections.unmodifiableList(outdated);
  }

  private static void setIn(Set<Minimum> set, Minimum minimum, boolean isMember) {
    if (isMember) {
      set.add(minimum);
    } else {
      set.remove(minimum);
    }
  }

  /** Is called before a known member changes. New members are not recorded until then, since a first list has them in any order. */
  void beforeChangeIn(Minimum minimum) {
    if (onDue == null && unremembered.contains(minimum)) {
      remember(minimum);
    }
  }

  /** Is called before each member moves to another minimum. The first call records the core, while it still has all of its members. */
  void beforeMoveFrom(Minimum minimum) {
    if (onDue == null && unremembered.remove(minimum)) {
      addToHistory(requireNonNull(gangs.get(minimum)), minimum);
    }
  }

  /** Is called when the accounting is consistent again after a change. */
  void afterChange() {
    if (onDue == null) {
      forgetEmptyGangs();
      promote((_, _) -> QueueUsage.ZERO);
    } else if (isDue()) {
      onDue.run();
    }
  }

  @Override
  public void settleOnRequest(Runnable onDue) {
    this.onDue = onDue;
  }

  @Override
  public boolean isDue() {
    return !unremembered.isEmpty() || !emptied.isEmpty() || !promotable.isEmpty();
  }

  @Override
  public void settle(BiFunction<QueuePod, String, QueueUsage> held) {
    forgetEmptyGangs();
    promote(held); // first, since a pod that only a sign keeps out is not refused yet
    if (!unremembered.isEmpty()) {
      List.copyOf(unremembered).forEach(this::remember);
      promote(held);
      List.copyOf(unremembered).forEach(this::remember);
    }
  }

  private void remember(Minimum minimum) {
    Gang gang = requireNonNull(gangs.get(minimum));
    addToHistory(gang, minimum);
    if (onDue != null) { // the scheduler's own history has taken over
      gang.members.values().forEach(member -> stored.remove(member.uid()));
    }
    if (!gang.choice.core().passedOver().isEmpty()) { // another promotion may apply now
      changed.add(minimum);
      recharge.accept(update());
    }
    unremembered.remove(minimum);
  }

  private void addToHistory(Gang gang, Minimum minimum) {
    if (gang.history.remember(gang.choice, minimum, gang.members.values())) {
      onNewDecision.forEach(Runnable::run);
    }
  }

  private void forgetEmptyGangs() {
    for (Minimum minimum : emptied) {
      pasts.computeIfPresent(minimum.gang, (_, past) -> gangs.containsKey(past.latest) ? past : null);
    }
    emptied.clear();
  }

  private void promote(BiFunction<QueuePod, String, QueueUsage> held) {
    if (promotable.isEmpty()) {
      return;
    }
    List<Minimum> candidates =
        promotable.stream().filter(minimum -> fitsQuota(requireNonNull(gangs.get(minimum)), (_, _) -> QueueUsage.ZERO))
            .sorted(Comparator.comparing(Minimum::gang)).toList();
    Map<String, QueueAmounts> missing = new HashMap<>();
    if (!candidates.isEmpty()) {
      incomplete.forEach(minimum -> addOnPath(missing, requireNonNull(gangs.get(minimum)), false));
    }
    for (Minimum minimum : candidates) {
      Gang gang = requireNonNull(gangs.get(minimum));
      addOnPath(missing, gang, true);
      if (fitsQuota(gang,
          (pod, queue) -> held.apply(pod, queue).plus(QueueUsage.placed(missing.getOrDefault(queue, QueueAmounts.ZERO), false)))) {
        gang.history.admit(requireNonNull(gang.choice.promotion()));
        changed.add(minimum);
        recharge.accept(update());
      }
      addOnPath(missing, gang, false);
    }
  }

  private void addOnPath(Map<String, QueueAmounts> sums, Gang gang, boolean negated) {
    QueueAmounts amounts = negated ? QueueAmounts.ZERO.minus(gang.missing) : gang.missing;
    tree.path(gang.queue()).forEach(queue -> sums.merge(queue.name(), amounts, QueueAmounts::plus));
  }

  private boolean fitsQuota(Gang gang, BiFunction<QueuePod, String, QueueUsage> held) {
    Promotion promotion = gang.choice.promotion();
    if (promotion == null || tree.defect(gang.queue()) != null) {
      return false;
    }
    QueuePod pod = promotion.joining().getFirst().pod();
    return tree.path(gang.queue()).stream()
        .flatMap(queue -> Breach.ofPlacement(queue, tree.usage(queue.name()).plus(held.apply(pod, queue.name())), promotion.growth(), false)
            .stream())
        .noneMatch(breach -> breach.bound() == Bound.QUOTA);
  }

  /** Returns whether the core is incomplete, although the gang has running borrowers. */
  boolean lacksRefusedPods(Minimum minimum) {
    Gang gang = gangs.get(minimum);
    return gang != null && !gang.choice.core().isComplete() && !gang.choice.core().passedOver().isEmpty();
  }

  void onNewDecision(Runnable callback) {
    onNewDecision.add(callback);
  }

  /** Returns the {@linkplain CoreHistory#decisions decisions} of all gangs, sorted by UID. */
  Map<String, Boolean> decisions() {
    Map<String, Boolean> all = new TreeMap<>();
    pasts.values().forEach(past -> all.putAll(past.history.decisions()));
    return all;
  }

  /** Replaces the stored decisions. */
  void restore(Map<String, Boolean> decisions) {
    if (stored.equals(decisions)) {
      return;
    }
    Predicate<Member> isAffected = member -> !Objects.equals(stored.get(member.uid()), decisions.get(member.uid()));
    gangs.entrySet().stream().filter(gang -> gang.getValue().members.values().stream().anyMatch(isAffected)).map(Map.Entry::getKey)
        .sorted(Comparator.comparing(Minimum::gang)).forEachOrdered(changed::add);
    stored.clear();
    stored.putAll(decisions);
    recharge.accept(update());
    afterChange();
  }
}
