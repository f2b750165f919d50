package io.berth.queues.internal.accounting;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.gpus.GpuUse;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.services.internal.waiting.Refusal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pending pods of a queue that need room together: the missing core of a gang or of one of its subgroups, or one pod. It is replaced
 * when any of its facts changes, so its last refusal holds only for this very job.
 */
public final class PendingJob {
  private final List<PodInfo> core;
  private final List<PodInfo> members;
  private final @Nullable PodGroupState gang;
  private final Membership membership;
  private final int priority;
  private final boolean neverPreempts;
  private final QueueAmounts demand;
  private final boolean sharesClaims;
  private final boolean dependsOnNodes;
  private final Map<String, Double> gpusByUid = new HashMap<>();
  private double leastGpus = Double.POSITIVE_INFINITY;
  private int membersWithGpus;
  private @Nullable Shape shape;
  private @Nullable Refusal lastRefusal;

  /**
   * A value that is equal for jobs whose searches for victims have the same result, if held room treats them alike.
   *
   * @param spec the gang, or else the {@link PodShape}
   */
  public record Shape(String queue, boolean preemptible, int priority, boolean neverPreempts, QueueAmounts demand, Object spec) {}

  PendingJob(List<PodInfo> core, List<PodInfo> members, @Nullable PodGroupState gang, SchedulerQueues queues) {
    this.core = core;
    this.members = members;
    this.gang = gang;
    membership = queues.job(core.get(0)).membership();
    priority = members.stream().mapToInt(queues::priority).max().orElseThrow();
    neverPreempts = core.stream().anyMatch(queues::neverPreempts);
    demand = queues.demandOf(core);
    sharesClaims = members.stream().anyMatch(pod -> NodeNeeds.namedClaims(pod).findAny().isPresent());
    dependsOnNodes =
        core.stream().flatMap(pod -> Stream.ofNullable(queues.counted(pod))).anyMatch(queues.accounting()::demandDependsOnNode);
    Set<String> ownClaims = queues.gpus().ownClaimsOf(core);
    for (PodInfo member : core) {
      double gpus = queues.gpus().usesOf(member).stream().filter(use -> ownClaims.contains(use.holder())).mapToDouble(GpuUse::amount).sum();
      gpusByUid.put(member.uid(), gpus);
      if (gpus > 0) {
        leastGpus = Math.min(leastGpus, gpus);
        membersWithGpus++;
      }
    }
  }

  /** Returns the pods that the job's queues must admit together. */
  public List<PodInfo> core() {
    return core;
  }

  /** Returns the core, and the spare members of a gang that lacks its minimum. */
  public List<PodInfo> members() {
    return members;
  }

  public boolean isInCore(PodInfo pod) {
    return gpusByUid.containsKey(pod.uid());
  }

  /** Returns the group whose search must place the job, or {@code null} for a pod that is placed alone. */
  public @Nullable PodGroupState gang() {
    return gang;
  }

  /** Returns false for the member of a gang that has too few pods. Each such member is a job by itself. */
  public boolean isComplete() {
    return gang == null || core.size() > 1 || !gang.neededWith(core.get(0)).isEmpty();
  }

  /** Returns the queue and the preemptibility of the first member. */
  public Membership membership() {
    return membership;
  }

  /** Returns the highest priority of a member. */
  public int priority() {
    return priority;
  }

  /** Returns what the core adds to its queues. */
  public QueueAmounts demand() {
    return demand;
  }

  public Shape shape() {
    if (shape == null) {
      shape = new Shape(membership.queue(), membership.preemptible(), priority, neverPreempts, demand,
          gang != null ? gang : PodShape.of(core.get(0).pod()));
    }
    return shape;
  }

  /** Returns the refusal of the job's last attempt to reclaim, or {@code null} if the job must ask again. */
  public @Nullable Refusal lastRefusal() {
    return lastRefusal;
  }

  public void setLastRefusal(@Nullable Refusal refusal) {
    lastRefusal = refusal;
  }

  /** Returns whether a member names a claim, which other pods may use too. Its demand and its nodes then depend on those pods. */
  public boolean sharesClaims() {
    return sharesClaims;
  }

  /** Returns whether the gang could also start with other members than its core. */
  public boolean hasSpares() {
    return members.size() > core.size();
  }

  /** Returns whether the job may take more than its {@link #demand}, on some nodes or with other members. */
  boolean mayTakeMore() {
    return hasSpares() || dependsOnNodes;
  }

  /** Returns the least GPUs that a member takes from its node. It is 0 for a pod outside the core. */
  public double gpusOf(PodInfo member) {
    Double gpus = gpusByUid.get(member.uid());
    return gpus == null ? 0 : gpus;
  }

  public int membersWithGpus() {
    return membersWithGpus;
  }

  /** Returns the GPUs of the smallest member that has any. */
  public double leastGpus() {
    return leastGpus;
  }

  @Override
  public String toString() {
    return core.stream().map(PodInfo::key).toList() + " in " + membership + " at priority " + priority + " with " + demand + " and "
        + new TreeMap<>(gpusByUid);
  }
}
