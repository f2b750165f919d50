package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.workloads.RayPods;
import io.berth.resize.queues.OwnerRef;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The RayJobs that delete their Ray cluster, or its workers, when they succeed. Only a RayJob's spec shows that, so RayJobs are watched once a
 * pod of one is known. Without the right to do so, none is known.
 */
final class EndingRayJobs implements EventSink<GenericKubernetesResource> {
  private final Handle handle;
  private final BackfillQueueView queues;
  private final Runnable onChange;
  private final Map<ObjectKey, Set<String>> endingRoles = new HashMap<>();
  private boolean watching;

  private record ObjectKey(String namespace, String name) {}

  EndingRayJobs(Handle handle, BackfillQueueView queues, Runnable onChange) {
    this.handle = handle;
    this.queues = queues;
    this.onChange = onChange;
    queues.onJobChange(this::watchFor);
  }

  /** Returns whether the pod ends with its RayJob. */
  boolean owns(PodInfo pod) {
    Map<String, String> annotations = pod.pod().getMetadata().getAnnotations();
    if (annotations != null && annotations.containsKey(AnnotationKeys.CUSTOM_ENDS_WITH_JOB)) {
      return true; // a simulation has no RayJob above its pods
    }
    watchFor(pod); // the queues report no new owner of a pod that they do not count
    ObjectKey job = jobOf(pod);
    return job != null && endingRoles.getOrDefault(job, Set.of()).contains(RayPods.roleOf(pod));
  }

  /** Opens the watch if the pod is a RayJob's. A new leader needs the list before its first question, when it continues the turns. */
  void watchFor(PodInfo pod) {
    if (!watching && jobOf(pod) != null) {
      watching = true;
      handle.watch(RayPods.JOBS.all(), this);
    }
  }

  private @Nullable ObjectKey jobOf(PodInfo pod) {
    OwnerRef owner = pod.labels().containsKey(RayPods.CLUSTER_LABEL) ? queues.topOwner(pod) : null;
    return owner != null && owner.kind().equals(RayPods.JOBS.kind()) ? new ObjectKey(pod.namespace(), owner.name()) : null;
  }

  private void set(GenericKubernetesResource job, Set<String> roles) {
    var key = new ObjectKey(job.getMetadata().getNamespace(), job.getMetadata().getName());
    if (!roles.equals(requireNonNullElse(roles.isEmpty() ? endingRoles.remove(key) : endingRoles.put(key, roles), Set.of()))) {
      onChange.run();
    }
  }

  @Override
  public void added(GenericKubernetesResource job) {
    set(job, RayPods.rolesDeletedOnSuccess(job));
  }

  @Override
  public void updated(GenericKubernetesResource before, GenericKubernetesResource after) {
    added(after);
  }

  @Override
  public void deleted(GenericKubernetesResource job, boolean finalStateUnknown) {
    set(job, Set.of());
  }

  @Override
  public void synced() {}

  /** The watch of the pods' owners needs the same right, and warns of its lack. */
  @Override
  public void interrupted(WatchFailure failure) {}

  @Override
  public void stopped(@Nullable Throwable cause) {}
}
