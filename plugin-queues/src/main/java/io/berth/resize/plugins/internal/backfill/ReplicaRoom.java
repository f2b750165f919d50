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
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.accounting.Vacancies;
import io.berth.resize.plugins.internal.accounting.Vacancy;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The holds for {@linkplain Vacancy vacancies}. A service has one in the {@link HeldRoom}, and one for quota without a node. */
final class ReplicaRoom {
  private final Handle handle;
  private final SchedulerQueues queues;
  private final Vacancies vacancies;
  private final LostMembers lostMembers;
  private final Map<String, Entry> byService = new HashMap<>();
  private final Map<String, Entry> quotaByService = new HashMap<>();

  private record Entry(List<PodInfo> pods, JobRoom room) {}

  ReplicaRoom(Handle handle, SchedulerQueues queues, LostMembers lostMembers) {
    this.handle = handle;
    this.queues = queues;
    this.vacancies = queues.vacancies();
    this.lostMembers = lostMembers;
  }

  /** Brings the entries of a service up to date. It leaves out the room that a gang holds already, or queues would count it twice. */
  void update(String service) {
    List<Vacancy> held = vacancies.of(service).stream().filter(each -> each.isHeld() && !lostMembers.holdsRoomOf(each.pod)).toList();
    holdQuota(service, held.stream().filter(each -> each.isNodeGivenUp).toList());
    holdNodes(service, held.stream().filter(Vacancy::holdsNode).toList());
  }

  private void holdQuota(String service, List<Vacancy> held) {
    List<PodInfo> pods = held.stream().map(each -> each.pod).toList();
    Entry earlier = quotaByService.get(service);
    if (pods.equals(earlier == null ? List.of() : earlier.pods)) {
      return;
    }
    if (earlier != null) {
      quotaByService.remove(service);
      queues.holdInQueues(earlier.room, false);
    }
    if (!held.isEmpty()) {
      JobRoom room = LostMembers.roomOf("a replica of " + service, pods, Map.of(), pod -> vacancies.accessOf(pod, held));
      quotaByService.put(service, new Entry(pods, room));
      queues.holdInQueues(room, true);
    }
    StoredState.of(handle).changed();
  }

  private void holdNodes(String service, List<Vacancy> held) {
    List<PodInfo> pods = held.stream().map(each -> each.pod).toList();
    Entry earlier = byService.get(service);
    if (earlier != null && held.isEmpty()) {
      byService.remove(service);
      HeldRoom.of(handle).end(earlier.room, "no replacement needs it or may keep it any longer");
      StoredState.of(handle).changed();
    } else if (!held.isEmpty() && (earlier == null || !earlier.pods.equals(pods))) {
      JobRoom room = LostMembers.roomOf("a replica of " + service, pods, devicesOf(service, held), pod -> vacancies.accessOf(pod, held))
          .forReplicasWhile(() -> true);
      byService.put(service, new Entry(pods, room));
      HeldRoom.of(handle).put(earlier == null ? null : earlier.room, room);
      StoredState.of(handle).changed();
    }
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

  /** Returns the places that none of these pending pods could use, even once the leaving pods have gone. */
  List<Vacancy> uselessTo(List<PodInfo> replacements, List<Vacancy> places) {
    TrialView view = TrialView.PREEMPTING.assuming(Assumption.NO_PAUSES, Assumption.ONLY_A_CHECK).without(queues.planned().leaving())
        .without(queues.ended().all());
    return view.trial(handle,
        trial -> places.stream().filter(place -> replacements.stream().noneMatch(pod -> mayUse(pod, place, trial))).toList());
  }

  /** A spread constraint or an affinity may admit the pod once its siblings run. */
  private boolean mayUse(PodInfo pod, Vacancy place, Trial trial) {
    if (!vacancies.isReplacement(pod) || trial.snapshot().node(place.pod.nodeName()) == null) {
      return false;
    }
    Status status = trial.fits(pod, place.pod.nodeName());
    return !status.isRejected() || UndecidedNodes.isUndecided(status) || switch (RejectionKinds.of(handle).kindOf(status)) {
      case SPREAD, POD_AFFINITY, PLAN -> true;
      default -> false;
    };
  }
}
