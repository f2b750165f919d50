package io.berth.scheduler.internal.events;

import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One store for each scope that a plugin reads. Owned by the scheduler's own thread once it has started. */
public final class Stores {
  private final Map<WatchScope<?>, ObjectStore<?>> stores = new LinkedHashMap<>();

  /** Returns the store of a whole kind, created on first use. */
  public <T extends HasMetadata> Informer<T> informer(ResourceKind<T> kind) {
    return store(kind.all());
  }

  /** Returns the store of a scope, created on first use. Pods and nodes are watched whole anyway, so their scopes are views. */
  public <T extends HasMetadata> Informer<T> informer(WatchScope<T> scope) {
    boolean watchedWhole = scope.kind().equals(ResourceKind.PODS) || scope.kind().equals(ResourceKind.NODES);
    return watchedWhole ? scope.view(informer(scope.kind())) : store(scope);
  }

  @SuppressWarnings("unchecked") // a kind determines the class of its objects
  private <T extends HasMetadata> ObjectStore<T> store(WatchScope<T> scope) {
    return (ObjectStore<T>) stores.computeIfAbsent(scope, k -> new ObjectStore<>(scope));
  }

  /** Returns the informer of a kind, or {@code null} if no plugin watches all its objects. */
  public <T extends HasMetadata> @Nullable Informer<T> ifWatched(ResourceKind<T> kind) {
    return find(kind);
  }

  @SuppressWarnings("unchecked") // as above
  <T extends HasMetadata> @Nullable ObjectStore<T> find(ResourceKind<T> kind) {
    return (ObjectStore<T>) stores.get(kind.all());
  }

  /** Returns a copy of the scopes to watch: nodes, pods, and those that have a store. */
  public Set<WatchScope<?>> scopes() {
    Set<WatchScope<?>> scopes = new LinkedHashSet<>(List.of(ResourceKind.NODES.all(), ResourceKind.PODS.all()));
    scopes.addAll(stores.keySet());
    return Collections.unmodifiableSet(scopes);
  }

  Collection<ObjectStore<?>> all() {
    return Collections.unmodifiableCollection(stores.values());
  }
}
