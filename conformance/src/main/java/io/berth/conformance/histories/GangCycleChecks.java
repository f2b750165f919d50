package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.conformance.histories.NaiveGang.Member;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.PendingPod;
import io.berth.scheduler.Scheduler;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that a cycle places a whole core in one domain, that all or none of the core are bound, and that a failure leaves no trace. */
final class GangCycleChecks implements WorldObserver {
  private final GroupsRun run;
  /** The placements of the current event, by gang. */
  private final Map<String, Cycle> current = new TreeMap<>();
  /** The cycles of reserved members, by UID, until their binding is requested. */
  private final Map<String, Cycle> reserved = new HashMap<>();
  /** The gang and leaf of each subgroup that a cycle has given its minimum, under any scheduler. */
  private final Set<List<String>> completedLeaves = new HashSet<>();
  private Map<String, Integer> attempts = Map.of();

  GangCycleChecks(GroupsRun run) {
    this.run = run;
  }

  /** The members of one gang that one task has placed. */
  private static final class Cycle {
    /** The gang before the first of them. */
    final NaiveGang gang;
    final long requestsHit;
    final Map<String, String> nodes = new TreeMap<>();
    final Set<String> unreserved = new HashSet<>();
    boolean binds;
    /** When the gang was first seen without its minimum, while no member was being bound. */
    @Nullable Instant incompleteSince;

    Cycle(NaiveGang gang, long requestsHit) {
      this.gang = gang;
      this.requestsHit = requestsHit;
    }

    boolean counts(Member member) {
      return member.isPlaced() || (nodes.containsKey(member.uid()) && !unreserved.contains(member.uid()));
    }

    boolean placesCore() {
      return nodes.size() > 1 && !gang.hasMinimum(Member::isPlaced);
    }
  }

  @Override
  public void schedulerStarted(World world, Scheduler scheduler) {
    reserved.clear();
    attempts = Map.of();
  }

  @Override
  public void placed(World world, PodInfo pod, String node, KnownCluster known) {
    if (!known.equals(WorldAccess.get().known(world))) {
      return;
    }
    NaiveGang gang = run.knownWithDeleted().of(pod.pod());
    if (gang != null) {
      Cycle cycle = current.computeIfAbsent(gang.name(), name -> new Cycle(gang, world.requestsHit()));
      cycle.nodes.put(pod.uid(), node);
      reserved.put(pod.uid(), cycle);
    } else if (run.known().isBlocked(pod.pod())) {
      world.violated("core", "pod " + pod.key() + " is placed, but its group is missing");
    }
  }

  @Override
  public void binding(World world, ObjectRef<Pod> pod, String node, KnownCluster known) {
    Cycle cycle = known.equals(WorldAccess.get().known(world)) ? reserved.remove(pod.uid()) : null;
    if (cycle == null || cycle.binds || !cycle.placesCore()) {
      return;
    }
    cycle.binds = true;
    run.count("gangs bound");
    // Between the scheduler's last look and the request, a write of the pod's status may have to end.
    boolean wasComplete = cycle.incompleteSince == null || cycle.incompleteSince.equals(world.time().now());
    if (!wasComplete && world.requestsHit() == cycle.requestsHit) {
      world.violated("core", "pod " + pod.key() + " is bound, but " + cycle.gang + " has lost its minimum at " + cycle.incompleteSince);
    }
  }

  @Override
  public void unreserved(World world, PodInfo pod, String node, KnownCluster known) {
    Cycle cycle = known.equals(WorldAccess.get().known(world)) ? reserved.remove(pod.uid()) : null;
    if (cycle == null) {
      return;
    }
    if (cycle.unreserved.isEmpty() && cycle.placesCore() && !cycle.binds) {
      run.count("gangs that lost a member before the first binding");
    }
    cycle.unreserved.add(pod.uid());
    Pod now = known.pod(pod.key());
    boolean waits = now != null && now.getMetadata().getUid().equals(pod.uid()) && PodStates.waits(world, now);
    if (cycle.binds && waits && !cycle.gang.hasMinimum(cycle::counts) && requireNonNull(world.scheduler()).healthy()) {
      world.violated("core", "pod " + pod.key() + " gives up its node, but others of " + cycle.gang + " are being bound");
    }
  }

  @Override
  public void afterEvent(World world) {
    KnownCluster known = WorldAccess.get().known(world);
    if (known != null) {
      current.values().stream().filter(cycle -> cycle.unreserved.isEmpty()).forEach(cycle -> checkPlacement(world, known, cycle));
      reserved.values().stream().distinct().filter(cycle -> !cycle.binds && cycle.placesCore())
          .filter(cycle -> !cycle.unreserved.isEmpty() || known.told() != null).forEach(cycle -> noteMinimum(world, cycle));
      checkFailures(world);
    }
    current.clear();
  }

  private void noteMinimum(World world, Cycle cycle) {
    NaiveGang now = run.knownWithDeleted().of(cycle.gang.members().get(0).pod());
    if (now == null || now.hasMinimum(Member::isPlaced)) {
      cycle.incompleteSince = null;
    } else if (cycle.incompleteSince == null) {
      cycle.incompleteSince = world.time().now();
    }
  }

  private void checkPlacement(World world, KnownCluster known, Cycle cycle) {
    NaiveGang gang = cycle.gang;
    Predicate<Member> stays = member -> cycle.counts(member) && !isVictim(member);
    boolean isScaledDown = gang.looksScaledDown() || gang.hasOnlyShrunk(leaf -> completedLeaves.contains(List.of(gang.name(), leaf)));
    if (!gang.isCompleteFor(cycle.nodes.keySet(), stays) && !(isScaledDown && gang.members().stream().allMatch(stays))) {
      world.violated("core", "a cycle places only " + cycle.nodes + " of " + gang);
    }
    gang.leaves().keySet().stream().filter(leaf -> gang.missing(leaf, stays) == 0)
        .forEach(leaf -> completedLeaves.add(List.of(gang.name(), leaf)));
    run.count(cycle.placesCore() ? "gangs placed" : "cycles that added members to a gang");
    if (cycle.placesCore() && (gang.hasTopology() || gang.leaves().size() > 1)) {
      run.count("gangs placed with a topology or subgroups");
    }
    checkDomain(world, known, cycle, gang.keys(), member -> true);
    gang.leaves().forEach((name, leaf) -> checkDomain(world, known, cycle, leaf.keys(), member -> member.leaf().equals(name)));
  }

  /** A victim that was not bound yet keeps its UID, and may be placed on another node. */
  private boolean isVictim(Member member) {
    return member.isPlaced() && run.held().stream().flatMap(promise -> promise.room.victims().stream())
        .anyMatch(victim -> victim.uid().equals(member.uid()) && victim.nodeName().equals(member.node()));
  }

  private void checkDomain(World world, KnownCluster known, Cycle cycle, List<String> keys, Predicate<Member> part) {
    List<Member> members = cycle.gang.members().stream().filter(part).filter(member -> !isVictim(member)).toList();
    List<Node> nodes = members.stream().map(member -> cycle.nodes.getOrDefault(member.uid(), member.runs() ? member.node() : ""))
        .flatMap(name -> Stream.ofNullable(known.node(name))).toList();
    for (String key : members.stream().anyMatch(member -> cycle.nodes.containsKey(member.uid())) ? keys : List.<String>of()) {
      List<String> values = nodes.stream().map(node -> node.getMetadata().getLabels().getOrDefault(key, "")).distinct().toList();
      if (values.size() > 1 || values.contains("")) {
        world.violated("domain", "a cycle places " + cycle.nodes + " of " + cycle.gang + ", which is then in " + key + " " + values);
      }
    }
  }

  /** The general rules find what a search leaves in the cache, in queues or in devices. They accept any nomination. */
  private void checkFailures(World world) {
    Map<String, Integer> before = attempts;
    List<PendingPod> waiting = PendingPods.after(world);
    attempts = waiting.stream().collect(Collectors.toMap(pod -> pod.pod().uid(), PendingPod::attempts));
    List<PodInfo> tried =
        waiting.stream().filter(pod -> pod.attempts() > before.getOrDefault(pod.pod().uid(), 0)).map(PendingPod::pod).toList();
    if (tried.size() < 2 || !current.isEmpty()) {
      return;
    }
    run.count("group cycles that failed");
    for (PodInfo nominee : world.nominations()) {
      if (tried.stream().anyMatch(pod -> pod.uid().equals(nominee.uid()))
          && run.held().stream().noneMatch(promise -> promise.reservation.placements().stream()
              .anyMatch(placement -> placement.pod().uid().equals(nominee.uid())))) {
        world.violated("trace", "pod " + nominee.key() + " is nominated to node " + nominee.nodeName() + " after its gang has failed");
      }
    }
  }
}
