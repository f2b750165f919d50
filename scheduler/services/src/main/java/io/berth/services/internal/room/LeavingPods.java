package io.berth.services.internal.room;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.Timers;
import io.berth.framework.internal.Timestamps;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.LivePods;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one store of the pods that are leaving their nodes. A <em>victim</em> is one that a reservation evicts or waits for.
 *
 * <pre>
 * CHOSEN --eviction accepted--&gt; EVICTED --the watch shows it--&gt; TERMINATING --&gt; GONE
 *   |                              |                                ^
 *   '--spared, or taken back       '--no effect within 30 s:        '--deleted by another client
 *      before its binding: dropped    spared
 * </pre>
 */
public final class LeavingPods {
  public static final Duration OVERRUN = ObjectTimes.GRACE_OVERRUN;

  /** How far this process's clock may be ahead of the API server's, for a deletion that it has not asked for. */
  private static final Duration SKEW = Duration.ofMinutes(2);
  private static final long DEFAULT_GRACE_SECONDS = 30;

  private final Supplier<Handle> handle;
  private final Map<String, Entry> byUid = new LinkedHashMap<>();
  Consumer<PodInfo> onChange = pod -> {};
  private final List<Consumer<PodInfo>> onHanging = new ArrayList<>();
  private @Nullable Alarm nextOverdue;

  private enum State {
    CHOSEN,
    EVICTED,
    TERMINATING,
    GONE
  }

  private static final class Entry {
    final Set<OpenReservation> reservations = new LinkedHashSet<>();
    final boolean wasSeenRunning;
    PodInfo pod;
    /** That of {@link #pod}, which is costly to parse. */
    Instant overdueAt;
    State state = State.CHOSEN;
    Instant hangsAt = Instant.MAX;
    boolean isKnownToHang;
    Timers.@Nullable Timer unconfirmed;

    Entry(PodInfo pod) {
      this.wasSeenRunning = !pod.terminating();
      this.pod = pod;
      this.overdueAt = overdueAt(pod);
    }
  }

  LeavingPods(Supplier<Handle> handle) {
    this.handle = handle;
  }

  /** Returns the grace period in a pod's spec. Only a test's pod can lack one, and is then deleted at once. */
  public static long graceSecondsOf(PodInfo pod) {
    return Math.max(0, requireNonNullElse(pod.pod().getSpec().getTerminationGracePeriodSeconds(), 0L));
  }

  /** Returns the same for time-outs and promised starts, which allow a pod without one the API's default. */
  public static long graceSecondsOrDefault(PodInfo pod) {
    return pod.pod().getSpec().getTerminationGracePeriodSeconds() == null ? DEFAULT_GRACE_SECONDS : graceSecondsOf(pod);
  }

  /** Returns when the grace period of a terminating pod ends. */
  public static Optional<Instant> endOfGrace(PodInfo pod) {
    return Timestamps.parse(pod.pod().getMetadata().getDeletionTimestamp());
  }

  /** Returns the same for a leaving pod, whose grace period begins now if it has not begun. */
  public static Instant endOfGrace(PodInfo pod, Instant now) {
    return dueAt(pod, now).minus(OVERRUN);
  }

  /** Returns when a terminating pod is overdue by the API server's clock. Decisions use {@link RoomTracker#hangsAt} instead. */
  public static Instant overdueAt(PodInfo pod) {
    return pod.terminating() ? endOfGrace(pod).map(end -> end.plus(OVERRUN)).orElse(Instant.MAX) : Instant.MAX;
  }

  /** Returns the same for a leaving pod, whose grace period begins now if it has not begun. */
  public static Instant dueAt(PodInfo pod, Instant now) {
    return pod.terminating() ? overdueAt(pod) : now.plusSeconds(graceSecondsOf(pod)).plus(OVERRUN);
  }

  /** Returns when a pod begins to count as staying, by this process's clock. */
  Instant hangsAt(PodInfo pod) {
    Entry entry = pod.terminating() ? byUid.get(pod.uid()) : null;
    return entry != null && entry.state == State.TERMINATING ? entry.hangsAt : hangsAtIfSeenNow(pod, entry);
  }

  /**
   * The grace period of a victim runs from the moment at which this scheduler sees it terminate. Any other pod may have been deleted long
   * before, so its timestamp can shorten that. But the victim of an earlier leader is always watched for {@link #OVERRUN}: after an outage,
   * its kubelet may not have been able to report its end.
   */
  private Instant hangsAtIfSeenNow(PodInfo pod, @Nullable Entry entry) {
    Instant byServer = overdueAt(pod);
    Long grace = pod.pod().getMetadata().getDeletionGracePeriodSeconds();
    if (byServer.equals(Instant.MAX) || grace == null) {
      return byServer;
    }
    Instant earliest = handle.get().timers().now().plus(OVERRUN);
    Instant afterWholeGrace = earliest.plusSeconds(grace);
    if (entry != null && entry.wasSeenRunning) {
      return afterWholeGrace;
    }
    Instant due = Collections.min(List.of(afterWholeGrace, byServer.plus(SKEW)));
    return Evictor.isEvicted(pod) && due.isBefore(earliest) ? earliest : due;
  }

  /** Must be called when a standby becomes the leader. What it has watched before may have been an outage. */
  void watchAnew() {
    Instant earliest = handle.get().timers().now().plus(OVERRUN);
    for (Entry entry : List.copyOf(byUid.values())) {
      if (entry.state == State.TERMINATING && Evictor.isEvicted(entry.pod) && entry.hangsAt.isBefore(earliest)
          && entry.pod.pod().getMetadata().getDeletionGracePeriodSeconds() != null) {
        entry.hangsAt = earliest;
        entry.isKnownToHang = false;
        onChange.accept(entry.pod);
        Optional.ofNullable(nextOverdue).ifPresent(alarm -> alarm.ringBy(earliest));
      }
    }
  }

  Stream<PodInfo> onNodes() {
    return byUid.values().stream().filter(entry -> entry.state != State.GONE).map(entry -> entry.pod);
  }

  /** Returns those of the pods on nodes that are {@linkplain #dueAt due} by this time. */
  Stream<PodInfo> dueBy(Instant time, Instant now) {
    return byUid.values().stream().filter(entry -> entry.state != State.GONE)
        .filter(entry -> !(entry.pod.terminating() ? entry.overdueAt : dueAt(entry.pod, now)).isAfter(time)).map(entry -> entry.pod);
  }

  boolean hasVictims() {
    return byUid.values().stream().anyMatch(entry -> !entry.reservations.isEmpty());
  }

  boolean isVictim(PodInfo pod) {
    Entry entry = byUid.get(pod.uid());
    return entry != null && !entry.reservations.isEmpty();
  }

  /** Returns whether a request that is still open waits for the pod. */
  boolean isAwaited(PodInfo pod) {
    Entry entry = byUid.get(pod.uid());
    return entry != null && entry.reservations.stream().anyMatch(OpenReservation::isOpen);
  }

  /** Returns whether the victim's eviction has been accepted, or it is terminating or gone. */
  boolean hasLeft(PodInfo pod) {
    Entry entry = byUid.get(pod.uid());
    return isGoing(pod) || (entry != null && entry.state != State.CHOSEN);
  }

  void add(PodInfo pod, OpenReservation reservation) {
    if (LivePods.latest(handle.get(), pod) != null) {
      Entry entry = byUid.computeIfAbsent(pod.uid(), uid -> new Entry(pod));
      if (entry.reservations.add(reservation) && entry.reservations.size() == 1) {
        onChange.accept(pod);
      }
    }
  }

  void remove(PodInfo pod, OpenReservation reservation) {
    Entry entry = byUid.get(pod.uid());
    if (entry == null || !entry.reservations.remove(reservation)) {
      return;
    }
    if (entry.reservations.isEmpty() && entry.state == State.TERMINATING) {
      onChange.accept(pod);
    } else if (entry.reservations.isEmpty() || (!isGoing(pod) && entry.reservations.stream().noneMatch(other -> other.evicts(pod)))) {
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
      entry.state = entry.state == State.CHOSEN ? State.EVICTED : entry.state;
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
        if (isVictim(pod) && !isGoing(pod)) {
          entry.state = State.CHOSEN;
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

  /** A victim that is gone is forgotten in a later task, so that the listeners of its deletion still see it as one. */
  void podChanged(PodInfo pod) {
    boolean terminates = pod.terminating() && !pod.nodeName().isEmpty();
    Entry entry = terminates ? byUid.computeIfAbsent(pod.uid(), uid -> new Entry(pod)) : byUid.get(pod.uid());
    if (entry == null || !isGoing(pod)) {
      return;
    }
    if (entry.unconfirmed != null) {
      entry.unconfirmed.cancel();
    }
    entry.hangsAt = Collections.min(List.of(entry.hangsAt, hangsAtIfSeenNow(pod, entry))); // a second deletion may shorten the period
    entry.pod = pod.withNodeName(entry.pod.nodeName());
    entry.overdueAt = overdueAt(pod);
    entry.state = LivePods.latest(handle.get(), pod) == null ? State.GONE : State.TERMINATING;
    if (entry.state == State.TERMINATING) {
      entry.reservations.forEach(OpenReservation::reviewLater);
      if (nextOverdue != null && !entry.isKnownToHang) {
        nextOverdue.ringBy(entry.hangsAt);
      }
    } else if (entry.reservations.isEmpty()) {
      byUid.remove(pod.uid());
    } else {
      handle.get().schedulingExecutor().execute(() -> drop(pod));
    }
  }

  /** Adds a callback for a pod that begins to hang. Call it while plugins are created. */
  void onHanging(Handle plugin, Consumer<PodInfo> callback) {
    onHanging.add(callback);
    nextOverdue = nextOverdue == null ? new Alarm(plugin, this::reportHanging) : nextOverdue;
  }

  private void reportHanging() {
    Instant now = handle.get().timers().now();
    for (Entry entry : List.copyOf(byUid.values())) {
      if (entry.state == State.TERMINATING && !entry.isKnownToHang) {
        entry.isKnownToHang = !entry.hangsAt.isAfter(now);
        if (entry.isKnownToHang) {
          onHanging.forEach(callback -> callback.accept(entry.pod));
        } else {
          requireNonNull(nextOverdue).ringBy(entry.hangsAt);
        }
      }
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
    return LivePods.isGoing(handle.get(), pod);
  }
}
