package io.berth.opsche.plan;

import io.berth.opsche.snapshot.SnapshotPod;

/**
 * What a plan does with one pod: a placement of a pending pod, a move (an eviction whose replacement has a node), or an eviction.
 *
 * @param pod the pod in the snapshot that was solved
 * @param to the destination node; empty for an eviction
 */
public record Step(SnapshotPod pod, String to) {
  /** Rejects a step that changes nothing. */
  public Step {
    if (to.equals(pod.node())) {
      throw new IllegalArgumentException("pod " + pod + (to.isEmpty() ? " is pending and cannot be evicted" : " is already on " + to));
    }
  }

  /** Returns the step that evicts the pod and gives it no new node. */
  public static Step eviction(SnapshotPod pod) {
    return new Step(pod, "");
  }

  /** Returns the node that the pod leaves; empty for a placement. */
  public String from() {
    return pod.node();
  }

  /** Returns whether the pod is pending. */
  public boolean isPlacement() {
    return pod.isPending();
  }

  /** Returns whether the pod gets no new node. */
  public boolean isEviction() {
    return to.isEmpty();
  }

  /** Returns whether the pod changes nodes. */
  public boolean isMove() {
    return !isPlacement() && !isEviction();
  }

  @Override
  public String toString() {
    if (isPlacement()) {
      return "place " + pod + " on " + to;
    }
    return isMove() ? "move " + pod + " from " + from() + " to " + to : "evict " + pod + " from " + from();
  }
}
