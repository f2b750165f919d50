package io.berth.queues.internal.search;

import static java.util.Objects.requireNonNull;

import io.berth.framework.disruption.Reservation;
import io.berth.framework.model.HostPort;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.framework.selector.TolerationSet;
import io.berth.objects.internal.gpus.GpuUse;
import io.berth.queues.internal.accounting.NodeGpus;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.Breach;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.ports.PoolRule;
import io.berth.services.internal.room.TrialView;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The arithmetic of one job: what its members need, what each node has free, and by how much the job exceeds the limits of its queues.
 *
 * <p>Needs are lower bounds, and free room is an upper bound. What cannot be counted is taken to be plentiful, and is left to the trials. A
 * queue's charge is no measure of room: it counts the largest alternative of a claim, and a shared claim once in each queue.
 */
final class JobNeeds {
  private final Inventory inventory;
  private final WaitingJob job;
  private final List<ResourceName> resources;
  /** The host ports of the members. Each node has each of them once, so two members with the same port never share a node. */
  private final List<HostPort> ports;

  private final int gpuColumn;
  private final boolean countsGpus;

  /** The claims that each serve one member alone, and have no devices yet. Only they count as its need. */
  private final Set<String> ownClaims;
  private final boolean mayNeedOtherPods;
  private final QueueResource scarce;
  private final List<Excess> excesses = new ArrayList<>();
  private final Map<String, BigDecimal> gpusLeftByQueue = new HashMap<>();
  /** By node, the pods that are leaving, and the winners that are on their way. */
  private final Map<String, List<Inventory.PodRoom>> leaving = new HashMap<>();
  private final Map<String, List<Inventory.PodRoom>> winners = new HashMap<>();
  private final Map<String, NodeRoom> rooms = new HashMap<>();
  /** The deferred parts of resizes that those rooms leave out, by UID. Such a pod frees only the rest. */
  private final Map<String, Resources> ungranted = new HashMap<>();

  /**
   * Members that need the same of a node.
   *
   * @param spread the limit that their spread constraints put on the places in each domain, or {@code null}
   */
  record Kind(List<PodInfo> members, NodeRoom.Need need, Predicate<NodeInfo> mayUse, @Nullable SpreadLimit spread) {
    Kind onlyOn(Predicate<String> nodes) {
      return new Kind(members, need, node -> nodes.test(node.name()) && mayUse.test(node), spread);
    }

    Kind part(int from, int to) {
      return new Kind(members.subList(from, to), need, mayUse, spread);
    }

    Kind limitedBy(@Nullable SpreadLimit limit) {
      return new Kind(members, need, mayUse, limit);
    }
  }

  /** The amount that victims must release below a queue, so that the job fits its limit. */
  record Excess(String queue, QueueResource resource, BigDecimal amount) {
    boolean isCoveredBy(VictimSet victims) {
      return victims.releasedIn(queue).get(resource).compareTo(amount) >= 0;
    }

    boolean isEasedBy(PricedUnit unit) {
      return unit.chargeByLevel().getOrDefault(queue, QueueAmounts.ZERO).get(resource).signum() > 0;
    }
  }

  private record KindKey(Resources requests, QueueAmounts charge, List<Double> gpus, List<HostPort> ports,
      RequiredNodeAffinity affinity,
      TolerationSet tolerations, List<String> claimTemplates, String node) {}

  JobNeeds(Inventory inventory, WaitingJob job, List<PricedUnit> units, Trials trials) {
    this.inventory = inventory;
    this.job = job;
    List<PodInfo> arriving = job.isResize() ? List.of() : job.pods();
    resources = arriving.stream().flatMap(pod -> pod.resources().incoming().names().stream()).distinct().toList();
    ports = !inventory.services.rejectionKinds.isChecked(RejectionKind.PORTS, job.head()) ? List.of()
        : arriving.stream().flatMap(pod -> pod.hostPorts().stream()).distinct().toList();
    gpuColumn = resources.size() + ports.size();
    boolean hasGpus = arriving.stream().anyMatch(pod -> inventory.chargeOf(pod).get(QueueResource.GPU).signum() > 0);
    ownClaims = inventory.queues.gpus().ownClaimsOf(arriving);
    countsGpus = arriving.stream().flatMap(pod -> ownGpusOf(pod).stream()).anyMatch(use -> use.amount() > 0);
    mayNeedOtherPods =
        arriving.stream().anyMatch(pod -> !pod.requiredAffinityTerms().isEmpty() || !pod.topologySpreadConstraints().isEmpty());
    scarce = hasGpus ? QueueResource.GPU : QueueResource.CPU;
    if (!job.isResize()) {
      findChanges(trials);
      countExcesses(trials.leaving(), units, trials.view());
    }
  }

  private List<GpuUse> ownGpusOf(PodInfo member) {
    return inventory.queues.gpus().usesOf(member.withNodeName("")).stream().filter(use -> ownClaims.contains(use.holder())).toList();
  }

  private void findChanges(Trials trials) {
    trials.leaving().forEach(pod -> inventory.roomOfLeaving(pod).ifPresent(room -> file(room, leaving)));
    Set<String> members = job.pods().stream().map(PodInfo::uid).collect(Collectors.toSet());
    for (Reservation reservation : inventory.handle.room().reservations()) {
      for (Inventory.PodRoom winner : inventory.roomOfWinners(reservation)) {
        if (!members.contains(winner.pod().uid()) && trials.leavesRoomOf(winner.pod())) {
          file(winner, winners);
        }
      }
    }
  }

  private static void file(Inventory.PodRoom room, Map<String, List<Inventory.PodRoom>> byNode) {
    byNode.computeIfAbsent(room.pod().nodeName(), _ -> new ArrayList<>(1)).add(room);
  }

  private void countExcesses(List<PodInfo> gone, List<PricedUnit> units, TrialView view) {
    SchedulerQueues queues = inventory.queues;
    List<PodInfo> uncharged =
        job.core().stream().filter(pod -> Stream.ofNullable(queues.counted(pod)).anyMatch(it -> !queues.planned().isReserved(it))).toList();
    for (QueueInfo queue : uncharged.stream().flatMap(pod -> queues.boundsOf(queues.job(pod).membership()).stream()).distinct().toList()) {
      Predicate<PodInfo> isBelow = pod -> inventory.pathOf(pod).contains(queue.name());
      QueuePod first = requireNonNull(queues.counted(uncharged.get(0)));
      QueueAmounts demand = job.isSingle() ? queues.planned().demandBesideWinners(first, "")
          : queues.demandOf(uncharged.stream().filter(isBelow).toList());
      QueueAmounts released =
          gone.stream().filter(isBelow).filter(this::isCharged).map(inventory::chargeOf).reduce(QueueAmounts.ZERO, QueueAmounts::plus);
      QueueUsage used = queues.accounting().tree().usage(queue.name()).plus(queues.planned().reservedBefore(first, queue.name(), view))
          .plus(surelyKept(uncharged, queue.name(), units)).minus(QueueUsage.placed(released, true));
      BigDecimal gpuLimit = queue.bound(Bound.LIMIT, QueueResource.GPU);
      if (gpuLimit != null) {
        gpusLeftByQueue.put(queue.name(), gpuLimit.subtract(used.allocated().plus(demand).get(QueueResource.GPU)));
      }
      for (Breach breach : Breach.ofPlacement(queue, used, demand, true)) {
        excesses.add(new Excess(queue.name(), breach.resource(), breach.used().add(breach.added()).subtract(breach.max())));
      }
    }
  }

  /**
   * Returns the room that holds keep from the job in a queue, whichever units leave. The hold of a borrower opens to a job whose victims
   * bring it within its quota. If the table counted that room, it would call such a job hopeless.
   */
  private QueueUsage surelyKept(List<PodInfo> uncharged, String queue, List<PricedUnit> units) {
    SchedulerQueues queues = inventory.queues;
    PodInfo first = uncharged.get(0);
    QueueUsage kept = queues.jobRoom().keptFrom(requireNonNull(queues.counted(first)), queue);
    if (kept.equals(QueueUsage.ZERO) || queue.equals(inventory.pathOf(first).get(0))) { // within one queue, no job is an owner
      return kept;
    }
    QuotaStanding atBest = queues.standings().afterEvictions(first, queues.demandOf(uncharged), level -> units.stream()
        .map(unit -> unit.chargeByLevel().getOrDefault(level, QueueAmounts.ZERO)).reduce(QueueAmounts.ZERO, QueueAmounts::plus));
    if (!atBest.ownsAnyLevel()) {
      return kept;
    }
    return queues.jobRoom().against(first, queue).filter(hold -> atBest.isOwnerAgainst(queues.standings().of(hold)))
        .map(hold -> queues.jobRoom().keptBy(hold, queue)).reduce(kept, QueueUsage::minus);
  }

  /** A pod on a deleted node frees no room on a node, but it does under a limit. */
  private boolean isCharged(PodInfo pod) {
    QueuePod counted = inventory.queues.counted(pod);
    return counted != null && counted.placed();
  }

  /** Returns whether a member may fit beside some pods, and not without them. */
  boolean mayNeedOtherPods() {
    return mayNeedOtherPods;
  }

  List<Excess> excesses() {
    return excesses;
  }

  /** Returns the GPUs that each limit leaves once the job has its least demand. The amount is negative if there is an excess. */
  Map<String, BigDecimal> gpusLeftByQueue() {
    return gpusLeftByQueue;
  }

  /** Returns the resource by which the sizes of units are compared. */
  QueueResource scarce() {
    return scarce;
  }

  /** Returns the amount of that resource in an array, or 0 if it is not counted. */
  double scarceIn(double[] amounts) {
    int column = scarce == QueueResource.GPU ? gpuColumn : resources.indexOf(ResourceName.CPU);
    return column < 0 ? 0 : amounts[column];
  }

  /** Sorts members into kinds, the largest first. A member that names a node may use only that node. */
  List<Kind> kindsOf(List<PodInfo> members) {
    Map<KindKey, List<PodInfo>> byKey = new LinkedHashMap<>();
    for (PodInfo member : members) {
      List<String> templates =
          NodeNeeds.claimsOf(member).flatMap(claim -> Stream.ofNullable(claim.getResourceClaimTemplateName())).toList();
      List<Double> gpus = ownGpusOf(member).stream().flatMap(use -> Stream.of(use.amount(), use.eachDevice())).toList();
      var key = new KindKey(member.resources().incoming(), inventory.chargeOf(member), gpus, member.hostPorts(),
          member.requiredNodeAffinity(),
          member.tolerations(), templates, member.nodeName());
      byKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(job.isResize() ? member : member.withNodeName(""));
    }
    List<Kind> kinds = new ArrayList<>();
    byKey.forEach((key, equal) -> {
      PodInfo first = equal.get(0);
      kinds.add(new Kind(equal, needOf(first), key.node.isEmpty() ? poolOf(first) : node -> node.name().equals(key.node), null));
    });
    kinds.sort(Comparator.comparingDouble(kind -> -scarceIn(kind.need.amounts())));
    return kinds;
  }

  /** Of several requests for devices, the one with the largest devices is counted GPU by GPU. */
  private NodeRoom.Need needOf(PodInfo member) {
    List<GpuUse> gpus = ownGpusOf(member);
    double[] amounts = amounts(member.resources().incoming());
    for (int i = 0; i < ports.size(); i++) {
      amounts[resources.size() + i] = member.hostPorts().contains(ports.get(i)) ? 1 : 0;
    }
    amounts[gpuColumn] = gpus.stream().mapToDouble(GpuUse::amount).sum();
    return gpus.stream().max(Comparator.comparingDouble(GpuUse::eachDevice))
        .map(largest -> new NodeRoom.Need(amounts, largest.eachDevice(), largest.devices())).orElse(new NodeRoom.Need(amounts, 0, 0));
  }

  private Predicate<NodeInfo> poolOf(PodInfo member) {
    PoolRule pool = inventory.queues.nodePoolOf(member);
    return node -> pool == null || pool.allows(node.labels());
  }

  /**
   * Returns the resources that a node could lack for the members, whatever else leaves it. It has enough of the others for as many members
   * as would fit it if it were empty.
   */
  List<ResourceName> mayBeLackingOn(NodeInfo node, List<Kind> kinds) {
    double[] needed = new double[gpuColumn + 1];
    for (Kind kind : kinds) {
      double[] each = kind.need.amounts();
      double places = kind.members.size();
      for (int i = 0; i < resources.size(); i++) {
        long allocatable = node.allocatable().get(resources.get(i));
        places = allocatable > 0 && each[i] > 0 ? Math.min(places, Math.floor((double) allocatable / each[i])) : places;
      }
      if (each[gpuColumn] > 0) {
        places = Math.min(places, Math.ceil(inventory.queues.nodes().of(node).gpus() / each[gpuColumn]));
      }
      for (int i = 0; i < resources.size(); i++) {
        needed[i] += places * each[i];
      }
    }
    double[] free = roomOn(node).amounts();
    List<ResourceName> lacking = new ArrayList<>(1);
    for (int i = 0; i < resources.size(); i++) {
      if (free[i] < needed[i]) {
        lacking.add(resources.get(i));
      }
    }
    return Collections.unmodifiableList(lacking);
  }

  /** Returns the node's free room, which must not be changed. */
  NodeRoom roomOn(NodeInfo node) {
    return rooms.computeIfAbsent(node.name(), _ -> countRoomOn(node));
  }

  /** A resource that the node does not list may be provided by devices. */
  private NodeRoom countRoomOn(NodeInfo node) {
    Map<String, Resources> deferred = inventory.queues.vacancies().grown().ungrantedOn(node, job.pods());
    ungranted.putAll(deferred);
    Resources requested = deferred.values().stream().reduce(node.requested(), Resources::minus);
    double[] free = new double[gpuColumn + 1];
    for (int i = 0; i < resources.size(); i++) {
      long allocatable = node.allocatable().get(resources.get(i));
      free[i] = allocatable == 0 ? Double.POSITIVE_INFINITY : (double) (allocatable - requested.get(resources.get(i)));
    }
    Arrays.fill(free, resources.size(), gpuColumn, 1);
    NodeGpus.Row row = countsGpus ? inventory.queues.nodes().of(node) : null;
    List<GpuUse> used = row == null ? List.of() : row.used();
    double gpus = row == null ? 0 : row.gpus();
    free[gpuColumn] = gpus;
    var room = new NodeRoom(free, gpus);
    room.free(exceptOwnClaims(used), -1);
    free[gpuColumn] = Math.max(0, free[gpuColumn]); // a device may have failed under its pod
    leaving.getOrDefault(node.name(), List.of()).forEach(pod -> free(room, pod.pod(), pod.gpus(), 1));
    if (countsGpus && winners.containsKey(node.name())) { // the devices that are held for winners count instead of their victims'
      room.free(inventory.queues.gpus().usesOf(node.pods().stream().filter(this::isUncountedVictim).toList()), 1);
    }
    takeRoomOfWinners(room, winners.getOrDefault(node.name(), List.of()), used);
    return room;
  }

  private boolean isUncountedVictim(PodInfo pod) {
    return inventory.handle.room().isVictim(pod)
        && leaving.getOrDefault(pod.nodeName(), List.of()).stream().noneMatch(counted -> counted.pod().uid().equals(pod.uid()));
  }

  /** A claim that a winner shares with a running pod, or with another winner, is taken already. */
  private void takeRoomOfWinners(NodeRoom room, List<Inventory.PodRoom> arriving, List<GpuUse> used) {
    Set<String> taken = arriving.isEmpty() ? Set.of() : used.stream().map(GpuUse::holder).collect(Collectors.toCollection(HashSet::new));
    for (Inventory.PodRoom winner : arriving) {
      free(room, winner.pod(), winner.gpus().stream().filter(use -> !taken.contains(use.holder())).toList(), -1);
      winner.gpus().forEach(use -> taken.add(use.holder()));
    }
  }

  /** Frees the room of a pod, or with a negative sign takes it. */
  void free(NodeRoom room, PodInfo pod, List<GpuUse> gpus, int sign) {
    Resources deferred = ungranted.get(pod.uid());
    room.free(amounts(deferred == null ? pod.resources().onNode() : pod.resources().onNode().minus(deferred)), sign);
    if (countsGpus) {
      room.free(exceptOwnClaims(gpus), sign);
    }
  }

  /** Another pod may have a member's claim before that is allocated. It then counts as the member's need, and not twice. */
  private List<GpuUse> exceptOwnClaims(List<GpuUse> uses) {
    for (GpuUse use : uses) {
      if (ownClaims.contains(use.holder())) {
        return uses.stream().filter(other -> !ownClaims.contains(other.holder())).toList();
      }
    }
    return uses;
  }

  /** Returns whether pods are leaving the node or arriving there. */
  boolean isChanging(String node) {
    return leaving.containsKey(node) || winners.containsKey(node);
  }

  private double[] amounts(Resources requests) {
    double[] amounts = new double[gpuColumn + 1];
    for (int i = 0; i < resources.size(); i++) {
      amounts[i] = (double) requests.get(resources.get(i));
    }
    return amounts;
  }
}
