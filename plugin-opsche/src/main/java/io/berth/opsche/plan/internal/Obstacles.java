package io.berth.opsche.plan.internal;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Constraints;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.room.ComingRoom;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The reasons why a valid plan does not achieve more, for any solver. Runs trials, so it is called on the scheduler's thread. */
public final class Obstacles {
  private final Handle handle;
  private final SchedulerServices services;
  private final ComingRoom coming;
  private final PlanSnapshot snapshot;
  private final Goal goal;
  private final Plan plan;
  private final Set<String> planned;
  private final List<SnapshotPod> victims;
  private final Set<SnapshotNode> emptied;
  private final Constraints constraints;
  private final MovedDevices devices;
  private final Map<SnapshotNode, Resources> used = new HashMap<>();

  /** Creates the explanation of a plan, which may be empty, for a snapshot that is still current. */
  public Obstacles(Handle handle, PlanSnapshot snapshot, Goal goal, Plan plan) {
    this.handle = handle;
    services = SchedulerServices.of(handle);
    this.coming = ComingRoom.of(handle);
    this.snapshot = snapshot;
    this.goal = goal;
    this.plan = plan;
    constraints = new Constraints(snapshot);
    devices = new MovedDevices(handle, services.held, snapshot.nodes().stream().flatMap(node -> node.pods().stream()), goal.emptiesNodes());
    planned = plan.steps().stream().map(step -> step.pod().uid()).collect(Collectors.toSet());
    victims = plan.victims().stream().map(Step::pod).toList();
    emptied = Set.copyOf(goal.emptied(snapshot, plan));
  }

  private String whyNotPlaced(SnapshotPod pod) {
    return services.deviceRules.get().isSizedByNode(pod.info())
        ? "it fits, but plans leave it to the scheduler, because its claims take CPUs or memory of its node"
        : "it fits, but this plan does not place it";
  }

  /** Returns why each pod that the plan leaves pending has no node, by {@code namespace/name}. */
  public Map<String, String> ofPendingPods() {
    return afterPlan(trial -> {
      Map<String, String> reasons = new LinkedHashMap<>();
      List<String> nodes = destinations("");
      snapshot.pending().stream().filter(pod -> !planned.contains(pod.uid()))
          .forEach(pod -> reasons.put(pod.info().key(), rejections(trial, pod, nodes).orElseGet(() -> whyNotPlaced(pod))));
      snapshot.gangs().forEach(members -> explainGang(trial, members, reasons));
      Stream.concat(snapshot.pending().stream(), snapshot.gangs().stream().flatMap(List::stream)).map(SnapshotPod::info)
          .forEach(pod -> coming.waitOf(pod)
              .ifPresent(wait -> reasons.replace(pod.key(), "it needs no move, and waits for " + wait.inWords())));
      return reasons;
    });
  }

  private void explainGang(Trial trial, List<SnapshotPod> members, Map<String, String> reasons) {
    List<PodInfo> left = members.stream().filter(pod -> !planned.contains(pod.uid())).map(SnapshotPod::info).toList();
    PodGroupState group = handle.podGroups().of(members.get(0).info());
    String reason = "not planned: its gang reaches its minimum without it";
    if (group != null && left.size() == members.size()) {
      Status status = group.search(trial, left, node -> 0).status();
      reason = status.isSuccess() ? "its gang fits, but this plan does not place it" : status.message();
    }
    for (PodInfo pod : left) {
      reasons.put(pod.key(), reason);
    }
  }

  /** Returns what keeps each node in use that the question is about, by node name. */
  public Map<String, List<String>> ofNodes(int maxMoves) {
    return afterPlan(trial -> {
      Map<String, List<String>> reasons = new LinkedHashMap<>();
      snapshot.nodes().stream()
          .filter(node -> (goal.choosesNodes() || goal.nodes().contains(node.name())) && !emptied.contains(node))
          .forEach(
              node -> reasons.put(node.name(), goal.wantsEmpty(node) ? ofNode(trial, node, maxMoves) : List.of("it " + node.keptBy())));
      return reasons;
    });
  }

  private <T> T afterPlan(Function<Trial, T> question) {
    return handle.planning().trial(trial -> {
      new FilterCheck(handle, services, trial, snapshot, plan, goal).run();
      return question.apply(trial);
    });
  }

  private List<String> ofNode(Trial trial, SnapshotNode node, int maxMoves) {
    List<SnapshotPod> staying = node.pods().stream().filter(pod -> pod.occupiesNode() && !planned.contains(pod.uid())).toList();
    List<String> reasons = new ArrayList<>();
    staying.stream().flatMap(Validator::pinned).forEach(reasons::add);
    List<SnapshotPod> allVictims = Stream.concat(victims.stream(), staying.stream()).toList();
    Validator.exceededBudgets(allVictims, snapshot).forEach(reasons::add);
    if (reasons.isEmpty() && allVictims.size() > maxMoves) {
      reasons.add("emptying it would bring the number of moves to " + allVictims.size() + ", and the limit is " + maxMoves);
    }
    if (!reasons.isEmpty()) {
      return Collections.unmodifiableList(reasons);
    }
    if (goal.savingOf(node) == 0) {
      return List.of("removing it saves nothing");
    }
    List<String> others = destinations(node.name());
    List<SnapshotPod> arriving = plan.steps().stream().filter(step -> step.to().equals(node.name())).map(Step::pod).toList();
    if (!arriving.isEmpty()) {
      List<String> lacking = shortages(Stream.concat(staying.stream(), arriving.stream()).toList(), others);
      return Stream.concat(Stream.of("it receives pods in this plan"), lacking.stream()).toList();
    }
    for (SnapshotPod pod : staying) {
      trial.remove(pod.info());
      rejections(trial, pod, others).ifPresent(why -> reasons.add("pod " + pod + " cannot move" + otherSize(pod) + ": " + why));
      trial.place(pod.info(), node.name()); // refused on a cordoned node, which is not a destination either
    }
    if (reasons.isEmpty()) {
      reasons.addAll(shortages(staying, others));
    }
    return reasons.isEmpty() ? List.of(whyNotTogether(trial, node, staying, others)) : Collections.unmodifiableList(reasons);
  }

  /** Returns a sentence for each resource of which the pods need more than is free on all other nodes that they may use. */
  private List<String> shortages(List<SnapshotPod> pods, List<String> others) {
    var allowed = new BitSet();
    pods.forEach(pod -> allowed.or(constraints.allowedNodes(pod)));
    Set<String> open = Set.copyOf(others);
    List<SnapshotNode> hosts = allowed.stream().mapToObj(snapshot.nodes()::get).filter(node -> open.contains(node.name())).toList();
    if (hosts.isEmpty()) {
      return List.of("no other node that stays in use may run its pods");
    }
    Resources needed = pods.stream().map(SnapshotPod::requests).reduce(Resources.EMPTY, Resources::plus);
    List<String> sentences = new ArrayList<>();
    for (ResourceName name : needed.names()) {
      BigInteger free = hosts.stream()
          .map(node -> node.allocatable().getExact(name).subtract(usedAfterPlan(node).getExact(name)).max(BigInteger.ZERO))
          .reduce(BigInteger.ZERO, BigInteger::add);
      if (needed.getExact(name).compareTo(free) > 0) {
        BigInteger percent = free.multiply(BigInteger.valueOf(100)).divide(needed.getExact(name));
        String lacking = name.equals(ResourceName.PODS) ? "pod slots" : name.toString();
        sentences.add("the other nodes lack " + lacking + ": " + percent + " % of what its pods request is free where they may run");
      }
    }
    return Collections.unmodifiableList(sentences);
  }

  private Resources usedAfterPlan(SnapshotNode node) {
    return used.computeIfAbsent(node, absent -> Stream.concat(
        node.pods().stream().filter(pod -> !planned.contains(pod.uid())).map(SnapshotPod::holds),
        plan.steps().stream().filter(step -> step.to().equals(node.name())).map(step -> step.pod().requests()))
        .reduce(Resources.EMPTY, Resources::plus));
  }

  /** Moves the pods one after the other, each to the first node that accepts it, and names the pod that is left over. */
  private String whyNotTogether(Trial trial, SnapshotNode node, List<SnapshotPod> pods, List<String> others) {
    pods.forEach(pod -> trial.remove(pod.info()));
    List<PodInfo> placed = new ArrayList<>();
    String reason = plan.searchEnd() == Plan.SearchEnd.LIMIT
        ? "its pods fit elsewhere, but the search reached its time limit first"
        : "its pods fit elsewhere, but the solver did not move them";
    for (SnapshotPod pod : pods) {
      Optional<String> host = devices.firstHost(pod, others, trial);
      if (host.isEmpty() || !trial.place(pod.replacement(), host.get()).isSuccess()) {
        reason = "each of its pods fits elsewhere, but no room for all together was found; after the others, pod " + pod + " finds "
            + rejections(trial, pod, others).orElse("no node");
        break;
      }
      placed.add(pod.replacement().withNodeName(host.get()));
    }
    placed.forEach(trial::remove);
    pods.forEach(pod -> trial.place(pod.info(), node.name()));
    return reason;
  }

  private static String otherSize(SnapshotPod pod) {
    return pod.requests().equals(pod.holds()) ? "" : " at the size of its template";
  }

  private List<String> destinations(String except) {
    return snapshot.nodes().stream()
        .filter(node -> node.unusable() == null && !goal.nodes().contains(node.name()))
        .filter(node -> except.isEmpty() || !(emptied.contains(node) || node.isAwaited()))
        .map(SnapshotNode::name)
        .filter(name -> !name.equals(except))
        .toList();
  }

  /** Returns the plugins' reasons with the number of nodes for each; empty if the pod fits on one of the nodes. */
  private Optional<String> rejections(Trial trial, SnapshotPod pod, List<String> nodes) {
    if (nodes.isEmpty()) {
      return Optional.of("no usable node remains");
    }
    if (devices.firstHost(pod, nodes, trial).isPresent()) {
      return Optional.empty();
    }
    Map<String, Integer> counts = new TreeMap<>();
    for (Status status : devices.fits(pod, nodes, trial).values()) {
      status.reasons().forEach(reason -> counts.merge(reason, 1, Integer::sum));
    }
    return Optional.of(counts.entrySet().stream()
        .map(count -> count.getValue() + " " + count.getKey())
        .collect(Collectors.joining(", ", "0/" + nodes.size() + " nodes are available: ", "")));
  }
}
