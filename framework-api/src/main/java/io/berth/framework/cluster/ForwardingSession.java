package io.berth.framework.cluster;

import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The session of a cluster that sends each write at once, so that a write is in flight from the call until its outcome. */
final class ForwardingSession implements ClusterSession {
  private static final String STOPPED = "not sent: the scheduler is closed";

  private final Cluster cluster;
  private final AtomicBoolean stopped = new AtomicBoolean();
  /** The writes in flight, and one more until the session is stopped. */
  private final AtomicInteger open = new AtomicInteger(1);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  ForwardingSession(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public CompletionStage<Void> stopWrites() {
    if (!stopped.getAndSet(true)) {
      release();
    }
    return ended.minimalCompletionStage();
  }

  private void release() {
    if (open.decrementAndGet() == 0) {
      ended.complete(null);
    }
  }

  private <T> CompletionStage<T> send(Supplier<CompletionStage<T>> call, T refusal) {
    open.incrementAndGet();
    CompletionStage<T> outcome;
    try {
      outcome = stopped.get() ? CompletableFuture.completedFuture(refusal) : call.get();
    } catch (RuntimeException e) {
      release();
      throw e;
    }
    outcome.whenComplete((result, failure) -> release());
    return outcome;
  }

  private <T> CompletionStage<WriteOutcome<T>> write(Supplier<CompletionStage<WriteOutcome<T>>> call) {
    return send(call, new WriteOutcome.Failed<>(STOPPED, null));
  }

  @Override
  public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
    return cluster.watch(kind, sink);
  }

  @Override
  public <T extends HasMetadata> Watch watch(WatchScope<T> scope, EventSink<T> sink) {
    return cluster.watch(scope, sink);
  }

  @Override
  public Watch watchPodsExcept(List<String> phases, EventSink<Pod> sink) {
    return cluster.watchPodsExcept(phases, sink);
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> bind(ObjectRef<Pod> pod, String nodeName) {
    return write(() -> cluster.bind(pod, nodeName));
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> patchPodStatus(ObjectRef<Pod> pod, PodStatusPatch patch) {
    return write(() -> cluster.patchPodStatus(pod, patch));
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> patchExtraNodeAllocatableResources(ObjectRef<Pod> pod, List<Map<String, Object>> entries) {
    return write(() -> cluster.patchExtraNodeAllocatableResources(pod, entries));
  }

  @Override
  public CompletionStage<EvictionOutcome> evict(ObjectRef<Pod> pod, @Nullable Long gracePeriodSeconds) {
    return send(() -> cluster.evict(pod, gracePeriodSeconds), new EvictionOutcome.Failed(STOPPED, null));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> delete(ObjectRef<T> object) {
    return write(() -> cluster.delete(object));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> delete(ObjectRef<T> object, @Nullable Long gracePeriodSeconds) {
    return write(() -> cluster.delete(object, gracePeriodSeconds));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> get(ObjectRef<T> object) {
    return write(() -> cluster.get(object));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> create(ResourceKind<T> kind, T object) {
    return write(() -> cluster.create(kind, object));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> update(ResourceKind<T> kind, T object) {
    return write(() -> cluster.update(kind, object));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> updateStatus(ResourceKind<T> kind, T object) {
    return write(() -> cluster.updateStatus(kind, object));
  }

  @Override
  public void event(PodInfo regarding, @Nullable PodInfo related, EventNote note) {
    if (!stopped.get()) {
      cluster.event(regarding, related, note);
    }
  }

  @Override
  public void event(ObjectRef<?> regarding, EventNote note) {
    if (!stopped.get()) {
      cluster.event(regarding, note);
    }
  }
}
