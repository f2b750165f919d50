package io.berth.framework.disruption;

import io.berth.framework.model.PodInfo;

/** The reason for which a scheduler evicts a pod. */
public enum EvictionCause {
  /** A pending pod of higher priority needs the room. */
  PREEMPTION("preemption"),
  /** A running pod of higher priority needs the room for a deferred resize. */
  RESIZE("resize"),
  /** Another queue takes back its share. */
  RECLAIM("reclaim"),
  /** A plan evicts the pod and holds room for its replacement. */
  PLAN_MOVE("plan move"),
  /** A plan evicts the pod and gives it no other node. */
  PLAN_EVICTION("plan eviction");

  private final String words;

  EvictionCause(String words) {
    this.words = words;
  }

  /** Returns {@link #RESIZE} for a pod with a deferred resize, else {@link #PREEMPTION}. */
  public static EvictionCause ofPreemptor(PodInfo pod) {
    return pod.resizeDeferred() ? RESIZE : PREEMPTION;
  }

  /** Returns whether this is {@link #PREEMPTION} or {@link #RESIZE}, the causes that kube-scheduler has. */
  public boolean isPreemption() {
    return this == PREEMPTION || this == RESIZE;
  }

  /** Returns whether this is {@link #PLAN_MOVE} or {@link #PLAN_EVICTION}. */
  public boolean isPlan() {
    return this == PLAN_MOVE || this == PLAN_EVICTION;
  }

  /** Returns the cause in lower-case words. */
  @Override
  public String toString() {
    return words;
  }
}
