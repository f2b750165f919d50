package io.berth.scheduler.internal.events;

import io.berth.framework.cluster.ClusterSession;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.ObjectBounds;
import io.berth.objects.internal.watches.ForwardingCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The writes of plugins. An object in an answer enters the scheduler, so it gets its {@link ObjectBounds}. An object that is made from a
 * bounded copy gets its stored values back, for which it is read once more. It cannot be created. Thread-safe.
 */
public final class BoundedWrites extends ForwardingCluster {
  private final ClusterSession session;

  public BoundedWrites(ClusterSession session) {
    super(session);
    this.session = session;
  }

  @Override
  @SuppressWarnings("unchecked") // a bounded copy has its original's class
  protected <R> CompletionStage<R> send(Supplier<CompletionStage<R>> request) {
    return request.get().thenApply(outcome -> outcome instanceof WriteOutcome.Done<?> done && done.object() instanceof HasMetadata object
        ? (R) new WriteOutcome.Done<>(ObjectBounds.apply(object))
        : outcome);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> delete(ObjectRef<T> object) {
    return send(() -> session.delete(object));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> create(ResourceKind<T> kind, T object) {
    if (ObjectBounds.isMarked(object)) {
      return CompletableFuture.completedFuture(new WriteOutcome.Failed<>(
          "the object has the annotation berth.io/bounded, so its values may not be the stored ones; build a new object", null));
    }
    return super.create(kind, object);
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> update(ResourceKind<T> kind, T object) {
    return withStoredValues(kind, object, whole -> super.update(kind, whole));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> updateStatus(ResourceKind<T> kind, T object) {
    return withStoredValues(kind, object, whole -> super.updateStatus(kind, whole));
  }

  private <T extends HasMetadata> CompletionStage<WriteOutcome<T>> withStoredValues(
      ResourceKind<T> kind, T object, Function<T, CompletionStage<WriteOutcome<T>>> write) {
    if (!ObjectBounds.isMarked(object)) {
      return write.apply(object);
    }
    return session.get(ObjectRef.of(kind, object)).thenCompose(read -> read instanceof WriteOutcome.Done<T> stored
        ? write.apply(ObjectBounds.restore(object, stored.object()))
        : CompletableFuture.completedFuture(read));
  }
}
