package io.berth.scheduler.internal.queue;

import static java.util.Objects.requireNonNull;

import io.berth.framework.event.ClusterEvent;
import io.berth.framework.internal.NeedlessCycles;
import io.berth.framework.model.PodInfo;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leaders of {@link Cohorts} that are in line only because other pods have left their nodes. They go on hearing events. If no other
 * event concerns such a pod, and the freed nodes cannot help it when it is next, it returns to the pool as if it had never been woken.
 *
 * <p>For example, 1,000 different jobs wait, and one GPU comes free. The first job in order takes it, and the others have no cycle.
 */
final class WokenByDepartures {
  /** Asking about more nodes would save nothing. */
  private static final int MOST_NODES = 32;

  private final Map<String, Entry> byUid = new LinkedHashMap<>();
  private NeedlessCycles.@Nullable Rule rule;

  private record Entry(QueuedPod queued, PodInfo version, Object signature, Set<String> nodes) {}

  void judgeBy(NeedlessCycles.Rule value) {
    rule = value;
  }

  /** Returns the node that has lost a pod or a nomination by this event, or the empty string. */
  static String nodeFreedBy(ClusterEvent<?> event, @Nullable Object oldObject) {
    if (!(oldObject instanceof PodInfo pod) || !event.equals(QueueEvents.ASSIGNED_POD_DELETE)) {
      return "";
    }
    return pod.nodeName().isEmpty() ? pod.nominatedNodeName() : pod.nodeName();
  }

  /** Must be called before an event takes the pod out of the pool, with the node that it has {@linkplain #nodeFreedBy freed}. */
  void add(QueuedPod pod, String node) {
    Cohorts.Cohort cohort = pod.cohort;
    if (rule != null && cohort != null && !node.isEmpty()) {
      byUid.put(pod.uid(), new Entry(pod, pod.pod(), cohort.signature(), new LinkedHashSet<>(List.of(node))));
    }
  }

  /** Must be called when the pod has another reason for a cycle, or leaves the line. */
  void remove(String uid) {
    byUid.remove(uid);
  }

  void departedFrom(String node) {
    byUid.values().removeIf(entry -> entry.nodes.add(node) && entry.nodes.size() > MOST_NODES);
  }

  /** Must be called for each other event, with a test for the pods that it would wake. */
  void otherEvent(Predicate<QueuedPod> wakes) {
    if (!byUid.isEmpty()) {
      List.copyOf(byUid.values()).stream().map(Entry::queued).filter(wakes).forEach(pod -> remove(pod.uid()));
    }
  }

  /** Forgets a pod that is next. Returns the signature of its last failure if a cycle would only repeat that, or else {@code null}. */
  @Nullable Object take(QueuedPod pod) {
    Entry entry = byUid.get(pod.uid());
    if (entry == null) {
      return null;
    }
    boolean mayGain = !Places.isScheduledAlike(entry.version, pod.pod())
        || requireNonNull(rule).mayGain(pod.pod(), pod.unschedulablePlugins(), entry.nodes);
    boolean wasActivated = byUid.remove(pod.uid()) == null; // the rule calls plugins
    return mayGain || wasActivated ? null : entry.signature;
  }
}
