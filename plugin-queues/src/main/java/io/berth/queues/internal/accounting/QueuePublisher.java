package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.metrics.Counter;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shows the state of queues to the outside, a second after it changes: in metrics, in events and in the status of each Queue. */
public final class QueuePublisher {
  static final Duration DELAY = Duration.ofSeconds(1);

  private final Handle handle;
  private final QueueAccounting accounting;
  private final Informer<KaiQueue> queues;
  private final OrphanPods orphans;
  private final Vacancies vacancies;
  private final QueueMetrics metrics;
  private final Counter searchesGivenUp;
  private final Batch unpublished;
  private final FindingReporter queueFindings;
  private final FindingReporter groupFindings;
  private @Nullable QueueStatusWriter statusWriter;

  QueuePublisher(Handle handle, QueueAccounting accounting, Informer<KaiQueue> queues, OrphanPods orphans, Vacancies vacancies) {
    this.handle = handle;
    this.accounting = accounting;
    this.queues = queues;
    this.orphans = orphans;
    this.vacancies = vacancies;
    metrics = new QueueMetrics(handle.metrics(), handle.effectiveRequests());
    searchesGivenUp = handle.metrics().counter("berth_victim_searches_given_up_total",
        "Searches for the victims of a queue's job that found none, and could not try all choices.", "cause");
    unpublished = new Batch(handle, DELAY, this::queueNames, names -> names.forEach(this::publish));
    queueFindings = new FindingReporter(handle, this::queueNames,
        queue -> accounting.queueFindingsWithout(queue, vacancies.countedTwiceIn(queue).allocatedNonPreemptible()));
    groupFindings = new FindingReporter(handle, accounting::podGroups, accounting::groupFindings);
  }

  /** Turns the writing of statuses on. The interval of the first profile that does so counts. */
  public void writeStatus(Duration interval) {
    if (statusWriter == null) {
      statusWriter = new QueueStatusWriter(handle, queues, accounting.tree(), vacancies, interval);
    }
  }

  /** Has the status of each queue show its fair share, if the status is written. */
  public void sharesChanged(Map<String, QueueShare> shares) {
    if (statusWriter != null) {
      statusWriter.setShares(shares);
    }
  }

  public void searchGaveUp(EvictionCause cause) {
    searchesGivenUp.increment(cause.toString());
  }

  /** The status that has arrived with the object may be outdated. */
  void objectChanged(String queue) {
    if (statusWriter != null) {
      unpublished.add(queue);
    }
  }

  void specChanged(String queue) {
    unpublished.add(queue);
    unpublished.addAll();
    queueFindings.allChanged();
    groupFindings.allChanged();
  }

  void usageChanged(String queue) {
    unpublished.add(queue);
  }

  void gpuModelsChanged() {
    queueFindings.allChanged();
  }

  void groupChanged(String group) {
    groupFindings.changed(group);
  }

  private List<String> queueNames() {
    return accounting.tree().queues().stream().map(QueueInfo::name).toList();
  }

  private void publish(String queue) {
    metrics.update(queue, accounting.tree(), vacancies.countedTwiceIn(queue));
    queueFindings.changed(queue);
    orphans.update(queue);
    if (statusWriter != null) {
      statusWriter.update(queue);
    }
  }
}
