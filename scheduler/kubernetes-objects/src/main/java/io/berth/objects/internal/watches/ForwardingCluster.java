package io.berth.objects.internal.watches;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A cluster that passes every call to another one. Scoped watches go through {@link #watch(ResourceKind, EventSink)}. */
public abstract class ForwardingCluster implements Cluster {
  private final Cluster cluster;

  protected ForwardingCluster(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Sends a request that has an outcome. A subclass may hold it back. */
  protected <R> CompletionStage<R> send(Supplier<CompletionStage<R>> request) {
    return request.get();
  }

  @Override
  public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
    return cluster.watch(kind, sink);
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> bind(ObjectRef<Pod> pod, String nodeName) {
    return send(() -> cluster.bind(pod, nodeName));
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> patchPodStatus(ObjectRef<Pod> pod, PodStatusPatch patch) {
    return send(() -> cluster.patchPodStatus(pod, patch));
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> patchExtraNodeAllocatableResources(ObjectRef<Pod> pod, List<Map<String, Object>> entries) {
    return send(() -> cluster.patchExtraNodeAllocatableResources(pod, entries));
  }

  @Override
  public CompletionStage<EvictionOutcome> evict(ObjectRef<Pod> pod, @Nullable Long gracePeriodSeconds) {
    return send(() -> cluster.evict(pod, gracePeriodSeconds));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> delete(ObjectRef<T> object, @Nullable Long gracePeriodSeconds) {
    return send(() -> cluster.delete(object, gracePeriodSeconds));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> get(ObjectRef<T> object) {
    return send(() -> cluster.get(object));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> create(ResourceKind<T> kind, T object) {
    return send(() -> cluster.create(kind, object));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> update(ResourceKind<T> kind, T object) {
    return send(() -> cluster.update(kind, object));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> updateStatus(ResourceKind<T> kind, T object) {
    return send(() -> cluster.updateStatus(kind, object));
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
