package io.berth.resize.plugins;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.resize.queues.CapacityCheck;
import io.berth.resize.queues.Hold;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueuePod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pods that their queues hold, indexed by the queue whose bound is in the way. A pod is activated when it has room or when its
 * reason has changed.
 *
 * <p>When room is released, only pods that fit into it together are activated, by priority and then by waiting time. Otherwise every
 * finished pod would cost a failed cycle for the whole backlog. An activated pod may not find a node, so a second round activates
 * every pod that still has room.
 */
final class HeldPods {
  private static final Duration SECOND_ROUND_DELAY = Duration.ofSeconds(1);

  private final Handle handle;
  private final QueueAccounting accounting;
  private final PlannedUsage planned;
  private final Gangs gangs;
  private final Comparator<Held> wakeOrder;
  private final Map<String, Held> byKey = new HashMap<>();
  private final Map<String, Set<String>> keysByQueue = new HashMap<>();
  private final Batch changedQueues;
  private final Batch changedPods;
  private final Batch secondRound;
  private long nextSequence;
  private boolean rationPerLeaf;
  private Runnable onNewlyHeld = () -> {};

  private record Held(PodInfo pod, Hold hold, long sequence) {}

  HeldPods(Handle handle, QueueAccounting accounting, PlannedUsage planned, Gangs gangs, ToIntFunction<PodInfo> priority) {
    this.gangs = gangs;
    this.wakeOrder = Comparator.comparingInt((Held held) -> priority.applyAsInt(held.pod())).reversed().thenComparingLong(Held::sequence);
    this.planned = planned;
    this.handle = handle;
    this.accounting = accounting;
    changedQueues = new Batch(handle, Duration.ZERO, keysByQueue::keySet, queues -> recheck(heldBy(queues), true));
    changedPods = new Batch(handle, Duration.ZERO, keys -> recheck(keys, true));
    secondRound = new Batch(handle, SECOND_ROUND_DELAY, keys -> recheck(keys, false));
  }

  /** Wakes the first pods of every leaf from now on, so that the order of queues decides who gets an ancestor's room. */
  void rationPerLeaf() {
    rationPerLeaf = true;
  }

  void onNewlyHeld(Runnable listener) {
    onNewlyHeld = listener;
  }

  /** Returns the pods that an ancestor of their queue holds, in the order of waking. */
  List<PodInfo> heldByAncestors() {
    return keysByQueue.entrySet().stream().filter(entry -> !accounting.tree().children(entry.getKey()).isEmpty())
        .flatMap(entry -> entry.getValue().stream()).map(byKey::get).sorted(wakeOrder).map(Held::pod).toList();
  }

  boolean contains(PodInfo pod) {
    return byKey.containsKey(pod.key());
  }

  /** Records the result of a pod's check, {@code null} if it passed. */
  void set(PodInfo pod, @Nullable Hold hold) {
    String key = pod.key();
    Held old = byKey.remove(key);
    if (old != null) {
      keysByQueue.computeIfPresent(old.hold().queue(), (queue, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
    }
    if (hold == null || accounting.pod(key) == null) {
      return;
    }
    byKey.put(key, new Held(pod, hold, old == null ? nextSequence++ : old.sequence()));
    keysByQueue.computeIfAbsent(hold.queue(), queue -> new HashSet<>()).add(key);
    if (old == null) {
      onNewlyHeld.run();
    }
  }

  void roomReleased(String queue) {
    if (keysByQueue.containsKey(queue)) {
      changedQueues.add(queue);
    }
  }

  /** Retries the pods that a queue holds, because their message has changed. */
  void retryAll(String queue) {
    handle.activator().activate(heldBy(Set.of(queue)).stream().map(byKey::get).sorted(wakeOrder).map(Held::pod).toList());
  }

  void queuesEdited() {
    if (!byKey.isEmpty()) {
      changedQueues.addAll();
    }
  }

  void podChanged(String key) {
    if (byKey.containsKey(key)) {
      changedPods.add(key);
    }
  }

  private List<String> heldBy(Set<String> queues) {
    return queues.stream().flatMap(queue -> keysByQueue.getOrDefault(queue, Set.of()).stream()).toList();
  }

  private void recheck(Collection<String> keys, boolean rationed) {
    CapacityCheck alone = planned.newCapacityCheck();
    Map<String, CapacityCheck> rations = new HashMap<>();
    List<PodInfo> woken = new ArrayList<>();
    for (Held held : keys.stream().flatMap(key -> Stream.ofNullable(byKey.get(key))).sorted(wakeOrder).toList()) {
      QueuePod pod = accounting.pod(held.pod().key());
      if (pod == null || pod.placed()) {
        set(held.pod(), null);
        continue;
      }
      Hold hold = gangs.hold(alone, held.pod(), pod);
      if (hold == null && rationed && held.hold().isOverBound()) { // any other pod is as good as new
        String ration = rationPerLeaf ? accounting.membership(pod).queue() : "";
        CapacityCheck together = rations.computeIfAbsent(ration, unused -> planned.newCapacityCheck());
        if (together.hold(pod) != null) {
          secondRound.add(pod.key());
          continue;
        }
        together.assume(pod);
      }
      if (!held.hold().equals(hold)) {
        set(held.pod(), hold);
        woken.add(held.pod());
      }
    }
    if (!woken.isEmpty()) {
      handle.activator().activate(woken);
    }
  }
}
