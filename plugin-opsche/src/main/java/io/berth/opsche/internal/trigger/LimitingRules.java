package io.berth.opsche.internal.trigger;

import static java.util.Objects.requireNonNull;

import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.Plurals;
import io.berth.opsche.internal.MoveLimit;
import io.berth.opsche.internal.RoomEstimate;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.WaitMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Finds the rule that has kept a plan from a job, for one snapshot. It estimates the moves that would make room, and then adds the rules one
 * by one: pins, priorities, budgets, the limit on moves. The first rule that leaves no way is the cause.
 *
 * <p>For example, two nodes run three replicas each, and a job needs a whole node. If the replicas have the job's priority and no budget,
 * three moves would do, so a limit of two is the cause. The estimate counts only amounts. It decides no plan.
 */
final class LimitingRules {
  /** Each estimate reads all pods of the job's nodes. Once a run has read so many, the remaining jobs get none. */
  private static final int MAX_PODS_READ = 200_000;

  private final DisruptionBudgets budgets;
  private final PlanSnapshot snapshot;
  private final MoveLimit limit;
  private final Map<String, Resources> freeByNode = new LinkedHashMap<>();
  /** Up to two nodes with room for each size of pod, so that one is not the pod's own. */
  private final Map<Resources, List<String>> hostsBySize = new HashMap<>();
  private long podsRead;

  /** A need for {@code count} pods of one size on these nodes. */
  private record Shortage(Resources size, int count, List<SnapshotNode> nodes) {
    Optional<List<SnapshotPod>> fewestMoves(Function<SnapshotNode, Stream<SnapshotPod>> candidates) {
      List<List<SnapshotPod>> places = nodes.stream()
          .flatMap(node -> RoomEstimate.departures(node, candidates.apply(node), size, count).stream())
          .sorted(Comparator.comparingInt(List::size)).limit(count).toList();
      return places.size() < count ? Optional.empty() : Optional.of(places.stream().flatMap(List::stream).toList());
    }
  }

  LimitingRules(DisruptionBudgets budgets, PlanSnapshot snapshot, MoveLimit limit) {
    this.budgets = budgets;
    this.snapshot = snapshot;
    this.limit = limit;
    snapshot.nodes().stream().filter(node -> node.unusable() == null)
        .forEach(node -> freeByNode.put(node.name(), RoomEstimate.capacity(node).minus(RoomEstimate.used(node))));
  }

  /** Takes the pods that a job needs to start, and the nodes that suit it. Empty if moves would not help, or no such rule forbids them. */
  Optional<Refusal> causeFor(List<SnapshotPod> core, List<SnapshotNode> nodes) {
    if (podsRead > MAX_PODS_READ || !hasRoomInAll(core)) {
      return Optional.empty();
    }
    podsRead += nodes.stream().mapToInt(node -> node.pods().size()).sum();
    Resources size = RoomEstimate.largest(core);
    var shortage =
        new Shortage(size, (int) core.stream().filter(pod -> size.fits(RoomEstimate.needs(pod), Resources.EMPTY)).count(), nodes);
    List<SnapshotPod> withoutRules = shortage.fewestMoves(this::movable).orElse(null);
    if (withoutRules == null) {
      return shortage.fewestMoves(this::withRoomElsewhere).flatMap(moves -> ofPins(shortage));
    }
    if (withoutRules.isEmpty()) {
      return Optional.empty();
    }
    int priority = core.stream().mapToInt(pod -> pod.info().priority()).max().orElseThrow();
    Function<SnapshotNode, Stream<SnapshotPod>> notHigher = node -> movable(node).filter(pod -> pod.info().priority() <= priority);
    Optional<List<SnapshotPod>> byPriority = shortage.fewestMoves(notHigher);
    if (byPriority.isEmpty()) {
      return Optional.of(ofPriority(withoutRules.stream().filter(pod -> pod.info().priority() > priority).toList()));
    }
    List<SnapshotPod> moves = shortage
        .fewestMoves(node -> withinBudgets(notHigher.apply(node).sorted(RoomEstimate.largestFirst(size)).toList()).stream())
        .orElse(byPriority.get());
    Set<SnapshotPod> allowed = Set.copyOf(withinBudgets(moves));
    if (allowed.size() < moves.size()) {
      return Optional.of(ofBudget(moves.stream().filter(pod -> !allowed.contains(pod)).toList()));
    }
    return moves.size() > limit.moves() ? Optional.of(ofLimit(moves)) : Optional.empty();
  }

  private boolean hasRoomInAll(List<SnapshotPod> core) {
    Resources needed = core.stream().map(RoomEstimate::needs).reduce(Resources.EMPTY, Resources::plus);
    return needed.names().stream()
        .allMatch(name -> needed.get(name) <= freeByNode.values().stream().mapToDouble(free -> Math.max(0, free.get(name))).sum());
  }

  private Stream<SnapshotPod> movable(SnapshotNode node) {
    return withRoomElsewhere(node).filter(pod -> pod.pin() == null);
  }

  /** A pod that has room nowhere else would stay under any rules. */
  private Stream<SnapshotPod> withRoomElsewhere(SnapshotNode node) {
    return node.pods().stream().filter(pod -> pod.occupiesNode() && !List.of(node.name()).containsAll(hostsOf(pod)));
  }

  private List<String> hostsOf(SnapshotPod pod) {
    return hostsBySize.computeIfAbsent(RoomEstimate.needs(pod), size -> freeByNode.entrySet().stream()
        .filter(free -> size.fits(free.getValue(), Resources.EMPTY)).map(Map.Entry::getKey).limit(2).toList());
  }

  private List<SnapshotPod> withinBudgets(List<SnapshotPod> pods) {
    Map<String, Integer> charged = new HashMap<>();
    List<SnapshotPod> allowed = new ArrayList<>();
    for (SnapshotPod pod : pods) {
      String budget = pod.budget();
      if (budget == null || charged.merge(budget, 1, Integer::sum) <= snapshot.budgets().getOrDefault(budget, 0)) {
        allowed.add(pod);
      }
    }
    return allowed;
  }

  private Optional<Refusal> ofPins(Shortage shortage) {
    List<SnapshotPod> pinned = shortage.nodes.stream().flatMap(node -> pinnedInTheWay(node, shortage.size)).toList();
    if (pinned.isEmpty()) {
      return Optional.empty();
    }
    Pin pin = requireNonNull(pinned.get(0).pin());
    String example = pin.isVictimRule() ? "is protected by a rule" : pin.description().replaceFirst(" \\(.*", "");
    boolean isLiftable = !pin.equals(Pin.LAST_READY) && Pin.LIFTABLE.stream().anyMatch(liftable -> liftable.name().equals(pin.name()));
    String advice =
        isLiftable ? "ask an administrator to allow such restarts (the setting movable)" : "ask an administrator for more nodes";
    List<String> details = pinned.stream().limit(PlanRefusals.LISTED_PODS)
        .map(pod -> pod.info().key() + " on " + pod.node() + " " + requireNonNull(pod.pin()).description()).toList();
    return Optional.of(WaitMessage.PODS_PINNED.refusal(PlanRefusals.SEARCHED, pinned.size(), example, advice)
        .withClause(clauseNaming("a pod in the way that " + example + (isLiftable ? " (the setting movable)" : ""))).withDetails(details));
  }

  /** Returns the pinned pods that hold a resource which the node lacks for one more member than fit there now. */
  private Stream<SnapshotPod> pinnedInTheWay(SnapshotNode node, Resources size) {
    Resources free = freeByNode.getOrDefault(node.name(), Resources.EMPTY);
    List<ResourceName> needed = size.names().stream().filter(name -> size.get(name) > 0).toList();
    ToLongFunction<ResourceName> places = name -> Math.max(0, free.get(name)) / size.get(name);
    long fitting = needed.stream().mapToLong(places).min().orElse(0);
    List<ResourceName> lacking = needed.stream().filter(name -> places.applyAsLong(name) == fitting).toList();
    return node.pods().stream()
        .filter(pod -> pod.pin() != null && pod.occupiesNode() && lacking.stream().anyMatch(name -> RoomEstimate.holds(pod).get(name) > 0));
  }

  private static Refusal ofPriority(List<SnapshotPod> higher) {
    return refusal("priority", "the pods in the way have a higher priority, so no plan may move them", "raise the job's priority",
        "the higher priority of other pods", higher, pod -> "has the priority " + pod.info().priority());
  }

  /** A snapshot also has budgets for the ready pod of a service, the minimum of a gang and the retries of a Job. */
  private Refusal ofBudget(List<SnapshotPod> excess) {
    boolean isDisruptionBudget =
        budgets.all().stream().anyMatch(budget -> budget.key().equals(excess.get(0).budget()));
    String rule = isDisruptionBudget ? "a disruption budget" : "their workload's minimum (protectServices, a gang or a Job's retries)";
    return refusal("budget", "more pods would have to move at once than " + rule + " allows", "ask their owner to move some",
        isDisruptionBudget ? rule : "the minimum of another workload", excess, pod -> "exceeds the budget " + pod.budget());
  }

  private Refusal ofLimit(List<SnapshotPod> moves) {
    return refusal(limit.argument(),
        "making room takes about " + Plurals.count(moves.size(), "move") + ", while a plan is limited to " + limit.moves(),
        "ask an administrator to raise " + limit.argument(), "the limit " + limit.argument(), moves, pod -> "would have to move");
  }

  private static Refusal refusal(String subject, String cause, String advice, String rule, List<SnapshotPod> pods,
      Function<SnapshotPod, String> detail) {
    List<String> details =
        pods.stream().limit(PlanRefusals.LISTED_PODS).map(pod -> pod + " on " + pod.node() + " " + detail.apply(pod)).toList();
    return WaitMessage.MOVES_LIMITED.refusal(subject, cause, advice).withClause(clauseNaming(rule)).withDetails(details);
  }

  /** The clause names the rule too, since another cause may open the message. */
  private static String clauseNaming(String rule) {
    return PlanRefusals.NO_PLAN.clause() + " The cause is " + rule + ".";
  }
}
