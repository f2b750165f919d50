package io.berth.resize.plugins;

import static io.berth.resize.plugins.QueueCapacity.NAME;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.VictimEligibility;
import io.berth.framework.cluster.Lister;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.RunningJobs;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.internal.AccountingAccess;
import io.berth.services.internal.gangs.IndexedGroup;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of {@link QueueCapacity} on which pods may be evicted or moved, and which of them leave together. */
final class QueueVictimRules {
  private static final PreemptionEligibility OTHER_QUEUE = new PreemptionEligibility.NotEligible("pods belong to another queue", NAME);
  private static final PreemptionEligibility NO_QUEUE = new PreemptionEligibility.NotEligible("pods have no queue", NAME);
  private static final PreemptionEligibility PROTECTED = new PreemptionEligibility.NotEligible(VictimRules.NON_PREEMPTIBLE, NAME);
  private static final PreemptionEligibility NOT_SAFE = new PreemptionEligibility.NotEligible(VictimRules.NOT_SAFE_TO_DISRUPT, NAME);
  /** The replacement of such a victim would preempt the reclaim's winner, again and again. */
  private static final PreemptionEligibility CRITICAL = new PreemptionEligibility.NotEligible("pods are system-critical", NAME);
  /** The replacement of such a pod would be a part of the core, and would need quota. */
  private static final PreemptionEligibility INCOMPLETE_CORE =
      new PreemptionEligibility.NotEligible("pods belong to a gang whose core is incomplete", NAME);
  private static final PreemptionEligibility NOT_LOWER = new PreemptionEligibility.NotEligible("pods have no lower priority", NAME);
  private static final PreemptionEligibility CHARGED_FOR_CLAIM =
      new PreemptionEligibility.NotEligible("pods share the pod's claim, which it could not afford alone under the GPU limit", NAME);

  private final Handle handle;
  private final SchedulerQueues queues;
  private final QueueAccounting accounting;
  private final Lister<KaiPodGroup> podGroups;

  QueueVictimRules(Handle handle, SchedulerQueues queues) {
    this.handle = handle;
    this.queues = queues;
    this.accounting = queues.accounting();
    this.podGroups = handle.lister(KaiPodGroup.KIND);
  }

  VictimEligibility victimsOf(PodInfo preemptor) {
    String queue = queues.job(preemptor).membership().queue();
    QueuePod pending = queues.counted(preemptor);
    return (_, victim, node) -> {
      QueuePod known = accounting.pod(victim.key());
      // After a slow PostFilter plugin the cycle's snapshot may show a pod that has left the accounting.
      QueuePod counted = known == null && handle.pod(victim.key()) == null ? queues.uncounted(victim) : known;
      Membership member = counted == null ? null : accounting.membership(counted);
      boolean allowed = member == null ? queue.isEmpty() || queues.withoutQueue().isPlaceholder(victim)
          : !queue.isEmpty() && member.queue().equals(queue);
      if (!allowed && !preemptor.isSystemCritical()) {
        return member == null ? NO_QUEUE : OTHER_QUEUE;
      }
      if (pending != null && counted != null && accounting.dependsOnChargeOf(pending, counted)) {
        return CHARGED_FOR_CLAIM;
      }
      return member == null || member.preemptible() ? PreemptionEligibility.ELIGIBLE : PROTECTED;
    };
  }

  VictimEligibility victimsOf(PodInfo preemptor, EvictionCause cause) {
    return switch (cause) {
      case PREEMPTION, RESIZE -> victimsOf(preemptor);
      case RECLAIM -> (_, victim, node) -> victim.isSystemCritical() ? CRITICAL : preemptibility(victim);
      case PLAN_MOVE -> VictimEligibility.ALL;
      case PLAN_EVICTION -> victimsOf(preemptor)
          .and((_, victim, node) -> queues.counted(victim) == null || queues.priority(victim) < queues.priority(preemptor)
              ? PreemptionEligibility.ELIGIBLE
              : NOT_LOWER);
    };
  }

  private PreemptionEligibility preemptibility(PodInfo pod) {
    QueuePod counted = queues.counted(pod);
    return counted == null || accounting.membership(counted).preemptible() ? PreemptionEligibility.ELIGIBLE : PROTECTED;
  }

  List<PreemptionEligibility.NotEligible> refusalsToMove(PodInfo pod) {
    String group = queues.counted(pod) == null ? "" : queues.job(pod).membership().podGroup();
    KaiPodGroup object = group.isEmpty() ? null : podGroups.get(pod.namespace(), group);
    PreemptionEligibility safety = object == null || object.isSafeToDisrupt() ? PreemptionEligibility.ELIGIBLE : NOT_SAFE;
    return Stream.of(preemptibility(pod), safety, lacksRefusedPods(pod) ? INCOMPLETE_CORE : PreemptionEligibility.ELIGIBLE)
        .filter(PreemptionEligibility.NotEligible.class::isInstance).map(PreemptionEligibility.NotEligible.class::cast).toList();
  }

  @Nullable VictimGroup groupOf(PodInfo pod) {
    QueuePod counted = queues.counted(pod);
    VictimGroup aroundCore = counted != null && lacksRefusedPods(pod) ? groupAroundCore(pod, counted) : null;
    if (aroundCore != null) {
      return aroundCore;
    }
    if (counted == null || !queues.ranks().mayBeGroup(counted, pod.namespace())) {
      return null;
    }
    if (handle.podGroups().of(pod) instanceof IndexedGroup gang && (!gang.root().children().isEmpty() || gang.restartsWhole())) {
      return null; // the scheduler's own rule knows subgroups and JobSets
    }
    VictimGroup group = new RunningJobs(queues, handle).of(counted);
    return group.minimum() > 1 || group.leaders() > 0 ? group : null;
  }

  /**
   * Returns a gang whose incomplete core is its minimum, or {@code null} if no pod of the core runs. Its borrowers could otherwise leave
   * only with the core, which is protected, and would keep another queue's quota for good. A gang that restarts whole cannot spare them.
   */
  private @Nullable VictimGroup groupAroundCore(PodInfo pod, QueuePod counted) {
    if (handle.podGroups().of(pod) instanceof IndexedGroup gang) {
      return gang.restartsWhole() ? null : groupAroundCore(gang.nameOf(gang.root()), gang.placed());
    }
    VictimGroup group = new RunningJobs(queues, handle).of(counted);
    return groupAroundCore(group.name(), group.members());
  }

  private @Nullable VictimGroup groupAroundCore(String name, List<PodInfo> placed) {
    List<PodInfo> members = placed.stream().filter(member -> !member.terminating() && !handle.room().isVictim(member))
        .sorted(Comparator.comparing(this::isPreemptible)).toList();
    int core = (int) members.stream().filter(member -> !isPreemptible(member)).count();
    return core == 0 ? null : new VictimGroup(name, members, core, core);
  }

  private boolean lacksRefusedPods(PodInfo pod) {
    QueuePod counted = queues.counted(pod);
    return counted != null && AccountingAccess.get().lacksRefusedPods(accounting, counted);
  }

  private boolean isPreemptible(PodInfo pod) {
    return queues.job(pod).membership().preemptible();
  }
}
