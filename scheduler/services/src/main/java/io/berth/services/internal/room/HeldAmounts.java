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
 * The turns that hold amounts of counted resources which several nodes share, such as licences or the drives of a rack. The plugins of
 * those resources read them in PreFilter. A turn that also holds nodes is in the {@link HeldRoom} too, and the same pods may pass both.
 */
public final class HeldAmounts {
  private final RoomTracker room;
  private final List<Counter> counters = new ArrayList<>();
  /** Copied on write, because a query that reads a pod's gang may notice a lost member. */
  private final List<JobRoom> turns = new CopyOnWriteArrayList<>();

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
      turns.add(turn);
    }
  }

  /** Ends the hold, and retries the pods that it may have kept out. */
  public void end(JobRoom turn) {
    if (turns.remove(turn)) {
      countersOf(turn.arriving().stream().filter(place -> !place.standIn()).map(RoomRequest.Placement::pod).toList())
          .forEach(Counter::holdEnded);
    }
  }

  /** Returns the turns whose amounts the pod must leave alone in the present search. A pod that has won room goes before them. */
  public List<JobRoom> against(PodInfo pod) {
    return turns.isEmpty() || !room.held().ownNode(pod).isEmpty() ? List.of()
        : turns.stream().filter(turn -> room.precedence().accessTo(turn, pod) == JobRoom.Access.CLOSED).toList();
  }
}
