package io.berth.fit;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.PodStatusPatch;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.watches.BorrowedWatch;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cluster that refuses every write and drops every event, so that no plugin of a fit check can change anything.
 *
 * @param onOpen called with each watch
 */
record ReadOnlyCluster(ClusterEvents source, Consumer<Watch> onOpen) implements Cluster {
  private static final String REFUSAL = "a fit check sends no request but lists and watches";

  private static <T> CompletionStage<WriteOutcome<T>> refused() {
    return CompletableFuture.completedStage(new WriteOutcome.Failed<>(REFUSAL, null));
  }

  @Override
  public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
    return opened(source.watch(kind, sink));
  }

  @Override
  public <T extends HasMetadata> Watch watch(WatchScope<T> scope, EventSink<T> sink) {
    return opened(source.watch(scope, sink));
  }

  @Override
  public Watch watchPodsExcept(List<String> phases, EventSink<Pod> sink) {
    return opened(source.watchPodsExcept(phases, sink));
  }

  private Watch opened(Watch watch) {
    onOpen.accept(watch);
    // A scheduler waits until an informer is complete, whereas a fit check answers with a doubt.
    return watch instanceof BorrowedWatch ? () -> watch.close() : watch;
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> bind(ObjectRef<Pod> pod, String nodeName) {
    return refused();
  }

  @Override
  public CompletionStage<WriteOutcome<Pod>> patchPodStatus(ObjectRef<Pod> pod, PodStatusPatch patch) {
    return refused();
  }

  @Override
  public CompletionStage<EvictionOutcome> evict(ObjectRef<Pod> pod, @Nullable Long gracePeriodSeconds) {
    return CompletableFuture.completedStage(new EvictionOutcome.Failed(REFUSAL, null));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> delete(ObjectRef<T> object, @Nullable Long gracePeriodSeconds) {
    return refused();
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> get(ObjectRef<T> object) {
    return refused();
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> create(ResourceKind<T> kind, T object) {
    return refused();
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> update(ResourceKind<T> kind, T object) {
    return refused();
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> updateStatus(ResourceKind<T> kind, T object) {
    return refused();
  }

  @Override
  public void event(PodInfo regarding, @Nullable PodInfo related, EventNote note) {}

  @Override
  public void event(ObjectRef<?> regarding, EventNote note) {}
}
