package io.berth.services.internal.guard;

import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Usage books that check the thread of each call. */
record GuardedUsage<K>(Usage<K> target, HandleGuard guard) implements Usage<K> {
  @Override
  public Resources allocated(K key) {
    guard.checkThread("Usage.allocated");
    return target.allocated(key);
  }

  @Override
  public Resources pending(K key) {
    guard.checkThread("Usage.pending");
    return target.pending(key);
  }

  @Override
  public int allocatedPods(K key) {
    guard.checkThread("Usage.allocatedPods");
    return target.allocatedPods(key);
  }

  @Override
  public int pendingPods(K key) {
    guard.checkThread("Usage.pendingPods");
    return target.pendingPods(key);
  }

  @Override
  public Set<K> keys() {
    guard.checkThread("Usage.keys");
    return target.keys();
  }

  @Override
  public Collection<Charge<K>> charges(K key) {
    guard.checkThread("Usage.charges");
    return target.charges(key);
  }

  @Override
  public @Nullable Charge<K> charge(String podUid) {
    guard.checkThread("Usage.charge");
    return target.charge(podUid);
  }

  @Override
  public void recompute(K key) {
    guard.checkThread("Usage.recompute");
    target.recompute(key);
  }

  @Override
  public void recomputePod(String podUid) {
    guard.checkThread("Usage.recomputePod");
    target.recomputePod(podUid);
  }

  @Override
  public void recomputeAll() {
    guard.checkThread("Usage.recomputeAll");
    target.recomputeAll();
  }

  @Override
  public void addListener(Listener<K> listener) {
    guard.checkThread("Usage.addListener");
    target.addListener(listener);
  }
}
