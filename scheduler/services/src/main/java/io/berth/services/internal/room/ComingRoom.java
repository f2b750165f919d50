package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.services.internal.base.BoundedMaps;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.base.WatchedJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells plans and preemption which room is coming free, and for whom, before they evict. Queues take only the {@linkplain #leavingBy list
 * of pods} from here, before a preemption or a plan. Their reclaims count on all leaving pods.
 *
 * <p>Room is coming free if its pod is {@linkplain RoomTracker#isLeaving leaving} and its grace period ends in that time, or if its pod is
 * gone and {@linkplain UnreleasedPods about to release it}. The jobs of queues hold such room as soon as they count on it, so no other job
 * does. For all other pods, a {@link RoomForecast} shares the room out among the waiting pods and those that
 * {@linkplain PodControllers come back}.
 *
 * <p>For example, a rollout's new pod fits once its predecessor has gone, in 80 s. A victim with a grace period of 30 s would let it start
 * only 50 s sooner, so it waits. With a grace period of 10 s, the victim is evicted.
 */
public final class ComingRoom {
  /** The kinds that a plugin which calls {@link #of} must list as optional. */
  public static final Set<ResourceKind<?>> OPTIONAL_KINDS = PodControllers.KINDS;

  /** The delay that a pod accepts to spare a victim. */
  private static final Duration ACCEPTED_DELAY = Duration.ofMinutes(1);
  /** In a busy cluster some pod is always terminating. A pod that keeps losing that room to others waits this much longer than foreseen. */
  static final Duration PATIENCE = Duration.ofMinutes(2);
  /** Creation timestamps are rounded down to seconds, so this is at least one second. */
  private static final Duration ROLLOUT_STEP = Duration.ofSeconds(2);
  private static final int REMEMBERED = 10_000;

  private final Handle handle;
  private final RoomTracker room;
  private final PodControllers controllers;
  private final WatchedJobs jobs;
  private final SharedForecast ofPreemptors;
  private final Map<String, Waits> byUid = BoundedMaps.keepingLast(REMEMBERED);

  /**
   * A job that starts without victims if it waits.
   *
   * @param placed its pods, each with the node that it would get
   * @param awaited the pods that must go first, or release what they had
   * @param until when the last of their grace periods ends
   * @param isAhead whether it goes before one of the pods that were asked about
   */
  public record Wait(List<PodInfo> placed, List<PodInfo> awaited, Instant until, boolean isAhead) {
    /** Returns words such as {@code 2 terminating pods to leave node n1}. They name no pod, which may be another team's. */
    public String inWords() {
      List<String> nodes = awaited.stream().map(PodInfo::nodeName).distinct().toList();
      return (awaited.size() == 1 ? "a terminating pod" : awaited.size() + " terminating pods") + " to leave "
          + (nodes.size() == 1 ? "node " + nodes.get(0) : nodes.size() + " nodes");
    }
  }

  /** The latest of a pod's waits that have followed each other, and the end of its patience. */
  private record Waits(Wait latest, Instant limit) {}

  private ComingRoom(Handle handle) {
    this.handle = handle;
    this.room = RoomTracker.of(handle);
    this.controllers = PodControllers.of(handle);
    this.jobs = WatchedJobs.of(handle);
    this.ofPreemptors = new SharedForecast(handle, room);
  }

  /** Returns the instance of the handle's scheduler. The first call opens watches, so make it while plugins are created. */
  public static ComingRoom of(Handle handle) {
    return handle.shared(ComingRoom.class, () -> new ComingRoom(handle));
  }

  /** Returns the leaving pods whose grace periods end by then. A pod that hangs is not among them. */
  public static List<PodInfo> leavingBy(Handle handle, Instant deadline) {
    Instant now = handle.timers().now();
    RoomTracker room = RoomTracker.of(handle);
    return room.victims.dueBy(deadline.plus(LeavingPods.OVERRUN), now).filter(room::isLeaving).toList();
  }

  /**
   * Returns until when it is too early to tell whether room is coming free for a new pod of a rollout. A Deployment scales its new
   * ReplicaSet up and its old one down in separate requests, so the scheduler often sees the new pod before the old one terminates.
   */
  public Optional<Instant> endOfRolloutStep(PodInfo pod) {
    return ObjectTimes.creationOf(pod.pod()).flatMap(created -> endOfFirst(ROLLOUT_STEP, created))
        .filter(end -> controllers.isInRollout(pod));
  }

  /**
   * Returns until when a pending pod of an old revision is likely to be deleted by its rollout, so that it needs no room. That counts from
   * the pod's creation or from the rollout's latest step. Afterwards, the rollout may be stuck.
   */
  public Optional<Instant> endOfOutdatedWait(PodInfo pod) {
    return controllers.laterRevisionOf(pod).stream()
        .flatMap(revision -> Stream.concat(ObjectTimes.creationOf(pod.pod()).stream(), controllers.latestStepOf(revision).stream()))
        .flatMap(start -> endOfFirst(PATIENCE, start).stream()).max(Comparator.naturalOrder());
  }

  /** Records that a pod has got a node. That may revive a stuck rollout, which deletes an old pod once this one is ready. */
  public void notePlacement(PodInfo pod) {
    controllers.notePlacement(pod, handle.timers().now());
  }

  /** Returns the end of this time after the start, if that is to come. A start far in the future shows only that the clocks differ. */
  private Optional<Instant> endOfFirst(Duration time, Instant start) {
    return Duration.between(start, handle.timers().now()).abs().compareTo(time) < 0 ? Optional.of(start.plus(time)) : Optional.empty();
  }

  /**
   * Returns the waiting jobs that would start at most a minute after these victims have gone, if no pod were evicted. Jobs that fit
   * already are left out. It runs a trial if any room is coming free.
   *
   * @param asked the pending pods for which the victims were chosen, each with its node
   */
  public List<Wait> insteadOfPlan(List<PodInfo> victims, List<PodInfo> asked) {
    return forecast(victims, asked, gone -> new RoomForecast(handle, room, gone, comingBackAmong(gone), asked, Map.of()).run());
  }

  /** Returns the same for one preemptor, which names its node. */
  public Optional<Wait> insteadOfPreempting(List<PodInfo> victims, PodInfo preemptor) {
    Function<List<PodInfo>, List<RoomForecast.Seated>> seat = gone -> ofPreemptors.seatOf(preemptor, gone, () -> comingBackAmong(gone))
        .map(placed -> new RoomForecast.Seated(List.of(placed), false)).stream().toList();
    return forecast(victims, List.of(preemptor), seat).stream().findFirst();
  }

  /** The replacement of a victim has a lower priority than the winner, or room that a plan holds. */
  private List<PodInfo> comingBackAmong(List<PodInfo> gone) {
    return controllers.comingBackAmong(gone.stream().filter(pod -> exists(pod) && !handle.room().isVictim(pod)).toList(), jobs);
  }

  private List<Wait> forecast(List<PodInfo> victims, List<PodInfo> asked, Function<List<PodInfo>, List<RoomForecast.Seated>> seatsWithout) {
    Instant now = handle.timers().now();
    Instant deadline = lastEndOfGrace(victims, now).plus(ACCEPTED_DELAY);
    List<PodInfo> leaving = leavingBy(handle, deadline);
    List<PodInfo> gone = Stream.concat(leaving.stream(), room.unreleased().all().stream()).toList();
    List<Wait> waits = gone.isEmpty() ? List.of() : seatsWithout.apply(gone).stream().map(job -> waitOf(job, gone, now)).toList();
    Set<String> waiting = waits.stream().flatMap(wait -> wait.placed.stream()).map(PodInfo::uid).collect(Collectors.toSet());
    asked.stream().map(PodInfo::uid).filter(uid -> !waiting.contains(uid)).forEach(byUid::remove);
    return waits.stream().filter(wait -> remember(wait, now)).toList();
  }

  /** A job on other nodes needs the pods gone for a rule about its neighbours, or for a quota. */
  private Wait waitOf(RoomForecast.Seated job, List<PodInfo> gone, Instant now) {
    Set<String> nodes = job.placed().stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    List<PodInfo> near = gone.stream().filter(pod -> nodes.contains(pod.nodeName())).toList();
    List<PodInfo> awaited = near.isEmpty() ? gone : near;
    return new Wait(job.placed(), awaited, lastEndOfGrace(awaited.stream().filter(this::exists).toList(), now), job.isAhead());
  }

  private static Instant lastEndOfGrace(List<PodInfo> pods, Instant now) {
    return pods.stream().map(pod -> LeavingPods.endOfGrace(pod, now)).filter(now::isBefore).max(Comparator.naturalOrder()).orElse(now);
  }

  /** Returns false if the job has run out of patience. After a pause, in which it could have evicted, its patience begins anew. */
  private boolean remember(Wait wait, Instant now) {
    Waits earlier = byUid.get(wait.placed.get(0).uid());
    boolean continues = earlier != null && (isUnderWay(earlier.latest) || now.isBefore(earlier.latest.until.plus(PATIENCE)));
    Instant limit = earlier != null && continues ? earlier.limit : wait.until.plus(PATIENCE);
    if (wait.until.isAfter(limit) && wait.awaited.stream().anyMatch(this::exists)) {
      return false;
    }
    wait.placed.forEach(pod -> byUid.put(pod.uid(), new Waits(wait, limit)));
    return true;
  }

  /** Returns the wait that the pod was last given, if its room is still coming free. */
  public Optional<Wait> waitOf(PodInfo pod) {
    return Optional.ofNullable(byUid.get(pod.uid())).map(Waits::latest).filter(this::isUnderWay);
  }

  private boolean isUnderWay(Wait wait) {
    return givesUpAt(wait).isAfter(handle.timers().now());
  }

  /** Returns when the first of the remaining pods will cease to be awaited, or {@link Instant#MIN} if none remains. */
  public Instant givesUpAt(Wait wait) {
    return wait.awaited.stream().map(pod -> {
      PodInfo latest = LivePods.latest(handle, pod);
      return latest == null ? room.unreleased().deadlineOf(pod) : room.isLeaving(latest) ? room.hangsAt(latest) : Instant.MIN;
    }).filter(Instant.MIN::isBefore).min(Comparator.naturalOrder()).orElse(Instant.MIN);
  }

  private boolean exists(PodInfo pod) {
    return LivePods.latest(handle, pod) != null;
  }
}
