package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.objects.internal.SetMaps;
import io.berth.queues.internal.accounting.HeldQuota;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.backfill.HoldParts.Part;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueUsage;
import io.berth.services.internal.base.FitCheckLink;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.room.PodControllers;
import io.berth.services.internal.room.PodControllers.Replica;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the room of a DaemonSet's pod, and of a system-critical replica without a queue, until its replacement has a node. Otherwise a
 * waiting pod takes the room, and the replacement evicts a job or stays pending.
 *
 * <p>Any scheduler may place these pods, and most have no queue, so they get no {@code Vacancy}. A position keeps as many places as its
 * owner lacks pods with a node, until their {@linkplain ReplicaDeadlines time} is up. A DaemonSet in a queue keeps them only within the
 * quota, unless it is system-critical. Nothing is stored: a new leader finds the pods that are still terminating. {@link ReplicaHolds}
 * reviews these places together with its own.
 *
 * <p>For example, a DaemonSet deletes its pod on a node, and the room is held. With {@code maxSurge}, the new pod runs there already, so no
 * pod is lacking, and nothing is held.
 */
final class SystemPodHolds {
  /** The replacements pass every hold, so these holds need no rights for their owners. */
  private static final JobRoom.Audience AUDIENCE = new JobRoom.Audience(SystemPodHolds.class, Set.of());

  private final Handle handle;
  private final HeldRoom heldRoom;
  private final SchedulerQueues queues;
  private final PodControllers controllers;
  private final GangMemberHolds memberHolds;
  private final Duration period;
  private final Runnable requestReview;
  /** The pods that are not terminating. */
  private final Usage<Replica> pods;
  private final Map<Replica, Position> positions = new LinkedHashMap<>();
  private final Map<String, Set<Place>> heldByNode = new HashMap<>();
  private final HoldParts parts = new HoldParts();
  private final Map<Part, JobRoom> holds = new HashMap<>();
  private final Set<Part> changedParts = new LinkedHashSet<>();

  /** The room that an old pod leaves. Compared by identity. */
  private static final class Place {
    final Replica replica;
    final PodInfo pod;
    final List<AllocationResult> devices;
    final @Nullable InQueue inQueue;
    /** The end of the old pod's grace period, or the time at which it has gone if that is earlier. */
    Instant due;
    /** When the controller could create the replacement. */
    @Nullable Instant creatable;

    Place(Replica replica, PodInfo pod, List<AllocationResult> devices, @Nullable InQueue inQueue, Instant due) {
      this.replica = replica;
      this.pod = pod;
      this.devices = devices;
      this.inQueue = inQueue;
      this.due = due;
    }
  }

  /** The quota that a place needs. It is noted at the loss, since the old pod's claims go with it. */
  private record InQueue(Membership membership, int priority, QueueAmounts charge) {
    QueueUsage usage() {
      return QueueUsage.placed(charge, membership.preemptible());
    }
  }

  /** The places of one position. The last of the spare ones is the next to be held. */
  private record Position(SequencedSet<Place> held, SequencedSet<Place> spare) {
    List<Place> places() {
      return Stream.concat(held.stream(), spare.stream()).toList();
    }

    boolean isEmpty() {
      return held.isEmpty() && spare.isEmpty();
    }
  }

  SystemPodHolds(Handle handle, HeldRoom heldRoom, GangMemberHolds memberHolds, Duration period, Runnable requestReview) {
    this.handle = handle;
    this.heldRoom = heldRoom;
    this.memberHolds = memberHolds;
    this.period = period;
    this.requestReview = requestReview;
    queues = SchedulerQueues.of(handle);
    controllers = PodControllers.of(handle);
    pods = handle.usage(pod -> pod.terminating() ? null : controllers.systemReplicaOf(pod), _ -> Resources.EMPTY);
    pods.addListener(this::charged);
  }

  boolean isEmpty() {
    return positions.isEmpty();
  }

  /** Adds the pods that have begun to terminate before this scheduler could see it. Call it before the first cycle. */
  void takeOver() {
    Set<String> known =
        positions.values().stream().flatMap(each -> each.places().stream()).map(place -> place.pod.uid()).collect(Collectors.toSet());
    for (PodInfo old : queues.planned().leaving()) {
      Replica replica = controllers.systemReplicaOf(old);
      if (replica != null && old.terminating() && !known.contains(old.uid())) {
        controllers.readDaemonSetOf(old);
        lost(replica, old);
      }
    }
    updateHolds();
  }

  private void charged(@Nullable Charge<Replica> before, @Nullable Charge<Replica> after) {
    if (handle.planning().isInTrial() || FitCheckLink.of(handle).isStarted()) {
      return;
    }
    Charge<Replica> charge = requireNonNull(after == null ? before : after);
    controllers.readDaemonSetOf(charge.pod());
    boolean hadNode = before != null && before.allocated();
    if (after == null && hadNode && handle.planning().isSynced()) {
      left(charge.key(), charge.pod());
    } else if (after != null && after.allocated() && !hadNode) {
      placed(charge.key(), charge.pod());
    }
    balance(charge.key());
    updateHolds();
  }

  /** A pod that its controller has released keeps running, and one whose binding has failed is pending again. Neither leaves a place. */
  private void left(Replica replica, PodInfo pod) {
    PodInfo latest = LivePods.latest(handle, pod);
    if (latest == null || latest.terminating()) {
      lost(replica, latest == null ? pod : latest.withNodeName(pod.nodeName()));
    }
  }

  /** The room of a victim is its preemptor's. A replica of a queue has a vacancy instead. */
  private void lost(Replica replica, PodInfo pod) {
    if (memberHolds.mayBeVictim(pod) || hasVacancy(pod)) {
      return;
    }
    Instant now = handle.timers().now();
    List<AllocationResult> devices = heldRoom.devicesOf(List.of(pod)).getOrDefault(pod.nodeName(), List.of());
    positions.computeIfAbsent(replica, _ -> new Position(new LinkedHashSet<>(), new LinkedHashSet<>())).spare
        .add(new Place(replica, pod, devices, inQueueOf(pod), LeavingPods.endOfGrace(pod).filter(now::isBefore).orElse(now)));
    balance(replica);
    requestReview.run();
  }

  private @Nullable InQueue inQueueOf(PodInfo pod) {
    PodJob job = pod.isSystemCritical() ? null : queues.job(pod);
    return job == null || job.membership().queue().isEmpty() ? null
        : new InQueue(job.membership(), job.priority(), queues.accounting().demand(QueuePod.of(pod), pod.nodeName()));
  }

  private boolean hasVacancy(PodInfo pod) {
    return controllers.replicaOf(pod) != null && memberHolds.serves(pod) && !queues.job(pod).membership().queue().isEmpty();
  }

  /** A Deployment's new pod ends the hold on its own node, rather than another. */
  private void placed(Replica replica, PodInfo pod) {
    heldByNode.getOrDefault(pod.nodeName(), Set.of()).stream().filter(place -> place.replica.equals(replica)).findFirst()
        .ifPresent(this::release);
  }

  /** Holds as many places as the position lacks pods. */
  private void balance(Replica replica) {
    Position position = positions.get(replica);
    if (position == null) {
      return;
    }
    Place latest = (position.held.isEmpty() ? position.spare : position.held).getLast();
    int lacking = Math.max(0, controllers.wantedIn(replica, latest.pod) - pods.allocatedPods(replica));
    while (position.held.size() > lacking) {
      release(position.held.getFirst());
    }
    while (position.held.size() < lacking && !position.spare.isEmpty()) {
      Place place = position.spare.removeLast();
      position.held.add(place);
      SetMaps.add(heldByNode, place.pod.nodeName(), place);
      changedParts.add(parts.of(replica.service(), place.pod.nodeName()));
    }
  }

  /** The place stays as a spare one, since the pod that has made it needless may yet lose its node. */
  private void release(Place place) {
    Position position = requireNonNull(positions.get(place.replica));
    if (position.held.remove(place)) {
      position.spare.addFirst(place);
      SetMaps.remove(heldByNode, place.pod.nodeName(), place);
      changedParts.add(parts.of(place.replica.service(), place.pod.nodeName()));
    }
  }

  /** Ends the places whose time is up or that are settled, and follows the changes of owners and nodes, which no event of a pod shows. */
  void review(Instant now) {
    positions.keySet().forEach(this::balance);
    dropAboveQuota();
    for (Replica replica : List.copyOf(positions.keySet())) {
      Position position = requireNonNull(positions.get(replica));
      for (Place place : position.places()) {
        updateTimes(place, now);
        Instant end = ReplicaDeadlines.endOf(requireNonNullElse(place.creatable, now), place.due, period);
        if (!now.isBefore(end) || (isGone(place) && !position.held.contains(place))) {
          drop(place);
        }
      }
      if (position.isEmpty()) {
        positions.remove(replica);
      }
    }
    updateHolds();
  }

  private void dropAboveQuota() {
    Map<String, Map<Place, InQueue>> byQueue = new LinkedHashMap<>();
    for (Place place : positions.values().stream().flatMap(position -> position.held.stream()).toList()) {
      if (place.inQueue != null) {
        byQueue.computeIfAbsent(place.inQueue.membership.queue(), _ -> new LinkedHashMap<>()).put(place, place.inQueue);
      }
    }
    byQueue.forEach((queue, places) -> {
      QueueUsage held = places.values().stream().map(InQueue::usage).reduce(queues.vacancies().heldIn(queue), QueueUsage::plus);
      var quota = new HeldQuota(queues, queue, held);
      places.forEach((place, needs) -> {
        if (quota.dropIfAbove(needs.charge, needs.membership.preemptible(), needs.priority)) {
          drop(place);
        }
      });
    });
  }

  private void drop(Place place) {
    release(place);
    requireNonNull(positions.get(place.replica)).spare.remove(place);
  }

  private void updateTimes(Place place, Instant now) {
    if (place.creatable != null || !isGone(place)) {
      return;
    }
    place.due = Collections.min(List.of(place.due, now));
    if (pods.pendingPods(place.replica) > 0 || !controllers.reportsMissingPods(place.replica, place.pod)) {
      place.creatable = now;
    }
  }

  private boolean isGone(Place place) {
    return LivePods.latest(handle, place.pod) == null;
  }

  private void updateHolds() {
    List<Part> changed = List.copyOf(changedParts);
    changedParts.clear();
    for (Part part : changed) {
      List<Place> places = part.nodes.stream().flatMap(node -> placesOn(node, part)).toList();
      JobRoom earlier = holds.remove(part);
      if (!places.isEmpty()) {
        JobRoom hold = roomOf(part, places);
        holds.put(part, hold);
        heldRoom.put(earlier, hold);
      } else if (earlier != null) {
        heldRoom.end(earlier, "no replacement is awaited any more");
      }
      parts.dropNodes(part, node -> placesOn(node, part).findAny().isEmpty());
    }
  }

  private Stream<Place> placesOn(String node, Part part) {
    return heldByNode.getOrDefault(node, Set.of()).stream().filter(place -> place.replica.service().equals(part.service));
  }

  private JobRoom roomOf(Part part, List<Place> places) {
    Map<String, List<AllocationResult>> devices = new TreeMap<>();
    places.stream().filter(place -> !place.devices.isEmpty())
        .forEach(place -> devices.computeIfAbsent(place.pod.nodeName(), _ -> new ArrayList<>()).addAll(place.devices));
    return JobRoom.ofReplicas(PluginNames.BACKFILL, "a pod of " + part.name, places.stream().map(place -> place.pod).toList(), devices,
        pod -> controllers.isSystemPodOf(part.service, pod) ? JobRoom.Access.OPEN : JobRoom.Access.CLOSED, AUDIENCE);
  }
}
