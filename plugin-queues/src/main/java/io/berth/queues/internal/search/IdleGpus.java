package io.berth.queues.internal.search;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.queues.internal.accounting.NodeGpus;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds to the price of a gang the GPUs that it would free in vain: those beyond the job's need, if the gang cannot start again. Lost work
 * alone would make a large gang the cheapest victim after its start and after each checkpoint, although its eviction idles all its nodes.
 *
 * <p>No search knows how long those GPUs stay idle. They count for five minutes for each further node of the gang, since a larger gang waits
 * longer for room. For them, a checkpoint also does not save the last hour. Equal jobs that wait together need more of the GPUs, and share
 * the price of the rest. A victim on one node frees few GPUs and fits any node that comes free, so its price stays.
 *
 * <p>For example, a gang on 64 nodes of eight GPUs saved five minutes ago, and loses 47 GPU-hours. For a job of one GPU, it costs 511 times
 * 6.25 hours more. So a job of one GPU that has run for three days goes instead.
 */
public final class IdleGpus {
  private static final Duration FOR_EACH_FURTHER_NODE = Duration.ofMinutes(5);
  private static final Duration DESPITE_CHECKPOINT = Duration.ofHours(1);

  private final Inventory inventory;
  private final SchedulerQueues queues;
  private final WaitingJob job;
  private final double needed;
  private final double entitled;

  /**
   * Prepares the prices for one job.
   *
   * @param entitled the most GPUs for which the job and equal ones may evict together
   */
  public IdleGpus(Inventory inventory, WaitingJob job, double entitled) {
    this.inventory = inventory;
    this.queues = inventory.queues;
    this.job = job;
    this.needed = queues.demandOf(job.core()).get(QueueResource.GPU).doubleValue();
    this.entitled = entitled;
  }

  /** Returns the units at their prices for the job. */
  public List<PricedUnit> addedTo(List<PricedUnit> units) {
    return addedTo(units, List.of());
  }

  /** As the method above, if the job may also evict these other units. */
  public List<PricedUnit> addedTo(List<PricedUnit> units, List<PricedUnit> others) {
    List<PricedUnit> all = Stream.concat(units.stream(), others.stream()).toList();
    Set<PricedUnit> gangs = all.stream().filter(this::leavesGpusIdle).collect(Collectors.toSet());
    if (gangs.isEmpty()) {
      return units;
    }
    long jobs = equalJobs(gangs.stream().mapToDouble(gang -> gang.size(QueueResource.GPU)).max().orElseThrow());
    double unavoidable = jobs == 1 ? 0 : largestGangNeeded((double) jobs * needed, all, gangs);
    return units.stream()
        .map(unit -> gangs.contains(unit) && unit.size(QueueResource.GPU) > unavoidable ? withIdleGpus(unit, (double) jobs) : unit)
        .toList();
  }

  /** Counts the job and the equal ones that can start with it, but no more than would use so many GPUs. */
  private long equalJobs(double gpus) {
    if (needed == 0) {
      return 1;
    }
    double mayStart = Math.floor(Math.min(entitled, leftForNonPreemptible()) / needed + NodeGpus.TOLERANCE);
    long most = (long) Math.min(mayStart, Math.ceil(gpus / needed));
    return most <= 1 ? 1
        : Math.max(1, queues.pending().similar().of(job.head(), pod -> WaitingJob.waitsForRoom(pod, inventory.handle)).limit(most).count());
  }

  /** No eviction frees quota for a non-preemptible job. */
  private double leftForNonPreemptible() {
    Membership member = queues.job(job.head()).membership();
    double left = Double.POSITIVE_INFINITY;
    for (QueueInfo queue : member.preemptible() ? List.<QueueInfo>of() : queues.boundsOf(member)) {
      BigDecimal quota = queue.bound(Bound.QUOTA, QueueResource.GPU);
      if (quota != null) {
        left = Math.min(left,
            quota.subtract(queues.planned().of(queue.name()).allocatedNonPreemptible().get(QueueResource.GPU)).doubleValue());
      }
    }
    return left;
  }

  /**
   * Returns the GPUs of the largest gang that must go to free so many, if the other units go first, and then the smallest gangs. Sparing it
   * for the first jobs would only add the loss of the small victims to its own.
   */
  private static double largestGangNeeded(double gpus, List<PricedUnit> all, Set<PricedUnit> gangs) {
    ToDoubleFunction<PricedUnit> sizeAsGang = unit -> gangs.contains(unit) ? unit.size(QueueResource.GPU) : 0;
    Set<String> counted = new HashSet<>();
    double freed = 0;
    for (PricedUnit unit : all.stream().sorted(Comparator.comparingDouble(sizeAsGang)).toList()) {
      for (RunningPod pod : unit.pods()) {
        freed += counted.add(pod.info().uid()) ? gpusOf(pod) : 0; // a job and its spare members overlap
      }
      if (freed + NodeGpus.TOLERANCE >= gpus) {
        return sizeAsGang.applyAsDouble(unit);
      }
    }
    return Double.POSITIVE_INFINITY;
  }

  /** A gang that loses no work uses none of its GPUs now. Under KAI's rules, no unit has a loss. */
  private boolean leavesGpusIdle(PricedUnit unit) {
    return unit.nodes().size() > 1 && unit.price().loss().gpuSeconds() > 0 && unit.size(QueueResource.GPU) > needed && !canStartAgain(unit);
  }

  private PricedUnit withIdleGpus(PricedUnit gang, double jobs) {
    double idle = Math.max(0, gang.size(QueueResource.GPU) - jobs * needed);
    return gang.withIdleGpus(idle / jobs, FOR_EACH_FURTHER_NODE.multipliedBy(gang.nodes().size() - 1L), DESPITE_CHECKPOINT);
  }

  /** An estimate by GPUs alone. A gang with a topology may be unable to use free nodes beside its old ones, so it must fit them whole. */
  private boolean canStartAgain(PricedUnit gang) {
    if (queues.boundsOf(queues.job(job.head()).membership()).stream()
        .anyMatch(queue -> gang.chargeByLevel().containsKey(queue.name()) && exceedsLimitOf(queue))) {
      return false;
    }
    RunningPod largest = Collections.max(gang.pods(), Comparator.comparingDouble(IdleGpus::gpusOf));
    PodInfo member = largest.info();
    PodGroupState group = inventory.handle.podGroups().of(member);
    double displaced = group != null && group.root().hasTopology() ? gang.pods().size()
        : Math.max(1, Math.ceil(needed / gpusOf(largest) - NodeGpus.TOLERANCE));
    int spare = gang.unit().endsJob() ? gang.unit().group().surplus() : 0;
    return displaced - spare <= (double) inventory.freePlaces().countFor(member, gpusOf(largest));
  }

  private boolean exceedsLimitOf(QueueInfo queue) {
    BigDecimal limit = queue.bound(Bound.LIMIT, QueueResource.GPU);
    return limit != null
        && queues.planned().of(queue.name()).allocated().get(QueueResource.GPU).doubleValue() + needed > limit.doubleValue();
  }

  private static double gpusOf(RunningPod pod) {
    return pod.charge().get(QueueResource.GPU).doubleValue();
  }
}
