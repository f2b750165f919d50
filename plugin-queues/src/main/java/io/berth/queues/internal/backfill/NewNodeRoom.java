package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.queues.internal.accounting.MemberPlaces;
import io.berth.queues.internal.emptycluster.EmptyCluster;
import io.berth.queues.internal.emptycluster.PodNeeds;
import io.berth.queues.internal.search.WaitingJob;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.TrialView;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The search for the room of one gang on the nodes that are free now, and on those that are starting. Valid during one review. */
final class NewNodeRoom {

  private final Handle handle;
  private final HeldRoom held;
  private final BackfillQueueView queues;
  private final WaitingJob job;
  private final MemberPlaces places;
  private final Set<String> newNodes;

  /**
   * The result of a search.
   *
   * @param placed the members that fit now, with their nodes
   * @param starting the nodes on which the other members count
   */
  record Found(List<PodInfo> placed, Map<String, List<AllocationResult>> devices, List<String> starting) {

    boolean isSameAs(Found other) {
      return starting.equals(other.starting) && Turn.seatsOf(placed).equals(Turn.seatsOf(other.placed))
          && Turn.devicesOf(devices).equals(Turn.devicesOf(other.devices));
    }
  }

  NewNodeRoom(Handle handle, HeldRoom held, WaitingJob job, MemberPlaces places, Set<String> newNodes) {
    this.handle = handle;
    this.held = held;
    this.queues = BackfillQueueView.of(handle);
    this.job = job;
    this.places = places;
    this.newNodes = newNodes;
  }

  /**
   * Returns room for all missing members that includes a new node, or {@code null}.
   *
   * @param promised the starting nodes on which other gangs count
   */
  @Nullable Found find(Set<String> promised) {
    TrialView view = queues.nodeView().chargedTo(queues.newBudget());
    List<PodInfo> whole = job.placeIn(handle, view, node -> newNodes.contains(node) ? 0 : 1);
    Found now = view.trial(handle, trial -> {
      List<PodInfo> placed = whole.isEmpty() ? placeAsManyAsFit(trial)
          : whole.stream().filter(pod -> trial.place(pod.withNodeName(""), pod.nodeName()).isSuccess()).toList();
      return new Found(placed, held.devicesOf(placed), List.of());
    });
    if (now.placed.stream().map(PodInfo::nodeName).noneMatch(newNodes::contains)) {
      return null;
    }
    if (!whole.isEmpty()) {
      return now;
    }
    Set<String> placed = now.placed.stream().map(PodInfo::uid).collect(Collectors.toSet());
    List<PodInfo> others = job.core().stream().filter(pod -> !placed.contains(pod.uid())).toList();
    List<String> starting = others.isEmpty() ? null : places.startingNodesFor(others, promised); // else a rule of the gang is in the way
    return starting == null ? null : new Found(now.placed, now.devices, starting);
  }

  /** The gang's own search places all members or none. Here the largest go first, and fill the new nodes before the others. */
  private List<PodInfo> placeAsManyAsFit(Trial trial) {
    List<String> nodes = trial.snapshot().nodes().stream().filter(places::isInDomain).map(NodeInfo::name)
        .sorted(Comparator.comparing((String node) -> !newNodes.contains(node)).thenComparing(Comparator.naturalOrder())).toList();
    List<PodInfo> members = new ArrayList<>(job.core());
    Collections.reverse(members);
    Map<PodNeeds, Deque<String>> nodesByNeeds = new HashMap<>();
    List<PodInfo> placed = new ArrayList<>();
    for (PodInfo member : members) {
      Deque<String> fitting =
          nodesByNeeds.computeIfAbsent(EmptyCluster.of(handle).needsOf(member), _ -> fitting(member, nodes, trial));
      while (!fitting.isEmpty() && !trial.place(member, fitting.element()).isSuccess()) {
        fitting.remove();
      }
      if (!fitting.isEmpty()) {
        placed.add(member.withNodeName(fitting.element()));
      }
    }
    return placed;
  }

  /** Returns those of the nodes that the pod fits, in their order. */
  static Deque<String> fitting(PodInfo pod, List<String> nodes, Trial trial) {
    Map<String, Status> statuses = trial.fits(pod, nodes);
    return nodes.stream().filter(node -> requireNonNull(statuses.get(node)).isSuccess()).collect(Collectors.toCollection(ArrayDeque::new));
  }
}
