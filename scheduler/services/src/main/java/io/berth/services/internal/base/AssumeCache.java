package io.berth.services.internal.base;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The newest known version of each object of one kind: from an event, from the answer to a write, or a draft that the scheduler has yet
 * to write. A version gives way to newer versions only. Versions that are not numbers count in the order of their arrival.
 *
 * <p>Changed on the scheduler's thread, and read on any.
 *
 * <p>Source: pkg/scheduler/util/assumecache/assume_cache.go, v1.38.0-rc.0.
 *
 * @param <T> the parsed form of an object
 */
public final class AssumeCache<T> {
  private static final long UNKNOWN_VERSION = -1;

  /**
   * A receiver of changes of the newest version. An object that is replaced by another of its name is first removed.
   *
   * @param <T> the parsed form of an object
   */
  @FunctionalInterface
  public interface Listener<T> {
    /** Called after the cache shows the change. */
    void changed(@Nullable T before, @Nullable T after);
  }

  private record Entry<T>(T newest, T stored) {}

  private final Function<T, ObjectMeta> metadata;
  private final Listener<T> listener;
  private final Map<String, Map<String, Entry<T>>> byNamespace = new ConcurrentHashMap<>();

  /** Creates an empty cache. */
  public AssumeCache(Function<T, ObjectMeta> metadata, Listener<T> listener) {
    this.metadata = metadata;
    this.listener = listener;
  }

  /** Returns the newest version, which may be a draft. */
  public @Nullable T get(String namespace, String name) {
    Entry<T> entry = entry(namespace, name);
    return entry == null ? null : entry.newest;
  }

  /** Returns the newest version that the cluster is known to have. */
  public @Nullable T stored(String namespace, String name) {
    Entry<T> entry = entry(namespace, name);
    return entry == null ? null : entry.stored;
  }

  /** Returns the newest versions of all objects, in no order. */
  public List<T> list() {
    return byNamespace.values().stream().flatMap(entries -> entries.values().stream()).map(Entry::newest).toList();
  }

  /** Returns whether there is no object. */
  public boolean isEmpty() {
    return byNamespace.isEmpty();
  }

  /** Records the version of an event. */
  public void observe(T object) {
    ObjectMeta meta = metadata.apply(object);
    Entry<T> known = entry(meta);
    if (known != null && !isSameObject(known, meta)) {
      remove(metadata.apply(known.stored));
      known = null;
    }
    if (known == null || compareVersions(meta, metadata.apply(known.stored), 1) > 0) {
      put(meta, known, object, object);
    }
  }

  /** Records a deletion, unless another object has the name by now. */
  public void remove(ObjectMeta meta) {
    Entry<T> known = entry(meta);
    if (known != null && isSameObject(known, meta)) {
      byNamespace.computeIfPresent(text(meta.getNamespace()), (namespace, entries) -> {
        entries.remove(text(meta.getName()));
        return entries.isEmpty() ? null : entries;
      });
      listener.changed(known.newest, null);
    }
  }

  /** Records the answer to a write; returns false if the object is gone, was replaced, or has changed since. */
  public boolean written(T object) {
    return accept(object, false);
  }

  /** Shows a draft until it is {@linkplain #restore restored} or the object changes; returns false as {@link #written} does. */
  public boolean assume(T draft) {
    return accept(draft, true);
  }

  /** Discards this draft; returns false if it is not the newest version any more. */
  @SuppressWarnings("ReferenceEquality") // an equal object is not this draft
  public boolean restore(T draft) {
    ObjectMeta meta = metadata.apply(draft);
    Entry<T> known = entry(meta);
    if (known == null || known.newest != draft || known.stored == draft) {
      return false;
    }
    put(meta, known, known.stored, known.stored);
    return true;
  }

  /**
   * Compares two resource versions.
   *
   * @param ifUnknown the result if one of them is not a number
   */
  public static int compareVersions(ObjectMeta first, ObjectMeta second, int ifUnknown) {
    long a = version(first.getResourceVersion());
    long b = version(second.getResourceVersion());
    return a == UNKNOWN_VERSION || b == UNKNOWN_VERSION ? ifUnknown : Long.compare(a, b);
  }

  private boolean accept(T object, boolean draft) {
    ObjectMeta meta = metadata.apply(object);
    Entry<T> known = entry(meta);
    if (known == null || !isSameObject(known, meta) || compareVersions(meta, metadata.apply(known.stored), 0) < 0) {
      return false;
    }
    put(meta, known, object, draft ? known.stored : object);
    return true;
  }

  private void put(ObjectMeta meta, @Nullable Entry<T> known, T newest, T stored) {
    byNamespace.computeIfAbsent(text(meta.getNamespace()), namespace -> new ConcurrentHashMap<>())
        .put(text(meta.getName()), new Entry<>(newest, stored));
    listener.changed(known == null ? null : known.newest, newest);
  }

  private boolean isSameObject(Entry<T> known, ObjectMeta meta) {
    return text(metadata.apply(known.stored).getUid()).equals(text(meta.getUid()));
  }

  private @Nullable Entry<T> entry(ObjectMeta meta) {
    return entry(text(meta.getNamespace()), text(meta.getName()));
  }

  private @Nullable Entry<T> entry(String namespace, String name) {
    Map<String, Entry<T>> entries = byNamespace.get(namespace);
    return entries == null ? null : entries.get(name);
  }

  private static String text(@Nullable String text) {
    return text == null ? "" : text;
  }

  private static long version(@Nullable String text) {
    if (text == null || text.isEmpty()) {
      return UNKNOWN_VERSION;
    }
    long value = 0;
    for (int i = 0; i < text.length(); i++) {
      int digit = text.charAt(i) - '0';
      if (digit < 0 || digit > 9 || value > (Long.MAX_VALUE - digit) / 10) {
        return UNKNOWN_VERSION;
      }
      value = value * 10 + digit;
    }
    return value;
  }
}
