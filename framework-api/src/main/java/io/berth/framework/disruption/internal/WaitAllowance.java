package io.berth.framework.disruption.internal;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The two minutes for which a pending pod may wait, in all, in order to spare victims: for nodes that are away or starting, before its
 * request for room or within it, and for cheaper victims. A wait for an autoscaler counts too, but has a length of its own.
 *
 * <p>For example, a job waits 90 s for an idle node, which stays cordoned. It then evicts on another node, whose driver restarts. Its
 * request waits 30 s for that node.
 */
public final class WaitAllowance {
  /** Covers the restart of a driver or kubelet. A job that waits so long still starts within the three minutes that its quota promises. */
  public static final Duration IN_ALL = Duration.ofMinutes(2);

  private final Handle handle;
  private final Map<String, Wait> byUid = new HashMap<>();
  private int sizeAfterSweep;
  private Duration forOneNode = Duration.ofMinutes(1);

  /** A pod's latest wait, and the sum of those before it. */
  private record Wait(Duration earlier, Instant since, Instant until) {
    Duration spentBy(Instant now) {
      return earlier.plus(Duration.between(since, Collections.min(List.of(now, until))));
    }
  }

  private WaitAllowance(Handle handle) {
    this.handle = handle;
  }

  /** Returns the one instance of the handle's scheduler. */
  public static WaitAllowance of(Handle handle) {
    return handle.shared(WaitAllowance.class, () -> new WaitAllowance(handle));
  }

  /** Lets a request or a turn spend all of the time on one node, as a job does that has yet to evict. Call it while plugins are created. */
  public void allowAllForOneNode() {
    forOneNode = IN_ALL;
  }

  /** Returns how long a request or a turn keeps a node that is away. */
  public Duration forOneNode() {
    return forOneNode;
  }

  /** Returns when the pod's time is up if it waits from now on. */
  public Instant deadlineOf(PodInfo pod, Instant now) {
    return deadlineOf(pod, now, IN_ALL);
  }

  /** As the method above, for a wait that may last until the pod has waited this long in all. */
  public Instant deadlineOf(PodInfo pod, Instant now, Duration inAll) {
    Duration left = inAll.minus(spentBy(pod, now));
    return left.toSeconds() < 1 ? now : now.plus(left); // the moments between a pod's waits would otherwise leave a rest for ever
  }

  /** Returns how long the pod has waited so far. */
  public Duration spentBy(PodInfo pod, Instant now) {
    Wait wait = byUid.get(pod.uid());
    return wait == null ? Duration.ZERO : wait.spentBy(now);
  }

  /** Records that the pod waits until this time. That replaces a wait which is still running. */
  public void waits(PodInfo pod, Instant now, Instant until) {
    byUid.put(pod.uid(), new Wait(spentBy(pod, now), now, Collections.max(List.of(now, until))));
    if (byUid.size() > 2 * sizeAfterSweep && !handle.planning().isInTrial()) {
      byUid.keySet().removeIf(uid -> handle.podWait(uid) == null);
      sizeAfterSweep = byUid.size();
    }
  }

  /** Ends the wait of a pod that has won room sooner than expected. The time in which its victims stop is no such wait. */
  void endsWait(PodInfo pod, Instant now) {
    byUid.computeIfPresent(pod.uid(), (uid, wait) -> new Wait(wait.spentBy(now), now, now));
  }
}
