package io.berth.resize.plugins.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.internal.GroupLosses;
import io.berth.framework.disruption.internal.Loss;
import io.berth.framework.disruption.internal.LossEstimates;
import io.berth.framework.internal.LongRunning;
import io.berth.framework.model.PodInfo;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Loss} of victims, for reclaim and preemption alike. With {@code leastLostWork}, a pod loses its charge times the time since its
 * start. A scheduler cannot see checkpoints, so it assumes none. A plain server loses only the time that a start takes. Valid for one
 * decision.
 */
public final class Losses implements LossEstimates.Estimate {
  /** The run time up to which a pod has done little work. */
  private static final Duration LITTLE = Duration.ofMinutes(15);

  private final SchedulerQueues queues;
  private final Handle handle;
  private final RunningJobs running;
  private final Function<PodInfo, @Nullable VictimGroup> groups;
  // By the UID of a pod.
  private final Map<String, Job> jobs = new HashMap<>();
  private final Map<String, Loss> alone = new HashMap<>();

  /** A running job, compared by identity. */
  private final class Job {
    private final VictimGroup group;
    private final Set<String> youngestSpares;
    /** On each node, as many of the youngest members as the job can spare. An older one there is taken only after them. */
    private final Set<String> sparesOfNodes = new HashSet<>();
    private final Loss whole;

    Job(VictimGroup group) {
      this.group = group;
      List<PodInfo> members = group.members();
      youngestSpares = members.stream().skip(members.size() - group.surplus()).map(PodInfo::uid).collect(Collectors.toSet());
      Map<String, Integer> countsByNode = new HashMap<>();
      for (int i = members.size() - 1; i >= 0; i--) {
        if (group.composite() || countsByNode.merge(members.get(i).nodeName(), 1, Integer::sum) <= group.surplus()) {
          sparesOfNodes.add(members.get(i).uid());
        }
      }
      whole = workOf(members, Loss.Effect.ENDS_JOB);
    }

    Loss without(List<PodInfo> victims) {
      List<PodInfo> lost = GroupLosses.of(handle, group, victims);
      if (lost.size() >= group.members().size()) {
        return whole;
      }
      List<String> uids = lost.stream().map(PodInfo::uid).toList();
      if (youngestSpares.containsAll(uids)) {
        return workOf(lost, Loss.Effect.TAKES_YOUNGEST_SPARE);
      }
      return workOf(lost, sparesOfNodes.containsAll(uids) ? Loss.Effect.SHRINKS_JOB : Loss.Effect.ENDS_JOB);
    }
  }

  public Losses(SchedulerQueues queues, Handle handle, Function<PodInfo, @Nullable VictimGroup> groups) {
    this.queues = queues;
    this.handle = handle;
    this.groups = groups;
    running = new RunningJobs(queues, handle);
  }

  /** Returns the loss if the pod is the only victim. */
  public Loss of(PodInfo victim) {
    return alone.computeIfAbsent(victim.uid(), uid -> of(List.of(victim)));
  }

  /** Placeholders, and pods that are leaving anyway, lose nothing. */
  @Override
  public Loss of(List<PodInfo> victims) {
    return byJob(victims).stream().map(members -> jobOf(members.get(0)).without(members)).reduce(Loss.NONE, Loss::plus);
  }

  /** With {@code leastLostWork} an evicted job keeps its place, which a later gang that happens to be retried must not take. */
  @Override
  public boolean keepsOrder() {
    return queues.savesWork();
  }

  /** Splits the victims that lose anything by their jobs. */
  public Collection<List<PodInfo>> byJob(List<PodInfo> victims) {
    return victims.stream().filter(pod -> !pod.terminating() && !handle.room().isVictim(pod) && !queues.isPlaceholder(pod))
        .collect(Collectors.groupingBy(this::jobOf, LinkedHashMap::new, Collectors.toList())).values();
  }

  /** Returns the order of victims in a queue: by priority, then by loss, and then as upstream. */
  public Comparator<PodInfo> cheapestFirst() {
    return Comparator.comparingInt(queues::priority).<Loss>thenComparing(this::of).thenComparing(queues.victimOrder());
  }

  /** Returns whether the pod may be evicted for a loan. */
  public boolean isLittle(PodInfo pod) {
    return queues.isPlaceholder(pod) || LongRunning.isPlainServer(pod)
        || (running.runTime(pod).compareTo(LITTLE) <= 0 && !LongRunning.isSession(pod));
  }

  private Job jobOf(PodInfo pod) {
    if (!jobs.containsKey(pod.uid())) {
      QueuePod counted = queues.counted(pod);
      VictimGroup group = groups.apply(pod);
      if (group == null && counted != null && !queues.accounting().membership(counted).podGroup().isEmpty()) {
        group = running.of(counted).group();
      }
      if (group != null) {
        var job = new Job(group);
        group.members().forEach(member -> jobs.putIfAbsent(member.uid(), job));
      }
    }
    return jobs.computeIfAbsent(pod.uid(), uid -> new Job(new VictimGroup(pod.key(), List.of(pod), 1, 0)));
  }

  private Loss workOf(List<PodInfo> pods, Loss.Effect effect) {
    double gpuSeconds = 0;
    double cpuSeconds = 0;
    for (PodInfo pod : pods) {
      QueuePod counted = queues.savesWork() ? queues.counted(pod) : null;
      if (counted != null) {
        Duration lost = LongRunning.isPlainServer(pod) ? Collections.min(List.of(running.runTime(pod), LITTLE)) : running.runTime(pod);
        QueueAmounts charge = queues.accounting().demand(counted, pod.nodeName());
        double seconds = Math.max(1, lost.toSeconds());
        gpuSeconds += charge.get(QueueResource.GPU).doubleValue() * seconds;
        cpuSeconds += charge.get(QueueResource.CPU).movePointLeft(3).doubleValue() * seconds;
      }
    }
    return new Loss(gpuSeconds, cpuSeconds, effect);
  }
}
