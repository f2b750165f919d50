package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.queues.internal.accounting.Batch;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.accounting.Vacancies;
import io.berth.queues.internal.accounting.Vacancy;
import io.berth.queues.internal.backfill.HoldParts.Part;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.RoomRetries;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.room.UndecidedNodes;
import io.berth.services.internal.state.StoredState;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The holds for {@linkplain Vacancy vacancies}. A service has one in the {@link HeldRoom}, and one for quota without a node. A large
 * service has these for each of its {@link HoldParts}.
 *
 * <p>{@link ReplicaHolds} decides which vacancies are held and for how long, and {@link Vacancies#accessOf} who may pass. This class makes
 * the holds follow those decisions. For each place of a part, the first rule that applies decides:
 *
 * <ol>
 *   <li>A place that is filled, needless or given up is in no hold.
 *   <li>A place whose node is of no use is in the part's hold for quota, which only the queues see.
 *   <li>A place that its gang holds as a lost member is left to {@link GangMemberHolds}, or queues would count it twice.
 *   <li>Any other place is in the part's hold on nodes, with its devices and its quota.
 * </ol>
 */
final class ReplicaRoom {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Handle handle;
  private final StoredState storedState;
  private final HeldRoom heldRoom;
  private final RoomRetries retries;
  private final RejectionKinds rejectionKinds;
  private final SchedulerQueues queues;
  private final Vacancies vacancies;
  private final GangMemberHolds memberHolds;
  private final HoldParts parts = new HoldParts();
  /** The holds on nodes, by the name of their part. */
  private final Map<String, JobRoom> byPart = new HashMap<>();
  /** The holds for quota without a node, by the name of their part. */
  private final Map<String, JobRoom> quotaByPart = new HashMap<>();
  /** The parts whose kept-out pods are due for a retry. */
  private final Batch changedParts;

  ReplicaRoom(Handle handle, SchedulerServices services, SchedulerQueues queues, GangMemberHolds memberHolds) {
    this.handle = handle;
    this.storedState = services.storedState;
    this.heldRoom = services.held;
    this.retries = services.retries;
    this.rejectionKinds = services.rejectionKinds;
    this.queues = queues;
    this.vacancies = queues.vacancies();
    this.memberHolds = memberHolds;
    changedParts = new Batch(handle, RETRY_DELAY, this::retryKeptOut);
  }

  /** Brings the holds up to date after these places have changed, or were removed. */
  void update(Collection<Vacancy> places) {
    List<Part> changed = places.stream().map(place -> parts.of(place.replica.service(), place.pod().nodeName())).distinct().toList();
    changed.forEach(this::updatePart);
    changed.forEach(part -> parts.dropNodes(part, node -> placesOn(node, part).findAny().isEmpty()));
    recountHoldsOfGangs(places);
  }

  /** The quota that a gang's hold keeps follows its places. What an heir has got stays with it when the place is removed. */
  private void recountHoldsOfGangs(Collection<Vacancy> places) {
    Set<JobRoom> recounted = new HashSet<>();
    for (Vacancy place : places) {
      boolean isSettledByHeir = place.heir() != null && !vacancies.contains(place);
      if (!isSettledByHeir) {
        memberHolds.holdOf(place.pod()).filter(recounted::add).ifPresent(ofGang -> queues.holdInQueues(ofGang, true));
      }
    }
  }

  private Stream<Vacancy> placesOn(String node, Part part) {
    return vacancies.on(node).stream().filter(each -> each.replica.service().equals(part.service));
  }

  private void updatePart(Part part) {
    List<Vacancy> all = part.nodes.stream().flatMap(node -> placesOn(node, part)).sorted(Vacancy.OLDEST_FIRST).toList();
    List<Vacancy> held = all.stream().filter(Vacancy::isHeld).toList();
    holdQuota(part.name, held.stream().filter(Vacancy::holdsOnlyQuota).toList());
    holdNodes(part.name, all, held.stream().filter(each -> each.holdsNode() && !isHeldByGang(each)).toList());
  }

  private boolean isHeldByGang(Vacancy place) {
    return memberHolds.holdOf(place.pod()).isPresent();
  }

  /** A gang's hold admits more pods once a replica has given up its node. So this hold takes the replica's quota over from it. */
  private void holdQuota(String part, List<Vacancy> held) {
    List<PodInfo> pods = held.stream().map(Vacancy::standIn).toList();
    JobRoom earlier = quotaByPart.get(part);
    if (pods.equals(podsOf(earlier))) {
      return;
    }
    if (earlier != null) {
      quotaByPart.remove(part);
      queues.holdInQueues(earlier, false);
    }
    if (!held.isEmpty()) {
      JobRoom room = roomOf(part, held, pods, Map.of(), pod -> vacancies.accessOf(pod, held));
      quotaByPart.put(part, room);
      queues.holdInQueues(room, true);
    }
    storedState.changed();
  }

  private void holdNodes(String part, List<Vacancy> all, List<Vacancy> held) {
    List<PodInfo> pods = held.stream().map(Vacancy::standIn).toList();
    JobRoom earlier = byPart.get(part);
    if (pods.equals(podsOf(earlier))) {
      return;
    }
    if (held.isEmpty()) {
      byPart.remove(part);
      heldRoom.end(requireNonNull(earlier), whyEnded(podsOf(earlier)));
    } else {
      replace(part, earlier, roomOf(part, held, pods, devicesOf(all, held), vacancies.accessTo(held)));
    }
    storedState.changed();
  }

  /** If a place has come free, the pods that were kept out are retried at once. Other changes are many, and share one retry. */
  private void replace(String part, @Nullable JobRoom earlier, JobRoom room) {
    byPart.put(part, room);
    if (earlier != null && podsOf(earlier).stream().allMatch(this::staysTaken)) {
      heldRoom.putWithoutRetry(earlier, room);
      changedParts.add(part);
    } else {
      heldRoom.put(earlier, room);
    }
  }

  private JobRoom roomOf(String part, List<Vacancy> held, List<PodInfo> standIns, Map<String, List<AllocationResult>> devices,
      Function<PodInfo, JobRoom.Access> access) {
    return JobRoom.ofReplicas(PluginNames.BACKFILL, "a replica of " + part, standIns, devices, access, vacancies.audienceOf(held));
  }

  /** Returns the old pods whose places the hold keeps. */
  private static List<PodInfo> podsOf(@Nullable JobRoom hold) {
    return hold == null ? List.of() : hold.view().awaited();
  }

  private String whyEnded(List<PodInfo> oldPods) {
    return oldPods.stream().map(this::fateOf).distinct().collect(Collectors.joining("; "));
  }

  /** Returns in words why an old pod's place has left the hold. */
  private String fateOf(PodInfo old) {
    Vacancy place = vacancies.leftBy(old);
    if (place == null) {
      return "no replacement has taken it in time";
    }
    if (place.heir() != null) {
      return place.heir().nodeName().equals(old.nodeName()) ? "its replacement has taken it" : "its replacement has found another node";
    }
    if (place.isHeld()) {
      return place.isNodeGivenUp() ? "its replacement cannot use the node" : "it is now part of another reservation";
    }
    return place.state() == Vacancy.State.GIVEN_UP ? "the queue's quota does not cover its replacement" : "the workload no longer needs it";
  }

  /** An heir of the same size may still leave something free, such as a port. Only the plugins know, so the waiting pods are retried. */
  private void retryKeptOut(Set<String> parts) {
    parts.stream().flatMap(part -> Stream.ofNullable(byPart.get(part))).forEach(retries::retryKeptOut);
  }

  /** Returns whether an old pod's place is still held, or filled by a pod of its size. */
  private boolean staysTaken(PodInfo old) {
    Vacancy place = vacancies.leftBy(old);
    if (place == null || !place.pod().nodeName().equals(old.nodeName())) {
      return false;
    }
    PodInfo heir = place.heir();
    if (heir == null) {
      return place.holdsNode();
    }
    return heir.nodeName().equals(old.nodeName()) && queues.accounting().demand(QueuePod.of(heir), heir.nodeName()).equals(place.charge);
  }

  /** An heir may have taken the devices of any place on its node. So those of its own stay held as long as another place there does. */
  private Map<String, List<AllocationResult>> devicesOf(List<Vacancy> all, List<Vacancy> held) {
    Set<String> nodes = held.stream().map(each -> each.pod().nodeName()).collect(Collectors.toSet());
    Map<String, List<AllocationResult>> devices = new TreeMap<>();
    for (Vacancy each : all) {
      String node = each.pod().nodeName();
      boolean hasHeirThere = each.heir() != null && each.heir().nodeName().equals(node);
      if (!each.devices().isEmpty() && nodes.contains(node) && (each.holdsNode() || hasHeirThere)) {
        devices.merge(node, each.devices(), (some, more) -> Stream.concat(some.stream(), more.stream()).distinct().toList());
      }
    }
    return devices;
  }

  /**
   * Returns the places that none of their pending pods could use, even once the leaving pods have gone. A resize makes no place useless,
   * or the scheduler itself would hand that room to it.
   */
  Set<Vacancy> uselessAmong(List<Vacancy> places, Function<Vacancy, List<PodInfo>> replacements) {
    List<PodInfo> grown = places.stream().flatMap(place -> vacancies.grown().takersOf(place).stream()).distinct().toList();
    TrialView view = TrialView.PREEMPTING.assuming(Assumption.NO_PAUSES, Assumption.ONLY_A_CHECK).without(queues.planned().leaving())
        .without(queues.ended().all()).without(grown);
    Collection<List<Vacancy>> byPosition =
        places.stream().collect(Collectors.groupingBy(each -> each.replica, LinkedHashMap::new, Collectors.toList())).values();
    return view.trial(handle, trial -> {
      Set<Vacancy> useless = new HashSet<>();
      for (List<Vacancy> same : byPosition) {
        Set<String> usable = usableNodes(replacements.apply(same.get(0)), same, trial);
        same.stream().filter(place -> !usable.contains(place.pod().nodeName())).forEach(useless::add);
      }
      return useless;
    });
  }

  /** Returns the nodes of these places that still exist, and that one of the pending pods may fit as a replacement. */
  private Set<String> usableNodes(List<PodInfo> pending, List<Vacancy> places, Trial trial) {
    List<String> nodes = places.stream().map(each -> each.pod().nodeName()).distinct().toList();
    Set<String> usable = new HashSet<>();
    for (PodInfo pod : pending) {
      if (!vacancies.isReplacement(pod)) {
        continue;
      }
      trial.fits(pod, nodes).forEach((node, status) -> {
        if (trial.snapshot().node(node) != null && mayFit(status)) {
          usable.add(node);
        }
      });
    }
    return usable;
  }

  /** A spread constraint or an affinity may admit the pod once its siblings run. */
  private boolean mayFit(Status status) {
    return !status.isRejected() || UndecidedNodes.isUndecided(status)
        || switch (rejectionKinds.kindOf(status)) {
          case SPREAD, POD_AFFINITY, PLAN -> true;
          default -> false;
        };
  }
}
