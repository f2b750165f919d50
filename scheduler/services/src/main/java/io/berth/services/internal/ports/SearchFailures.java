package io.berth.services.internal.ports;

import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.BoundedMaps;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The latest failure of a plugin in a search for room, for each waiting pod. Plans serve many pods at once and outside their
 * cycles, so a pod's condition would not show the failure otherwise. An entry lasts until the pod's periodic retry.
 */
public final class SearchFailures {
  private static final Duration KEPT_FOR = Duration.ofMinutes(6);
  private static final int REMEMBERED_PODS = 10_000;

  private final Timers timers;
  private final Map<String, Entry> byUid = BoundedMaps.keepingLast(REMEMBERED_PODS);

  private record Entry(String message, boolean inNomination, Instant until) {}

  public SearchFailures(Timers timers) {
    this.timers = timers;
  }

  /** Records that a rule or a trial has failed for the pod. The message names the plugin. */
  public void searchFailed(PodInfo pod, String message) {
    if (ofNomination(pod) == null) {
      byUid.put(pod.uid(), new Entry(message, false, timers.now().plus(KEPT_FOR)));
    }
  }

  public void nominationFailed(PodInfo pod, String message) {
    byUid.put(pod.uid(), new Entry(message, true, timers.now().plus(KEPT_FOR)));
  }

  /** Returns the message of any recent failure for the pod, or {@code null}. */
  public @Nullable String latest(PodInfo pod) {
    Entry entry = recent(pod);
    return entry == null ? null : entry.message;
  }

  /** Returns the message if the pod's nomination has recently failed, as it would again in any request that has the pod as a winner. */
  public @Nullable String ofNomination(PodInfo pod) {
    Entry entry = recent(pod);
    return entry != null && entry.inNomination ? entry.message : null;
  }

  private @Nullable Entry recent(PodInfo pod) {
    Entry entry = byUid.get(pod.uid());
    return entry != null && timers.now().isBefore(entry.until) ? entry : null;
  }
}
