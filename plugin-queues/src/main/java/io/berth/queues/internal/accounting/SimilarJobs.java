package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.framework.selector.TolerationSet;
import io.berth.objects.internal.SetMaps;
import io.berth.resize.queues.QueuePod;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An index of the pending pods that may evict the same victims, and need as much. It serves estimates: a pod is filed when it is first
 * needed after a change of its charge, so a later toleration does not move it.
 */
public final class SimilarJobs {
  private final Handle handle;
  private final SchedulerQueues queues;
  private final Set<String> unfiled = new LinkedHashSet<>();
  private final Map<String, Kind> kindByPodKey = new HashMap<>();
  private final Map<Kind, Set<String>> podKeysByKind = new HashMap<>();

  private record Kind(
      String queue, int priority, boolean neverPreempts, Resources requests, RequiredNodeAffinity affinity, TolerationSet tolerations) {}

  SimilarJobs(Handle handle, SchedulerQueues queues) {
    this.handle = handle;
    this.queues = queues;
  }

  /** Returns the jobs like that of this pod, each once, whose pods pass the test. The stream reads only as many pods as it must. */
  public Stream<PendingJob> of(PodInfo pod, Predicate<PodInfo> counts) {
    unfiled.forEach(this::file);
    unfiled.clear();
    PendingJob job = queues.pending().of(pod);
    Kind kind = kindByPodKey.get(pod.key());
    if (job == null || kind == null) {
      return Stream.empty();
    }
    return podKeysByKind.getOrDefault(kind, Set.of()).stream().flatMap(key -> Stream.ofNullable(handle.pod(key))).filter(counts)
        .flatMap(other -> Stream.ofNullable(queues.pending().of(other))).filter(other -> areAlike(job, other)).distinct();
  }

  private static boolean areAlike(PendingJob one, PendingJob other) {
    return one.priority() == other.priority() && one.demand().equals(other.demand())
        && one.membership().preemptible() == other.membership().preemptible();
  }

  private void file(String key) {
    QueuePod counted = queues.accounting().pod(key);
    if (counted != null) {
      PodInfo pod = queues.info(counted);
      var kind = new Kind(queues.job(pod).membership().queue(), queues.priority(pod), queues.neverPreempts(pod),
          pod.resources().incoming(), pod.requiredNodeAffinity(), pod.tolerations());
      kindByPodKey.put(key, kind);
      SetMaps.add(podKeysByKind, kind, key);
    }
  }

  void podChanged(String key, boolean isPending) {
    Kind before = kindByPodKey.remove(key);
    if (before != null) {
      SetMaps.remove(podKeysByKind, before, key);
    }
    if (isPending) {
      unfiled.add(key);
    } else {
      unfiled.remove(key);
    }
  }
}
