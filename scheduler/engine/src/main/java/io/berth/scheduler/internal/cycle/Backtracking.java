package io.berth.scheduler.internal.cycle;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.framework.resource.ResourcesBuilder;
import io.berth.framework.selector.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The search for a group's minimum that tries every choice, up to a limit of steps. It has two stages.
 *
 * <ol>
 *   <li>A <em>layout</em> selects the subgroups that take part, and a domain for each. A layout that {@link RoomBound} rules out is dropped
 *       before any plugin runs.
 *   <li>Within a layout, equal members of a leaf form a <em>kind</em>. Each step puts one member of a kind on its first open node. If that
 *       leads nowhere, the node is closed for the whole kind, so no order of equal members is tried twice.
 * </ol>
 *
 * <p>For example, subgroups of two, two and three nodes each need one rack, and the racks have three and four nodes. The bound drops each
 * layout that puts a pair beside the three, and the first layout that remains is filled without a step back.
 */
final class Backtracking {
  /** The steps in one layout, beside two for each member. */
  private static final int STEPS_PER_LAYOUT = 2000;
  /** The same for a pass with joins, if the pass without them has had too many choices already. Each of its steps costs more. */
  private static final int STEPS_AFTER_GIVING_UP = 100;
  private static final int LAYOUTS_AT_THE_LIMIT = 5;
  /** Layouts are made by recursion. */
  private static final int MAX_LAYOUT_DEPTH = 600;
  /** A bound over so many nodes costs as much as placing a member. */
  private static final int NODES_PER_STEP = 100;

  private final SearchTrial trial;
  private final MemberPlacer placer;
  private final PlacementRunner placements;
  private final int members;
  private final Map<PodGroupInfo, List<Kind>> kindsByLeaf = new HashMap<>();
  private final Map<PodGroupInfo, Domain> layout = new LinkedHashMap<>();
  private int stepsPerLayout;
  private int depth;
  private int stepsHere;
  private int stepsInAll;
  private boolean gaveUp;

  /** False for a check of the bounds. */
  boolean usesBounds = true;

  /** The waiting members of a leaf that the default plugins treat alike. */
  private static final class Kind {
    final PodGroupInfo leaf;
    final List<PodInfo> pods;
    /** The nodes that fit such a member now, or may once other members are placed. */
    final BitSet possible;
    final List<Selector> awaited;
    /** The nodes that are still to be tried, in order. */
    int[] open = {};
    int seated;

    Kind(PodGroupInfo leaf, List<PodInfo> pods, BitSet possible) {
      this.leaf = leaf;
      this.pods = pods;
      this.possible = possible;
      this.awaited = MemberPlacer.awaitedBy(pods.get(0));
    }

    boolean dependsOnOrder() {
      return !awaited.isEmpty();
    }

    boolean isSelectedBy(Collection<Selector> selectors) {
      return selectors.stream().anyMatch(selector -> selector.matches(pods.get(0).labels()));
    }

    boolean hasAffinity() {
      return !pods.get(0).requiredAffinityTerms().isEmpty();
    }

    int candidates() {
      return open.length == 0 ? 0 : pods.size() - seated;
    }

    long request(ResourceName name) {
      return pods.get(0).resources().onNode().get(name);
    }
  }

  /** The alternatives for one further member, and the one that is being tried. */
  private static final class Choice {
    final List<Kind> turns;
    final int mark;
    final Map<Kind, int[]> openBefore = new HashMap<>();
    int turn;
    int node = -1;

    Choice(List<Kind> turns, int mark) {
      this.turns = turns;
      this.mark = mark;
    }
  }

  Backtracking(SearchTrial trial, MemberPlacer placer, PlacementRunner placements, int members) {
    this.trial = trial;
    this.placer = placer;
    this.placements = placements;
    this.members = members;
    this.stepsPerLayout = STEPS_PER_LAYOUT + 2 * members;
    this.stepsInAll = LAYOUTS_AT_THE_LIMIT * stepsPerLayout;
  }

  /** Returns whether a limit of steps has cut off some choices. */
  boolean gaveUp() {
    return gaveUp;
  }

  /** Prepares a second pass, in which members may join nodes. It gets the steps that are left, and at least those of one layout. */
  void startOver() {
    stepsPerLayout = gaveUp ? STEPS_AFTER_GIVING_UP + 2 * members : stepsPerLayout;
    stepsInAll = Math.max(stepsInAll, stepsPerLayout);
  }

  /** Seats members until a node of the tree has its minimum within the domain. Returns false, and seats none, if it finds no way. */
  boolean reachMinimum(PodGroupInfo top, Domain domain) {
    var bound = new RoomBound(trial.snapshot());
    if (usesBounds && isTooFullToCompareMembers(top, domain)) {
      return false;
    }
    findKinds(top, domain);
    int mark = placer.size();
    boolean mayFit = !usesBounds || (bound.allows(List.of(demand(top, domain, fewestMissing(top))))
        && bound.allows(neededLeaves(top).map(leaf -> demand(leaf, domain, missing(leaf))).toList()));
    return mayFit && layWithin(top, domain, false, () -> seatLayout(top, mark));
  }

  private void findKinds(PodGroupInfo top, Domain domain) {
    kindsByLeaf.clear();
    Map<Integer, BitSet> possible = new HashMap<>();
    top.tree().forEach(leaf -> {
      Map<Integer, List<PodInfo>> byShape =
          placer.waiting(leaf).stream().collect(Collectors.groupingBy(placer::shapeOf, TreeMap::new, Collectors.toList()));
      byShape.forEach((shape, pods) -> {
        Function<PodInfo, BitSet> nodesOf = pod -> placer.mayHaveOwnNodes(pod)
            ? placer.possibleNodes(pod, domain)
            : possible.computeIfAbsent(shape, _ -> placer.possibleNodes(pod, domain));
        pods.stream().collect(Collectors.groupingBy(nodesOf, LinkedHashMap::new, Collectors.toList()))
            .forEach((nodes, equal) -> kindsByLeaf.computeIfAbsent(leaf, _ -> new ArrayList<>()).add(new Kind(leaf, equal, nodes)));
      });
    });
  }

  /** Members with nodes of their own are filtered one by one. A gang that waits on a full cluster is spared that. */
  private boolean isTooFullToCompareMembers(PodGroupInfo top, Domain domain) {
    return placer.waitingBelow(top).stream().anyMatch(placer::mayHaveOwnNodes) && !mayHoldMinimum(top).test(domain);
  }

  /** Returns a test that fails only for domains whose free resources, as they are now, are too few for the node's minimum. */
  Predicate<Domain> mayHoldMinimum(PodGroupInfo node) {
    var bound = new RoomBound(trial.snapshot());
    int missing = fewestMissing(node);
    Map<Resources, Integer> requests = new LinkedHashMap<>();
    placer.waitingBelow(node).forEach(pod -> requests.merge(checkedRequestOf(pod), 1, Integer::sum));
    return domain -> bound.allows(List.of(new RoomBound.Demand(missing, requests, domain.bits())));
  }

  /** Leaves out the resources that the pod's profile does not check, since a node may be overcommitted with those. */
  private Resources checkedRequestOf(PodInfo pod) {
    Resources request = pod.resources().onNode();
    ResourcesBuilder checked = Resources.builder();
    request.names().stream().filter(name -> trial.kinds().checksAmountOf(name, pod))
        .forEach(name -> checked.add(name, request.getExact(name)));
    return checked.build();
  }

  private List<Kind> kindsOf(PodGroupInfo leaf) {
    return kindsByLeaf.getOrDefault(leaf, List.of());
  }

  private int missing(PodGroupInfo node) {
    return Math.max(0, node.minPods() - node.count(placer::countIn));
  }

  /** Returns the number of further members without which the node cannot have its minimum. */
  int fewestMissing(PodGroupInfo node) {
    return Math.max(missing(node), node.children().stream().mapToInt(this::fewestMissing).sorted().limit(node.minChildren()).sum());
  }

  /** Returns the leaves that are part of every layout. */
  private static Stream<PodGroupInfo> neededLeaves(PodGroupInfo node) {
    if (node.children().isEmpty()) {
      return Stream.of(node);
    }
    return node.minChildren() < node.children().size() ? Stream.empty() : node.children().stream().flatMap(Backtracking::neededLeaves);
  }

  private RoomBound.Demand demand(PodGroupInfo node, Domain domain, int count) {
    var nodes = new BitSet();
    Map<Resources, Integer> requests = new LinkedHashMap<>();
    node.tree().flatMap(leaf -> kindsOf(leaf).stream()).forEach(kind -> {
      nodes.or(kind.possible);
      requests.merge(checkedRequestOf(kind.pods.get(0)), kind.pods.size(), Integer::sum);
    });
    nodes.and(domain.bits());
    return new RoomBound.Demand(count, requests, nodes);
  }

  /** A search for victims runs many trials, so its budget may end the backtracking before the limit of one trial does. */
  private boolean spend(int steps) {
    trial.budget().spend(steps);
    stepsInAll = trial.budget().isSpent() ? -1 : stepsInAll - steps;
    gaveUp |= stepsInAll < 0;
    return stepsInAll >= 0;
  }

  /**
   * Adds a node of the tree to the layout, and then tries the choices below it, each followed by the rest.
   *
   * @param forAncestor whether an ancestor lacks pods, so that any subgroup may be of use
   */
  private boolean layWithin(PodGroupInfo node, Domain domain, boolean forAncestor, BooleanSupplier rest) {
    layout.put(node, domain);
    try {
      if (node.children().isEmpty()) {
        return spend(1 + domain.nodes.length / NODES_PER_STEP) && mayFit(domain) && rest.getAsBoolean();
      }
      boolean lacksPods = forAncestor || missing(node) > 0;
      List<PodGroupInfo> open = node.children().stream().filter(child -> lacksPods || !child.hasMinimum(placer::countIn))
          .sorted(Comparator.comparingInt(this::fewestMissing).reversed()).toList();
      return layChildren(open, node.minChildren() - (node.children().size() - open.size()), domain, lacksPods, rest);
    } finally {
      layout.remove(node);
    }
  }

  /** Tries the first child in each of its domains, and then the others without it. */
  private boolean layChildren(List<PodGroupInfo> children, int needed, Domain parent, boolean lacksPods, BooleanSupplier rest) {
    gaveUp |= depth == MAX_LAYOUT_DEPTH;
    if (children.size() < needed || depth == MAX_LAYOUT_DEPTH || !spend(0)) {
      return false;
    }
    if (children.isEmpty() || (needed <= 0 && !lacksPods)) {
      return rest.getAsBoolean();
    }
    PodGroupInfo child = children.get(0);
    List<PodGroupInfo> later = children.subList(1, children.size());
    depth++;
    try {
      for (Domain domain : domainsOf(child, parent)) {
        if (layWithin(child, domain, lacksPods, () -> layChildren(later, needed - 1, parent, lacksPods, rest))) {
          return true;
        }
      }
      return layChildren(later, child.hasMinimum(placer::countIn) ? needed - 1 : needed, parent, lacksPods, rest);
    } finally {
      depth--;
    }
  }

  private List<Domain> domainsOf(PodGroupInfo node, Domain parent) {
    List<Domain> all = placements.generate(node, 0, parent, trial.snapshot());
    Set<String> taken = all.equals(List.of(parent)) ? Set.of() : placer.nodesOf(node);
    return all.stream().filter(domain -> taken.stream().allMatch(domain::contains)).toList();
  }

  /** Returns whether each domain of the layout that overlaps this one may hold the leaves that lie in it. */
  private boolean mayFit(Domain changed) {
    var bound = new RoomBound(trial.snapshot());
    return !usesBounds || layout.values().stream().distinct().filter(domain -> domain.bits().intersects(changed.bits()))
        .allMatch(domain -> bound.allows(layout.entrySet().stream()
            .filter(entry -> entry.getKey().children().isEmpty() && domain.includes(entry.getValue()))
            .map(entry -> demand(entry.getKey(), entry.getValue(), missing(entry.getKey()))).toList()));
  }

  /**
   * Seats the kinds with the fewest nodes first, and among those the largest. Kinds with a required affinity go ahead, because only the
   * first pod of a series may take a node that has no match. Each of them gets a turn at being that pod. Their matches follow.
   */
  private boolean seatLayout(PodGroupInfo top, int mark) {
    List<Kind> kinds = new ArrayList<>();
    layout.forEach((leaf, domain) -> kindsOf(leaf).forEach(kind -> {
      kind.open = Arrays.stream(placer.order(domain)).filter(kind.possible::get).toArray();
      kinds.add(kind);
    }));
    Set<Selector> awaited = kinds.stream().flatMap(kind -> kind.awaited.stream()).collect(Collectors.toSet());
    kinds.sort(Comparator.comparing((Kind kind) -> !kind.hasAffinity()).thenComparing(kind -> !kind.isSelectedBy(awaited))
        .thenComparingInt(kind -> kind.open.length)
        .thenComparingLong(kind -> -kind.request(ResourceName.CPU)));
    int withAffinity = (int) kinds.stream().filter(Kind::hasAffinity).count();
    stepsHere = stepsPerLayout;
    for (int turn = 0; turn < Math.max(1, withAffinity); turn++) {
      if (isAttainable() && seatAll(kinds, () -> isAccepted(top, mark))) {
        return true;
      }
      Collections.rotate(kinds.subList(0, withAffinity), -1);
    }
    return false;
  }

  /** Goes one member deeper after each success, and one back after each dead end. A gang may have too many members for recursion. */
  private boolean seatAll(List<Kind> kinds, BooleanSupplier accepted) {
    Deque<Choice> choices = new ArrayDeque<>();
    do {
      Set<PodGroupInfo> wanted =
          layout.keySet().stream().filter(node -> missing(node) > 0).flatMap(PodGroupInfo::tree).collect(Collectors.toSet());
      if (!wanted.isEmpty()) {
        choices.push(new Choice(turns(kinds, wanted), placer.size()));
      } else if (accepted.getAsBoolean()) {
        return true;
      }
      while (!choices.isEmpty() && !advance(choices.element(), kinds)) {
        choices.pop().openBefore.forEach((kind, open) -> kind.open = open);
      }
    } while (!choices.isEmpty());
    return false;
  }

  /** Returns the kinds to try next. A member that no minimum needs may still be the match that another one waits for. */
  private static List<Kind> turns(List<Kind> kinds, Set<PodGroupInfo> wanted) {
    boolean mayHelp = kinds.stream().anyMatch(kind -> kind.dependsOnOrder() && kind.candidates() > 0 && wanted.contains(kind.leaf));
    return kinds.stream().filter(kind -> kind.candidates() > 0 && (mayHelp || wanted.contains(kind.leaf)))
        .sorted(Comparator.comparing(kind -> !wanted.contains(kind.leaf))).toList();
  }

  /** Takes back the member of this choice and closes its node, if it has one. Then seats the next alternative, or returns false. */
  private boolean advance(Choice choice, List<Kind> kinds) {
    if (choice.node >= 0) {
      Kind kind = choice.turns.get(choice.turn);
      kind.seated--;
      placer.rollBackTo(choice.mark);
      kind.open = Arrays.stream(kind.open).filter(other -> other != choice.node).toArray();
    }
    for (; choice.turn < choice.turns.size(); choice.turn++) {
      Kind kind = choice.turns.get(choice.turn);
      choice.openBefore.putIfAbsent(kind, kind.open);
      choice.node = kind.open.length > 0 && takeStep() ? seatOneOf(kind, kinds) : -1;
      if (choice.node >= 0 || stepsHere < 0 || !isAttainable()) {
        return choice.node >= 0;
      }
    }
    return false;
  }

  /** Returns the node of the kind's next member, or -1. The nodes that reject it are closed, unless another member may make them fit. */
  private int seatOneOf(Kind kind, List<Kind> kinds) {
    int node = placer.placeOnFirst(kind.pods.get(kind.seated), kind.leaf, kind.open, this::takeStep);
    boolean mayFitLater = kind.dependsOnOrder()
        && (node >= 0
            || kinds.stream().anyMatch(other -> !other.equals(kind) && other.candidates() > 0 && other.isSelectedBy(kind.awaited)));
    kind.open = mayFitLater ? kind.open : Arrays.stream(kind.open).dropWhile(other -> other != node).toArray();
    kind.seated += node >= 0 ? 1 : 0;
    return node;
  }

  private boolean takeStep() {
    stepsHere = spend(1) ? stepsHere - 1 : -1;
    gaveUp |= stepsHere < 0;
    return stepsHere >= 0;
  }

  /** Returns whether the members that still have an open node would complete each minimum of the layout. */
  private boolean isAttainable() {
    ToIntFunction<PodGroupInfo> candidates = leaf -> layout.containsKey(leaf) ? kindsOf(leaf).stream().mapToInt(Kind::candidates).sum() : 0;
    return layout.keySet().stream().allMatch(node -> node.count(candidates) >= missing(node));
  }

  /** Asks the plugins about the placements of the subgroups. The caller asks about that of the top. */
  private boolean isAccepted(PodGroupInfo top, int mark) {
    return layout.entrySet().stream().allMatch(entry -> entry.getKey().equals(top)
        || placements.feasible(entry.getKey(), entry.getValue(), placer.podsBelow(entry.getKey(), mark)).isSuccess());
  }
}
