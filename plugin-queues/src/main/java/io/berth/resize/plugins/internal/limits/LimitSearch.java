package io.berth.resize.plugins.internal.limits;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The search for victims, on any nodes, without which a pod or the core of a gang is within the limits of its queues and fits. It
 * takes the shortest prefix of the candidates that suffices, and then spares what it can. Each step is a trial, in which
 * the queues' accounting follows.
 */
public final class LimitSearch {
  private static final int COMPARED_NODES = 4;

  private final Handle handle;
  private final PodInfo preemptor;
  private final VictimRules rules;
  private final Snapshot snapshot;
  private final List<PodInfo> leaving;
  private final List<PodInfo> candidates;

  /** The pods that get room, each with its node, and those that leave for them. */
  record Result(List<PodInfo> placed, List<PodInfo> victims) {}

  /** The pods are those of lower priority, least important first. Pods that a disruption budget protects are taken last. */
  public LimitSearch(Handle handle, DisruptionBudgets budgets, PodInfo preemptor, VictimRules rules, List<PodInfo> lower) {
    this.handle = handle;
    this.preemptor = preemptor;
    this.rules = rules;
    this.snapshot = handle.planning().currentSnapshot();
    this.leaving = Stream.concat(lower.stream().filter(handle.room()::isLeaving), Remedies.leavingSoon(handle).stream()).toList();
    DisruptionBudgets.Account account = budgets.open(DisruptionBudgets.Purpose.PREEMPTION);
    Map<Boolean, List<PodInfo>> byProtection = lower.stream().filter(pod -> !pod.terminating() && !handle.room().isVictim(pod))
        .filter(this::isAllowed)
        .collect(Collectors.partitioningBy(pod -> account.take(pod) != null));
    this.candidates = Stream.of(false, true).flatMap(last -> requireNonNull(byProtection.get(last)).stream()).toList();
  }

  private boolean isAllowed(PodInfo pod) {
    NodeInfo node = snapshot.node(pod.nodeName());
    return node != null
        && rules.rankOf(pod).priority() < rules.rankOf(preemptor).priority()
        && rules.mayEvict(pod, node) instanceof PreemptionEligibility.Eligible;
  }

  /** Returns the node and the victims, or {@code null}. There are no victims if pods that are leaving release enough. */
  @Nullable Result find() {
    List<String> nodes = snapshot.nodes().stream().map(NodeInfo::name).toList();
    if (fitting(candidates, nodes).isEmpty()) {
      return null;
    }
    List<PodInfo> picks = shortestPrefix(candidates, prefix -> !fitting(prefix, nodes).isEmpty());
    Set<String> vacated = Stream.concat(picks.stream(), leaving.stream()).map(PodInfo::nodeName).collect(Collectors.toSet());
    return fitting(picks, nodes).stream().sorted(Comparator.comparing(node -> !vacated.contains(node))).limit(COMPARED_NODES)
        .map(node -> new Result(List.of(preemptor.withNodeName(node)), withGroups(spare(picks, node))))
        .min(Comparator.comparingInt(result -> result.victims.size())).orElse(null);
  }

  /** As {@link #find}, for members that need their gang's search. They take the nodes of the victims first, so that fewer are needed. */
  @Nullable Result findFor(PodGroupState gang, List<PodInfo> core) {
    Function<List<PodInfo>, PodGroupFit> search = picks -> {
      List<PodInfo> gone = Stream.concat(leaving.stream(), withGroups(picks).stream()).toList();
      Set<String> vacated = gone.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
      return handle.planning().trial(trial -> {
        gone.forEach(trial::remove);
        return gang.search(trial, core, node -> vacated.contains(node) ? 0 : 1);
      });
    };
    Predicate<List<PodInfo>> suffices = picks -> search.apply(picks).status().isSuccess();
    if (!suffices.test(candidates)) {
      return null;
    }
    List<PodInfo> picks = shortestPrefix(candidates, suffices);
    List<PodInfo> kept = Prefixes.spareEach(picks, picks, suffices);
    return new Result(search.apply(kept).placed(), withGroups(kept));
  }

  /** Returns all pods that may be evicted, with the pods that must leave with them. */
  public List<PodInfo> mostVictims() {
    return withGroups(candidates);
  }

  /**
   * Returns few victims that pass a test which {@link #mostVictims} pass. The pods on the given nodes are preferred if that takes fewer.
   * Single pods are spared only until {@code isExhausted} is true.
   */
  public List<PodInfo> fewestVictims(Set<String> nodes, Predicate<List<PodInfo>> test, BooleanSupplier isExhausted) {
    Predicate<List<PodInfo>> suffices = picks -> test.test(withGroups(picks));
    List<PodInfo> hereFirst = candidates.stream().sorted(Comparator.comparing(pod -> !nodes.contains(pod.nodeName()))).toList();
    List<PodInfo> picks = Stream.of(candidates, hereFirst).distinct().map(order -> shortestPrefix(order, suffices))
        .min(Comparator.comparingInt(List::size)).orElseThrow();
    return withGroups(Prefixes.spareEach(picks, picks, fewer -> !isExhausted.getAsBoolean() && suffices.test(fewer)));
  }

  /** Returns the picks that the node and the limits need. Most of those on other nodes are spared at once. */
  private List<PodInfo> spare(List<PodInfo> picks, String node) {
    Predicate<List<PodInfo>> suffices = pods -> !fitting(pods, List.of(node)).isEmpty();
    List<PodInfo> hereFirst = picks.stream().sorted(Comparator.comparing(pod -> !pod.nodeName().equals(node))).toList();
    long here = picks.stream().filter(pod -> pod.nodeName().equals(node)).count();
    List<PodInfo> kept = suffices.test(hereFirst) ? shortestPrefix(hereFirst, some -> some.size() >= here && suffices.test(some)) : picks;
    return Prefixes.spareEach(picks, kept, suffices);
  }

  /** The whole list must pass the test. */
  private static List<PodInfo> shortestPrefix(List<PodInfo> pods, Predicate<List<PodInfo>> test) {
    return requireNonNullElse(Prefixes.shortest(pods, test), pods);
  }

  /** Returns the picks with the pods that must leave with them. A pick is left out if one of those may not be evicted. */
  private List<PodInfo> withGroups(List<PodInfo> picks) {
    Map<String, PodInfo> victims = new LinkedHashMap<>();
    for (PodInfo pick : picks) {
      VictimGroup group = rules.groupOf(pick);
      List<PodInfo> together = group == null ? List.of(pick) : group.leavingWith(pick, pod -> victims.containsKey(pod.uid()));
      if (!victims.containsKey(pick.uid()) && (group == null || together.stream().allMatch(this::isAllowed))) {
        together.forEach(pod -> victims.put(pod.uid(), pod));
      }
    }
    return List.copyOf(victims.values());
  }

  private List<String> fitting(List<PodInfo> picks, List<String> nodes) {
    List<PodInfo> victims = withGroups(picks);
    Map<String, Status> statuses = handle.planning().trial(trial -> {
      leaving.forEach(trial::remove);
      victims.forEach(trial::remove);
      return trial.fits(preemptor, nodes);
    });
    return nodes.stream().filter(node -> requireNonNull(statuses.get(node)).isSuccess()).toList();
  }
}
