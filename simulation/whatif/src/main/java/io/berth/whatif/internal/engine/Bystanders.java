package io.berth.whatif.internal.engine;

import static java.util.Objects.requireNonNullElse;

import io.berth.whatif.internal.workload.PodHistory.Replica;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.PodChange;
import io.berth.whatif.result.PodChange.Kind;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The changes of the pods whose workloads a run has not applied. Those that a control run without the manifests has too are not the
 * manifests' effect.
 *
 * <p>New pods have other names in the two runs, and the pods of a workload are interchangeable. So the runs are compared by workload and
 * kind of change. For example, a Job's second pod starts after ten minutes in both runs, which is no effect. If the manifests add a node on
 * which it starts at once, that is one.
 */
final class Bystanders {
  private final Map<Group, List<Event>> events = new HashMap<>();
  private final Map<String, Integer> pendingByWorkload;

  private record Group(String workload, Kind kind) {}

  private record Event(PodChange change, Instant time) {}

  /** Notes the changes of these replicas, and the pending pods, at the end of a run. */
  Bystanders(Map<Replica, PodChange> changes, List<Pod> pending, World world) {
    changes.forEach((replica, change) -> events
        .computeIfAbsent(new Group(workloadOf(replica.pod(), world), change.kind()), _ -> new ArrayList<>())
        .add(new Event(change, timeOf(replica, world))));
    events.values().forEach(group -> group.sort(Comparator.comparing(Event::time).thenComparing(event -> event.change().pod())));
    pendingByWorkload = countByWorkload(pending, world);
  }

  private Bystanders(Map<Group, List<Event>> events, Map<String, Integer> pendingByWorkload) {
    this.events.putAll(events);
    this.pendingByWorkload = pendingByWorkload;
  }

  /** Returns a copy with the same changes, and with the pods that are pending at a later time. */
  Bystanders withPending(List<Pod> pending, World world) {
    return new Bystanders(events, countByWorkload(pending, world));
  }

  private static Map<String, Integer> countByWorkload(List<Pod> pods, World world) {
    Map<String, Integer> counts = new HashMap<>();
    pods.forEach(pod -> counts.merge(workloadOf(pod, world), 1, Integer::sum));
    return counts;
  }

  private static String workloadOf(Pod pod, World world) {
    return Workloads.subject(Workloads.root(pod, world.cluster()));
  }

  /** Returns when the latest pod was lost, or else bound, or else created. */
  private static Instant timeOf(Replica replica, World world) {
    Instant lost = replica.lostAt();
    if (lost != null) {
      return lost;
    }
    Pod pod = replica.pod();
    String creation = pod.getMetadata().getCreationTimestamp();
    Instant created = creation == null ? Instant.EPOCH : Instant.parse(creation);
    return PodStates.isBound(pod) ? requireNonNullElse(world.boundAt(Workloads.key(pod)), created) : created;
  }

  /**
   * Returns the changes that the control run has too.
   *
   * @param tolerance how much sooner than there a change may come, since any event can shift the retries of a pod
   */
  Set<PodChange> sharedWith(Bystanders control, Duration tolerance) {
    Set<PodChange> shared = new HashSet<>();
    events.forEach((group, own) -> {
      List<Event> others = control.events.getOrDefault(group, List.of());
      List<Event> common = switch (group.kind()) {
        // A Job that gets on faster has other new pods, so only their number counts.
        case ADDED -> own.stream().limit(others.size()).toList();
        case DOES_NOT_FIT -> own.stream().skip(Math.max(0, pendingOf(group) - control.pendingOf(group))).toList();
        case NO_LONGER_FITS, REMOVED, MOVED, REPLACED, NOW_FITS -> notSooner(own, others, tolerance);
      };
      common.forEach(event -> shared.add(event.change()));
    });
    return shared;
  }

  private int pendingOf(Group group) {
    return pendingByWorkload.getOrDefault(group.workload(), 0);
  }

  /** Pairs each event with that of the same pod, or else with the earliest one left. Returns those that are not ahead of their partner. */
  private static List<Event> notSooner(List<Event> own, List<Event> others, Duration tolerance) {
    Map<String, Event> byPod = new LinkedHashMap<>();
    others.forEach(other -> byPod.put(other.change().pod(), other));
    List<Event> common = new ArrayList<>();
    List<Event> unpaired = new ArrayList<>();
    for (Event event : own) {
      Event partner = byPod.remove(event.change().pod());
      if (partner == null) {
        unpaired.add(event);
      } else if (!isAhead(event, partner, tolerance)) {
        common.add(event);
      }
    }
    Deque<Event> left = new ArrayDeque<>(byPod.values());
    for (Event event : unpaired) {
      if (!left.isEmpty() && !isAhead(event, left.element(), tolerance)) {
        left.remove();
        common.add(event);
      }
    }
    return common;
  }

  private static boolean isAhead(Event event, Event other, Duration tolerance) {
    return event.time().plus(tolerance).isBefore(other.time());
  }
}
