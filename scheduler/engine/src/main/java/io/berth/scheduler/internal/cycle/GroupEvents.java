package io.berth.scheduler.internal.cycle;

import io.berth.framework.Timers;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.EventRecorder;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.blocked.PublishedMessage;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.gangs.PodGroupIndex;
import io.berth.services.internal.waiting.Refusals;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Repeats on a pod's group why the pod waits, since tenants look at their PodGroup or job first. Members with one reason cause one event. */
public final class GroupEvents {
  private static final int REMEMBERED = 10_000;

  private final PodGroupIndex index;
  private final Refusals refusals;
  private final EventRecorder recorder;
  private final Timers timers;
  /** The last event of each group, the oldest first. */
  private final Map<ObjectRef<?>, Sent> sent = new LinkedHashMap<>();

  private record Sent(String message, Instant time) {}

  /** Creates the reporter of a scheduler. */
  public GroupEvents(PodGroupIndex index, Refusals refusals, EventRecorder recorder, Timers timers) {
    this.index = index;
    this.refusals = refusals;
    this.recorder = recorder;
    this.timers = timers;
  }

  /** Reports why a pod waits. A group that has its minimum does not wait. */
  void podWaits(PodInfo pod, String message) {
    IndexedGroup group = index.of(pod);
    boolean isFolded = refusals.foldsReports(pod) && index.isAloneInGroup(pod);
    ObjectRef<?> object = isFolded || index.hasCoreWithout(pod) || (group != null && group.hasMinimum()) ? null : index.objectOf(pod);
    Sent last = object == null ? null : sent.get(object);
    Instant now = timers.now();
    if (object == null || (last != null && last.message.equals(message) && now.isBefore(last.time.plus(PublishedMessage.EVENT_RENEWAL)))) {
      return;
    }
    sent.remove(object);
    sent.put(object, new Sent(message, now));
    if (sent.size() > REMEMBERED) {
      sent.remove(sent.keySet().iterator().next());
    }
    recorder.event(object, EventNote.warning("GangWaiting", "Scheduling", message, pod.schedulerName()));
  }
}
