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
import io.berth.framework.disruption.internal.GroupLosses;
import io.berth.framework.disruption.internal.Prefixes;
import io.berth.framework.disruption.internal.StartCheck;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.plugins.internal.accounting.Losses;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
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
  private static final int MOST_SPARED_IN_PREDICTION = 32;

  private final Handle handle;
  private final PodInfo preemptor;
  private final VictimRules rules;
  private final Snapshot snapshot;
  final Losses losses;
  private final List<PodInfo> leaving;
  private final List<PodInfo> candidates;
  private final List<PodInfo> withinBudgets;

  /** The pods that get room, each with its node, and those that leave for them. */
  record Result(List<PodInfo> placed, List<PodInfo> victims) {}

  /**
   * Prepares a search among the lower priorities of the preemptor's queue that pass a test.
   *
   * @param budgets {@code null} if no queue plugin may read them. Pods that a budget protects are taken last
   */
  public LimitSearch(Handle handle, @Nullable DisruptionBudgets budgets, PodInfo preemptor, VictimRules rules, Predicate<PodInfo> among) {
    SchedulerQueues queues = SchedulerQueues.of(handle);
    this.losses = new Losses(queues, handle, rules::groupOf);
    List<PodInfo> lower = queues.lowerInQueueOf(preemptor, losses).stream().filter(among).toList();
    this.handle = handle;
    this.preemptor = preemptor;
    this.rules = rules;
    this.snapshot = handle.planning().currentSnapshot();
    this.leaving = Stream.of(lower.stream().filter(handle.room()::isLeaving).toList(), Remedies.leavingSoon(handle), queues.ended().all())
        .flatMap(List::stream).toList();
    DisruptionBudgets.Account account = budgets == null ? null : budgets.open(DisruptionBudgets.Purpose.PREEMPTION);
    Map<Boolean, List<PodInfo>> byProtection = lower.stream().filter(pod -> !pod.terminating() && !handle.room().isVictim(pod))
        .filter(this::isAllowed)
        .collect(Collectors.partitioningBy(pod -> account != null && account.take(pod) != null));
    this.withinBudgets = requireNonNull(byProtection.get(false));
    this.candidates = Stream.of(false, true).flatMap(last -> requireNonNull(byProtection.get(last)).stream()).toList();
  }

  private boolean isAllowed(PodInfo pod) {
    NodeInfo node = snapshot.node(pod.nodeName());
    return node != null
        && rules.rankOf(pod).priority() < rules.rankOf(preemptor).priority()
        && rules.mayEvict(pod, node) instanceof PreemptionEligibility.Eligible;
  }

  boolean hasMoreCandidatesThan(LimitSearch other) {
    return candidates.size() > other.candidates.size();
  }

  /** Returns the nodes and the victims, or {@code null}. There are no victims if pods that are leaving release enough. */
  @Nullable Result find(WaitingJob job) {
    return find(job, Integer.MAX_VALUE);
  }

  /** Each member of an elastic job looks cheap, but too many of them end it. So the search is then repeated with only its surplus. */
  private @Nullable Result find(WaitingJob job, int mostToSpare) {
    PodGroupState gang = job.gang();
    Function<List<PodInfo>, @Nullable Result> among =
        pods -> gang == null ? findForPod(pods) : findForGang(pods, gang, job.core(), mostToSpare);
    Result first = among.apply(candidates);
    Set<String> cores = first == null ? Set.of() : GroupLosses.coresOfEndedElasticGroups(rules, first.victims);
    if (first == null || cores.isEmpty()) {
      return first;
    }
    int highest = first.victims.stream().mapToInt(pod -> rules.rankOf(pod).priority()).max().orElseThrow();
    Result second = among.apply(
        withinBudgets.stream().filter(pod -> !cores.contains(pod.uid()) && rules.rankOf(pod).priority() <= highest).toList());
    return second != null && losses.of(second.victims).compareTo(losses.of(first.victims)) < 0 ? second : first;
  }

  /** As {@link #find(WaitingJob)}, for a result that evicts no pod. A large gang's may have victims that could be spared. */
  @Nullable Result predict(WaitingJob job) {
    return find(job, MOST_SPARED_IN_PREDICTION);
  }

  private @Nullable Result findForPod(List<PodInfo> among) {
    List<String> nodes = snapshot.nodes().stream().map(NodeInfo::name).toList();
    if (fitting(among, nodes).isEmpty()) {
      return null;
    }
    List<PodInfo> picks = shortestPrefix(among, prefix -> !fitting(prefix, nodes).isEmpty());
    Set<String> vacated = Stream.concat(picks.stream(), leaving.stream()).map(PodInfo::nodeName).collect(Collectors.toSet());
    return fitting(picks, nodes).stream().sorted(Comparator.comparing(node -> !vacated.contains(node))).limit(COMPARED_NODES)
        .map(node -> new Result(List.of(preemptor.withNodeName(node)), withGroups(spare(picks, node))))
        .min(Comparator.comparing((Result result) -> losses.of(result.victims)).thenComparingInt(result -> result.victims.size()))
        .orElse(null);
  }

  /** The members take the nodes of the victims first, so that fewer are needed. */
  private @Nullable Result findForGang(List<PodInfo> among, PodGroupState gang, List<PodInfo> core, int mostToSpare) {
    Function<List<PodInfo>, PodGroupFit> search = picks -> {
      List<PodInfo> gone = Stream.concat(leaving.stream(), withGroups(picks).stream()).toList();
      Set<String> vacated = gone.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
      return handle.planning().trial(trial -> {
        StartCheck.vacate(handle, trial, gone);
        return gang.search(trial, core, node -> vacated.contains(node) ? 0 : 1);
      });
    };
    Predicate<List<PodInfo>> suffices = picks -> search.apply(picks).status().isSuccess();
    if (!suffices.test(among)) {
      return null;
    }
    List<PodInfo> picks = shortestPrefix(among, suffices);
    List<PodInfo> kept = Prefixes.spareEach(picks.subList(Math.max(0, picks.size() - mostToSpare), picks.size()), picks, suffices);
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
      List<PodInfo> together =
          group == null ? List.of(pick) : GroupLosses.leavingWith(handle, group, pick, pod -> victims.containsKey(pod.uid()));
      if (!victims.containsKey(pick.uid()) && (group == null || together.stream().allMatch(this::isAllowed))) {
        together.forEach(pod -> victims.put(pod.uid(), pod));
      }
    }
    return List.copyOf(victims.values());
  }

  private List<String> fitting(List<PodInfo> picks, List<String> nodes) {
    List<PodInfo> victims = withGroups(picks);
    Map<String, Status> statuses = handle.planning().trial(trial -> {
      StartCheck.vacate(handle, trial, leaving);
      victims.forEach(trial::remove);
      return trial.fits(preemptor, nodes);
    });
    return nodes.stream().filter(node -> requireNonNull(statuses.get(node)).isSuccess()).toList();
  }
}
