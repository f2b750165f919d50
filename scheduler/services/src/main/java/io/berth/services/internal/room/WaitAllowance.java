package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.ports.SchedulerRule;
import io.berth.services.internal.ports.SchedulingRules;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The two minutes for which a pending pod may wait, in all, in order to spare victims: for nodes that are away or starting, and for cheaper
 * victims. A wait for an autoscaler counts too, but has a length of its own. A wait for a node that is away is limited only by the pod's
 * earlier waits of that kind, before or after it has won room. Otherwise an outage of seconds at the end of another wait would cost a long
 * job, or make an eviction vain.
 *
 * <p>For example, a job waits 90 s for an idle node, which stays cordoned. It then evicts on another node, whose driver restarts. Its
 * request waits 30 s for that node. Had it waited for cheaper victims instead, the request would wait two minutes.
 */
public final class WaitAllowance {
  /** Covers the restart of a driver or kubelet. A job that waits so long once still starts within its quota's three minutes. */
  public static final Duration IN_ALL = Duration.ofMinutes(2);

  private static final Duration FOR_ONE_NODE = Duration.ofMinutes(1);

  private final Supplier<Handle> handle;
  private final Supplier<SchedulingRules> rules;
  private final Map<String, Wait> byUid = new HashMap<>();
  private int sizeAfterSweep;

  /** The reason for a wait: a node that is away, or anything else. */
  public enum Cause { OUTAGE, OTHER }

  /** A pod's latest wait, and the sums of those before it. */
  private record Wait(Duration earlier, Duration earlierOutages, Cause cause, Instant since, Instant until) {
    static final Wait NONE = new Wait(Duration.ZERO, Duration.ZERO, Cause.OTHER, Instant.MIN, Instant.MIN);

    Duration spentBy(Instant now) {
      return earlier.plus(lengthAt(now));
    }

    Duration spentOnOutagesBy(Instant now) {
      return cause == Cause.OUTAGE ? earlierOutages.plus(lengthAt(now)) : earlierOutages;
    }

    private Duration lengthAt(Instant now) {
      return Duration.between(since, Collections.min(List.of(now, until)));
    }

    Wait followedBy(Cause next, Instant now, Instant end) {
      return new Wait(spentBy(now), spentOnOutagesBy(now), next, now, Collections.max(List.of(now, end)));
    }
  }

  WaitAllowance(Supplier<Handle> handle, Supplier<SchedulingRules> rules) {
    this.handle = handle;
    this.rules = rules;
  }

  /** Returns how long a request or a turn keeps a node that is away. */
  public Duration forOneNode() {
    return rules.get().has(SchedulerRule.SPENDS_ALLOWANCE_ON_ONE_NODE) ? IN_ALL : FOR_ONE_NODE;
  }

  /** Returns when the pod will have waited this long in all, if it waits from now on. */
  public Instant deadlineOf(PodInfo pod, Instant now, Duration inAll) {
    return endOf(inAll.minus(spentBy(pod, now)), now);
  }

  /** Returns when the pod gives up the nodes that are away, if it waits from now on. */
  public Instant deadlineForOutages(PodInfo pod, Instant now) {
    return endOf(IN_ALL.minus(waitOf(pod).spentOnOutagesBy(now)), now);
  }

  private static Instant endOf(Duration left, Instant now) {
    return left.toSeconds() < 1 ? now : now.plus(left); // the moments between a pod's waits would otherwise leave a rest for ever
  }

  /** Returns how long the pod has waited so far. */
  public Duration spentBy(PodInfo pod, Instant now) {
    return waitOf(pod).spentBy(now);
  }

  private Wait waitOf(PodInfo pod) {
    return byUid.getOrDefault(pod.uid(), Wait.NONE);
  }

  /** Records that the pod waits until this time. That replaces a wait which is still running. */
  public void waits(PodInfo pod, Cause cause, Instant now, Instant until) {
    byUid.put(pod.uid(), waitOf(pod).followedBy(cause, now, until));
    if (byUid.size() > 2 * sizeAfterSweep && !handle.get().planning().isInTrial()) {
      byUid.keySet().removeIf(uid -> handle.get().podWait(uid) == null);
      sizeAfterSweep = byUid.size();
    }
  }

  /** Ends the wait of a pod that has won room sooner than expected. The time in which its victims stop is no such wait. */
  void endsWait(PodInfo pod, Instant now) {
    byUid.computeIfPresent(pod.uid(), (uid, wait) -> wait.followedBy(Cause.OTHER, now, now));
  }
}
