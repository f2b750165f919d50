package io.berth.preemption;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Code;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.NominatingInfo;
import io.berth.framework.Plugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.VictimOrder;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.preemption.Attempt.Unit;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.QueueSearch;
import io.berth.services.internal.ports.RuleRefusals;
import io.berth.services.internal.room.AwaitedEvents;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.UndecidedNodes;
import io.berth.services.internal.room.UnreleasedPods;
import io.berth.services.internal.victims.Avoidance;
import io.berth.services.internal.victims.AvoidedNodes;
import io.berth.services.internal.victims.GroupLosses;
import io.berth.services.internal.victims.VictimPrice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes room for a pod group. It searches nodes in a trial without all possible victims, and then reprieves as many of them as it can. No
 * pod is evicted unless the whole core then fits, and the room of all members is held as one reservation. A group that puts its core first
 * gets room for the core alone, in the cheapest placement; any other group gets upstream's choice.
 *
 * <p>The victims for a gang of a tenant queue are chosen by the queues, through {@link QueueSearch}.
 *
 * <p>Source: pkg/scheduler/framework/preemption/podgrouppreemption.go, v1.38.0-rc.0.
 */
final class GangPreemption {
  private static final String PREFIX = "pod group preemption: ";
  private static final Duration RETRY = Duration.ofSeconds(5);
  /** The fields of a node's cost, from the most significant: budget violations, the rank of the highest priority, the number of pods. */
  private static final long VIOLATION = 1L << 36;
  private static final long PRIORITY = 1L << 20;
  /** Each user of a shared claim that might stay costs one search for the whole group. */
  private static final int MOST_CLAIM_USERS = 8;

  private final Handle handle;
  private final RoomControl room;
  private final UnreleasedPods unreleased;
  private final AwaitedEvents awaitedEvents;
  private final RuleRefusals ruleRefusals;
  private final Supplier<QueueRules> queueRules;
  private final RejectionKinds rejectionKinds;
  private final UndecidedNodes undecidedNodes;
  private final AvoidedNodes avoidedNodes;
  private final PreemptionExtensions ownRules;
  private final VictimOrder order;
  private final DisruptionBudgets budgets;
  private final LowestRanks lowestRanks;
  /** The custom plugins that have refused since the latest search began. In the cycle, a lack of room may have hidden their filters. */
  private final Set<String> customRefusers = new TreeSet<>();

  GangPreemption(Handle handle, SchedulerServices services, PreemptionExtensions ownRules, VictimOrder order) {
    this.handle = handle;
    this.room = services.room;
    this.unreleased = services.unreleased;
    this.awaitedEvents = services.awaitedEvents;
    this.ruleRefusals = services.ruleRefusals;
    this.queueRules = services.queueRules;
    this.rejectionKinds = services.rejectionKinds;
    this.undecidedNodes = services.undecidedNodes;
    this.avoidedNodes = services.avoidedNodes;
    this.ownRules = ownRules;
    this.order = order;
    this.budgets = DisruptionBudgets.of(handle);
    this.lowestRanks = new LowestRanks(handle);
    services.rejectionKinds.onCustomRefusal(customRefusers::add);
  }

  PostFilterResult preempt(PodGroupState group, List<PodInfo> members) {
    List<Reservation> earlier = members.stream().map(handle.room()::reservationOf).filter(Objects::nonNull).distinct().toList();
    earlier.forEach(room::judgeNodes);
    if (earlier.stream().anyMatch(it -> !it.isReplaceable() || awaitsVictimsOfAnother(it) || awaitsRelease(it, group))) {
      return result(Code.SUCCESS, "ongoing preemption on nominated nodes" + unreleased(earlier), Set.of());
    }
    earlier.forEach(reservation -> reservation.abandon("gang " + group.root().name() + " does not fit into its room any more"));
    if (members.stream().anyMatch(queueRules.get()::neverPreempts)) {
      members.forEach(unreleased::retryAtRelease);
      return result(Code.UNSCHEDULABLE, "not eligible due to preemptionPolicy=Never.", Set.of());
    }
    VictimRules ranks = handle.room().victimRules(EvictionCause.PREEMPTION, members.get(0), ownRules);
    List<PodInfo> core = group.hasMinimum() ? members : group.missingCore();
    PodInfo weakest = Collections.min(core, Comparator.comparingInt(member -> ranks.rankOf(member).priority()));
    VictimRules rules = handle.room().victimRules(EvictionCause.PREEMPTION, weakest, ownRules);
    if (rules.mayPreempt() instanceof PreemptionEligibility.NotEligible not) {
      awaitedEvents.awaitOwnRules(handle, rules, members);
      return result(Code.UNSCHEDULABLE, not.reason(), rules.refusedBy());
    }
    handle.metrics().preemptionAttempt();
    Snapshot snapshot = handle.planning().currentSnapshot();
    var attempt = new Attempt(handle, queueRules, rejectionKinds, weakest, rules, PreemptionEvaluator.PossibleVictims.LOWER_PRIORITY, order,
        snapshot, lowestRanks);
    int priority = ranks.rankOf(weakest).priority(); // the victims may outrank a weaker member
    return new Search(group, members.stream().filter(member -> ranks.rankOf(member).priority() >= priority).toList(), attempt).run();
  }

  /**
   * Returns whether a member is kept from its node by a plugin whose resources outlast their pods. For example, a victim's volume is detached
   * some seconds after the victim is gone; a gang that searched again meanwhile would evict others. The reservation's limit ends this wait.
   */
  private boolean awaitsRelease(Reservation reservation, PodGroupState group) {
    Set<String> placed = group.placed().stream().map(PodInfo::uid).collect(Collectors.toSet());
    Set<String> releasingLate = handle.runner().victimExtensions().stream().map(Plugin::name).collect(Collectors.toSet());
    return reservation.expires() && TrialView.PREEMPTING.trial(handle, trial -> reservation.placements().stream()
        .filter(placement -> !placed.contains(placement.pod().uid()))
        .anyMatch(placement -> releasingLate.contains(trial.fits(placement.pod(), placement.node()).plugin())));
  }

  /** The winner of a later request counts on its node already. Until its victims are gone too, the gang's room there seems to be taken. */
  private boolean awaitsVictimsOfAnother(Reservation reservation) {
    Snapshot snapshot = handle.planning().currentSnapshot();
    return reservation.placements().stream().map(RoomRequest.Placement::node).distinct()
        .flatMap(node -> Stream.ofNullable(snapshot.node(node))).flatMap(node -> node.pods().stream())
        .anyMatch(pod -> handle.room().isVictim(pod) && handle.room().isLeaving(pod));
  }

  private String unreleased(List<Reservation> reservations) {
    List<String> resources =
        reservations.stream().filter(room::hasOnlyDepartedVictims).flatMap(each -> each.awaited().stream()).toList();
    return resources.isEmpty() ? "" : ", waiting for the release of " + UnreleasedPods.inWords(resources);
  }

  private static PostFilterResult result(Code code, String message, Set<String> waitsFor) {
    return new PostFilterResult(Status.of(code, PREFIX + message), NominatingInfo.NOOP, waitsFor);
  }

  /** The members with their nodes, and the pods that must be gone for them. */
  record Choice(List<PodInfo> placed, List<PodInfo> gone) {}

  /** The status of the placement without all possible victims, and the choice among them if there is one. */
  private record Outcome(Status status, @Nullable Choice choice) {}

  /** A search for one group. Its sets of pods hold possible victims, and pods that are leaving anyway. */
  private final class Search {
    private final PodGroupState group;
    private final List<PodInfo> members;
    private final Set<String> memberUids;
    private final Attempt attempt;
    private final Snapshot snapshot = handle.planning().currentSnapshot();
    /** The units that may be evicted, in the order of their reprieve, and then the pods that are leaving. */
    private final List<Unit> removable = new ArrayList<>();
    private final Set<String> leaving = new HashSet<>();
    private final Set<String> overBudget = new HashSet<>();
    private final Map<String, Integer> weights = new HashMap<>();
    private List<String> ruleReasons = List.of();
    /** Tests for the nodes whose victims stay in the present trials. */
    private Predicate<String> isAvoided = _ -> false;
    private List<PodInfo> placed = List.of();
    private Map<String, List<PodInfo>> membersOn = Map.of();

    Search(PodGroupState group, List<PodInfo> members, Attempt attempt) {
      this.group = group;
      this.members = members;
      this.memberUids = members.stream().map(PodInfo::uid).collect(Collectors.toSet());
      this.attempt = attempt;
    }

    PostFilterResult run() {
      customRefusers.clear();
      Map<String, PodInfo> allowed;
      try (RuleRefusals.Reasons reasons = ruleRefusals.collect()) {
        allowed = allowedVictims();
        ruleReasons = reasons.list();
      }
      Optional<QueueSearch> ofQueue = attempt.searchOfQueue();
      if (ofQueue.isPresent()) {
        return ofQueue.get().forGang(group, members, List.copyOf(allowed.values()), budgets).map(this::open).orElseGet(this::noVictims);
      }
      findRemovable(allowed);
      Outcome outcome = undecidedNodes.avoidedBy(this::search, this::isJustified);
      if (outcome == null) {
        return result(Code.ERROR, "a plugin has timed out, so it is unknown which victims are needed", Set.of());
      }
      if (outcome.status.isError()) {
        return new PostFilterResult(outcome.status, NominatingInfo.NOOP);
      }
      return outcome.choice == null ? noVictims() : open(offAvoidedNodes(outcome.choice));
    }

    /** Returns a choice that needs no victim on the {@link AvoidedNodes}, or else the usual one. */
    private Choice offAvoidedNodes(Choice usual) {
      for (Avoidance avoidance : avoidedNodes.after(usual.placed, victimsOf(usual), snapshot)) {
        isAvoided = avoidance::covers;
        Outcome outcome = undecidedNodes.avoidedBy(this::search, this::isJustified);
        Choice other = outcome == null ? null : outcome.choice;
        if (other != null && escapes(avoidance.rejecting(), other, usual) && avoidance.accepts(priceOf(other), priceOf(usual))) {
          return other;
        }
      }
      return usual;
    }

    /** Other victims are of no use if a member still takes free room on a rejecting node, or if it is left to try that node later. */
    private static boolean escapes(Set<String> rejecting, Choice other, Choice usual) {
      return rejecting.isEmpty()
          || (other.placed.size() >= usual.placed.size() && other.placed.stream().map(PodInfo::nodeName).noneMatch(rejecting::contains));
    }

    private List<PodInfo> ending(List<PodInfo> gone) {
      return gone.stream().filter(pod -> !isAvoided.test(pod.nodeName()) || leaving.contains(pod.uid())).toList();
    }

    private List<PodInfo> victimsOf(Choice choice) {
      return choice.gone.stream().filter(pod -> !leaving.contains(pod.uid())).toList();
    }

    private VictimPrice priceOf(Choice choice) {
      List<PodInfo> victims = victimsOf(choice);
      DisruptionBudgets.Account account = budgets.open(DisruptionBudgets.Purpose.PREEMPTION);
      return avoidedNodes.priceOf(victims, (int) victims.stream().filter(pod -> account.take(pod) != null).count());
    }

    private Outcome search() {
      PodGroupFit fit = removable.isEmpty() ? null : placeWithout(removable);
      Choice choice = fit != null && fit.status().isSuccess() ? choose(fit, removable) : null;
      return new Outcome(fit == null ? Status.SUCCESS : fit.status(), choice == null ? null : cheapest(withClaimsInPlace(choice)));
    }

    /**
     * Without all possible victims, a claim that the members share with some of them is free to move, which needs all its users gone. For
     * example, the members may also fit on the claim's node if only one of two users leaves. Returns such a choice among the same victims.
     */
    private Choice withClaimsInPlace(Choice first) {
      Set<String> claims = members.stream().flatMap(GangPreemption::namedClaims).collect(Collectors.toSet());
      if (claims.isEmpty()) {
        return first;
      }
      Set<String> gone = first.gone.stream().map(PodInfo::uid).collect(Collectors.toSet());
      List<Unit> units =
          removable.stream().filter(unit -> isLeaving(unit) || unit.pods().stream().map(PodInfo::uid).allMatch(gone::contains)).toList();
      List<Unit> users = units.stream()
          .filter(unit -> !isLeaving(unit) && unit.pods().stream().flatMap(GangPreemption::namedClaims).anyMatch(claims::contains))
          .limit(MOST_CLAIM_USERS).toList();
      for (Unit staying : users) {
        List<Unit> others = units.stream().filter(unit -> !unit.equals(staying)).toList();
        PodGroupFit fit = placeWithout(others);
        Choice fewer = fit.status().isSuccess() && fit.placed().size() >= first.placed.size() ? choose(fit, others) : null;
        if (fewer != null) {
          return fewer;
        }
      }
      return first;
    }

    private boolean isJustified(Outcome outcome) {
      TrialView view = TrialView.PREEMPTING.without(pods(removable.stream().filter(this::isLeaving).toList()));
      return outcome.choice == null || outcome.choice.gone.stream().map(PodInfo::uid).allMatch(leaving::contains)
          || StartCheck.withoutVictims(handle, members, group, view).isRejected();
    }

    /** A group of Kubernetes keeps upstream's choice. */
    private Choice cheapest(Choice first) {
      if (!group.root().putsCoreFirst() || first.gone.stream().map(PodInfo::uid).allMatch(leaving::contains)) {
        return first;
      }
      List<PodInfo> possible = pods(removable.stream().filter(unit -> !isLeaving(unit)).toList());
      return new CheaperChoice(handle, attempt.rules, possible, evictable -> {
        List<Unit> units = removable.stream()
            .filter(unit -> isLeaving(unit) || unit.pods().stream().map(PodInfo::uid).allMatch(evictable::contains)).toList();
        PodGroupFit fit = placeWithout(units);
        return fit.status().isSuccess() && fit.placed().size() >= first.placed.size() ? choose(fit, units) : null;
      }).improve(first);
    }

    private PodGroupFit placeWithout(List<Unit> units) {
      return TrialView.PREEMPTING.without(ending(pods(units))).trial(handle, trial -> {
        List<Unit> victims = units.stream().filter(unit -> !isLeaving(unit)).toList();
        if (!group.root().putsCoreFirst()) {
          return group.searchRanked(trial, members, new VictimRanking(victims, overBudget, attempt)::order);
        }
        Map<String, Long> costs = nodeCosts(pods(victims));
        return group.search(trial, members, node -> costs.getOrDefault(node, 0L));
      });
    }

    private boolean isLeaving(Unit unit) {
      return leaving.contains(unit.pods().get(0).uid());
    }

    /** Returns those of the units that the members need on the nodes of a search, or {@code null} if the members do not fit there. */
    private @Nullable Choice choose(PodGroupFit fit, List<Unit> units) {
      placed = fit.placed();
      membersOn = placed.stream().collect(Collectors.groupingBy(PodInfo::nodeName, TreeMap::new, Collectors.toList()));
      List<PodInfo> gone = reprieve(units);
      return fitsWithout(gone, placed) ? new Choice(placed, gone) : null;
    }

    private PostFilterResult noVictims() {
      awaitedEvents.awaitOwnRules(handle, attempt.rules, members);
      Set<String> waitsFor = new TreeSet<>(attempt.rules.refusedBy());
      waitsFor.addAll(customRefusers);
      String ofRules = ruleReasons.isEmpty() ? "" : ": " + String.join("; ", ruleReasons);
      return result(Code.UNSCHEDULABLE, "No preemption victims found for incoming preemptor" + ofRules, waitsFor);
    }

    private Map<String, PodInfo> allowedVictims() {
      Set<String> own = group.placed().stream().map(PodInfo::uid).collect(Collectors.toSet());
      Predicate<PodInfo> keepsDevices = keepsDevices();
      Map<String, PodInfo> allowed = new LinkedHashMap<>();
      for (NodeInfo node : snapshot.nodes()) {
        attempt.allowedVictims(node).stream()
            .filter(pod -> !pod.terminating() && !handle.room().isVictim(pod) && !own.contains(pod.uid()) && !keepsDevices.test(pod))
            .forEach(pod -> allowed.put(pod.uid(), pod));
      }
      return allowed;
    }

    private void findRemovable(Map<String, PodInfo> allowed) {
      List<PodInfo> going =
          new ArrayList<>(handle.featureGates().enabled(FeatureGates.DRA_PREEMPTION) ? unreleased.all()
              : unreleased.ofCustomPlugins(handle));
      boolean evicting = room.hasVictims();
      for (NodeInfo node : snapshot.nodes()) {
        if (evicting || lowestRanks.mayHaveTerminatingPod(node, attempt.rules)) {
          node.pods().stream().filter(handle.room()::isLeaving).forEach(going::add);
        }
      }
      // A group with a protected member can lose only its surplus.
      Map<String, Set<String>> mayLose = new HashMap<>();
      List<PodInfo> victims = new ArrayList<>(allowed.values());
      victims.removeIf(pod -> {
        VictimGroup others = attempt.rules.groupOf(pod);
        return others != null && !mayLose.computeIfAbsent(others.name(), name -> {
          List<String> uids = others.members().stream().map(PodInfo::uid).toList();
          return new HashSet<>(allowed.keySet().containsAll(uids) ? uids : uids.subList(uids.size() - others.surplus(), uids.size()));
        }).contains(pod.uid());
      });
      removable.addAll(units(victims));
      removable.sort(Comparator.comparingInt((Unit unit) -> attempt.rules.rankOf(unit.pods().get(0)).priority()).reversed()
          .thenComparingInt(unit -> -unit.level()).thenComparingInt(unit -> -weight(unit.pods().get(0)))
          .thenComparing(attempt::compareImportance));
      DisruptionBudgets.Account account = budgets.open(DisruptionBudgets.Purpose.PREEMPTION);
      pods(removable).stream().filter(pod -> account.take(pod) != null).forEach(pod -> overBudget.add(pod.uid()));
      removable.sort(Comparator.comparing(unit -> unit.pods().stream().noneMatch(pod -> overBudget.contains(pod.uid()))));
      going.forEach(pod -> removable.add(Unit.of(pod, "")));
      going.forEach(pod -> leaving.add(pod.uid()));
    }

    /** A group that cannot shrink is one unit. */
    private List<Unit> units(List<PodInfo> victims) {
      List<Unit> units = new ArrayList<>();
      Set<String> seen = new HashSet<>();
      Map<String, Boolean> canShrink = new HashMap<>();
      for (PodInfo pod : victims) {
        VictimGroup others = attempt.rules.groupOf(pod);
        if (others == null || canShrink.computeIfAbsent(others.name(), name -> canShrink(others))) {
          units.add(Unit.of(pod, others == null ? "" : others.name()));
        } else if (seen.add(others.name())) {
          units.add(Unit.core(others.members().stream().sorted(attempt::compareImportance).toList(), others));
        }
      }
      return units;
    }

    private boolean canShrink(VictimGroup others) {
      return others.surplus() > 0
          || (others.composite() && others.members().stream().anyMatch(pod -> weight(pod) < others.members().size()));
    }

    /** A trial frees the devices of every pod. Without a hold on them, the gang could lose them and would evict again. */
    private Predicate<PodInfo> keepsDevices() {
      if (handle.featureGates().enabled(FeatureGates.DRA_PREEMPTION)) {
        return pod -> false;
      }
      boolean claims = members.stream().anyMatch(GangPreemption::hasClaims);
      boolean extended = members.stream().flatMap(pod -> pod.resources().onNode().names().stream())
          .anyMatch(name -> name.toString().contains("/")) || claims;
      return pod -> (claims && hasClaims(pod))
          || (extended && pod.pod().getStatus() != null && pod.pod().getStatus().getExtendedResourceClaimStatus() != null);
    }

    /** Returns the number of pods that leave with this one, if it is the first of its group. */
    private int weight(PodInfo pod) {
      VictimGroup others = attempt.rules.groupOf(pod);
      return others == null ? 1 : weights.computeIfAbsent(pod.uid(), uid -> GroupLosses.of(handle, others, List.of(pod)).size());
    }

    private Map<String, Long> nodeCosts(List<PodInfo> victims) {
      List<Integer> priorities = victims.stream().map(pod -> attempt.rules.rankOf(pod).priority()).distinct().sorted().toList();
      Map<String, Long> costs = new HashMap<>();
      victims.stream().collect(Collectors.groupingBy(PodInfo::nodeName)).forEach((node, pods) -> costs.put(node,
          VIOLATION * pods.stream().filter(pod -> overBudget.contains(pod.uid())).count()
              + PRIORITY * (1 + pods.stream().mapToInt(pod -> Collections.binarySearch(priorities, attempt.rules.rankOf(pod).priority()))
                  .max().orElse(0))
              + pods.stream().mapToLong(this::weight).sum()));
      return costs;
    }

    /** Returns the pods that must leave. A group that falls below its minimum frees more, so the others get a second chance. */
    private List<PodInfo> reprieve(List<Unit> units) {
      List<Unit> near = units.stream().filter(unit -> !memberNodes(unit).isEmpty()).toList();
      List<Unit> needed = fewest(fitsWithout(pods(near), placed) ? near : units, List.of());
      List<PodInfo> whole = pods(needed.stream().filter(unit -> !unit.isCore() && !unit.group().isEmpty()).toList()).stream()
          .collect(Collectors.groupingBy(pod -> requireNonNull(attempt.rules.groupOf(pod)).name(), TreeMap::new, Collectors.toList()))
          .values().stream().flatMap(lost -> {
            VictimGroup others = requireNonNull(attempt.rules.groupOf(lost.get(0)));
            return others.isBrokenWithout(lost) ? GroupLosses.of(handle, others, lost).stream() : Stream.<PodInfo>empty();
          }).toList();
      Set<String> lost = whole.stream().map(PodInfo::uid).collect(Collectors.toSet());
      List<Unit> rest = needed.stream().filter(unit -> !lost.contains(unit.pods().get(0).uid())).toList();
      return concat(whole, pods(whole.isEmpty() ? rest : fewest(rest, whole)));
    }

    private List<String> memberNodes(Unit unit) {
      return unit.pods().stream().map(PodInfo::nodeName).filter(membersOn::containsKey).distinct().toList();
    }

    /** Tests a unit only on its own nodes first. That is much cheaper, and right unless pods on other nodes matter. */
    private List<Unit> fewest(List<Unit> units, List<PodInfo> gone) {
      Map<String, List<PodInfo>> absent = concat(pods(units), gone).stream().collect(Collectors.groupingBy(PodInfo::nodeName));
      if (placed.stream().allMatch(pod -> pod.requiredAffinityTerms().isEmpty() && pod.topologySpreadConstraints().isEmpty())
          && membersOn.entrySet().stream().allMatch(on -> fitsWithout(absent.getOrDefault(on.getKey(), List.of()), on.getValue()))) {
        boolean linked = units.stream().anyMatch(unit -> memberNodes(unit).size() > 1);
        Set<Unit> needed = Collections.newSetFromMap(new IdentityHashMap<>());
        units.stream()
            .collect(Collectors.groupingBy(unit -> linked ? List.of() : memberNodes(unit), LinkedHashMap::new, Collectors.toList()))
            .values().forEach(part -> needed.addAll(spare(part, gone, true)));
        List<Unit> byNode = units.stream().filter(needed::contains).toList();
        if (fitsWithout(concat(pods(byNode), gone), placed)) {
          return byNode;
        }
      }
      return spare(units, gone, false);
    }

    /** Returns those of the units that cannot stay, sparing the first ones first. All of them and {@code absent} leaving is enough. */
    private List<Unit> spare(List<Unit> units, List<PodInfo> absent, boolean local) {
      Set<String> nodes = units.stream().flatMap(unit -> memberNodes(unit).stream()).collect(Collectors.toCollection(TreeSet::new));
      List<PodInfo> arriving = local ? nodes.stream().flatMap(node -> requireNonNull(membersOn.get(node)).stream()).toList() : placed;
      List<PodInfo> gone = local ? absent.stream().filter(pod -> nodes.contains(pod.nodeName())).toList() : absent;
      if (units.isEmpty() || arriving.isEmpty() || fitsWithout(gone, arriving)) {
        return List.of();
      }
      if (units.size() == 1) {
        return units;
      }
      List<Unit> later = units.subList(units.size() / 2, units.size());
      List<Unit> first = spare(units.subList(0, units.size() / 2), concat(gone, pods(later)), local);
      return concat(first, spare(later, concat(gone, pods(first)), local));
    }

    private boolean fitsWithout(List<PodInfo> gone, List<PodInfo> arriving) {
      return TrialView.PREEMPTING.without(ending(gone)).trial(handle, trial -> {
        // As in the search, the members' earlier nominations do not count.
        arriving.stream().map(PodInfo::nodeName).distinct().flatMap(node -> handle.nominator().nominatedPodsForNode(node).stream())
            .filter(pod -> memberUids.contains(pod.uid())).forEach(trial::remove);
        return arriving.stream().allMatch(pod -> trial.place(pod.withNodeName(""), pod.nodeName()).isSuccess());
      });
    }

    private PostFilterResult open(QueueSearch.Found found) {
      found.awaited().forEach(pod -> leaving.add(pod.uid()));
      return open(new Choice(found.placed(), concat(found.victims(), found.awaited())));
    }

    private PostFilterResult open(Choice choice) {
      RoomRequest.Builder builder = RoomRequest.builder(ownRules.name(), EvictionCause.PREEMPTION).allOrNothing(true);
      choice.placed.forEach(pod -> builder.place(pod.withNodeName(""), pod.nodeName()));
      for (PodInfo pod : choice.gone) {
        if (leaving.contains(pod.uid())) {
          builder.await(pod);
        } else {
          builder.evict(pod, "Preempted by gang " + group.root().name() + " on node " + pod.nodeName());
        }
      }
      RoomRequest request = builder.build();
      if (handle.room().open(request, new RoomListener() {}) instanceof RoomService.Opening.Refused refused) {
        return result(Code.UNSCHEDULABLE, refused.status().message(), Set.of());
      }
      handle.metrics().preemptionVictims(request.victims().size());
      if (choice.gone.isEmpty()) { // this search has found room that the cycle missed, so no deletion will wake the members
        handle.timers().schedule(RETRY, () -> handle.schedulingExecutor().execute(() -> handle.activator().activate(members)));
      }
      return result(Code.SUCCESS, "found a placement for podgroup, preempting " + request.victims().size() + " victims", Set.of());
    }
  }

  private static boolean hasClaims(PodInfo pod) {
    return !requireNonNullElse(pod.pod().getSpec().getResourceClaims(), List.of()).isEmpty();
  }

  /** Returns {@code namespace/name} of the claims that the pod names, and so may share. */
  private static Stream<String> namedClaims(PodInfo pod) {
    return Stream.ofNullable(pod.pod().getSpec().getResourceClaims()).flatMap(List::stream)
        .flatMap(claim -> Stream.ofNullable(claim.getResourceClaimName())).map(name -> pod.namespace() + "/" + name);
  }

  private static List<PodInfo> pods(List<Unit> units) {
    return units.stream().flatMap(unit -> unit.pods().stream()).toList();
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
