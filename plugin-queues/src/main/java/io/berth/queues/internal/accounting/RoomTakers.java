package io.berth.queues.internal.accounting;

import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.PodControllers.Replica;
import io.berth.services.internal.room.ShortcutCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A cache of the {@link GrownPods} that have taken the room of pending replicas, for a time in which no pod or hold changes. All replicas
 * of a Deployment may fill the same places, so these are read once and not once for each replica.
 */
public final class RoomTakers {
  private final SchedulerQueues queues;
  private final ShortcutCheck check;
  private final Map<Places, List<PodInfo>> known = new HashMap<>();

  private record Places(Replica position, String queue) {}

  public RoomTakers(SchedulerQueues queues, ShortcutCheck check) {
    this.queues = queues;
    this.check = check;
  }

  /** Returns the pods that have grown into the places that a pending pod may fill. */
  public List<PodInfo> from(PodInfo replacement) {
    GrownPods grown = queues.vacancies().grown();
    Replica position = grown.positionWithGrownPods(replacement);
    if (position == null) {
      return List.of();
    }
    var places = new Places(position, queues.job(replacement).membership().queue());
    List<PodInfo> takers = known.computeIfAbsent(places, _ -> grown.takersFrom(replacement));
    if (check.isOn()) {
      check.expectSame("the pods in the room of " + replacement.key(), keysOf(takers), () -> keysOf(grown.takersFrom(replacement)));
    }
    return takers;
  }

  private static List<String> keysOf(List<PodInfo> pods) {
    return pods.stream().map(PodInfo::key).toList();
  }

  /** Must be called when a request has begun, since it has victims and fills places. */
  public void clear() {
    known.clear();
  }
}
