package io.berth.services.internal.base;

import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.ControllerRef;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes whose kubelets have lately rejected a pod at admission, or made no sandbox for it, by the pod's controller. The controller's
 * other pods avoid these nodes as long as they fit elsewhere. For the scheduler's thread.
 *
 * <p>A controller's nodes are avoided for five minutes after its first failure. Each further failure doubles that period, up to an hour,
 * and renews it for all of them: a Job would otherwise forget its first bad node while it meets the next ones. A Job's period begins after
 * its longest back-off, since it has no new pod before that. Pods that were bound to a node before its failure count as one failure, or
 * a short fault that hits eight replicas would last an hour.
 *
 * <p>The watch shows only that a pod has vanished, and its replacement may arrive before a read has shown why. So the node is a
 * <i>suspect</i> meanwhile, and is avoided too. If the read shows nothing, as when a StatefulSet has already deleted the pod, only a second
 * such pod on that node counts as a failure.
 */
public final class AdmissionFailures {
  static final int MOST_CONTROLLERS = 2000;
  static final int MOST_NODES = 256;
  private static final Duration FIRST_PERIOD = Duration.ofMinutes(5);
  private static final Duration LONGEST_PERIOD = Duration.ofHours(1);

  private final Timers timers;
  private final Map<ControllerRef, History> byController = BoundedMaps.keepingLast(MOST_CONTROLLERS);
  private long departures;

  /** The result of reading a pod that has vanished before its kubelet admitted it. */
  public enum Finding {
    REJECTED,
    /** The pod has ended for another reason. */
    NOT_REJECTED,
    /** The pod is deleted, or could not be read. */
    UNKNOWN
  }

  /** The departures of one controller's pods. */
  private static final class History {
    final Map<String, Mark> byNode = BoundedMaps.keepingLast(MOST_NODES);
    /** The period that the next failure starts. */
    Duration period = FIRST_PERIOD;
    Instant until = Instant.MIN;

    void extendTo(Instant time) {
      until = Collections.max(List.of(until, time));
    }
  }

  /** The departures of one controller's pods from one node. */
  private static final class Mark {
    /** The position of the latest one among all departures. */
    long order;
    boolean isSuspect;
    boolean hasFailed;
    boolean wasUnknown;
    /** True if the node has made no sandbox. Such a node still admits pods, so an admission proves nothing. */
    boolean lackedSandbox;
    /** True if a pod has been bound to the node since its last failure. */
    boolean isRetried;
    /** The UID of the last pod that was bound to the node since. An earlier sibling's start proves nothing. */
    String retry = "";
  }

  public AdmissionFailures(Timers timers) {
    this.timers = timers;
  }

  /**
   * Records a bound pod that has vanished before its admission. Returns whether the caller must {@link #conclude} that. It need not for a
   * pod without a controller, or while the node is a suspect for a sibling, which makes many siblings count as one failure.
   */
  public boolean suspect(PodInfo pod) {
    ControllerRef controller = ControllerRef.of(pod);
    if (controller == null) {
      return false;
    }
    Instant now = timers.now();
    History history = byController.remove(controller); // so that it becomes the newest entry
    if (history == null || now.isAfter(history.until.plus(LONGEST_PERIOD))) {
      history = new History();
    } else if (!now.isBefore(history.until)) {
      history.byNode.clear();
    }
    byController.put(controller, history);
    if (history.byNode.isEmpty()) {
      history.until = endOf(FIRST_PERIOD, pod);
    }
    Mark mark = history.byNode.computeIfAbsent(pod.nodeName(), _ -> new Mark());
    boolean isNew = !mark.isSuspect;
    mark.isSuspect = true;
    mark.order = departures++;
    mark.retry = "";
    return isNew;
  }

  /** Ends the suspicion that the pod has raised, and returns whether it counts as a failure. */
  public boolean conclude(PodInfo pod, Finding finding) {
    History history = historyOf(pod);
    Mark mark = markOf(pod);
    if (history == null || mark == null) {
      return false;
    }
    boolean counts = switch (finding) {
      case REJECTED -> true;
      case NOT_REJECTED -> false;
      case UNKNOWN -> mark.wasUnknown || mark.hasFailed;
    };
    mark.isSuspect = false;
    mark.wasUnknown |= finding == Finding.UNKNOWN;
    if (counts && (!mark.hasFailed || mark.isRetried)) {
      mark.hasFailed = true;
      mark.isRetried = false;
      history.extendTo(endOf(history.period, pod));
      Duration doubled = history.period.multipliedBy(2);
      history.period = doubled.compareTo(LONGEST_PERIOD) < 0 ? doubled : LONGEST_PERIOD;
    }
    return counts;
  }

  /**
   * Records a pod that is evicted because its node has made no sandbox for it. That has cost hours, so the node is avoided for the longest
   * period, from the time at which the replacement may take room again.
   */
  public void lackedSandbox(PodInfo pod, Instant returnsAt) {
    suspect(pod);
    conclude(pod, Finding.REJECTED);
    History history = historyOf(pod);
    Mark mark = markOf(pod);
    if (history != null && mark != null) {
      history.extendTo(returnsAt.plus(LONGEST_PERIOD));
      mark.lackedSandbox = true;
    }
  }

  private Instant endOf(Duration period, PodInfo pod) {
    return timers.now().plus(period).plus(WatchedJobs.jobOf(pod).isEmpty() ? Duration.ZERO : WatchedJobs.LONGEST_BACKOFF);
  }

  /** Records that a pod has got its node. */
  public void bound(PodInfo pod) {
    Mark mark = markOf(pod);
    if (mark != null) {
      mark.retry = pod.uid();
      mark.isRetried = true;
    }
  }

  /** Records that the kubelet has admitted a pod. Its controller no longer avoids the node, if the pod was bound after the failure. */
  public void admitted(PodInfo pod) {
    History history = historyOf(pod);
    Mark mark = markOf(pod);
    if (history != null && mark != null && !mark.lackedSandbox && mark.retry.equals(pod.uid())) {
      history.byNode.remove(pod.nodeName());
    }
  }

  /** Returns whether a read has yet to show if the pod's node has rejected a pod of its controller. */
  public boolean awaitsRead(PodInfo pod) {
    Mark mark = markOf(pod);
    return mark != null && mark.isSuspect && !mark.hasFailed;
  }

  /** Returns the nodes that any of a job's pods avoids. A resize avoids none, since it cannot leave its node. */
  public Set<String> avoidedBy(Collection<PodInfo> pods) {
    return Set.copyOf(oldestFirst(pods));
  }

  /**
   * Returns the sets of nodes without which a job searches, one after the other, before it searches all nodes. The first has all that it
   * avoids. The next ones lack the 1, 2, 4 and so on oldest, and the last has only the latest. So a job that needs some of these nodes
   * takes few, and does not return to the same one each time.
   */
  public List<Set<String>> exclusionsFor(Collection<PodInfo> pods) {
    List<String> nodes = oldestFirst(pods);
    List<Set<String>> exclusions = new ArrayList<>();
    for (int open = 0; open < nodes.size() - 1; open = Math.max(1, 2 * open)) {
      exclusions.add(Set.copyOf(nodes.subList(open, nodes.size())));
    }
    if (!nodes.isEmpty()) {
      exclusions.add(Set.of(nodes.getLast()));
    }
    return exclusions;
  }

  private List<String> oldestFirst(Collection<PodInfo> pods) {
    if (byController.isEmpty()) {
      return List.of();
    }
    Instant now = timers.now();
    Map<String, Long> orders = new HashMap<>();
    pods.stream().filter(pod -> !pod.resizeDeferred()).flatMap(pod -> Stream.ofNullable(historyOf(pod))).distinct()
        .filter(history -> now.isBefore(history.until)).flatMap(history -> history.byNode.entrySet().stream())
        .filter(entry -> entry.getValue().isSuspect || entry.getValue().hasFailed)
        .forEach(entry -> orders.merge(entry.getKey(), entry.getValue().order, Math::max));
    return orders.entrySet().stream().sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey).toList();
  }

  private @Nullable History historyOf(PodInfo pod) {
    ControllerRef controller = byController.isEmpty() ? null : ControllerRef.of(pod);
    return controller == null ? null : byController.get(controller);
  }

  private @Nullable Mark markOf(PodInfo pod) {
    History history = historyOf(pod);
    return history == null ? null : history.byNode.get(pod.nodeName());
  }
}
