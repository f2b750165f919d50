package io.berth.resize.plugins.internal.search;

import static java.util.Objects.requireNonNull;

import io.berth.framework.disruption.Reservation;
import io.berth.framework.internal.NodeConfinement;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.framework.selector.TolerationSet;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.Breach;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The arithmetic of one job: what its members need, what each node has free, and by how much the job exceeds the limits of its queues.
 *
 * <p>Amounts are arrays with one column for each resource that a member requests. The last column has the GPUs as queues count them, so it
 * includes those of claims. What cannot be counted is taken to be plentiful, and is left to the trials.
 */
final class JobNeeds {
  private final Inventory inventory;
  private final WaitingJob job;
  private final List<ResourceName> resources;
  private final boolean countsGpus;
  private final boolean mayNeedOtherPods;
  private final QueueResource scarce;
  private final List<Excess> excesses = new ArrayList<>();
  /** By node, the room of leaving pods less that of the winners which are on their way. */
  private final Map<String, double[]> changes = new HashMap<>();

  /** Members that need the same of a node. */
  @SuppressWarnings("ArrayRecordComponent") // the array never changes, and kinds are not compared
  record Kind(List<PodInfo> members, double[] need, Predicate<NodeInfo> mayUse) {
    Kind onlyOn(Predicate<String> nodes) {
      return new Kind(members, need, node -> nodes.test(node.name()) && mayUse.test(node));
    }
  }

  /** The amount that victims must release below a queue, so that the job fits its limit. */
  record Excess(String queue, QueueResource resource, BigDecimal amount) {
    boolean isCoveredBy(VictimSet victims) {
      return victims.takenFrom(queue).get(resource).compareTo(amount) >= 0;
    }

    boolean isEasedBy(PricedUnit unit) {
      return unit.chargeByLevel().getOrDefault(queue, QueueAmounts.ZERO).get(resource).signum() > 0;
    }
  }

  private record KindKey(Resources requests, QueueAmounts charge, RequiredNodeAffinity affinity, TolerationSet tolerations,
      List<String> claimTemplates, String node) {}

  JobNeeds(Inventory inventory, WaitingJob job, Trials trials) {
    this.inventory = inventory;
    this.job = job;
    List<PodInfo> arriving = job.isResize() ? List.of() : job.pods();
    resources = arriving.stream().flatMap(pod -> pod.resources().incoming().names().stream()).distinct().toList();
    boolean hasGpus = arriving.stream().anyMatch(pod -> gpus(inventory.chargeOf(pod)) > 0);
    countsGpus = hasGpus && takeWholeGpusOfTheirOwn(arriving);
    mayNeedOtherPods =
        arriving.stream().anyMatch(pod -> !pod.requiredAffinityTerms().isEmpty() || !pod.topologySpreadConstraints().isEmpty());
    scarce = hasGpus ? QueueResource.GPU : QueueResource.CPU;
    if (!job.isResize()) {
      countChanges(trials);
      countExcesses(trials.leaving());
    }
  }

  /** Returns false for fractions, for GPUs that members share, and for a claim that has its devices already. */
  private boolean takeWholeGpusOfTheirOwn(List<PodInfo> members) {
    List<Double> each = members.stream().map(member -> gpus(inventory.chargeOf(member))).toList();
    return each.stream().allMatch(count -> count % 1 == 0)
        && each.stream().mapToDouble(count -> count).sum() == gpus(inventory.queues.demandOf(members))
        && members.stream().noneMatch(member -> namedClaims(member).anyMatch(name -> inventory.queues.isAllocated(member, name)));
  }

  static Stream<String> namedClaims(PodInfo pod) {
    return claims(pod).flatMap(claim -> Stream.ofNullable(claim.getResourceClaimName()));
  }

  private static Stream<PodResourceClaim> claims(PodInfo pod) {
    return Stream.ofNullable(pod.pod().getSpec().getResourceClaims()).flatMap(List::stream);
  }

  private static double gpus(QueueAmounts amounts) {
    return amounts.get(QueueResource.GPU).doubleValue();
  }

  private void countChanges(Trials trials) {
    trials.leaving().forEach(pod -> inventory.roomOfLeaving(pod).ifPresent(room -> countChange(room, 1)));
    Set<String> members = job.pods().stream().map(PodInfo::uid).collect(Collectors.toSet());
    for (Reservation reservation : inventory.handle.room().reservations()) {
      for (Inventory.PodRoom winner : inventory.roomOfWinners(reservation)) {
        if (!members.contains(winner.pod().uid()) && trials.leavesRoomOf(winner.pod())) {
          countChange(winner, -1);
        }
      }
    }
  }

  private void countChange(Inventory.PodRoom room, int sign) {
    double[] change = changes.computeIfAbsent(room.pod().nodeName(), unused -> new double[resources.size() + 1]);
    add(change, amounts(room.pod().resources().onNode(), room.charge()), sign);
  }

  private void countExcesses(List<PodInfo> leaving) {
    SchedulerQueues queues = inventory.queues;
    List<PodInfo> uncharged =
        job.core().stream().filter(pod -> Stream.ofNullable(queues.counted(pod)).anyMatch(it -> !queues.planned().isReserved(it))).toList();
    for (QueueInfo queue : uncharged.stream().flatMap(pod -> queues.boundsOf(queues.job(pod).membership()).stream()).distinct().toList()) {
      Predicate<PodInfo> isBelow = pod -> inventory.pathOf(pod).contains(queue.name());
      QueuePod first = requireNonNull(queues.counted(uncharged.get(0)));
      QueueAmounts demand = job.isSingle() ? queues.planned().demandBesideWinners(first, "")
          : queues.demandOf(uncharged.stream().filter(isBelow).toList());
      QueueAmounts released = leaving.stream().filter(isBelow).flatMap(pod -> inventory.roomOfLeaving(pod).stream())
          .map(Inventory.PodRoom::charge).reduce(QueueAmounts.ZERO, QueueAmounts::plus);
      QueueUsage used = queues.accounting().tree().usage(queue.name()).plus(queues.planned().reservedBefore(first, queue.name()))
          .plus(queues.jobRoom().keptFrom(first, queue.name())).minus(QueueUsage.placed(released, true));
      for (Breach breach : Breach.ofPlacement(queue, used, demand, true)) {
        excesses.add(new Excess(queue.name(), breach.resource(), breach.used().add(breach.added()).subtract(breach.max())));
      }
    }
  }

  /** Returns whether a member may fit beside some pods, and not without them. */
  boolean mayNeedOtherPods() {
    return mayNeedOtherPods;
  }

  List<Excess> excesses() {
    return excesses;
  }

  /** Returns the resource by which the sizes of units are compared. */
  QueueResource scarce() {
    return scarce;
  }

  /** Returns the amount of that resource in an array, or 0 if it is not counted. */
  double scarceIn(double[] amounts) {
    int column = scarce == QueueResource.GPU ? resources.size() : resources.indexOf(ResourceName.CPU);
    return column < 0 ? 0 : amounts[column];
  }

  /** Sorts members into kinds, the largest first. A member that names a node may use only that node. */
  List<Kind> kindsOf(List<PodInfo> members) {
    Map<KindKey, List<PodInfo>> byKey = new LinkedHashMap<>();
    for (PodInfo member : members) {
      List<String> templates = claims(member).flatMap(claim -> Stream.ofNullable(claim.getResourceClaimTemplateName())).toList();
      var key = new KindKey(member.resources().incoming(), inventory.chargeOf(member), member.requiredNodeAffinity(), member.tolerations(),
          templates, member.nodeName());
      byKey.computeIfAbsent(key, unused -> new ArrayList<>()).add(job.isResize() ? member : member.withNodeName(""));
    }
    List<Kind> kinds = new ArrayList<>();
    byKey.forEach((key, equal) -> {
      double[] need = amounts(key.requests, key.charge);
      kinds.add(new Kind(equal, need, key.node.isEmpty() ? poolOf(equal.get(0)) : node -> node.name().equals(key.node)));
    });
    kinds.sort(Comparator.comparingDouble(kind -> -scarceIn(kind.need)));
    return kinds;
  }

  private Predicate<NodeInfo> poolOf(PodInfo member) {
    NodeConfinement.Rule pool = inventory.queues.nodePoolOf(member);
    return node -> pool == null || pool.allows(node.labels());
  }

  /** Returns a new array with the node's free room. A resource that the node does not list may be provided by devices. */
  double[] freeOn(NodeInfo node) {
    double[] free = new double[resources.size() + 1];
    for (int i = 0; i < resources.size(); i++) {
      long allocatable = node.allocatable().get(resources.get(i));
      free[i] = allocatable == 0 ? Double.POSITIVE_INFINITY : (double) (allocatable - node.requested().get(resources.get(i)));
    }
    free[resources.size()] = countsGpus ? inventory.freeGpusOn(node) : 0;
    double[] change = changes.get(node.name());
    if (change != null) {
      add(free, change, 1);
    }
    return free;
  }

  /** Returns whether pods are leaving the node or arriving there. */
  boolean isChanging(String node) {
    return changes.containsKey(node);
  }

  double[] freedBy(RunningPod victim) {
    return amounts(victim.info().resources().onNode(), victim.charge());
  }

  private double[] amounts(Resources requests, QueueAmounts charge) {
    double[] amounts = new double[resources.size() + 1];
    for (int i = 0; i < resources.size(); i++) {
      amounts[i] = (double) requests.get(resources.get(i));
    }
    amounts[resources.size()] = countsGpus ? gpus(charge) : 0;
    return amounts;
  }

  static void add(double[] sum, double[] amounts, int times) {
    for (int i = 0; i < sum.length; i++) {
      sum[i] += times * amounts[i];
    }
  }
}
