package io.berth.framework.usage;

import io.berth.framework.resource.Resources;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Live sums of pods' resources by key. Each sum is exact and is read in constant time.
 *
 * <p>A pod is <em>pending</em> until it is reserved on a node, and <em>allocated</em> from then until it is unreserved, finishes or is
 * deleted. A terminating pod is still allocated. Pods of all schedulers count. Not thread-safe.
 *
 * @param <K> the key, compared by {@code equals}
 * @see io.berth.framework.Handle#usage(java.util.function.Function)
 */
public interface Usage<K> {
  /** Returns the sum over the key's bound and reserved pods. */
  Resources allocated(K key);

  /** Returns the sum over the key's pods that have no node. */
  Resources pending(K key);

  /** Returns the number of the key's bound and reserved pods. */
  int allocatedPods(K key);

  /** Returns the number of the key's pods that have no node. */
  int pendingPods(K key);

  /** Returns the keys that have a pod, as a read-only view. */
  Set<K> keys();

  /** Returns the entries of the key's pods; read-only, and valid until the next change. */
  Collection<Charge<K>> charges(K key);

  /** Returns a pod's entry, or {@code null} if the pod is unknown or has no key. */
  @Nullable Charge<K> charge(String podUid);

  /** Computes key and amount again for the key's pods. Call it when either depends on another object, and that object has changed. */
  void recompute(K key);

  /** Computes key and amount again for one pod; an unknown pod is ignored. */
  void recomputePod(String podUid);

  /** Computes key and amount again for all pods, including those without a key. */
  void recomputeAll();

  /** Adds a listener, and calls it at once with each existing entry. */
  void addListener(Listener<K> listener);

  /** A callback for changes of the sums. It is also called for the steps of a trial, and for their rollback. */
  @FunctionalInterface
  interface Listener<K> {
    /**
     * Called after a pod's key, amount or allocation has changed. Must not recompute.
     *
     * @param before the old entry, or {@code null} if the pod was not counted
     * @param after the new entry, or {@code null} if the pod is no longer counted
     */
    void changed(@Nullable Charge<K> before, @Nullable Charge<K> after);
  }
}
