package io.berth.cluster;

import io.berth.framework.cluster.EventSink;
import io.berth.objects.internal.watches.BorrowedWatch;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A watch that follows a fabric8 informer. An informer does not tell a late handler when its initial events are over, and those events may
 * be older than its store. So the first list is read from the store, and each event delivers the stored version of its object.
 */
final class InformerWatch<T extends HasMetadata> implements BorrowedWatch, ResourceEventHandler<T> {
  private static final int SYNC_POLL_MILLIS = 50;

  private final SharedIndexInformer<T> informer;
  private final InformerCoverage coverage;
  private final Map<String, T> delivered = new HashMap<>();
  private @Nullable EventSink<T> sink; // null once closed: the informer's future of its end keeps this object
  private boolean synced;

  private InformerWatch(SharedIndexInformer<T> informer, InformerCoverage coverage, EventSink<T> sink) {
    this.informer = informer;
    this.coverage = coverage;
    this.sink = sink;
  }

  static <T extends HasMetadata> InformerWatch<T> open(SharedIndexInformer<T> informer, InformerCoverage coverage, EventSink<T> sink) {
    var watch = new InformerWatch<>(informer, coverage, sink);
    Transport.onFailure(
        informer.stopped().thenCompose(nothing -> CompletableFuture.failedFuture(new IllegalStateException("its informer was stopped"))),
        failure -> watch.stop(Transport.unwrap(failure)));
    if (!informer.stopped().toCompletableFuture().isDone()) {
      informer.addEventHandlerWithResyncPeriod(watch, 0);
      watch.awaitSync();
    }
    return watch;
  }

  private synchronized void awaitSync() {
    if (sink == null) {
      return;
    }
    if (!informer.hasSynced()) {
      CompletableFuture.delayedExecutor(SYNC_POLL_MILLIS, TimeUnit.MILLISECONDS).execute(this::awaitSync);
      return;
    }
    synced = true;
    informer.getStore().list().forEach(object -> deliver(object, true));
    if (sink != null) {
      sink.synced();
    }
  }

  @Override
  public void onAdd(T object) {
    deliver(object, true);
  }

  @Override
  public void onUpdate(T oldObject, T newObject) {
    deliver(newObject, true);
  }

  @Override
  public void onDelete(T object, boolean finalStateUnknown) {
    deliver(object, finalStateUnknown);
  }

  private synchronized void deliver(T notified, boolean finalStateUnknown) {
    EventSink<T> target = sink;
    if (target == null || !synced) {
      return;
    }
    coverage.reported(notified);
    String key = informer.getStore().getKey(notified);
    T current = informer.getStore().getByKey(key);
    T previous = current == null ? delivered.remove(key) : delivered.put(key, current);
    if (previous != null && (current == null || !sameUid(previous, current))) {
      boolean notifiedIsLast = !finalStateUnknown && sameUid(previous, notified);
      target.deleted(notifiedIsLast ? notified : previous, !notifiedIsLast);
      previous = null;
    }
    if (current != null && previous == null) {
      target.added(current);
    } else if (current != null && previous != null
        && !Objects.equals(previous.getMetadata().getResourceVersion(), current.getMetadata().getResourceVersion())) {
      target.updated(previous, current);
    }
  }

  private static boolean sameUid(HasMetadata a, HasMetadata b) {
    return Objects.equals(a.getMetadata().getUid(), b.getMetadata().getUid());
  }

  private synchronized void stop(@Nullable Throwable cause) {
    EventSink<T> target = sink;
    sink = null;
    delivered.clear();
    if (target != null) {
      target.stopped(cause);
    }
  }

  @Override
  public CompletionStage<Void> compareWithServer() {
    return coverage.compare();
  }

  @Override
  public Optional<String> gap() {
    return coverage.gap();
  }

  @Override
  public void close() {
    coverage.end();
    stop(null);
    informer.removeEventHandler(this);
  }
}
