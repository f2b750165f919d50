package io.berth.queues.internal.limits;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.queues.internal.accounting.Dependents;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.reasons.PreemptionRefusals;
import io.berth.queues.internal.search.Choice;
import io.berth.services.internal.room.WaitAllowance;
import io.berth.services.internal.victims.EvictionHarm;
import io.berth.services.internal.waiting.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * With {@code leastLostWork}, a minimum run time that is about to end delays an eviction instead of sending it to another job. A new job
 * repeats its search as of its second minute, and waits if the victims would then lose much less, or if workers could then go instead of
 * their leader.
 *
 * <p>For example, a team has run a gang for 20 hours, and has borrowed one more node 110 seconds ago. The node's owner could evict the gang
 * now. It waits for ten seconds, and evicts the borrower.
 *
 * @param deadline the end of the wait
 */
public record CheaperVictims(Instant deadline, Dependents dependents) {
  // A wait must halve the loss, and save at least this much.
  private static final long GPU_SECONDS = Duration.ofHours(1).toSeconds();
  private static final long CPU_SECONDS = Duration.ofHours(10).toSeconds();

  /** Returns the rule for a pod that may still wait. A fit check cannot. */
  public static Optional<CheaperVictims> of(PodInfo pod, SchedulerQueues queues, Handle handle) {
    if (!queues.savesWork() || handle.planning().isInTrial()) {
      return Optional.empty();
    }
    return ObjectTimes.creationOf(pod.pod()).map(created -> created.plus(WaitAllowance.IN_ALL))
        .filter(handle.timers().now()::isBefore).map(deadline -> new CheaperVictims(deadline, queues.dependents()));
  }

  /**
   * Returns why the job waits instead of evicting these victims, or {@code null}.
   *
   * @param search repeats the search that has found them, without the minimum run times that end by the given time
   */
  public @Nullable Refusal insteadOf(Choice choice, Function<Instant, Optional<Choice>> search) {
    long leaders = leadersIn(choice);
    Optional<Choice> later =
        leaders > 0 || isMuchLess(EvictionHarm.NONE, choice.fullLoss()) ? search.apply(deadline) : Optional.empty();
    return later.filter(other -> isMuchCheaper(other, choice) || (isCheaper(other, choice) && leadersIn(other) < leaders))
        .map(other -> PreemptionRefusals.cheaperVictims(deadline)).orElse(null);
  }

  /** Counts the victims that would take other pods along, which are not needed as victims. */
  private long leadersIn(Choice choice) {
    Set<String> victims = choice.victims().stream().map(PodInfo::uid).collect(Collectors.toSet());
    return choice.victims().stream().filter(pod -> dependents.of(pod).stream().anyMatch(other -> !victims.contains(other.uid()))).count();
  }

  private static boolean isCheaper(Choice later, Choice now) {
    return !later.units().isEmpty() && later.price().isBelow(now.price());
  }

  static boolean isMuchCheaper(Choice later, Choice now) {
    return isCheaper(later, now) && isMuchLess(later.fullLoss(), now.fullLoss());
  }

  /** Returns whether the first loss is smaller by an amount that matters. */
  static boolean isLess(EvictionHarm less, EvictionHarm more) {
    return (more.gpuSeconds() > 0 || less.gpuSeconds() > 0)
        ? more.gpuSeconds() - less.gpuSeconds() > GPU_SECONDS
        : more.cpuSeconds() - less.cpuSeconds() > CPU_SECONDS;
  }

  /** Returns whether the first loss is under half of the second, and the difference matters. */
  public static boolean isMuchLess(EvictionHarm less, EvictionHarm more) {
    boolean losesGpus = more.gpuSeconds() > 0 || less.gpuSeconds() > 0;
    return losesGpus
        ? more.gpuSeconds() - less.gpuSeconds() > Math.max(less.gpuSeconds(), (double) GPU_SECONDS)
        : more.cpuSeconds() - less.cpuSeconds() > Math.max(less.cpuSeconds(), (double) CPU_SECONDS);
  }
}
