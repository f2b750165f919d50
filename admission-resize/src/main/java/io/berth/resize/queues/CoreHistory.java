package io.berth.resize.queues;

import io.berth.resize.queues.CoreSelection.Core;
import io.berth.resize.queues.CoreSelection.Member;
import io.berth.resize.queues.GangCores.Minimum;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last recorded core of one gang, and the rule for the next. A borrower joins by itself if the core's pods are all equal, if the core
 * is then complete and no larger than it was, or if the borrower is no larger than the member whose place it takes. Any other borrower is
 * refused, and needs a {@link Promotion}. After an edit of the minimum, equal pods have no such privilege until the core is complete again,
 * since no quota was checked for the new places.
 *
 * <p>{@link #choose} changes nothing, so a trial that removes pods and adds them again leaves no trace.
 */
final class CoreHistory {
  /** The scheduler's stored decisions, by UID: whether a pod is in the core. They go before this history. */
  private final Map<String, Boolean> stored;
  private Map<String, Standing> standings = new HashMap<>();
  private Map<String, Boolean> decisions = Map.of();
  private List<Member> lastCore = List.of();
  private QueueAmounts sizeWhenComplete = QueueAmounts.ZERO;
  private @Nullable Minimum lastMinimum;
  private boolean isIncompleteSinceEdit;

  private enum Standing {
    /** In the core, or pending for it. */
    CORE,
    /** In the core, although a reader without this history might refuse it. */
    ADMITTED,
    /** A borrower that the core has not needed yet. */
    SPARE,
    /** A borrower that the core has passed over. */
    REFUSED;

    boolean isCore() {
      return this == CORE || this == ADMITTED;
    }
  }

  /** The borrowers that would join a core if the quota covered its growth. */
  record Promotion(List<Member> joining, QueueAmounts growth) {}

  record Choice(Core core, Set<String> likelyBorrowers, @Nullable Promotion promotion) {}

  CoreHistory(Map<String, Boolean> stored) {
    this.stored = stored;
  }

  /** Returns the core of the present members. */
  Choice choose(Minimum minimum, Collection<Member> members) {
    var selection = new CoreSelection(minimum, members);
    Set<String> likelyBorrowers = selection.likelyBorrowers();
    Function<Member, Standing> standing = member -> standingOf(member, likelyBorrowers);
    Core core = selection.select(member -> standing.apply(member) != Standing.REFUSED);
    boolean takesSpares = core.members().values().stream().map(standing).anyMatch(Standing.SPARE::equals);
    Predicate<Member> isCore = member -> standing.apply(member).isCore();
    boolean needsCheck = takesSpares
        ? (isEdited(minimum) || hasUnequalPods(core)) && (!core.isComplete() || hasGrown(core, selection.select(isCore)))
        : !core.isComplete();
    if (needsCheck) {
      Set<String> running = selection.running().map(Member::uid).collect(Collectors.toSet());
      core = selection.select(isCore, new FreePlaces(minimum, lastCore.stream().filter(member -> !running.contains(member.uid())))::take);
    }
    return new Choice(core, likelyBorrowers, core.passedOver().isEmpty() ? null : promotionFor(core, selection, minimum, members));
  }

  private @Nullable Standing knownStandingOf(String uid) {
    Boolean isInCore = stored.get(uid);
    return isInCore == null ? standings.get(uid) : isInCore ? Standing.ADMITTED : Standing.REFUSED;
  }

  private Standing standingOf(Member member, Set<String> likelyBorrowers) {
    Standing known = knownStandingOf(member.uid());
    return known != null ? known : likelyBorrowers.contains(member.uid()) ? Standing.REFUSED : Standing.CORE;
  }

  /** Returns whether the minimum has changed since the core was last complete. */
  private boolean isEdited(Minimum minimum) {
    return isIncompleteSinceEdit || (lastMinimum != null && !lastMinimum.equals(minimum));
  }

  private boolean hasUnequalPods(Core core) {
    return Stream.concat(lastCore.stream(), core.members().values().stream()).map(Member::size).distinct().count() > 1;
  }

  /** The core without borrowers counts too, since its own pods may have been resized. */
  private boolean hasGrown(Core core, Core withoutBorrowers) {
    return core.size().exceeds(CoreSelection.sizeOf(lastCore.stream())) && core.size().exceeds(withoutBorrowers.size());
  }

  private @Nullable Promotion promotionFor(Core core, CoreSelection selection, Minimum minimum, Collection<Member> members) {
    Predicate<Member> isInCore = member -> core.members().containsKey(member.uid());
    // While quota is free, neither a sign alone nor a raised minimum keeps a pod out.
    boolean isEdited = isEdited(minimum);
    Predicate<String> isUndecided = uid -> knownStandingOf(uid) == null || (isEdited && knownStandingOf(uid) == Standing.SPARE);
    if (core.passedOver().stream().anyMatch(isUndecided)) {
      return promotionTo(selection.select(isInCore.or(member -> isUndecided.test(member.uid()))), core);
    }
    // A borrower must take neither the place of a replacement, nor the quota of the members that the core would still lack.
    if (core.isComplete() || members.stream().anyMatch(member -> !member.isRunning() && core.includes(member.pod(), minimum))) {
      return null;
    }
    Core filled = selection.select(isInCore, member -> !stored.containsKey(member.uid()));
    return filled.isComplete() ? promotionTo(filled, core) : null;
  }

  private static @Nullable Promotion promotionTo(Core next, Core present) {
    List<Member> joining = next.members().values().stream().filter(member -> !present.members().containsKey(member.uid()))
        .sorted(Comparator.comparing(member -> member.pod().key())).toList();
    return joining.isEmpty() ? null : new Promotion(joining, next.size().minus(present.size()).atLeastZero());
  }

  boolean isEmpty() {
    return standings.isEmpty();
  }

  void admit(Promotion promotion) {
    promotion.joining.forEach(member -> standings.put(member.uid(), Standing.ADMITTED));
  }

  /** Returns the quota that the missing members of an incomplete core have used, and that their replacements will need. */
  QueueAmounts missingFrom(Core core) {
    return sizeWhenComplete.minus(core.size()).atLeastZero();
  }

  /** Makes a choice the basis of the next ones. Returns whether the {@link #decisions} have changed. */
  boolean remember(Choice choice, Minimum minimum, Collection<Member> members) {
    Map<String, Standing> next = new HashMap<>();
    Map<String, Boolean> nextDecisions = new TreeMap<>();
    Set<QueueAmounts> sizesInCore = choice.core.members().values().stream().map(Member::size).collect(Collectors.toSet());
    for (Member member : members) {
      Standing standing = standingAfter(choice, minimum, member, sizesInCore);
      next.put(member.uid(), standing);
      if (standing == Standing.ADMITTED || standing == Standing.REFUSED) {
        nextDecisions.put(member.uid(), standing.isCore());
      }
    }
    standings = next;
    lastCore = members.stream().filter(member -> choice.core.members().containsKey(member.uid())).toList();
    if (choice.core.isComplete()) {
      sizeWhenComplete = choice.core.size();
    }
    isIncompleteSinceEdit = isEdited(minimum) && !choice.core.isComplete();
    lastMinimum = minimum;
    boolean hasChanged = !decisions.equals(nextDecisions);
    decisions = nextDecisions;
    return hasChanged;
  }

  private Standing standingAfter(Choice choice, Minimum minimum, Member member, Set<QueueAmounts> sizesInCore) {
    Standing before = knownStandingOf(member.uid());
    if (before != null && member.pod().placed() && !member.isRunning() && !member.pod().isTerminating()) {
      return before; // it is being bound, and the quota was checked only if it was in the core then
    }
    if (choice.core.includes(member.pod(), minimum)) {
      boolean isDoubtful = before == Standing.ADMITTED || before == Standing.REFUSED || choice.likelyBorrowers.contains(member.uid());
      return isDoubtful ? Standing.ADMITTED : Standing.CORE;
    }
    // A pod that would fit any place of a complete core is in line again, or a younger borrower would go first.
    boolean staysRefused = before == Standing.REFUSED && !(choice.core.isComplete() && sizesInCore.equals(Set.of(member.size())));
    return staysRefused || choice.core.passedOver().contains(member.uid()) ? Standing.REFUSED : Standing.SPARE;
  }

  /** Returns the pods whose standing the present objects do not show, by UID, and whether each is in the core. */
  Map<String, Boolean> decisions() {
    return decisions;
  }

  /**
   * The places that departed members have left. A borrower takes only one, and only in its own subgroup. If it could take the amounts of
   * several, the other replacements would lack quota for good.
   */
  private static final class FreePlaces {
    private final Minimum minimum;
    /** The number of places of each size, by subgroup. */
    private final Map<String, Map<QueueAmounts, Integer>> byLeaf = new HashMap<>();

    FreePlaces(Minimum minimum, Stream<Member> departed) {
      this.minimum = minimum;
      departed.sorted(Comparator.comparing(Member::pod, QueuePod.SMALLEST_FIRST))
          .forEachOrdered(member -> placesFor(member).merge(member.size(), 1, Integer::sum));
    }

    /** Takes the smallest place that the borrower fits, and returns whether there was one. */
    boolean take(Member borrower) {
      Map<QueueAmounts, Integer> places = placesFor(borrower);
      Optional<QueueAmounts> place = places.keySet().stream().filter(size -> !borrower.size().exceeds(size)).findFirst();
      place.ifPresent(size -> places.computeIfPresent(size, (_, count) -> count == 1 ? null : count - 1));
      return place.isPresent();
    }

    private Map<QueueAmounts, Integer> placesFor(Member member) {
      return byLeaf.computeIfAbsent(minimum.leafOf(member.pod()), _ -> new LinkedHashMap<>());
    }
  }
}
