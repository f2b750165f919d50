package io.berth.services.internal.gangs;

import io.berth.framework.Timers;
import io.berth.objects.internal.ObjectTimes;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Keeps new pods out of their gang while more of their subgroup may follow. No object that the scheduler reads has the size of a
 * {@linkplain Subdivisions replica or cluster}, and KubeRay creates its pods one after the other. The first would otherwise start alone.
 */
final class Arrivals {
  /** Much longer than an operator needs from one pod to the next. */
  private static final Duration PAUSE = Duration.ofSeconds(2);
  /** An older pod is new only to this scheduler. */
  private static final Duration OLDEST = Duration.ofMinutes(1);

  private final Timers timers;
  private final Executor executor;
  private final Consumer<Member> resolveAgain;
  private final Map<String, Set<Member>> bySubgroup = new HashMap<>();

  Arrivals(Timers timers, Executor executor, Consumer<Member> resolveAgain) {
    this.timers = timers;
    this.executor = executor;
    this.resolveAgain = resolveAgain;
  }

  boolean holdsAny() {
    return !bySubgroup.isEmpty();
  }

  /** Returns whether a pod that has not been in its gang yet must wait for others with this key. It is then resolved again later. */
  boolean holds(Member member, String subgroup) {
    boolean isOld = ObjectTimes.creationOf(member.pod.pod()).filter(timers.now().minus(OLDEST)::isAfter).isPresent();
    if (member.phase != Member.Phase.PENDING || isOld || !member.pod.nominatedNodeName().isEmpty()) {
      return false;
    }
    Set<Member> waiting = bySubgroup.computeIfAbsent(subgroup, _ -> new LinkedHashSet<>());
    if (waiting.add(member)) {
      int count = waiting.size();
      timers.schedule(PAUSE, () -> executor.execute(() -> {
        if (waiting.size() == count) {
          bySubgroup.remove(subgroup);
          waiting.forEach(each -> each.hasArrived = true);
          waiting.forEach(resolveAgain);
        }
      }));
    }
    return true;
  }
}
