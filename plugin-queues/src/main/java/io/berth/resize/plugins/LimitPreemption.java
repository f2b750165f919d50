package io.berth.resize.plugins;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueuePod;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lets pods that a limit holds preempt lower priorities of their own queue. A pod searches when it is held, and again at most once a
 * second while the cluster changes. That pass is skipped while no queue runs a pod of a lower priority than one that waits in it.
 */
final class LimitPreemption {
  private final SchedulerQueues queues;
  private final Handle handle;
  private final DisruptionBudgets budgets;
  private final Batch newlyHeld;
  private final Ticker ticker;
  private final Set<String> profiles = new HashSet<>();
  /** The keys of the held pods, oldest first. */
  private final Set<String> waiting = new LinkedHashSet<>();
  /** By queue, a priority that none of its waiting pods exceeds. */
  private final Map<String, Integer> highest = new HashMap<>();
  /** The kinds of pod whose search has failed since the last change. */
  private final Set<Object> refused = new HashSet<>();
  private boolean searching;

  LimitPreemption(SchedulerQueues queues, Handle handle) {
    this.queues = queues;
    this.handle = handle;
    budgets = DisruptionBudgets.of(handle);
    newlyHeld = new Batch(handle, Duration.ZERO, this::serve);
    ticker = new Ticker(handle, this::searchAgain);
  }

  private void searchAgain() {
    refused.clear();
    if (!handle.planning().isRunning()) {
      changed();
    } else if (highest.entrySet().stream().anyMatch(queue -> queues.placed().hasBelow(queue.getKey(), queue.getValue()))) {
      highest.clear();
      serve(waiting);
    }
  }

  private void notePriority(PodInfo pod) {
    highest.merge(queues.job(pod).membership().queue(), queues.priority(pod), Math::max);
  }

  void enableFor(String profile) {
    profiles.add(profile);
  }

  /** Reports that a queue holds the pod, or that an obstacle to its preemption has gone. */
  void held(PodInfo pod) {
    if (profiles.contains(pod.schedulerName()) && !pod.neverPreempts()) {
      if (!waiting.add(pod.key())) {
        changed();
      }
      notePriority(pod);
      newlyHeld.add(pod.key());
    }
  }

  boolean hasVictims(PodInfo pod) {
    return profiles.contains(pod.schedulerName()) && !pod.neverPreempts()
        && queues.placed().hasBelow(queues.job(pod).membership().queue(), queues.priority(pod));
  }

  /** Reports a change that may give a held pod victims or a node. */
  void changed() {
    if (!searching && !waiting.isEmpty()) {
      ticker.request();
    }
  }

  void podChanged(String key, boolean isPossibleVictim) {
    if (waiting.contains(key) && !handle.planning().isInTrial()) {
      QueuePod pod = queues.accounting().pod(key);
      if (pod == null || pod.placed()) {
        waiting.remove(key);
      } else {
        PodJob job = queues.accounting().job(pod);
        highest.merge(job.membership().queue(), job.priority(), Math::max);
      }
    }
    if (isPossibleVictim) {
      changed();
    }
  }

  private void serve(Set<String> keys) {
    if (!handle.planning().isRunning()) {
      changed();
      return;
    }
    List<PodInfo> pods = keys.stream().flatMap(key -> Stream.ofNullable(queues.accounting().pod(key))).filter(pod -> !pod.placed())
        .map(queues::info).toList();
    pods.forEach(this::notePriority);
    searching = true;
    try {
      pods.stream().filter(this::hasVictims).sorted(Comparator.comparingInt(queues::priority).reversed()).forEach(this::serve);
    } finally {
      searching = false;
    }
  }

  /** A gang searches once for its whole core, as the member with the lowest priority. */
  private void serve(PodInfo pod) {
    PodGroupState gang = handle.podGroups().canBePlacedAlone(pod) ? null : handle.podGroups().of(pod);
    List<PodInfo> core = gang == null || gang.hasMinimum() ? List.of(pod) : gang.missingCore();
    if (core.isEmpty() || !pod.uid().equals(Collections.min(core, Comparator.comparingInt(queues::priority)).uid())) {
      return;
    }
    QueuePod counted = requireNonNull(queues.counted(pod));
    String queue = queues.accounting().membership(counted).queue();
    if (!hasVictims(pod) || !core.stream().allMatch(this::waitsOnlyForItsQueue)
        || queues.gangs().hold(queues.planned().newCapacityCheck(), pod, counted) == null) {
      return;
    }
    Object shape =
        gang != null ? pod.uid() : List.of(queue, queues.priority(pod), queues.accounting().demand(counted, ""), PodShape.of(pod.pod()));
    VictimRules rules = handle.room().victimRules(EvictionCause.PREEMPTION, pod);
    if (refused.contains(shape) || rules.mayPreempt() instanceof PreemptionEligibility.NotEligible) {
      return;
    }
    List<PodInfo> candidates = queues.lowerInQueueOf(pod);
    var search = new LimitSearch(handle, budgets, pod, rules, candidates);
    LimitSearch.Result found = gang == null ? search.find() : search.findFor(gang, core);
    if (found == null) {
      refused.add(shape);
    } else {
      open(found, "Preempted by " + (gang == null ? "pod " + pod.key() : "gang " + gang.root().name()) + " at a limit of queue " + queue);
    }
  }

  private boolean waitsOnlyForItsQueue(PodInfo pod) {
    PodWait wait = handle.podWait(pod.uid());
    return wait != null && Set.of(QueueCapacity.NAME).containsAll(wait.holds().keySet()) && pod.schedulingGates().isEmpty()
        && !pod.terminating() && !pod.neverPreempts() && handle.room().reservationOf(pod) == null;
  }

  private void open(LimitSearch.Result found, String message) {
    RoomRequest.Builder request = RoomRequest.builder(QueueCapacity.NAME, EvictionCause.PREEMPTION);
    found.placed().forEach(pod -> request.place(pod.withNodeName(""), pod.nodeName()));
    found.victims().forEach(victim -> request.evict(victim, message));
    found.leaving().forEach(request::await);
    request.allOrNothing(found.placed().size() > 1);
    if (handle.room().open(request.build(), new RoomListener() {}) instanceof RoomService.Opening.Opened && !found.victims().isEmpty()) {
      handle.metrics().preemptionVictims(found.victims().size());
    }
  }
}
