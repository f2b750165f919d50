package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.internal.OwnerReferences;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiPodGroup;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The pods that were placed after their workload had lost a pod to a reclaim. They are not reclaimed until queues, nodes or workloads
 * change. Each reclaim thus uses up a pod that is not protected, so reclaims come to rest whatever the sizes of the pods.
 *
 * <p>For as long, the pod that won a reclaim is not preempted for a larger pod of its own queue. That pod was refused the room. It would
 * take the queue over its share, and the loser would reclaim the room again.
 *
 * <p>The next pod that a workload creates after an eviction is the victim's replacement, and inherits its {@link Past}.
 */
public final class ReplacedPods {
  private static final int REMEMBERED_WORKLOADS = 10_000;

  private final Set<String> losers = new HashSet<>();
  private final Set<String> protectedUids = new HashSet<>();
  private final Set<String> winners = new HashSet<>();
  /** The time of each reclaim by its victim's UID, until the pod leaves or is spared. */
  private final Map<String, Instant> victimsOfReclaims = new HashMap<>();
  private final Map<String, PodInfo> refusedPreemptors = new LinkedHashMap<>();
  private final List<PodInfo> released = new ArrayList<>();
  /** For each workload, the evicted pods whose replacement has not been created yet. */
  private final Map<String, Deque<Past>> missing = new LinkedHashMap<>();
  /** By the UID of a replacement. */
  private final Map<String, Past> pasts = new HashMap<>();
  private final Function<PodInfo, Instant> since;

  /**
   * The evicted predecessors of a pod.
   *
   * @param since when the first of them was created
   */
  record Past(Instant since, Reclaimed reclaims) {}

  /** The number of reclaims among those evictions, and the time of the first. */
  record Reclaimed(int times, Instant first) {
    static final Reclaimed NEVER = new Reclaimed(0, Instant.MAX);

    Reclaimed againAt(Instant time) {
      return new Reclaimed(times + 1, times == 0 ? time : first);
    }
  }

  /** Creates the record. The function returns the time from which a pod's age counts. */
  ReplacedPods(Function<PodInfo, Instant> since) {
    this.since = since;
  }

  @Nullable Instant inheritedTime(PodInfo pod) {
    Past past = pasts.get(pod.uid());
    return past == null ? null : past.since;
  }

  Reclaimed earlierReclaims(PodInfo pod) {
    Past past = pasts.get(pod.uid());
    return past == null ? Reclaimed.NEVER : past.reclaims;
  }

  boolean isProtected(PodInfo pod) {
    return protectedUids.contains(pod.uid());
  }

  void demandChanged() {
    if (!losers.isEmpty()) {
      losers.clear();
      protectedUids.clear();
      winners.clear();
      released.addAll(refusedPreemptors.values());
      refusedPreemptors.clear();
    }
  }

  void reclaimed(PodInfo victim, PodInfo winner, Instant time) {
    victimsOfReclaims.put(victim.uid(), time);
    winners.add(winner.uid());
    losers.add(workload(victim));
  }

  void spared(PodInfo victim) {
    victimsOfReclaims.remove(victim.uid());
  }

  public boolean isWinner(PodInfo pod) {
    return winners.contains(pod.uid());
  }

  public void refusedToPreempt(PodInfo preemptor) {
    refusedPreemptors.put(preemptor.uid(), preemptor);
  }

  /** Returns, once, the refused preemptors whose victims have lost their protection. */
  List<PodInfo> takeReleased() {
    List<PodInfo> pods = List.copyOf(released);
    released.clear();
    return pods;
  }

  boolean isOfLoser(PodInfo pod) {
    return !losers.isEmpty() && losers.contains(workload(pod));
  }

  void protect(PodInfo pod) {
    protectedUids.add(pod.uid());
  }

  /** An eviction and the creation of its replacement are not changes of the workload. */
  void left(PodInfo pod, boolean evicted) {
    Instant reclaimedAt = victimsOfReclaims.remove(pod.uid());
    if (evicted) {
      Reclaimed reclaims = reclaimedAt == null ? earlierReclaims(pod) : earlierReclaims(pod).againAt(reclaimedAt);
      missing.computeIfAbsent(workload(pod), workload -> new ArrayDeque<>()).add(new Past(since.apply(pod), reclaims));
    } else {
      demandChanged();
    }
    pasts.remove(pod.uid());
    if (missing.size() > REMEMBERED_WORKLOADS) {
      missing.remove(missing.keySet().iterator().next());
    }
  }

  void created(PodInfo pod) {
    Deque<Past> evicted = missing.isEmpty() ? null : missing.get(workload(pod));
    if (evicted == null) {
      demandChanged();
      return;
    }
    pasts.put(pod.uid(), evicted.remove());
    if (evicted.isEmpty()) {
      missing.remove(workload(pod));
    }
  }

  /** Returns the pod's controller, else its PodGroup, else its own name. */
  private static String workload(PodInfo pod) {
    ObjectMeta meta = pod.pod().getMetadata();
    OwnerReference owner = OwnerReferences.controllerOf(meta);
    if (owner != null) {
      return pod.namespace() + "/" + owner.getKind() + "/" + owner.getName();
    }
    String group = meta.getAnnotations() == null ? null : meta.getAnnotations().get(KaiPodGroup.ANNOTATION);
    return group == null ? pod.key() : pod.namespace() + "/PodGroup/" + group;
  }
}
