package io.berth.conformance.opsche;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Timers;
import io.berth.framework.cluster.EventSink;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.trace.TraceStatistics;
import io.berth.simulator.trace.TraceStatistics.PodStatistics;
import io.berth.simulator.trace.WorkloadTrace;
import io.berth.simulator.trace.WorkloadTrace.Workload;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The latency as the paper's authors measure it: only of the pods that are created within a second of their workload's first pod. So the
 * replacement of a victim hardly ever counts. For a cluster in virtual time, whose pods all have a controller.
 */
final class FirstPodLatency implements EventSink<Pod> {
  private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();

  private final Timers timers;
  private final Set<String> initial;
  private final Map<String, Long> firstCreation = new HashMap<>();
  private final Map<String, Long> waitingSince = new HashMap<>();
  private final Map<Integer, List<Double>> secondsByPriority = new HashMap<>();

  FirstPodLatency(WorkloadTrace trace, Timers timers) {
    this.timers = timers;
    this.initial = trace.workloads().stream().filter(Workload::initial).map(Workload::name).collect(Collectors.toSet());
  }

  /** Returns the statistics with the starts and waits of these pods instead of those of all pods. Deletions stay. */
  TraceStatistics replaceIn(TraceStatistics all) {
    SortedMap<Integer, PodStatistics> byPriority = new TreeMap<>(all.byPriority());
    byPriority.replaceAll((priority, pods) -> {
      List<Double> waits = secondsByPriority.getOrDefault(priority, List.of());
      return new PodStatistics(waits.size(), waits.stream().mapToDouble(Double::doubleValue).sum(), pods.deleted());
    });
    return new TraceStatistics(all.seconds(), all.usage(), all.pending(), all.contended(), byPriority);
  }

  @Override
  public void added(Pod pod) {
    String workload = requireNonNull(OwnerReferences.controllerOf(pod)).getName();
    long now = timers.nanoTime();
    if (!initial.contains(workload) && now - firstCreation.computeIfAbsent(workload, name -> now) <= WINDOW_NANOS) {
      waitingSince.put(pod.getMetadata().getUid(), now);
    }
  }

  @Override
  public void updated(Pod oldPod, Pod pod) {
    Long since = "Running".equals(pod.getStatus().getPhase()) ? waitingSince.remove(pod.getMetadata().getUid()) : null;
    if (since != null) {
      secondsByPriority.computeIfAbsent(pod.getSpec().getPriority(), priority -> new ArrayList<>()).add((timers.nanoTime() - since) / 1e9);
    }
  }

  @Override
  public void deleted(Pod last, boolean finalStateUnknown) {
    waitingSince.remove(last.getMetadata().getUid());
  }

  @Override
  public void synced() {}

  @Override
  public void stopped(@Nullable Throwable cause) {}
}
