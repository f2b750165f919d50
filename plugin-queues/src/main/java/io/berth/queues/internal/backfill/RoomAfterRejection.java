package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.AdmissionFailures;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.room.EnginePlanning;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.TrialView.Assumption;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The search for other room to hold for a lost pod whose job avoids its node, as the {@link AdmissionFailures} have recorded. If the hold
 * stayed there, a younger job could take the healthy node during the back-off, and each replacement would be rejected again.
 *
 * <p>The search takes only free room that is held for no other pod, within the required topology of the pod's gang.
 */
final class RoomAfterRejection {
  /** No event shows that the read of a vanished pod has answered. */
  static final Duration READ_PAUSE = Duration.ofMillis(100);
  /** A node with holds costs a placement for each of them. Trying all such nodes would cost the square of the rejected jobs. */
  private static final int MOST_HELD_NODES = 8;

  private final Handle handle;
  private final HeldRoom held;
  private final AdmissionFailures failures;
  private final BackfillQueueView queues;
  /** The node of the latest move. */
  private String lastNode = "";

  /**
   * The new room of one lost pod.
   *
   * @param moved a copy whose spec names the new node, so that the stored state has that node too
   * @param devices the allocation of each of its claims there
   */
  record Move(PodInfo lost, PodInfo moved, List<AllocationResult> devices) {}

  RoomAfterRejection(Handle handle, SchedulerServices services, BackfillQueueView queues) {
    this.handle = handle;
    this.held = services.held;
    this.failures = services.admissionFailures;
    this.queues = queues;
  }

  /** Returns whether the search must wait, since the pod may have left its node for another reason than a rejection. */
  boolean mustWait(PodInfo lost) {
    return failures.awaitsRead(lost);
  }

  /** Returns the moves that are possible now for these lost pods of one job. A replica stays, since its service holds the same room. */
  List<Move> find(List<PodInfo> lost, Function<PodInfo, List<IndexedGroup>> gangsOf) {
    Set<String> avoided = failures.avoidedBy(lost);
    List<PodInfo> rejected = lost.stream()
        .filter(pod -> avoided.contains(pod.nodeName()) && LivePods.latest(handle, pod) == null && !LongRunning.restartsAlways(pod))
        .toList();
    if (rejected.isEmpty() || !handle.planning().isRunning() || !EnginePlanning.canBeginTrial(handle)) {
      return List.of();
    }
    return queues.nodeView().assuming(Assumption.ONLY_A_CHECK, Assumption.LAST_RESORT_CLOSED).without(rejected).trial(handle, trial -> {
      List<Move> moves = new ArrayList<>();
      for (PodInfo pod : rejected) {
        List<String> keys = gangsOf.apply(pod).stream().flatMap(gang -> requiredKeysIn(gang.root())).distinct().toList();
        for (List<String> nodes : inOrderOfSearch(candidatesFor(trial, pod, avoided, keys))) {
          Optional<Move> move = place(trial, pod, nodes);
          if (move.isPresent()) {
            moves.add(move.get());
            lastNode = move.get().moved().nodeName();
            break;
          }
        }
      }
      return List.copyOf(moves);
    });
  }

  private static Stream<String> requiredKeysIn(PodGroupInfo group) {
    return Stream.concat(group.requiredKeys().stream(), group.children().stream().flatMap(RoomAfterRejection::requiredKeysIn));
  }

  /** The nodes with the most pods come first, so that the hold leaves empty nodes to larger jobs. */
  private static List<String> candidatesFor(Trial trial, PodInfo pod, Set<String> avoided, List<String> topologyKeys) {
    NodeInfo old = trial.snapshot().node(pod.nodeName());
    return old == null ? List.of()
        : trial.snapshot().nodes().stream().filter(node -> !avoided.contains(node.name()))
            .filter(node -> topologyKeys.stream().allMatch(key -> Objects.equals(node.labels().get(key), old.labels().get(key))))
            .sorted(Comparator.<NodeInfo>comparingInt(node -> -node.pods().size()).thenComparing(NodeInfo::name)).map(NodeInfo::name)
            .toList();
  }

  /** Returns the sets of nodes to filter in turn. The node of the latest move is first, so that many moves fill one node after another. */
  private List<List<String>> inOrderOfSearch(List<String> candidates) {
    List<String> latest = new ArrayList<>();
    List<String> withoutHolds = new ArrayList<>();
    List<String> withHolds = new ArrayList<>();
    for (String node : candidates.reversed()) {
      if (held.allOn(node, JobRoom.class).isEmpty()) {
        withoutHolds.add(node);
      } else if (node.equals(lastNode)) {
        latest.add(node);
      } else if (withHolds.size() < MOST_HELD_NODES) { // those with the fewest pods are the likeliest to have room left
        withHolds.add(node);
      }
    }
    return Stream.of(latest, withoutHolds.reversed(), withHolds).filter(nodes -> !nodes.isEmpty()).toList();
  }

  private Optional<Move> place(Trial trial, PodInfo lost, List<String> candidates) {
    trial.remove(lost);
    PodInfo pending = onNode(lost, "");
    for (Map.Entry<String, Status> entry : trial.fits(pending, candidates).entrySet()) {
      String node = entry.getKey();
      if (entry.getValue().isSuccess() && fillOpenHolds(trial, pending, node) && trial.place(pending, node).isSuccess()) {
        PodInfo moved = onNode(lost, node);
        return Optional.of(new Move(lost, moved, held.devicesOf(moved)));
      }
    }
    return Optional.empty();
  }

  /**
   * Filter ignores the holds that the pod may pass, so this places their stand-ins on the node. Returns false if that fails, or if such a
   * hold is for a pod that exists.
   */
  private boolean fillOpenHolds(Trial trial, PodInfo pod, String node) {
    List<RoomRequest.Placement> open = held.allOn(node, JobRoom.class).stream().filter(hold -> hold.accessOf(pod) == JobRoom.Access.OPEN)
        .flatMap(hold -> hold.arrivingOn(node).stream()).toList();
    for (RoomRequest.Placement place : open) {
      PodInfo other = place.pod();
      if (requireNonNull(trial.snapshot().node(node)).pod(other.uid()) != null) {
        continue;
      }
      if (!place.standIn() || LivePods.latest(handle, other) != null) {
        return false;
      }
      trial.remove(other);
      if (!trial.place(other, node).isSuccess()) {
        return false;
      }
    }
    return true;
  }

  private PodInfo onNode(PodInfo pod, String node) {
    return PodInfo.of(pod.pod().edit().editSpec().withNodeName(node).endSpec().build(), handle.effectiveRequests());
  }
}
