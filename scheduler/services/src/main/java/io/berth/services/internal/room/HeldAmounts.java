package io.berth.services.internal.room;

import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The holds on amounts of counted resources which several nodes share, such as licences or the drives of a rack. They are those of turns,
 * and those for the replacements of lost pods. The plugins of the resources read them in PreFilter. A hold that also covers nodes is in the
 * {@link HeldRoom} too, and the same pods may pass both.
 */
public final class HeldAmounts {
  private final RoomTracker room;
  private final List<Counter> counters = new ArrayList<>();
  /** Copied on write, because a query that reads a pod's gang may notice a lost member. */
  private final List<JobRoom> holds = new CopyOnWriteArrayList<>();

  /** The plugin of such a resource. */
  public interface Counter {
    String name();

    /** Returns the pools of which the pod needs an amount, whichever node it gets. */
    Set<String> poolsOf(PodInfo pod);

    /** Called when a hold for this resource has ended or changed. */
    void holdEnded();
  }

  HeldAmounts(RoomTracker room) {
    this.room = room;
  }

  /** Must be called while plugins are created. */
  public void addCounter(Counter counter) {
    counters.add(counter);
  }

  /** Returns the names of the resources that any of these pods needs. */
  public List<String> neededBy(List<PodInfo> pods) {
    return countersOf(pods).stream().map(Counter::name).distinct().toList();
  }

  private List<Counter> countersOf(List<PodInfo> pods) {
    return counters.stream().filter(counter -> pods.stream().anyMatch(pod -> !counter.poolsOf(pod).isEmpty())).toList();
  }

  /** Returns a test for the pods that need an amount of the same pool as one of these. */
  public Predicate<PodInfo> rivalsOf(List<PodInfo> pods) {
    Predicate<PodInfo> isRival = other -> false;
    for (Counter counter : countersOf(pods)) {
      Set<String> pools = new HashSet<>();
      pods.forEach(pod -> pools.addAll(counter.poolsOf(pod)));
      isRival = isRival.or(other -> !Collections.disjoint(pools, counter.poolsOf(other)));
    }
    return isRival;
  }

  /** Holds the amounts of a turn, in the place of its earlier hold if there is any. */
  public void put(@Nullable JobRoom earlier, JobRoom turn) {
    if (earlier != null) {
      end(earlier);
    }
    if (!counters.isEmpty()) {
      holds.add(turn);
    }
  }

  /** Follows the {@link HeldRoom}. The holds of a rollout are many, so only those that need an amount are kept. */
  void follow(RoomHold hold, boolean inForce) {
    if (counters.isEmpty() || !(hold instanceof JobRoom job) || !isForLostPods(job)) {
      return;
    }
    if (!inForce) {
      end(job);
    } else if (!countersOf(job.view().awaited()).isEmpty() && !holds.contains(job)) {
      holds.add(job);
    }
  }

  private static boolean isForLostPods(JobRoom hold) {
    return switch (hold.reason()) {
      case LOST_MEMBERS, LOST_JOB, REPLICAS -> true;
      case TURN, TURN_AT_LIMIT, STARTING_NODES, LATER_PODS, KEPT_PLACES -> false;
    };
  }

  /** Ends the hold, and retries the pods that it may have kept out. */
  public void end(JobRoom hold) {
    if (holds.remove(hold)) {
      countersOf(hold.arriving().stream().filter(place -> !place.standIn() || isForLostPods(hold)).map(RoomRequest.Placement::pod).toList())
          .forEach(Counter::holdEnded);
    }
  }

  /** Returns the holds whose amounts the pod must leave alone in the present search. A pod that has won room goes before them. */
  public List<JobRoom> against(PodInfo pod) {
    return holds.isEmpty() || !room.held().ownNode(pod).isEmpty() ? List.of()
        : holds.stream().filter(hold -> room.precedence().accessTo(hold, pod) == JobRoom.Access.CLOSED).toList();
  }
}
