package io.berth.scheduler.internal.queue;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pods of one group in their order. Those that arrive in that order, as most do, form a linked list; the others are in a heap. A group
 * has its turn too rarely to stay in the processor's cache, and taking the head of a list reads no other pod's key.
 */
final class GroupPods {
  private final PodHeap heap;
  private @Nullable QueuedPod head;
  private @Nullable QueuedPod tail;
  private @Nullable QueuedPod first;

  GroupPods(PodHeap.Order order) {
    heap = new PodHeap(order);
  }

  boolean isEmpty() {
    return first == null;
  }

  @Nullable QueuedPod peek() {
    return first;
  }

  private void findFirst() {
    QueuedPod top = heap.isEmpty() ? null : heap.peek();
    first = top == null || (head != null && heap.compare(head, top) < 0) ? head : top;
  }

  void add(QueuedPod pod) {
    if (tail != null && heap.compare(pod, tail) < 0) {
      heap.add(pod);
    } else {
      link(tail, pod);
      link(pod, null);
    }
    findFirst();
  }

  /** Removes a pod of this group. */
  void remove(QueuedPod pod) {
    if (!heap.remove(pod)) {
      link(pod.earlier, pod.later);
      pod.earlier = null;
      pod.later = null;
    }
    findFirst();
  }

  /** Must precede the removal of pods whose keys have changed, because a removal from the heap compares other pods. */
  void keysChanged(List<QueuedPod> pods) {
    heap.repositionAll(pods.stream().filter(heap::contains).toList());
  }

  private void link(@Nullable QueuedPod earlier, @Nullable QueuedPod later) {
    if (earlier == null) {
      head = later;
    } else {
      earlier.later = later;
    }
    if (later == null) {
      tail = earlier;
    } else {
      later.earlier = earlier;
    }
  }

  List<QueuedPod> sorted() {
    List<QueuedPod> all = heap.unsorted();
    for (QueuedPod pod = head; pod != null; pod = pod.later) {
      all.add(pod);
    }
    all.sort(heap::compare);
    return all;
  }

  void violations(String name, List<String> found) {
    heap.violations(name, found);
    for (QueuedPod pod = head; pod != null && pod.later != null; pod = pod.later) {
      if (heap.compare(pod, pod.later) > 0) {
        found.add(name + ": " + pod.later + " comes before " + pod + ", which it follows");
      }
    }
  }
}
