package io.berth.resize.plugins.internal.emptycluster;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Code;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.resize.plugins.QueueCapacity;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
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
  private static final Set<String> CLOSING = Set.of("NodeUnschedulable", "TaintToleration");
  private static final Set<String> COUNTING_ROOM = Set.of("NodeResourcesFit", QueueCapacity.NAME);
  /** These plugins also reject for passing reasons, such as a claim that is being deallocated. The words are upstream's. */
  private static final Map<String, Pattern> LASTING_REASONS = Map.of(
      "DynamicResources",
      Pattern.compile("cannot allocate all claims|device class .* does not exist|cannot fit resource|extended resource claim"),
      "VolumeBinding",
      Pattern.compile("PersistentVolume's node affinity|non-existent pv|unbound immediate|^persistentvolumeclaim .* not found"),
      "VolumeRestrictions", Pattern.compile("^persistentvolumeclaim .* not found"),
      "VolumeZone", Pattern.compile("no available volume zone"));

  private final Handle handle;
  private final Trial trial;
  private final Predicate<PodInfo> stays;
  private final List<NodeInfo> nodes;
  private final Set<String> emptied = new HashSet<>();
  private final Map<Status, List<NodeInfo>> rejections = new LinkedHashMap<>();
  private boolean inDoubt;
  private int filtered;

  private record Places(int count, List<NodeInfo> nodes) {}

  EmptyTrial(Handle handle, Trial trial, Predicate<PodInfo> stays) {
    this.stays = stays;
    this.handle = handle;
    this.trial = trial;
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

  /** Counts again with all taints tolerated. Open nodes go first and cordoned ones next, so that the smallest change is named. */
  private List<NodeInfo> closedNodesThatHelp(List<PodInfo> members, List<String> topology) {
    Set<String> closed = rejections.entrySet().stream().filter(rejection -> CLOSING.contains(String.valueOf(rejection.getKey().plugin())))
        .flatMap(rejection -> rejection.getValue().stream()).map(NodeInfo::name).collect(Collectors.toSet());
    if (closed.isEmpty()) {
      return List.of();
    }
    rejections.clear();
    Comparator<NodeInfo> order =
        Comparator.comparing((NodeInfo node) -> closed.contains(node.name())).thenComparing(node -> !node.unschedulable());
    Places places = inBestDomain(members.stream().map(this::toleratingAll).toList(), topology, nodes.stream().sorted(order).toList());
    return places.count < members.size() ? List.of() : places.nodes.stream().filter(node -> closed.contains(node.name())).toList();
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
    filtered += among.size();
    among.forEach(node -> handle.nominator().nominatedPodsForNode(node.name()).forEach(trial::remove));
    Map<String, Status> statuses = trial.fits(pod, among.stream().map(NodeInfo::name).toList());
    List<NodeInfo> left = new ArrayList<>();
    for (NodeInfo node : among) {
      Status status = requireNonNull(statuses.get(node.name()));
      if (holdsWithAnyPods(status)) {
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
    if (!status.isSuccess() && !holdsWithAnyPods(status) && !lacksRoom(status)) {
      inDoubt = true;
      return members.size();
    }
    if (placed == 0) {
      rejected(node, status);
    }
    return placed;
  }

  private void rejected(NodeInfo node, Status status) {
    rejections.computeIfAbsent(status, unused -> new ArrayList<>()).add(node);
  }

  private static boolean lacksRoom(Status status) {
    return status.isRejected() && COUNTING_ROOM.contains(String.valueOf(status.plugin()));
  }

  /** Returns whether the status is a rejection that is known not to depend on other pods. */
  private static boolean holdsWithAnyPods(Status status) {
    String plugin = String.valueOf(status.plugin());
    Pattern reasons = LASTING_REASONS.get(plugin);
    if (reasons != null) {
      return status.isRejected() && reasons.matcher(status.message()).find();
    }
    return status.code() == Code.UNSCHEDULABLE_AND_UNRESOLVABLE
        && (CLOSING.contains(plugin) || plugin.equals("NodeAffinity") || lacksRoom(status));
  }

  /** Returns the work so far. Emptying a node takes about as long as filtering sixty. */
  long steps() {
    return filtered + 60L * emptied.size();
  }
}
