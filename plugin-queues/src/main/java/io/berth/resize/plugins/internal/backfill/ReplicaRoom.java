package io.berth.resize.plugins.internal.backfill;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.disruption.internal.JobRoom;
import io.berth.framework.disruption.internal.TrialView;
import io.berth.framework.disruption.internal.TrialView.Assumption;
import io.berth.framework.disruption.internal.UndecidedNodes;
import io.berth.framework.internal.RejectionKinds;
import io.berth.framework.internal.state.StoredState;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.resize.plugins.internal.accounting.Batch;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.accounting.Vacancies;
import io.berth.resize.plugins.internal.accounting.Vacancy;
import io.berth.resize.queues.QueuePod;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The holds for {@linkplain Vacancy vacancies}. A service has one in the {@link HeldRoom}, and one for quota without a node. */
final class ReplicaRoom {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Handle handle;
  private final SchedulerQueues queues;
  private final Vacancies vacancies;
  private final LostMembers lostMembers;
  private final Map<String, JobRoom> byService = new HashMap<>();
  private final Map<QuotaKey, JobRoom> quotaByService = new HashMap<>();
  private final Batch changedServices;

  /** The places that gangs hold too have an entry of their own, since it applies to fewer pods. */
  private record QuotaKey(String service, boolean besideGangs) {}

  ReplicaRoom(Handle handle, SchedulerQueues queues, LostMembers lostMembers) {
    this.handle = handle;
    this.queues = queues;
    this.vacancies = queues.vacancies();
    this.lostMembers = lostMembers;
    changedServices = new Batch(handle, RETRY_DELAY, this::retryKeptOut);
  }

  /** Brings the entries of a service up to date. It leaves out the room that a gang holds already, or queues would count it twice. */
  void update(String service) {
    List<Vacancy> held = vacancies.of(service).stream().filter(Vacancy::isHeld).toList();
    held.stream().filter(each -> each.isNodeGivenUp).collect(Collectors.partitioningBy(each -> lostMembers.holdOf(each.pod).isPresent()))
        .forEach((besideGangs, places) -> holdQuota(new QuotaKey(service, besideGangs), places));
    holdNodes(service, held.stream().filter(each -> each.holdsNode() && lostMembers.holdOf(each.pod).isEmpty()).toList());
  }

  private void holdQuota(QuotaKey key, List<Vacancy> held) {
    List<PodInfo> pods = held.stream().map(Vacancy::standIn).toList();
    JobRoom earlier = quotaByService.get(key);
    if (pods.equals(earlier == null ? List.of() : earlier.view().awaited())) {
      return;
    }
    if (earlier != null) {
      quotaByService.remove(key);
      queues.holdInQueues(earlier, false);
    }
    if (!held.isEmpty()) {
      JobRoom room = LostMembers.roomOf("a replica of " + key.service, pods, Map.of(), pod -> accessToQuota(pod, held));
      quotaByService.put(key, room);
      queues.holdInQueues(room, true);
    }
    StoredState.of(handle).changed();
  }

  /** A gang's hold keeps the quota from lower priorities already, but admits higher ones once the replica has given up its node. */
  private JobRoom.Access accessToQuota(PodInfo pod, List<Vacancy> held) {
    boolean isKeptByGangs = held.stream()
        .allMatch(each -> lostMembers.holdOf(each.pod).filter(hold -> hold.accessOf(pod) == JobRoom.Access.CLOSED).isPresent());
    return isKeptByGangs ? JobRoom.Access.OPEN : vacancies.accessOf(pod, held);
  }

  private void holdNodes(String service, List<Vacancy> held) {
    List<PodInfo> pods = held.stream().map(Vacancy::standIn).toList();
    JobRoom earlier = byService.get(service);
    if (earlier != null && held.isEmpty()) {
      byService.remove(service);
      HeldRoom.of(handle).end(earlier, "a replacement has taken it, or none can use it any longer");
      StoredState.of(handle).changed();
    } else if (!held.isEmpty() && (earlier == null || !earlier.view().awaited().equals(pods))) {
      JobRoom room = LostMembers.roomOf("a replica of " + service, pods, devicesOf(service, held), vacancies.accessTo(held))
          .forReplicasWhile(() -> true);
      byService.put(service, room);
      if (earlier != null && earlier.view().awaited().stream().allMatch(this::staysTaken)) {
        HeldRoom.of(handle).putWithoutRetry(earlier, room);
        changedServices.add(service);
      } else {
        HeldRoom.of(handle).put(earlier, room);
      }
      StoredState.of(handle).changed();
    }
  }

  /** An heir of the same size may still leave something free, such as a port. Only the plugins know, so the waiting pods are retried. */
  private void retryKeptOut(Set<String> services) {
    services.stream().flatMap(service -> Stream.ofNullable(byService.get(service))).forEach(HeldRoom.of(handle)::retryKeptOut);
  }

  /** Returns whether an old pod's place is still held, or filled by a pod of its size. Such changes are many, and share one retry. */
  private boolean staysTaken(PodInfo old) {
    Vacancy place = vacancies.leftBy(old);
    if (place == null || !place.pod.nodeName().equals(old.nodeName())) {
      return false;
    }
    PodInfo heir = place.heir;
    if (heir == null) {
      return place.holdsNode();
    }
    return heir.nodeName().equals(old.nodeName()) && queues.accounting().demand(QueuePod.of(heir), heir.nodeName()).equals(place.charge);
  }

  /** An heir may have taken the devices of any place on its node. So those of its own stay held as long as another place there does. */
  private Map<String, List<AllocationResult>> devicesOf(String service, List<Vacancy> held) {
    Set<String> nodes = held.stream().map(each -> each.pod.nodeName()).collect(Collectors.toSet());
    Map<String, List<AllocationResult>> devices = new TreeMap<>();
    for (Vacancy each : vacancies.of(service)) {
      String node = each.pod.nodeName();
      boolean hasHeirThere = each.heir != null && each.heir.nodeName().equals(node);
      if (!each.devices.isEmpty() && nodes.contains(node) && (each.holdsNode() || hasHeirThere)) {
        devices.merge(node, each.devices, (some, more) -> Stream.concat(some.stream(), more.stream()).distinct().toList());
      }
    }
    return devices;
  }

  /** Returns the places that none of their pending pods could use, even once the leaving pods have gone. */
  Set<Vacancy> uselessAmong(List<Vacancy> places, Function<Vacancy, List<PodInfo>> replacements) {
    TrialView view = TrialView.PREEMPTING.assuming(Assumption.NO_PAUSES, Assumption.ONLY_A_CHECK).without(queues.planned().leaving())
        .without(queues.ended().all());
    Collection<List<Vacancy>> byPosition =
        places.stream().collect(Collectors.groupingBy(each -> each.replica, LinkedHashMap::new, Collectors.toList())).values();
    return view.trial(handle,
        trial -> byPosition.stream().flatMap(same -> uselessTo(replacements.apply(same.get(0)), same, trial)).collect(Collectors.toSet()));
  }

  private Stream<Vacancy> uselessTo(List<PodInfo> replacements, List<Vacancy> places, Trial trial) {
    List<String> nodes = places.stream().map(each -> each.pod.nodeName()).distinct().toList();
    Set<String> usable = replacements.stream().filter(vacancies::isReplacement).flatMap(pod -> trial.fits(pod, nodes).entrySet().stream())
        .filter(node -> trial.snapshot().node(node.getKey()) != null && mayFit(node.getValue())).map(Map.Entry::getKey)
        .collect(Collectors.toSet());
    return places.stream().filter(each -> !usable.contains(each.pod.nodeName()));
  }

  /** A spread constraint or an affinity may admit the pod once its siblings run. */
  private boolean mayFit(Status status) {
    return !status.isRejected() || UndecidedNodes.isUndecided(status) || switch (RejectionKinds.of(handle).kindOf(status)) {
      case SPREAD, POD_AFFINITY, PLAN -> true;
      default -> false;
    };
  }
}
