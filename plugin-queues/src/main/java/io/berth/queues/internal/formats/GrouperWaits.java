package io.berth.queues.internal.formats;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.services.internal.ports.PendingPluginTimers;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The waits of pods for which KAI's pod-grouper may or may not create a gang. A wait counts from the pod's creation, so that a restart does
 * not prolong it. If the API server's clock is ahead, it counts from the moment at which the pod was first seen.
 */
public final class GrouperWaits {
  public static final Duration LONGEST = Duration.ofMinutes(1);

  private final Handle handle;
  private final Consumer<String> onEnd;
  private final PendingPluginTimers pendingTimers;
  /** By UID, for pods that seem to be created in the future, until their wait is over by that date too. */
  private final Map<String, Instant> firstSeen = new HashMap<>();
  private final Set<Wakeup> wakeups = new HashSet<>();

  /** The pods of one owner that were created in the same second share a timer. */
  private record Wakeup(String groupKey, Instant time) {}

  /** Creates the waits of one plugin. The callback gets the group key of pods whose wait has ended. */
  public GrouperWaits(Handle handle, PendingPluginTimers pendingTimers, Consumer<String> onEnd) {
    this.handle = handle;
    this.onEnd = onEnd;
    this.pendingTimers = pendingTimers;
  }

  /** Returns whether the pod still waits. If so, its group key is reported when the wait ends. */
  public boolean waits(PodInfo pod, String groupKey) {
    Instant end = startOf(pod).plus(LONGEST);
    if (!pod.nodeName().isEmpty() || !handle.timers().now().isBefore(end)) {
      return false;
    }
    var wakeup = new Wakeup(groupKey, end);
    if (wakeups.add(wakeup)) {
      pendingTimers.add(end);
      runAt(end, () -> {
        wakeups.remove(wakeup);
        onEnd.accept(groupKey);
      });
    }
    return true;
  }

  private Instant startOf(PodInfo pod) {
    Instant now = handle.timers().now();
    Instant created = ObjectTimes.creationOf(pod.pod()).orElse(Instant.EPOCH);
    String uid = pod.uid();
    if (created.isAfter(now) && firstSeen.putIfAbsent(uid, now) == null) {
      runAt(created.plus(LONGEST), () -> firstSeen.remove(uid));
    }
    return firstSeen.getOrDefault(uid, created);
  }

  private void runAt(Instant time, Runnable task) {
    handle.timers().schedule(Duration.between(handle.timers().now(), time), () -> handle.schedulingExecutor().execute(task));
  }
}
