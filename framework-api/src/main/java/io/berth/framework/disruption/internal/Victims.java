package io.berth.framework.disruption.internal;

import io.berth.framework.Handle;
import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The pods that are expected to leave their nodes, with the reservations that evict them or wait for them. */
final class Victims {
  private final Supplier<Handle> handle;
  private final Map<String, Entry> byUid = new HashMap<>();
  Consumer<PodInfo> onChange = pod -> {};

  private static final class Entry {
    final Set<OpenReservation> reservations = new LinkedHashSet<>();
    boolean evicted;
    Timers.@Nullable Timer unconfirmed;
  }

  Victims(Supplier<Handle> handle) {
    this.handle = handle;
  }

  boolean isEmpty() {
    return byUid.isEmpty();
  }

  boolean contains(PodInfo pod) {
    return byUid.containsKey(pod.uid());
  }

  boolean isEvicted(PodInfo pod) {
    Entry entry = byUid.get(pod.uid());
    return entry != null && entry.evicted;
  }

  void add(PodInfo pod, OpenReservation reservation) {
    if (RoomTracker.latest(handle.get(), pod) != null) {
      byUid.computeIfAbsent(pod.uid(), uid -> new Entry()).reservations.add(reservation);
      onChange.accept(pod);
    }
  }

  void remove(PodInfo pod, OpenReservation reservation) {
    Entry entry = byUid.get(pod.uid());
    if (entry == null || !entry.reservations.remove(reservation)) {
      return;
    }
    if (entry.reservations.isEmpty() || (!isGoing(pod) && entry.reservations.stream().noneMatch(other -> other.evicts(pod)))) {
      drop(pod);
      entry.reservations.forEach(waiter -> waiter.stopAwaiting(pod));
    }
  }

  /** Records an eviction. A pod that was taken back before its binding has left already, and keeps its UID. */
  void evicted(PodInfo pod, OpenReservation reservation, boolean takenBack) {
    Entry entry = byUid.get(pod.uid());
    if (entry != null && takenBack) {
      drop(pod);
    } else if (entry != null) {
      entry.evicted = true;
      if (!reservation.isOpen() && !reservation.expires()) {
        remove(pod, reservation);
      }
    }
  }

  /** Runs the task unless the watch shows in time that the pod is terminating. */
  void expectTermination(PodInfo pod, OpenReservation reservation, Runnable otherwise) {
    Entry entry = byUid.get(pod.uid());
    if (entry != null && !isGoing(pod) && entry.reservations.contains(reservation)) {
      entry.unconfirmed = handle.get().timers().schedule(OpenReservation.PATIENCE, () -> handle.get().schedulingExecutor().execute(() -> {
        if (contains(pod) && !isGoing(pod)) {
          entry.evicted = false;
          otherwise.run();
        }
      }));
    }
  }

  /** Forgets the pods that an ended reservation only waited for. Its own victims stay until they are gone or spared. */
  void ended(OpenReservation reservation) {
    for (PodInfo pod : List.copyOf(reservation.leaving())) {
      if (!reservation.evicts(pod) || (!reservation.expires() && reservation.run.isOver() && !isGoing(pod))) {
        remove(pod, reservation);
      }
    }
  }

  /** A pod that is gone is forgotten in a later task, so that the listeners of its deletion still see it as a victim. */
  void podChanged(PodInfo pod) {
    Entry entry = byUid.get(pod.uid());
    if (entry == null || !isGoing(pod)) {
      return;
    }
    if (entry.unconfirmed != null) {
      entry.unconfirmed.cancel();
    }
    if (RoomTracker.latest(handle.get(), pod) == null) {
      handle.get().schedulingExecutor().execute(() -> drop(pod));
    } else {
      entry.reservations.forEach(OpenReservation::reviewLater);
    }
  }

  private void drop(PodInfo pod) {
    Entry entry = byUid.remove(pod.uid());
    if (entry != null) {
      onChange.accept(pod);
      entry.reservations.forEach(OpenReservation::reviewLater);
    }
  }

  private boolean isGoing(PodInfo pod) {
    PodInfo latest = RoomTracker.latest(handle.get(), pod);
    return latest == null || latest.terminating();
  }
}
