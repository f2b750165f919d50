package io.berth.testkit;

import io.berth.framework.Plugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PlacementFeasiblePlugin;
import io.berth.framework.podgroup.PlacementGeneratePlugin;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.gangs.PodGroupIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The search for a pod group in a fake handle: first fit in each placement of the root. Subgroups get no placements of their own. */
record FakeGroupSearch(List<Plugin> plugins) implements PodGroupIndex.Searcher {
  @Override
  public List<Placement> placements(IndexedGroup group, Trial trial) {
    List<String> keys = group.root().requiredKeys();
    List<Placement> placements = trial.snapshot().nodes().stream().filter(node -> node.labels().keySet().containsAll(keys))
        .collect(Collectors.groupingBy(node -> String.join(", ", keys.stream().map(key -> key + "=" + node.labels().get(key)).toList()),
            TreeMap::new, Collectors.mapping(NodeInfo::name, Collectors.toList())))
        .entrySet().stream().map(domain -> new Placement(domain.getKey(), domain.getValue())).toList();
    for (PlacementGeneratePlugin plugin : all(PlacementGeneratePlugin.class).toList()) {
      placements = placements.stream().flatMap(parent -> plugin.generatePlacements(group.root(), parent, trial.snapshot()).stream()
          .map(part -> new Placement(part.name(), part.nodes().stream().filter(parent.nodes()::contains).toList()))).toList();
    }
    List<String> used = group.placed().stream().map(PodInfo::nodeName).toList();
    return placements.stream().filter(placement -> !placement.nodes().isEmpty() && placement.nodes().containsAll(used)).toList();
  }

  /** A fake has no weights, so it compares no scores. */
  @Override
  public boolean hasCustomScores(PodInfo member) {
    return false;
  }

  @Override
  public OptionalLong score(IndexedGroup group, Trial trial, Placement placement, List<PodInfo> members) {
    return OptionalLong.empty();
  }

  /** Names no rejectors, since a fake has no scheduling queue that would ask their hints. */
  @Override
  public PodGroupFit search(IndexedGroup group, Trial trial, List<PodInfo> members, ToLongFunction<String> nodeCost,
      Consumer<String> rejectors) {
    return placements(group, trial).stream()
        .map(placement -> fill(group, trial, placement, members, true,
            (pod, earlier) -> placement.nodes().stream().sorted(Comparator.comparingLong(nodeCost))))
        .min(Comparator.comparing((PodGroupFit fit) -> !fit.status().isSuccess()).thenComparingLong(fit -> fit.status().isSuccess()
            ? fit.placed().stream().map(PodInfo::nodeName).mapToLong(nodeCost).sum()
            : -fit.placed().size()))
        .orElse(noPlacement(group));
  }

  @Override
  public PodGroupFit searchRanked(
      IndexedGroup group, Trial trial, List<PodInfo> members, Function<Set<String>, Comparator<String>> ranking) {
    return placements(group, trial).stream()
        .map(placement -> fill(group, trial, placement, members, false, (pod, earlier) -> placement.nodes().stream()
            .sorted(ranking.apply(earlier.stream().map(PodInfo::nodeName).collect(Collectors.toSet())))))
        .min(Comparator.comparing((PodGroupFit fit) -> !fit.status().isSuccess()).thenComparingInt(fit -> -fit.placed().size()))
        .orElse(noPlacement(group));
  }

  private static PodGroupFit noPlacement(IndexedGroup group) {
    return new PodGroupFit(Status.unschedulable("gang " + group.root().name() + " has no placement"), List.of(), "");
  }

  private static Status tooFew(IndexedGroup group, List<PodInfo> placed) {
    return Status.unschedulable("only " + placed.size() + " members of gang " + group.root().name() + " fit");
  }

  @Override
  public PodGroupFit fits(IndexedGroup group, Trial trial, List<PodInfo> members) {
    Status status =
        placements(group, trial).stream().filter(placement -> members.stream().allMatch(it -> placement.nodes().contains(it.nodeName())))
            .map(placement -> fill(group, trial, placement, members, false, (pod, earlier) -> Stream.of(pod.nodeName())))
            .map(fit -> fit.placed().size() == members.size() ? fit.status() : tooFew(group, fit.placed()))
            .min(Comparator.comparing(each -> !each.isSuccess()))
            .orElse(Status.unschedulable("the members of gang " + group.root().name() + " are not in one placement"));
    return new PodGroupFit(status, status.isSuccess() ? members : List.of(), "");
  }

  private PodGroupFit fill(IndexedGroup group, Trial trial, Placement placement, List<PodInfo> members, boolean coreOnly,
      BiFunction<PodInfo, List<PodInfo>, Stream<String>> nodes) {
    List<PodInfo> placed = new ArrayList<>();
    BooleanSupplier hasMinimum = () -> !placed.isEmpty()
        && group.root().hasMinimum(leaf -> group.placedIn(leaf) + group.byLeaf(placed).getOrDefault(leaf, List.of()).size());
    members.forEach(trial::remove);
    for (PodInfo pod : members.stream().sorted(Comparator.comparing(member -> !group.missingCore().contains(member))).toList()) {
      if (!coreOnly || !hasMinimum.getAsBoolean()) {
        nodes.apply(pod, placed).filter(node -> trial.place(pod, node).isSuccess()).findFirst()
            .map(pod::withNodeName).ifPresent(placed::add);
      }
    }
    Status status = hasMinimum.getAsBoolean()
        ? all(PlacementFeasiblePlugin.class).map(plugin -> plugin.placementFeasible(group.root(), placement, List.copyOf(placed)))
            .filter(answer -> !answer.isSuccess()).findFirst().orElse(Status.SUCCESS)
        : tooFew(group, placed);
    placed.forEach(trial::remove);
    return new PodGroupFit(status, placed, placement.name());
  }

  private <P> Stream<P> all(Class<P> type) {
    return plugins.stream().filter(type::isInstance).map(type::cast);
  }
}
