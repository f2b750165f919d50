package io.berth.resize.plugins.internal.limits;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.disruption.internal.EvictionHarm;
import io.berth.framework.disruption.internal.VictimPrice;
import io.berth.framework.internal.LongRunning;
import io.berth.framework.internal.PodAges;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.plugins.internal.accounting.MemberPlaces;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.reasons.PreemptionRefusals;
import io.berth.resize.plugins.internal.search.Choice;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * With {@code leastLostWork}, a minimum run time that is about to end delays an eviction instead of sending it to another job. A new job
 * repeats its search as of its second minute, and waits if the victims would then lose much less.
 *
 * <p>For example, a team has run a gang for 20 hours, and has borrowed one more node 110 seconds ago. The node's owner could evict the gang
 * now. It waits for ten seconds, and evicts the borrower.
 *
 * <p>With {@code newNodeHold}, a job waits in the same way if starting nodes may spare it all victims.
 *
 * @param deadline the end of the wait
 */
public record CheaperVictims(Instant deadline) {
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);
  // A wait must halve the loss, and save at least this much.
  private static final long GPU_SECONDS = Duration.ofHours(1).toSeconds();
  private static final long CPU_SECONDS = Duration.ofHours(10).toSeconds();

  /** Returns the rule for a pod that may still wait. A fit check cannot. */
  public static Optional<CheaperVictims> of(PodInfo pod, SchedulerQueues queues, Handle handle) {
    if (!queues.savesWork() || handle.planning().isInTrial()) {
      return Optional.empty();
    }
    return PodAges.creationOf(pod.pod()).map(created -> created.plus(LONGEST_WAIT))
        .filter(handle.timers().now()::isBefore).map(CheaperVictims::new);
  }

  /**
   * Returns why the job waits instead of evicting these victims, or {@code null}.
   *
   * @param search repeats the search that has found them, without the minimum run times that end by the given time
   */
  public @Nullable Refusal insteadOf(Choice choice, Function<Instant, Optional<Choice>> search) {
    VictimPrice now = choice.price();
    Optional<Choice> later = isMuchLess(EvictionHarm.NONE, now.loss()) ? search.apply(deadline) : Optional.empty();
    return later.filter(other -> !other.units().isEmpty() && other.price().isBelow(now) && isMuchLess(other.price().loss(), now.loss()))
        .map(other -> PreemptionRefusals.cheaperVictims(deadline)).orElse(null);
  }

  /**
   * Returns why the job waits for starting nodes instead, or {@code null}. Servers and sessions do not, since people wait for them.
   *
   * @param awaited the nodes that other jobs wait for; those of this job are added
   */
  public @Nullable Refusal startingNodesInsteadOf(Choice choice, Set<String> awaited, SchedulerQueues queues, Handle handle) {
    PodGroupState gang = handle.podGroups().of(choice.placed().get(0));
    if (!queues.starting().areAnyAwaited() || !isMuchLess(idleTimeOf(gang, queues), choice.price().loss())) {
      return null;
    }
    Set<String> cleared = choice.victims().stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    List<PodInfo> members = choice.placed().stream().filter(pod -> cleared.contains(pod.nodeName())).toList();
    if (members.isEmpty() || members.stream().anyMatch(pod -> LongRunning.restartsAlways(pod) || LongRunning.isSession(pod))) {
      return null;
    }
    PodInfo largest = Collections.max(members, Comparator.comparingDouble(queues.gpus()::countOf));
    NodeInfo anchor = requireNonNull(handle.planning().currentSnapshot().node(largest.nodeName()));
    List<String> nodes = new MemberPlaces(queues, gang, anchor)
        .startingNodesFor(members.stream().map(pod -> pod.withNodeName("")).toList(), awaited);
    if (nodes == null) {
      return null;
    }
    awaited.addAll(nodes);
    return PreemptionRefusals.startingNodes(nodes, deadline);
  }

  /** Returns what the wait costs the running members of a broken gang. */
  private static EvictionHarm idleTimeOf(@Nullable PodGroupState gang, SchedulerQueues queues) {
    double gpus = gang == null || gang.hasMinimum() ? 0 : gang.placed().stream().mapToDouble(queues.gpus()::countOf).sum();
    return new EvictionHarm(gpus * (double) LONGEST_WAIT.toSeconds(), 0, EvictionHarm.NONE.effect());
  }

  /** Returns whether the first loss is under half of the second, and the difference matters. */
  public static boolean isMuchLess(EvictionHarm less, EvictionHarm more) {
    boolean losesGpus = more.gpuSeconds() > 0 || less.gpuSeconds() > 0;
    return losesGpus
        ? more.gpuSeconds() - less.gpuSeconds() > Math.max(less.gpuSeconds(), (double) GPU_SECONDS)
        : more.cpuSeconds() - less.cpuSeconds() > Math.max(less.cpuSeconds(), (double) CPU_SECONDS);
  }
}
