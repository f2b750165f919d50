package io.berth.queues.internal.backfill;

import io.berth.queues.internal.accounting.Vacancy;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.stream.Stream;

/** The part of a {@link StoredVacancy} that a new pod has filled while the old pod still exists. */
record StoredHeir(String oldUid, String uid, long milliCpus, long bytes, BigDecimal gpus) {

  static Stream<StoredHeir> allOf(Vacancy place) {
    return place.uidsOfHeirs().map(uid -> {
      QueueAmounts part = place.partOf(uid);
      return new StoredHeir(place.pod().uid(), uid, part.get(QueueResource.CPU).longValue(), part.get(QueueResource.MEMORY).longValue(),
          part.get(QueueResource.GPU));
    });
  }

  QueueAmounts part() {
    return QueueAmounts.of(milliCpus, bytes).plusGpus(gpus);
  }
}
