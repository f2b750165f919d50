package io.berth.services.internal.guard;

import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An informer that checks the thread of each call. */
record GuardedInformer<T>(Informer<T> target, HandleGuard guard) implements Informer<T> {
  @Override
  public @Nullable T get(String namespace, String name) {
    guard.checkThread("Lister.get");
    return target.get(namespace, name);
  }

  @Override
  public List<T> list() {
    guard.checkThread("Lister.list");
    return target.list();
  }

  @Override
  public List<T> list(String namespace) {
    guard.checkThread("Lister.list");
    return target.list(namespace);
  }

  @Override
  public <K> Function<K, List<T>> index(Function<? super T, @Nullable K> key) {
    guard.checkThread("Lister.index");
    Function<K, List<T>> lookup = target.index(key);
    return wanted -> {
      guard.checkThread("Lister.index");
      return lookup.apply(wanted);
    };
  }

  @Override
  public void addHandler(ResourceEventHandler<T> handler) {
    guard.checkThread("Informer.addHandler");
    target.addHandler(handler);
  }

  @Override
  public boolean isAvailable() {
    return target.isAvailable();
  }
}
