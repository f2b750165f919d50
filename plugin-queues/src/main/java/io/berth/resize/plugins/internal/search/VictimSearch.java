package io.berth.resize.plugins.internal.search;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Snapshot;
import io.berth.framework.disruption.internal.Prefixes;
import io.berth.framework.disruption.internal.RunningSearch;
import io.berth.framework.disruption.internal.VictimPrice;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for the victims of a queue's job: for a reclaim, a preemption in the queue and a preemption at a limit, and for a pod, a gang or
 * a resize. The callers differ only in the units that they offer, and in their {@link VictimRule}.
 *
 * <ol>
 *   <li>Rule out a hopeless job, which would lack room even if all units left.
 *   <li>Find an allowed choice on a {@link NodeTable}, in each topology domain, and spare each victim that it does not need.
 *   <li>Improve that choice while the {@link StepBudget} lasts.
 *   <li>Confirm it in a trial with all plugins.
 * </ol>
 *
 * <p>For example, a gang needs three nodes. Two jobs of one node lose 10 and 20 GPU-hours, and a job of two nodes loses 50. The table takes
 * all three in this order. It then has four nodes, and spares the job that loses 20.
 *
 * <p>The table knows only amounts. If the trial refuses its choice, the search asks the plugins more and more: first for each place on each
 * node, then for the nodes of a gang, and at last for the victims themselves.
 */
public final class VictimSearch {
  /** A choice of up to this many units is also spared in trials, in case the table has asked for too much. */
  private static final int MOST_SPARED_IN_TRIALS = 16;
  /** Each kind of member costs one pass of the filters over all nodes. */
  private static final int MOST_FILTERED_KINDS = 16;

  private final Inventory inventory;
  private final WaitingJob job;
  private final Trials trials;
  private final StepBudget steps;
  private final Offer offer;
  private final List<JobNeeds.Kind> kinds;
  private final List<List<NodeInfo>> domains;
  private boolean gaveUp;

  /**
   * The end of a search.
   *
   * @param gaveUp whether there is no choice although the search has not ruled one out
   */
  public record Result(@Nullable Choice choice, boolean gaveUp) {}

  private VictimSearch(Inventory inventory, WaitingJob job, List<PricedUnit> units, VictimRule rule, Trials trials, StepBudget steps) {
    this.inventory = inventory;
    this.job = job;
    this.trials = trials;
    this.steps = steps;
    offer = new Offer(inventory, units, rule, new JobNeeds(inventory, job, trials), steps);
    kinds = offer.needs.kindsOf(job.core());
    domains = findDomains();
  }

  /** Returns the cheapest choice that it finds among the units. It changes nothing. */
  public static Result find(Inventory inventory, WaitingJob job, List<PricedUnit> units, VictimRule rule, Trials trials,
      StepBudget steps) {
    return RunningSearch.of(inventory.handle).run("the search for the victims of " + job.name(), () -> {
      var search = new VictimSearch(inventory, job, units, rule, trials, steps);
      Choice choice = search.run();
      return new Result(choice, choice == null && search.gaveUp);
    });
  }

  private @Nullable Choice run() {
    if (isHopeless()) {
      return null;
    }
    List<JobNeeds.Kind> usable = kinds.size() > MOST_FILTERED_KINDS ? kinds
        : kinds.stream().map(kind -> kind.onlyOn(trials.usableNodes(kind.members().get(0)))).toList();
    Choice counted = searchTables(usable, domains, null);
    if (counted == null && isEachMemberLikeTheFirst()) {
      return null;
    }
    Choice confirmed = confirm(counted);
    return confirmed != null ? confirmed : searchWithPlugins(usable);
  }

  private List<List<NodeInfo>> findDomains() {
    Snapshot snapshot = inventory.snapshot;
    PodGroupState gang = job.gang();
    if (job.isResize()) {
      return List.of(nodesOf(job.core()));
    }
    if (gang == null) {
      return List.of(inOrderOfUse(snapshot.nodes().stream()));
    }
    return inventory.handle.planning().trial(gang::placements).stream()
        .map(placement -> inOrderOfUse(placement.nodes().stream().flatMap(name -> Stream.ofNullable(snapshot.node(name))))).toList();
  }

  /** A pod keeps its nominated node, and otherwise takes room that is coming free before an idle node. */
  private List<NodeInfo> inOrderOfUse(Stream<NodeInfo> nodes) {
    return nodes.sorted(Comparator.comparing((NodeInfo node) -> !node.name().equals(job.head().nominatedNodeName()))
        .thenComparing(node -> !offer.needs.isChanging(node.name()))).toList();
  }

  private List<NodeInfo> nodesOf(List<PodInfo> placed) {
    return placed.stream().map(PodInfo::nodeName).distinct().flatMap(name -> Stream.ofNullable(inventory.snapshot.node(name))).toList();
  }

  /** A gang that can choose among unequal members may fit although its smallest core does not. */
  private boolean isHopeless() {
    boolean hasOtherCores = job.pods().size() > job.core().size() && offer.needs.kindsOf(job.pods()).size() > 1;
    return !hasOtherCores
        && (!offer.canEaseLimits() || domains.stream().allMatch(nodes -> new DomainSearch(offer, kinds, nodes, null, steps).isHopeless()));
  }

  /** Returns whether the table has seen every node that a member may use. Volumes, claims and affinities differ from member to member. */
  private boolean isEachMemberLikeTheFirst() {
    PodInfo first = job.head();
    boolean hasVolumes = Stream.ofNullable(first.pod().getSpec().getVolumes()).flatMap(List::stream)
        .anyMatch(volume -> volume.getPersistentVolumeClaim() != null || volume.getEphemeral() != null);
    return job.isSingle() || (offer.needs.kindsOf(job.pods()).size() == 1 && !hasVolumes && JobNeeds.namedClaims(first).findAny().isEmpty()
        && job.pods().stream().allMatch(member -> member.requiredAffinityTerms().isEmpty()));
  }

  /** Returns the cheapest choice of any domain. The domains are ranked by a guess, so that stopping early costs little. */
  private @Nullable Choice searchTables(List<JobNeeds.Kind> members, List<List<NodeInfo>> among, @Nullable Trials filters) {
    StepBudget forTables = steps.mostOfRest();
    List<DomainSearch> searches = new ArrayList<>();
    among.forEach(nodes -> searches.add(new DomainSearch(offer, members, nodes, filters, forTables)));
    if (searches.size() > 1) {
      searches.removeIf(DomainSearch::isHopeless);
      Map<DomainSearch, VictimPrice> guesses = searches.stream().collect(Collectors.toMap(search -> search, DomainSearch::guessPrice));
      searches.sort(Comparator.comparing(search -> requireNonNull(guesses.get(search))));
    }
    StepBudget forComparing = steps.quarterOfRest();
    boolean found = false;
    for (DomainSearch search : searches) {
      search.findAllowedChoice();
      found |= search.best() != null;
      if (found ? forComparing.isSpent() : forTables.isSpent()) {
        break;
      }
    }
    Comparator<Choice> cheapestFirst = Comparator.comparing(Choice::price).thenComparingInt(choice -> choice.victims().size());
    searches.sort(Comparator.comparing(DomainSearch::best, Comparator.nullsLast(cheapestFirst)));
    StepBudget forImproving = found ? steps.quarterOfRest() : forTables.mostOfRest();
    searches.forEach(search -> search.improve(forImproving));
    gaveUp |= searches.stream().anyMatch(DomainSearch::hasGivenUp);
    return searches.stream().flatMap(search -> Stream.ofNullable(search.best())).min(cheapestFirst).orElse(null);
  }

  private @Nullable Choice confirm(@Nullable Choice choice) {
    List<PodInfo> placed = choice == null ? List.of() : trials.confirm(choice.placed(), choice.victims());
    if (choice == null || placed.isEmpty()) {
      return null;
    }
    var confirmed = new Choice(placed, choice.units(), choice.price());
    Choice spared = choice.units().size() <= MOST_SPARED_IN_TRIALS ? spareInTrials(confirmed) : confirmed;
    return spared.equals(confirmed) || offer.rule.holdsAfterRestarts(spared) ? spared : confirmed;
  }

  /** Returns a confirmed choice without the victims that trials can do without, as far as the budget and the rule allow. */
  private Choice spareInTrials(Choice choice) {
    Draft draft = newDraftWithoutTable();
    choice.units().forEach(draft::add);
    Supplier<List<PodInfo>> trial = () -> trials.confirm(choice.placed(), PricedUnit.podsOf(draft.victims.units()));
    draft.spare(() -> !steps.isSpent() && !trial.get().isEmpty());
    return draft.victims.units().size() < choice.units().size() && draft.isAllowed() ? draft.toChoice(trial.get()) : choice;
  }

  private Draft newDraftWithoutTable() {
    return new Draft(offer, new NodeTable(offer.needs, List.of(), List.of(), null, steps), steps);
  }

  /** Searches for a job that more than amounts keep out: a port, a certain device, held room, the topology of a subgroup, or a plugin. */
  private @Nullable Choice searchWithPlugins(List<JobNeeds.Kind> usable) {
    Choice byNode = confirm(searchTables(usable, domains, trials));
    if (byNode != null || (!gaveUp && !mayNeedVictimsOnOtherNodes())) {
      return byNode;
    }
    Set<PricedUnit> gone = new LinkedHashSet<>(offer.where(any -> true));
    ToLongFunction<String> nodeCost = rankNodesByPrice();
    List<PodInfo> placed = trials.placeAnywhere(PricedUnit.podsOf(gone), nodeCost);
    gaveUp &= !placed.isEmpty();
    while (!placed.isEmpty()) {
      Choice counted = confirm(searchTables(offer.needs.kindsOf(placed), List.of(nodesOf(placed)), null));
      Choice found = counted != null ? counted : searchInTrials(placed, gone);
      if (found != null || steps.isSpent() || !gone.removeAll(refusedAmong(unitsNear(placed)))) {
        return found;
      }
      placed = trials.placeAnywhere(PricedUnit.podsOf(gone), nodeCost);
    }
    return null;
  }

  /** As in kube-scheduler, a single pod evicts only on its own node, unless its queues have bounds. */
  private boolean mayNeedVictimsOnOtherNodes() {
    return !job.isSingle() || (!job.isResize() && !inventory.queues.boundsOf(inventory.queues.job(job.head()).membership()).isEmpty());
  }

  private List<PricedUnit> unitsNear(List<PodInfo> placed) {
    return offer.on(placed.stream().map(PodInfo::nodeName).distinct().toList());
  }

  /** The plugins choose nodes without knowing the rule. So the units that it refuses there stay in place when they choose again. */
  private Set<PricedUnit> refusedAmong(List<PricedUnit> units) {
    Draft draft = newDraftWithoutTable();
    units.stream().sorted(PricedUnit.CHEAPEST_FIRST).forEach(draft::tryToAdd);
    return units.stream().filter(unit -> !draft.victims.covers(unit)).collect(Collectors.toSet());
  }

  /** Returns the rank of each node by the price of all its units. */
  private ToLongFunction<String> rankNodesByPrice() {
    Map<String, VictimPrice> prices = new HashMap<>();
    for (NodeInfo node : inventory.snapshot.nodes()) {
      List<PricedUnit> units = offer.on(node.name());
      long overBudget = units.stream().filter(unit -> unit.pods().get(0).overBudget()).count();
      prices.put(node.name(), VictimSet.priceOf(units, (int) overBudget));
    }
    List<VictimPrice> sorted = prices.values().stream().distinct().sorted().toList();
    return node -> Collections.binarySearch(sorted, prices.getOrDefault(node, sorted.get(0)));
  }

  /** Takes the units of the job's nodes, and then as many of the cheapest others as trials need. */
  private @Nullable Choice searchInTrials(List<PodInfo> placed, Set<PricedUnit> all) {
    Set<PricedUnit> near = Set.copyOf(unitsNear(placed));
    Comparator<PricedUnit> order = Comparator.comparing((PricedUnit unit) -> !near.contains(unit))
        .thenComparing(unit -> unit.pods().get(0).overBudget()).thenComparing(PricedUnit.CHEAPEST_FIRST);
    Draft draft = newDraftWithoutTable();
    (mayNeedVictimsOnOtherNodes() ? all.stream() : unitsNear(placed).stream()).sorted(order).forEach(draft::tryToAdd);
    List<PricedUnit> enough =
        Prefixes.shortest(draft.victims.units(), some -> !steps.isSpent() && !trials.confirm(placed, PricedUnit.podsOf(some)).isEmpty());
    if (enough == null) {
      gaveUp |= steps.isSpent();
      return null;
    }
    draft.clear();
    enough.forEach(draft::add);
    Choice spared = spareInTrials(draft.toChoice(trials.confirm(placed, PricedUnit.podsOf(enough))));
    draft.clear();
    spared.units().forEach(draft::add);
    gaveUp |= steps.isSpent(); // no table has spared these victims, so an unfinished result is of no use
    return !steps.isSpent() && draft.isAllowed() && offer.rule.holdsAfterRestarts(spared) ? spared : null;
  }
}
