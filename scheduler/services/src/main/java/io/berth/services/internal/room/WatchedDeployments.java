package io.berth.services.internal.room;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The pods that Deployments want. In the gap of {@code Recreate}, no ReplicaSet shows them yet. Deployments are watched from the first
 * {@link #watch} on; without the right to do so, each is unknown. Owned by the scheduler's thread.
 */
final class WatchedDeployments implements EventSink<Deployment> {
  private final Handle handle;
  private final Map<String, Goal> byKey = new HashMap<>();
  private boolean watching;
  private boolean isStale;

  /** {@code nextPod} is as in {@link NextPods}, and {@code null} while the rollout is paused. */
  record Goal(int replicas, @Nullable PodSpec nextPod) {}

  WatchedDeployments(Handle handle) {
    this.handle = handle;
  }

  /** Opens the watch, unless it is open. */
  void watch() {
    if (!watching) {
      watching = true;
      handle.watch(ResourceKind.of(Deployment.class).all(), this);
    }
  }

  /** Returns the goal of the Deployment with this {@code namespace/name}, or {@code null} if it is unknown. */
  @Nullable Goal goalOf(String key) {
    return isStale ? null : byKey.get(key);
  }

  @Override
  public void added(Deployment deployment) {
    var spec = deployment.getSpec();
    if (spec != null) {
      int replicas = deployment.isMarkedForDeletion() ? 0 : requireNonNullElse(spec.getReplicas(), 1);
      PodSpec nextPod = requireNonNullElse(spec.getPaused(), false) ? null : NextPods.of(spec.getTemplate());
      byKey.put(keyOf(deployment), new Goal(replicas, nextPod));
    }
  }

  @Override
  public void updated(Deployment before, Deployment after) {
    added(after);
  }

  @Override
  public void deleted(Deployment deployment, boolean finalStateUnknown) {
    byKey.remove(keyOf(deployment));
  }

  @Override
  public void synced() {}

  /** The goals would go stale. Queues watch the labels of Deployments, and warn of the missing right. */
  @Override
  public void interrupted(WatchFailure failure) {
    isStale |= failure.isKindUnavailable();
  }

  @Override
  public void resumed() {
    isStale = false;
  }

  @Override
  public void stopped(@Nullable Throwable cause) {
    byKey.clear();
  }

  private static String keyOf(Deployment deployment) {
    return deployment.getMetadata().getNamespace() + "/" + deployment.getMetadata().getName();
  }
}
