package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.services.internal.base.LoopFailures;
import io.berth.services.internal.room.LeavingPods;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The terminating pods on unreachable nodes. No kubelet confirms their end, so they would be charged for ever. As with a ResourceQuota,
 * such a pod is written off when a second grace period has passed after its deletion timestamp. It is charged again if the node returns.
 *
 * <p>For example, a node is lost at 12:00, and its pod with a grace period of 30 s is deleted at 12:05:00. The deletion timestamp is
 * 12:05:30, and the queue has the room back at 12:06:00.
 *
 * <p>Such a pod counts only against bounds, and never as {@link PlannedUsage}. Otherwise a queue at its quota would seem to borrow, and lose
 * the pod's replacement to a reclaim. Until it terminates, it keeps its quota; see {@link #isDead}.
 */
public final class PodsOnUnreachableNodes {
  private final Handle handle;
  private final SchedulerQueues queues;
  private final Ticker ticker;
  /** By UID, also after their nodes have returned. */
  private final Set<String> lostPods = new HashSet<>();
  private final Usage<Ending> terminating;
  private Consumer<String> onNoteChange = queue -> {};
  private Set<String> writtenOff = Set.of();
  private Map<String, String> notesByQueue = Map.of();

  private record Ending(String node, Instant chargedUntil) {}

  PodsOnUnreachableNodes(Handle handle, LoopFailures loopFailures, SchedulerQueues queues) {
    this.handle = handle;
    this.queues = queues;
    this.ticker = new Ticker(handle, loopFailures, "unreachable_nodes", this::review);
    terminating = handle.usage(pod -> pod.terminating() ? new Ending(pod.nodeName(), chargedUntil(pod)) : null, pod -> Resources.EMPTY);
    terminating.addListener((before, after) -> {
      if (queues.outages().isUnreachable(requireNonNull(after == null ? before : after).key().node) && !handle.planning().isInTrial()) {
        ticker.request();
      }
    });
  }

  boolean contains(PodInfo pod) {
    return lostPods.contains(pod.uid());
  }

  /** Returns whether the pod would be lost if it terminated now. */
  public boolean isOnUnreachableNode(PodInfo pod) {
    return queues.outages().isUnreachable(pod.nodeName());
  }

  /**
   * Returns whether the pod's node is unreachable or deleted, and {@code leastLostWork} therefore leaves the pod out when its team is judged
   * as a victim. Kubernetes deletes such a pod only minutes later, while its node has left the total at once.
   */
  public boolean isDead(PodInfo pod) {
    return !pod.nodeName().isEmpty() && isDead(pod.nodeName());
  }

  boolean isDead(String node) {
    return queues.savesWork() && (!queues.outages().exists(node) || queues.outages().isUnreachable(node));
  }

  boolean isWrittenOff(PodInfo pod) {
    return writtenOff.contains(pod.uid());
  }

  /** Returns an addition to the message of a hold, which names a lost pod that the queue is still charged for; or the empty string. */
  public String note(String queue) {
    return notesByQueue.getOrDefault(queue, "");
  }

  public void onNoteChange(Consumer<String> callback) {
    onNoteChange = callback;
  }

  void reachabilityChanged(String node) {
    queues.placed().keysOn(node).forEach(queues.planned()::podChanged);
    if (!terminating.keys().isEmpty()) {
      ticker.request();
    }
  }

  void queuesEdited() {
    if (!notesByQueue.isEmpty()) {
      ticker.request();
    }
  }

  public void review() {
    Instant now = handle.timers().now();
    Map<Boolean, List<PodInfo>> byCharge = terminating.keys().stream().filter(ending -> queues.outages().isUnreachable(ending.node))
        .flatMap(ending -> terminating.charges(ending).stream()).map(Charge::pod).sorted(Comparator.comparing(PodInfo::key))
        .collect(Collectors.partitioningBy(pod -> chargedUntil(pod).isAfter(now)));
    List<PodInfo> charged = requireNonNull(byCharge.get(true));
    charged.forEach(pod -> ticker.requestAt(chargedUntil(pod)));
    remember(byCharge.values().stream().flatMap(List::stream).toList());

    Map<String, String> oldNotes = notesByQueue;
    notesByQueue = notes(charged);
    Set<String> wereWrittenOff = writtenOff;
    writtenOff = requireNonNull(byCharge.get(false)).stream().map(PodInfo::uid).collect(Collectors.toCollection(LinkedHashSet::new));
    Stream.concat(wereWrittenOff.stream(), writtenOff.stream()).filter(uid -> wereWrittenOff.contains(uid) != writtenOff.contains(uid))
        .forEach(queues::readAgain);
    Stream.concat(oldNotes.keySet().stream(), notesByQueue.keySet().stream()).distinct()
        .filter(queue -> !note(queue).equals(oldNotes.get(queue))).forEach(onNoteChange);
  }

  private void remember(List<PodInfo> pods) {
    lostPods.removeIf(uid -> terminating.charge(uid) == null);
    for (PodInfo pod : pods) {
      if (lostPods.add(pod.uid())) {
        queues.planned().podChanged(pod.key());
      }
    }
  }

  private Map<String, String> notes(List<PodInfo> charged) {
    Map<String, List<PodInfo>> byQueue = new TreeMap<>();
    for (PodInfo pod : charged) {
      queues.pathOf(pod).forEach(queue -> byQueue.computeIfAbsent(queue, name -> new ArrayList<>()).add(pod));
    }
    Map<String, String> notes = new TreeMap<>();
    byQueue.forEach((queue, pods) -> {
      PodInfo first = Collections.min(pods, Comparator.comparing(PodsOnUnreachableNodes::chargedUntil).thenComparing(PodInfo::key));
      notes.put(queue, "; the terminating pod " + first.key() + " on the unreachable node " + first.nodeName() + " is charged until "
          + chargedUntil(first) + (pods.size() > 1 ? " (one of " + pods.size() + " such pods)" : ""));
    });
    return notes;
  }

  /** Returns when a terminating pod is written off if its node is unreachable. */
  public static Instant chargedUntil(PodInfo pod) {
    ObjectMeta meta = pod.pod().getMetadata();
    long graceSeconds = requireNonNullElse(meta.getDeletionGracePeriodSeconds(), 0L);
    return LeavingPods.endOfGrace(pod).orElse(Instant.EPOCH).plusSeconds(graceSeconds);
  }
}
