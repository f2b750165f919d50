package io.berth.scheduler;

import io.berth.framework.PodWait;
import io.berth.scheduler.internal.SchedulerAccess;
import io.berth.scheduler.internal.queue.QueueContents;
import io.berth.scheduler.internal.queue.QueueEntry;
import io.berth.scheduler.internal.queue.QueuePlace;
import io.berth.services.internal.guard.HandleGuard;
import io.berth.services.internal.waiting.WaitReason;
import java.util.List;
import java.util.Optional;

/** Where each pod waits for a node; deferred resizes are left out. Reading changes nothing. For the scheduler's own thread. */
public final class QueueView {
  static {
    SchedulerAccess.BRIDGE.set(new SchedulerInternals());
  }

  private final QueueContents queue;
  private final PodWaits waits;
  private final HandleGuard guard;

  QueueView(QueueContents queue, PodWaits waits, HandleGuard guard) {
    this.guard = guard;
    this.queue = queue;
    this.waits = waits;
  }

  /** Returns why each pod waits: the pods of {@link #pods()} in their order, then those in PreBind and Bind. */
  public List<PodWait> waits() {
    guard.checkThread("QueueView.waits");
    return waits.list();
  }

  /** Returns why the pod with this {@code namespace/name} waits, if it does. */
  public Optional<PodWait> waitOf(String key) {
    guard.checkThread("QueueView.waitOf");
    return Optional.ofNullable(waits.findByKey(key));
  }

  /** Returns the refusals of the pod with this {@code namespace/name}, if its profile has queues, backfill or plans. */
  Optional<WaitReason> reasonOf(String key) {
    guard.checkThread("QueueView.reasonOf");
    return waits.reasonOf(key);
  }

  /** Returns the message that those refusals make for a pod that has found no node. Its condition may have older figures. */
  public Optional<String> latestMessageOf(String key) {
    guard.checkThread("QueueView.latestMessageOf");
    return waits.latestMessageOf(key);
  }

  /** All pods that wait: active ones in the order of their turn, then backoff, unschedulable and gated, in flight. */
  public List<PendingPod> pods() {
    guard.checkThread("QueueView.pods");
    return queue.entries().stream().filter(entry -> !entry.pod().resizeDeferred()).map(QueueView::pod).toList();
  }

  /** Those that wait in one place. */
  public List<PendingPod> pods(PendingPod.Place place) {
    return pods().stream().filter(pod -> pod.place() == place).toList();
  }

  /** The pod with this {@code namespace/name}, if it waits. */
  public Optional<PendingPod> pod(String key) {
    guard.checkThread("QueueView.pod");
    return Optional.ofNullable(queue.findByKey(key)).filter(entry -> !entry.pod().resizeDeferred()).map(QueueView::pod);
  }

  /** How many pods wait in a place. */
  public int count(PendingPod.Place place) {
    guard.checkThread("QueueView.count");
    return queue.count(QueuePlace.valueOf(place.name()));
  }

  /** How many pods wait in all. */
  public int size() {
    guard.checkThread("QueueView.size");
    int size = 0;
    for (QueuePlace place : QueuePlace.values()) {
      size += queue.count(place);
    }
    return size;
  }

  private static PendingPod pod(QueueEntry entry) {
    return new PendingPod(
        entry.pod(),
        PendingPod.Place.valueOf(entry.place().name()),
        entry.attempts(),
        entry.rejectedBy(),
        entry.pending(),
        entry.gatedBy(),
        entry.retryAt());
  }
}
