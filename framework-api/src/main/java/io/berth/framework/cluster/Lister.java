package io.berth.framework.cluster;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The known objects of one kind. For the scheduler's own thread; what it returns is unmodifiable and in a stable order (by namespace
 * and name).
 */
public interface Lister<T> {
  /** The object, or {@code null}; the namespace is empty for kinds without namespaces. */
  @Nullable T get(String namespace, String name);

  /** Returns the object of a cluster-scoped kind, such as a node or a namespace, or {@code null}. */
  default @Nullable T get(String name) {
    return get("", name);
  }

  /** All of them. */
  List<T> list();

  /** Those of a namespace, found by an index. */
  List<T> list(String namespace);

  /**
   * Returns a live lookup of the objects by a key of your choice, so that a Filter need not scan {@link #list()}. Each call builds a new
   * index: call it in the plugin's constructor, and keep the result.
   *
   * <pre>{@code
   * leasesOn = handle.lister(DriveLease.KIND).index(lease -> lease.getSpec().node());
   * List<DriveLease> leases = leasesOn.apply(node.name());
   * }</pre>
   *
   * <p>The lookup always agrees with the lister, also in an informer's handler. Its result is sorted by namespace and name, and is empty
   * for an unknown key. The listers of a {@code Handle} update the index with each change; the default implementation scans the list.
   *
   * @param key returns an object's immutable key, or {@code null} to leave the object out. It must depend only on the object. If it throws,
   *     a scheduler reports the exception and leaves the object out
   */
  default <K> Function<K, List<T>> index(Function<? super T, @Nullable K> key) {
    return wanted -> list().stream().filter(object -> wanted.equals(key.apply(object))).toList();
  }

  /**
   * Returns false while the scheduler runs without this {@linkplain io.berth.framework.Plugin#optionalKinds() optional kind}: objects may
   * then exist that the lister does not show. All waiting pods are retried when the kind becomes available.
   */
  default boolean isAvailable() {
    return true;
  }
}
