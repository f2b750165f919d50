package io.berth.scheduler;

import io.berth.framework.PodWait;
import io.berth.framework.PodWait.Stage;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.scheduler.internal.cycle.BindingCycles;
import io.berth.scheduler.internal.queue.QueueContents;
import io.berth.scheduler.internal.queue.QueueEntry;
import io.berth.services.internal.waiting.WaitReason;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A view of the pods that are not bound yet, joined from the queue, the binding cycles and the holds. For the scheduler's thread. */
final class PodWaits {
  private final EngineParts parts;
  private final QueueContents queue;
  private final BindingCycles bindings;

  PodWaits(EngineParts parts, QueueContents queue, BindingCycles bindings) {
    this.parts = parts;
    this.queue = queue;
    this.bindings = bindings;
  }

  List<PodWait> list() {
    Set<String> uids = new LinkedHashSet<>();
    queue.entries().forEach(entry -> uids.add(entry.pod().uid()));
    uids.addAll(bindings.uids());
    return uids.stream().map(this::find).filter(Objects::nonNull).toList();
  }

  @Nullable PodWait findByKey(String key) {
    PodInfo pod = parts.pods().get(key);
    return pod == null ? null : find(pod.uid());
  }

  @Nullable PodWait find(String uid) {
    PodWait wait = parts.holds().find(uid);
    if (wait == null) {
      wait = bindings.waitOf(uid);
    }
    if (wait == null) {
      wait = queued(uid);
    }
    // An attempt may outlive its pod.
    PodInfo latest = wait == null ? null : parts.pods().get(wait.pod().key());
    return latest != null && latest.uid().equals(uid) && latest.nodeName().isEmpty() ? wait : null;
  }

  Optional<WaitReason> reasonOf(String key) {
    return Optional.ofNullable(parts.pods().get(key)).filter(parts.services().refusals::isEnabledFor).map(pod -> {
      PodWait hold = parts.holds().find(pod.uid());
      return hold == null ? parts.services().refusals.reasonOf(pod) : parts.services().refusals.reasonOf(withPresentReason(hold));
    });
  }

  /** The holds of a gang's members are renewed only a second after the gang has changed. */
  private PodWait withPresentReason(PodWait hold) {
    boolean isOfGang = hold.stage() == Stage.PRE_ENQUEUE && hold.isHeldBy(PodGroupSource.GANG_SCHEDULING);
    String reason = isOfGang ? parts.podGroups().whyHeld(hold.pod()) : null;
    return reason == null ? hold : PodWait.held(hold.pod(), hold.stage(), hold.since(), Map.of(PodGroupSource.GANG_SCHEDULING, reason));
  }

  Optional<String> latestMessageOf(String key) {
    return Optional.ofNullable(parts.pods().get(key)).flatMap(bindings::latestMessage);
  }

  private @Nullable PodWait queued(String uid) {
    QueueEntry entry = queue.find(uid);
    if (entry == null) {
      return null;
    }
    Stage stage =
        switch (entry.place()) {
          case GATED -> Stage.PRE_ENQUEUE;
          case ACTIVE -> Stage.ACTIVE;
          case BACKOFF -> Stage.BACKOFF;
          case UNSCHEDULABLE -> queue.awaitsFreedRoom(uid) ? Stage.ACTIVE : Stage.UNSCHEDULABLE;
          case IN_FLIGHT -> Stage.SCHEDULING;
        };
    List<String> plugins = new ArrayList<>(entry.rejectedBy());
    plugins.addAll(entry.pending());
    return PodWait.queued(entry.pod(), stage, entry.timestamp(), plugins);
  }
}
