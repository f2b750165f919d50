package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.resize.queues.Finding;
import io.berth.resize.queues.OwnerRef;
import io.berth.resize.queues.OwnerWatches;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.base.GroupWarnings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The warning events of pods that have no queue, a label without effect, or an owner that is lost or that the scheduler may not read. */
final class PodWarnings {
  private final Handle handle;
  private final QueueAccounting accounting;
  private final OwnerWatches owners;
  private final GroupWarnings warnings;
  private final Batch changed;
  /** The pods that have the event about an unreadable owner, by {@code namespace/name}. */
  private final Map<String, ObjectRef<?>> withUnreadableOwner = new HashMap<>();

  PodWarnings(Handle handle, QueueAccounting accounting, OwnerWatches owners, Duration delay) {
    this.handle = handle;
    this.accounting = accounting;
    this.owners = owners;
    this.warnings = new GroupWarnings(handle);
    this.changed = new Batch(handle, delay, pods -> pods.forEach(this::warn));
  }

  void podChanged(String pod) {
    QueuePod counted = accounting.pod(pod);
    if (counted == null || owners.hasOwnerProblem(accounting.job(counted)) || !accounting.job(counted).labelWarnings().isEmpty()) {
      changed.add(pod);
    }
  }

  private void warn(String pod) {
    Finding unreadable = owners.unreadableOwner(pod);
    if (unreadable == null) {
      withUnreadableOwner.remove(pod);
      warnOnce(accounting.withoutQueue(pod)); // the pods of a workload have the same message
    } else if (!unreadable.object().equals(withUnreadableOwner.put(pod, unreadable.object()))) {
      // Each pod gets the event. The log names the missing right once for each kind.
      handle.eventRecorder()
          .event(unreadable.object(), EventNote.warning(unreadable.reason(), "Scheduling", unreadable.message(), handle.profileName()));
    }
    warnOnce(owners.lostOwner(pod));
    warnOfLabels(pod);
  }

  /** The message names the workload, so that only its first pod gets the event. */
  private void warnOfLabels(String key) {
    QueuePod pod = accounting.pod(key);
    PodInfo info = handle.pod(key);
    if (pod == null || info == null) {
      return;
    }
    PodJob job = accounting.job(pod);
    OwnerRef owner = job.topOwner();
    String subject = owner == null ? "Pod " + key : owner.kind() + " " + owner.namespace() + "/" + owner.name();
    ObjectRef<?> ref = ObjectRef.of(ResourceKind.PODS, info.pod());
    new TreeMap<>(job.labelWarnings()).forEach((reason, text) -> warnings.warnOnce(ref, reason, subject + ": " + text));
  }

  private void warnOnce(@Nullable Finding finding) {
    if (finding != null) {
      warnings.warnOnce(finding.object(), finding.reason(), finding.message());
    }
  }
}
