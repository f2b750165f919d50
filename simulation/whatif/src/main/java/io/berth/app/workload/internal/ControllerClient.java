package io.berth.app.workload.internal;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.model.PodInfo;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The cluster as the controllers see it: watches are shared, and pods are created through {@link PodCreator}. */
record ControllerClient(InMemoryCluster cluster, SharedInformers informers, PodCreator creator) implements Cluster {
  @Override
  public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
    return informers.watch(kind, sink);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> create(ResourceKind<T> kind, T object) {
    if (!(object instanceof Pod pod)) {
      return cluster.create(kind, object);
    }
    Pod created = creator.create(pod);
    return CompletableFuture.completedStage(
        created == null ? new WriteOutcome.Failed<>("the pod was refused", null) : new WriteOutcome.Done<>(kind.type().cast(created)));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> delete(ObjectRef<T> object, @Nullable Long gracePeriodSeconds) {
    informers.deleteIfOmitted(object.uid());
    return cluster.delete(object, gracePeriodSeconds);
  }

  @Override
  public CompletionStage<EvictionOutcome> evict(ObjectRef<Pod> pod, @Nullable Long gracePeriodSeconds) {
    informers.deleteIfOmitted(pod.uid());
    return cluster.evict(pod, gracePeriodSeconds);
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> bind(ObjectRef<Pod> pod, String nodeName) {
    return cluster.bind(pod, nodeName);
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> patchPodStatus(ObjectRef<Pod> pod, PodStatusPatch patch) {
    return cluster.patchPodStatus(pod, patch);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> get(ObjectRef<T> object) {
    return cluster.get(object);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> update(ResourceKind<T> kind, T object) {
    return cluster.update(kind, object);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> updateStatus(ResourceKind<T> kind, T object) {
    return cluster.updateStatus(kind, object);
  }

  @Override
  public void event(PodInfo regarding, @Nullable PodInfo related, EventNote note) {
    cluster.event(regarding, related, note);
  }

  @Override
  public void event(ObjectRef<?> regarding, EventNote note) {
    cluster.event(regarding, note);
  }
}
