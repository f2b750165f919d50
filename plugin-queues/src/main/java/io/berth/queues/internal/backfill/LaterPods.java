package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.formats.MinResources;
import io.berth.resize.queues.SharedGpus;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The room of the pods that a job with {@link MinResources} creates after its first one runs. Stand-ins hold it during the job's turn, and
 * afterwards until those pods are placed or their time is up. Otherwise the pods that the turn has kept out would take it at once.
 */
final class LaterPods {
  private final Handle handle;
  private final HeldRoom held;
  private final BackfillQueueView queues;
  private final MinResources minResources;
  /** The holds of the jobs that have started, each with its first pod. */
  private final Map<JobRoom, PodInfo> holds = new LinkedHashMap<>();

  LaterPods(Handle handle, HeldRoom held, BackfillQueueView queues) {
    this.handle = handle;
    this.held = held;
    this.queues = queues;
    minResources = MinResources.of(handle);
    minResources.onRelease(this::review);
  }

  /** Returns a stand-in with these requests. It has the first pod's metadata, by which it belongs to the same queue, but not its GPU. */
  RoomRequest.Placement standIn(PodInfo first, String node, Resources amounts) {
    Map<String, Quantity> requests = new TreeMap<>();
    amounts.forEach((name, amount) -> requests.put(name.name(), new Quantity(amount + (name.isMilli() ? "m" : ""))));
    Map<String, String> annotations = new TreeMap<>(requireNonNullElse(first.pod().getMetadata().getAnnotations(), Map.of()));
    annotations.keySet().removeIf(key -> SharedGpus.annotationOf(Map.of(key, "")) != null);
    PodSpec spec = first.pod().getSpec();
    Pod pod = new PodBuilder().withNewMetadataLike(first.pod().getMetadata()).withName(first.name() + " (later pods on " + node + ")")
        .withUid(first.uid() + "/" + node).withAnnotations(annotations).endMetadata()
        .withNewSpec().withSchedulerName(spec.getSchedulerName()).withPriority(spec.getPriority())
        .withPriorityClassName(spec.getPriorityClassName())
        .withContainers(new ContainerBuilder().withName("later").withNewResources().withRequests(requests).endResources().build())
        .endSpec().build();
    return new RoomRequest.Placement(PodInfo.of(pod, handle.effectiveRequests()), node, true);
  }

  /** Keeps the stand-ins of a turn that ends, if its job has started and still lacks pods. */
  void takeOver(JobHold turn) {
    PodInfo first = turn.placements().get(0).pod();
    List<RoomRequest.Placement> standIns = turn.placements().stream().filter(RoomRequest.Placement::standIn).toList();
    if (standIns.isEmpty() || !minResources.awaitsLaterPods(first)) {
      return;
    }
    int priority = queues.priority(first);
    var view = new JobHold("the later pods of " + turn.job(), standIns, List.of(), null);
    var hold = new JobRoom(JobRoom.Reason.LATER_PODS, PluginNames.BACKFILL, view, List.of(), Map.of(),
        new JobRoom.InQueues(List.of(), Resources.EMPTY),
        pod -> minResources.areSiblings(first, pod) || queues.priority(pod) > priority ? JobRoom.Access.OPEN : JobRoom.Access.CLOSED);
    holds.put(hold, first);
    held.put(null, hold);
  }

  /** Returns whether room is held for the pod's job after its start. */
  boolean isFor(PodInfo pod) {
    return !holds.isEmpty() && holds.values().stream().anyMatch(first -> minResources.areSiblings(first, pod));
  }

  private void review() {
    new LinkedHashMap<>(holds).forEach((hold, first) -> {
      if (!minResources.awaitsLaterPods(first)) {
        holds.remove(hold);
        held.end(hold, "they are placed, or have not come in time");
      }
    });
  }
}
