package io.berth.queues.internal.backfill;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.queues.internal.accounting.Vacancy;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.room.PodControllers;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A {@link Vacancy} in the stored state. Of a place that is partly filled, only the rest is stored once its old pod has gone.
 * Until then, the next scheduler fills it again with the {@link StoredHeir}s, or it would count the old pod and its heirs twice.
 *
 * @param loss the service, the old pod, its devices, when the replacement could be created, and when it is due
 */
record StoredVacancy(StoredLoss loss, String position, String node, String queue, String podGroup, boolean preemptible, int priority,
    long milliCpus, long bytes, BigDecimal gpus) {
  static Supplier<StoredVacancy> snapshot(Vacancy vacancy, boolean isGone) {
    String node = vacancy.pod().nodeName();
    Membership member = vacancy.membership;
    QueueAmounts charge = isGone ? vacancy.room() : vacancy.charge;
    PodInfo pod = isGone ? vacancy.standIn() : vacancy.pod();
    Supplier<StoredLoss> loss =
        StoredLoss.snapshot(vacancy.replica.service(), List.of(pod), Map.of(node, vacancy.devices()), vacancy.creatable(), vacancy.due());
    String position = vacancy.replica.position();
    int priority = vacancy.priority;
    return () -> new StoredVacancy(loss.get(), position, node, member.queue(), member.podGroup(), member.preemptible(), priority,
        charge.get(QueueResource.CPU).longValue(), charge.get(QueueResource.MEMORY).longValue(), charge.get(QueueResource.GPU));
  }

  Vacancy restore(Handle handle) {
    PodInfo pod = PodInfo.of(loss.pods().get(0), handle.effectiveRequests()).withNodeName(node);
    if (OwnerReferences.controllerOf(pod.pod()) == null) {
      throw new IllegalArgumentException("a replica needs a controller");
    }
    return new Vacancy(new PodControllers.Replica(loss.gang(), position), pod,
        new Membership(podGroup, false, queue, preemptible, null), priority, QueueAmounts.of(milliCpus, bytes).plusGpus(gpus),
        loss.devices().getOrDefault(node, List.of()), loss.firstGone(), loss.lastGone());
  }
}
