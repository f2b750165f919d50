package io.berth.scheduler.internal.events;

import io.berth.framework.model.PodInfo;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pods that have not ended, as the cluster last told of them, each read once. Looked up by name; iterated for checks only. Owned by
 * the scheduler's own thread.
 */
public final class PodStore {
  private final Map<String, PodInfo> pods = new HashMap<>();
  private Consumer<PodInfo> changed = pod -> {};
  private Consumer<PodInfo> changedLast = pod -> {};
  private BiConsumer<String, @Nullable PodInfo> ended = (key, pod) -> {};
  private Consumer<PodInfo> removalHandled = pod -> {};
  private boolean reportsSucceeded;

  /** Sets the callback that runs after a pod is added, replaced or removed. */
  public void onChange(Consumer<PodInfo> callback) {
    changed = callback;
  }

  /** Sets a second callback, which runs after that of {@link #onChange}. */
  public void afterChange(Consumer<PodInfo> callback) {
    changedLast = callback;
  }

  /** Sets the callback for a removed pod, which runs after the event handlers of plugins. */
  public void afterRemoval(Consumer<PodInfo> callback) {
    removalHandled = callback;
  }

  void removalHandled(PodInfo pod) {
    removalHandled.accept(pod);
  }

  /**
   * Sets the callback for a pod that has ended, by its key. It is called with {@code null} when any pod is deleted. Set before the start,
   * it makes the scheduler watch succeeded pods. A pod that fails may be reported as deleted.
   */
  public void onEnded(BiConsumer<String, @Nullable PodInfo> callback) {
    ended = callback;
    reportsSucceeded = true;
  }

  boolean reportsSucceeded() {
    return reportsSucceeded;
  }

  void ended(String key, @Nullable PodInfo pod) {
    ended.accept(key, pod);
  }

  /** The pod with this {@code namespace/name}, or {@code null}. */
  public @Nullable PodInfo get(String key) {
    return pods.get(key);
  }

  /** Whether the cluster has this pod, not another of its name, and it has no node yet. */
  public boolean isWaiting(PodInfo pod) {
    PodInfo known = pods.get(pod.key());
    return known != null && known.nodeName().isEmpty();
  }

  /** Returns whether the cluster has the pod with this UID, without a node or with a deferred resize. */
  public boolean needsRoom(PodInfo pod) {
    PodInfo known = pods.get(pod.key());
    return known != null && known.uid().equals(pod.uid()) && (known.nodeName().isEmpty() || known.resizeDeferred());
  }

  /** All of them, in no order. */
  public Collection<PodInfo> all() {
    return Collections.unmodifiableCollection(pods.values());
  }

  void put(PodInfo pod) {
    pods.put(pod.key(), pod);
    changed.accept(pod);
    changedLast.accept(pod);
  }

  void remove(PodInfo pod) {
    pods.remove(pod.key());
    changed.accept(pod);
    changedLast.accept(pod);
  }
}
