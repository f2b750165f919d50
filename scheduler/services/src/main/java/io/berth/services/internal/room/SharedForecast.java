package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.LivePods;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one {@link RoomForecast} that serves all preemptors. It keeps the seat of each waiting pod, or that it got none. The seats are forgotten
 * when a pod arrives that goes before others. The room changes with each request, so every answer is checked against the present cluster:
 *
 * <ol>
 *   <li>A pod with a seat gets it if a trial on that node confirms it. If the room has grown, all earlier pods must have seats too.
 *   <li>A pod without one gets none if no node has the resources for it, beside the seats of the pods before it.
 *   <li>Otherwise the forecast is repeated. Unless the room has grown, the known seats spare their pods the search for a node.
 *   <li>If that finds room while an earlier pod has none, the room may have grown, and is shared out anew.
 * </ol>
 *
 * <p>For example, a rollout creates 200 pods and deletes 100. The first preemptor has all of them seated. Then 99 pay for a trial on one
 * node, and the other 100 for a count. Seats last at most a second, since nodes and pods may change in other ways.
 */
final class SharedForecast {
  private static final Duration KEPT_FOR = Duration.ofSeconds(1);

  private final Handle handle;
  private final RoomTracker room;
  /** As {@link RoomForecast#outcomes}. */
  private Map<String, PodInfo> known = Map.of();
  private List<PodInfo> countedOn = List.of();
  private int lowestPriority = Integer.MAX_VALUE;
  /** True if more room is coming free than was shared out. */
  private boolean hasGrown;
  private Instant expiry = Instant.MIN;

  SharedForecast(Handle handle, RoomTracker room) {
    this.handle = handle;
    this.room = room;
    room.onWatchedChange(this::forgetIfOvertakenBy);
  }

  private void forgetIfOvertakenBy(PodInfo pod) {
    if (pod.priority() > lowestPriority && pod.nodeName().isEmpty() && !known.containsKey(pod.uid())
        && room.held().ownNode(pod).isEmpty()) {
      expiry = Instant.MIN;
    }
  }

  /** Returns the preemptor with the node that it gets once these pods have gone. It names the node of its victims. */
  Optional<PodInfo> seatOf(PodInfo pod, List<PodInfo> gone, Supplier<List<PodInfo>> comingBack) {
    Function<Map<String, PodInfo>, RoomForecast> forecastFrom =
        seats -> new RoomForecast(handle, room, gone, comingBack.get(), List.of(pod), seats);
    Optional<PodInfo> seat = fromKnownSeats(pod, gone, forecastFrom);
    room.held().shortcutCheck().expectSame("that room is coming free for pod " + pod.key(), seat.isPresent(),
        () -> seatIn(forecastFrom.apply(Map.of()), pod).isPresent());
    return seat;
  }

  private Optional<PodInfo> fromKnownSeats(PodInfo pod, List<PodInfo> gone, Function<Map<String, PodInfo>, RoomForecast> forecastFrom) {
    List<PodInfo> added = handle.timers().now().isBefore(expiry) ? addedIn(gone) : null;
    if (added != null) {
      countedOn = gone;
      hasGrown = hasGrown || !added.stream().allMatch(other -> handle.room().isVictim(other) && staysFull(other.nodeName(), gone));
      Optional<PodInfo> confirmed =
          knownSeatOf(pod).filter(placed -> (!hasGrown || areAllSeatedBefore(pod)) && fitsWithoutNeighbours(placed, gone));
      if (confirmed.isPresent() || (known.containsKey(pod.uid()) && lacksResources(pod, gone))) {
        return confirmed;
      }
      if (!hasGrown) {
        Optional<PodInfo> seat = runAndKeep(forecastFrom.apply(known), pod, gone);
        if (seat.isEmpty() || areAllSeatedBefore(pod)) {
          return seat;
        }
      }
    }
    Optional<PodInfo> seat = runAndKeep(forecastFrom.apply(Map.of()), pod, gone);
    expiry = handle.timers().now().plus(KEPT_FOR);
    hasGrown = false;
    return seat;
  }

  private boolean areAllSeatedBefore(PodInfo pod) {
    return before(pod).noneMatch(other -> other.nodeName().isEmpty());
  }

  /**
   * Returns the pods that the last answer did not count on, or {@code null} if it counted on others too. That happens if its preemptor had
   * slower victims.
   */
  private @Nullable List<PodInfo> addedIn(List<PodInfo> gone) {
    Map<String, PodInfo> added = new LinkedHashMap<>(2 * gone.size());
    gone.forEach(pod -> added.put(pod.uid(), pod));
    for (PodInfo earlier : countedOn) {
      if (added.remove(earlier.uid()) == null && LivePods.latest(handle, earlier) != null) {
        return null;
      }
    }
    return List.copyOf(added.values());
  }

  /** Returns whether the winners and the seats on a node leave too little for any further pod. */
  private boolean staysFull(String name, List<PodInfo> gone) {
    var spare = new SpareResources(room, room.slotsOn(name).stream());
    gone.stream().filter(pod -> pod.nodeName().equals(name) && room.isPlaced(pod)).forEach(spare::remove);
    known.values().stream().filter(pod -> pod.nodeName().equals(name) && needsItsSeat(pod)).forEach(pod -> spare.add(pod, name));
    NodeInfo node = handle.planning().currentSnapshot().node(name);
    if (node == null || oneOfEachSize(known.values().stream()).noneMatch(pod -> spare.mayFit(pod).test(node))) {
      return true;
    }
    return oneOfEachSize(known.values().stream().filter(this::needsItsSeat)) // the count knows neither devices nor constraints
        .noneMatch(pod -> fitsWithoutNeighbours(pod.withNodeName(name), gone));
  }

  private static Stream<PodInfo> oneOfEachSize(Stream<PodInfo> pods) {
    Set<List<?>> sizes = new HashSet<>();
    return pods.filter(pod -> sizes.add(List.of(pod.resources().incoming(), pod.pod().getSpec().getResourceClaims())));
  }

  private Optional<PodInfo> knownSeatOf(PodInfo pod) {
    return Optional.ofNullable(known.get(pod.uid())).map(PodInfo::nodeName).filter(node -> !node.isEmpty()).map(pod::withNodeName);
  }

  private boolean fitsWithoutNeighbours(PodInfo placed, List<PodInfo> gone) {
    List<PodInfo> near = gone.stream().filter(pod -> pod.nodeName().equals(placed.nodeName())).toList();
    List<PodInfo> ahead = before(placed).filter(other -> other.nodeName().equals(placed.nodeName()) && needsItsSeat(other)).toList();
    Set<String> seated = Stream.concat(Stream.of(placed), ahead.stream()).map(PodInfo::uid).collect(Collectors.toSet());
    List<PodInfo> comingFromOtherNodes =
        gone.stream().filter(pod -> seated.contains(pod.uid()) && !pod.nodeName().equals(placed.nodeName())).toList();
    TrialView view = RoomForecast.VIEW.without(near).without(comingFromOtherNodes).withStarted(ahead);
    return !near.isEmpty() && view.trial(handle, trial -> trial.fits(placed.withNodeName(""), placed.nodeName())).isSuccess();
  }

  /** Returns whether no node has room for the pod, nor for an earlier pod that it could shift. */
  private boolean lacksResources(PodInfo pod, List<PodInfo> gone) {
    var spare = new SpareResources(room, Set.of(pod.uid()));
    gone.stream().filter(room::isPlaced).forEach(spare::remove);
    List<PodInfo> seated = before(pod).filter(other -> !other.nodeName().isEmpty() && needsItsSeat(other)).toList();
    seated.forEach(other -> spare.add(other, other.nodeName()));

    Snapshot cluster = handle.planning().currentSnapshot();
    return oneOfEachSize(Stream.concat(Stream.of(pod), seated.stream()))
        .allMatch(each -> cluster.nodes().stream().noneMatch(spare.mayFit(each)));
  }

  /** A pod that terminates has its seat because it comes back. */
  private boolean needsItsSeat(PodInfo pod) {
    PodWait wait = handle.podWait(pod.uid());
    return wait == null ? pod.terminating() && LivePods.latest(handle, pod) != null : RoomForecast.competes(room, wait);
  }

  private Stream<PodInfo> before(PodInfo pod) {
    return known.values().stream().takeWhile(other -> !other.uid().equals(pod.uid()));
  }

  private Optional<PodInfo> runAndKeep(RoomForecast forecast, PodInfo pod, List<PodInfo> gone) {
    Optional<PodInfo> seat = seatIn(forecast, pod);
    known = forecast.outcomes();
    countedOn = gone;
    lowestPriority = pod.priority();
    return seat;
  }

  private static Optional<PodInfo> seatIn(RoomForecast forecast, PodInfo pod) {
    return forecast.run().stream().flatMap(job -> job.placed().stream()).filter(placed -> placed.uid().equals(pod.uid())).findFirst();
  }
}
