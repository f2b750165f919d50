package io.berth.scheduler.internal.queue;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The pods that are ready for a cycle, in the order of the QueueSort plugin. */
interface ActiveQueue {
  int size();

  boolean isEmpty();

  void add(QueuedPod pod);

  @Nullable QueuedPod poll();

  /** Removes the pod, and returns whether it was here. */
  boolean remove(QueuedPod pod);

  /** Moves a pod of this queue whose key may have changed. */
  void reposition(QueuedPod pod);

  /** Moves pods of this queue whose keys may have changed at the same time. */
  void repositionAll(Collection<QueuedPod> pods);

  /** Discards the cached key of a group. */
  default void groupChanged(String group) {}

  /** Returns a new list of all pods, ordered by the current keys. */
  List<QueuedPod> sorted();

  /** Returns a new list of all pods, in an arbitrary but reproducible order. */
  List<QueuedPod> unsorted();

  /** Adds a sentence for each broken invariant. */
  void violations(String name, List<String> found);
}
