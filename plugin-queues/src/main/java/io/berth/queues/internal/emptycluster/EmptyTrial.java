package io.berth.queues.internal.emptycluster;

import static java.util.Objects.requireNonNull;

import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.selector.NodeTaint;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.base.RejectionKinds;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A trial in which no room is held and all devices are free. It empties a node only when the pods on it are in the way, so that the usual
 * answer costs a few nodes.
 *
 * <p>The places for equal members are counted node by node, which never gives too few. For example, three members with four GPUs each
 * have two places on a node of eight. They are hopeless if they need one rack, and no rack has two such nodes.
 */
final class EmptyTrial {
  private static final int NODES_AT_ONCE = 16;

  private final Handle handle;
  private final Trial trial;
  private final RejectionKinds kinds;
  private final Predicate<PodInfo> stays;
  private final List<NodeInfo> nodes;
  private final Set<String> emptied = new HashSet<>();
  private final Map<Status, List<NodeInfo>> rejections = new LinkedHashMap<>();
  private boolean inDoubt;

  private record Places(int count, List<NodeInfo> nodes) {}

  EmptyTrial(Handle handle, RejectionKinds kinds, Trial trial, Predicate<PodInfo> stays) {
    this.stays = stays;
    this.handle = handle;
    this.trial = trial;
    this.kinds = kinds;
    nodes = trial.snapshot().nodes();
  }

  Verdict judge(List<PodInfo> members, List<String> topology) {
    Places places = inBestDomain(members, topology, nodes);
    if (places.count >= members.size()) {
      return inDoubt ? Verdict.IN_DOUBT : new Verdict.Fits(places.nodes.stream().map(NodeInfo::name).collect(Collectors.toSet()));
    }
    List<NodeInfo> closed = closedNodesThatHelp(members, topology);
    return new Verdict.Hopeless(members, topology, places.count, closed, rejections);
  }

  /**
   * Counts again with all taints tolerated. To name the least change, open nodes go first and leaving ones last. Of the others, those that
   * need the fewest tolerations go first, and among them those that are not cordoned. A taint that is named after a resource of its node, or
   * that many nodes have, is less likely to keep a node for another team.
   */
  private List<NodeInfo> closedNodesThatHelp(List<PodInfo> members, List<String> topology) {
    Set<String> closed = rejections.entrySet().stream().filter(rejection -> kinds.kindOf(rejection.getKey()) == RejectionKind.CLOSED_NODE)
        .flatMap(rejection -> rejection.getValue().stream()).map(NodeInfo::name).collect(Collectors.toSet());
    if (closed.isEmpty()) {
      return List.of();
    }
    rejections.clear();
    Map<String, List<String>> byNode = new HashMap<>();
    Function<NodeInfo, List<String>> untolerated =
        node -> byNode.computeIfAbsent(node.name(), name -> missingTolerations(members.get(0), node));
    Map<List<String>, Long> nodesByTaints = nodes.stream().collect(Collectors.groupingBy(untolerated, Collectors.counting()));
    Comparator<NodeInfo> order = Comparator.comparing((NodeInfo node) -> closed.contains(node.name()))
        .thenComparing(node -> NodeStates.isLeaving(node.node()))
        .thenComparingInt(node -> untolerated.apply(node).size()).thenComparing(NodeInfo::unschedulable)
        .thenComparing(node -> !node.allocatable().names().stream().map(ResourceName::name).toList().containsAll(untolerated.apply(node)))
        .thenComparing(node -> nodesByTaints.getOrDefault(untolerated.apply(node), 0L), Comparator.reverseOrder());
    Places places = inBestDomain(members.stream().map(this::toleratingAll).toList(), topology, nodes.stream().sorted(order).toList());
    return places.count < members.size() ? List.of() : places.nodes.stream().filter(node -> closed.contains(node.name())).toList();
  }

  private List<String> missingTolerations(PodInfo pod, NodeInfo node) {
    boolean comparisons = handle.featureGates().enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
    return node.taints().stream().filter(taint -> !taint.key().equals(NodeTaint.UNSCHEDULABLE.key()))
        .filter(taint -> pod.tolerations().firstUntolerated(List.of(taint), NodeTaint::preventsScheduling, comparisons) != null)
        .map(NodeTaint::key).toList();
  }

  private PodInfo toleratingAll(PodInfo pod) {
    Pod copy = pod.pod().edit().editSpec().withTolerations(new TolerationBuilder().withOperator("Exists").build()).endSpec().build();
    return PodInfo.of(copy, handle.effectiveRequests());
  }

  private Places inBestDomain(List<PodInfo> members, List<String> topology, List<NodeInfo> among) {
    var best = new Places(0, List.of());
    for (List<NodeInfo> domain : domains(topology, among)) {
      Places places = placesIn(domain, members);
      best = places.count > best.count ? places : best;
      if (best.count >= members.size()) {
        break;
      }
    }
    return best;
  }

  private static Collection<List<NodeInfo>> domains(List<String> topology, List<NodeInfo> among) {
    return topology.isEmpty() ? List.of(among) : among.stream().filter(node -> node.labels().keySet().containsAll(topology))
        .collect(Collectors.groupingBy(node -> topology.stream().map(node.labels()::get).toList(), LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  private Places placesIn(List<NodeInfo> domain, List<PodInfo> members) {
    List<NodeInfo> used = new ArrayList<>();
    int count = 0;
    for (int from = 0; from < domain.size() && count < members.size(); from += NODES_AT_ONCE) {
      for (NodeInfo node : notRuledOut(members.get(0), domain.subList(from, Math.min(domain.size(), from + NODES_AT_ONCE)))) {
        int here = count < members.size() ? placesOn(node, members.subList(count, members.size())) : 0;
        if (here > 0) {
          used.add(node);
          count += here;
        }
      }
    }
    return new Places(count, used);
  }

  /** Returns those of the nodes that may fit the pod once they are empty. */
  List<NodeInfo> notRuledOut(PodInfo pod, List<NodeInfo> among) {
    Map<String, Status> statuses = trial.fits(pod, among.stream().map(NodeInfo::name).toList());
    List<NodeInfo> left = new ArrayList<>();
    for (NodeInfo node : among) {
      Status status = requireNonNull(statuses.get(node.name()));
      if (kinds.holdsWithAnyPods(status)) {
        rejected(node, status);
      } else {
        left.add(node);
      }
    }
    return left;
  }

  /** In doubt, the node counts as having room for all. */
  private int placesOn(NodeInfo node, List<PodInfo> members) {
    if (emptied.add(node.name())) {
      node.pods().stream().filter(stays.negate()).forEach(trial::remove);
    }
    Status status = Status.SUCCESS;
    int placed = 0;
    while (placed < members.size() && status.isSuccess()) {
      PodInfo next = members.get(placed);
      status = placed + 1 == members.size() ? trial.fits(next, node.name()) : trial.place(next, node.name());
      placed += status.isSuccess() ? 1 : 0;
    }
    members.subList(0, Math.min(placed, members.size() - 1)).forEach(trial::remove);
    if (!status.isSuccess() && !kinds.holdsWithAnyPods(status) && !lacksRoom(status)) {
      inDoubt = true;
      return members.size();
    }
    if (placed == 0) {
      rejected(node, status);
    }
    return placed;
  }

  private void rejected(NodeInfo node, Status status) {
    rejections.computeIfAbsent(status, _ -> new ArrayList<>()).add(node);
  }

  private boolean lacksRoom(Status status) {
    RejectionKind kind = kinds.kindOf(status);
    return status.isRejected() && (kind == RejectionKind.RESOURCES || kind == RejectionKind.QUEUE);
  }
}
