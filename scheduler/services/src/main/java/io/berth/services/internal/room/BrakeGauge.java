package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.Alarm;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the workloads that are under a brake and still have a pod, so that an alert ends when its job is deleted. The brake itself stays,
 * for a job that returns under the same name. The pods are read once a minute, and only while some brake is applied.
 */
final class BrakeGauge {
  private static final Duration PERIOD = Duration.ofMinutes(1);

  private final Supplier<Handle> handle;
  private final Function<SchedulerMetrics, Gauge> gauge;
  private final Supplier<Set<String>> braked;
  private final Function<PodInfo, String> workloadOf;
  private Set<String> withoutPods = Set.of();
  private @Nullable Alarm nextReview;

  BrakeGauge(Supplier<Handle> handle, Function<SchedulerMetrics, Gauge> gauge, Supplier<Set<String>> braked,
      Function<PodInfo, String> workloadOf) {
    this.handle = handle;
    this.gauge = gauge;
    this.braked = braked;
    this.workloadOf = workloadOf;
  }

  /** Call it after a brake has been applied or released. */
  void update() {
    Set<String> workloads = braked.get();
    withoutPods = workloads.isEmpty() ? Set.of() : withoutPods;
    gauge.apply(handle.get().metrics()).set((double) workloads.stream().filter(name -> !withoutPods.contains(name)).count());
    if (!workloads.isEmpty()) {
      nextReview = nextReview == null ? new Alarm(handle.get(), this::review) : nextReview;
      nextReview.ringBy(handle.get().timers().now().plus(PERIOD));
    }
  }

  private void review() {
    if (handle.get().planning().isClosed()) {
      return;
    }
    Set<String> unseen = new HashSet<>(braked.get());
    Stream<PodInfo> placed = handle.get().planning().currentSnapshot().nodes().stream().flatMap(node -> node.pods().stream());
    Stream.concat(handle.get().podWaits().stream().map(PodWait::pod), placed).takeWhile(pod -> !unseen.isEmpty()).map(workloadOf)
        .forEachOrdered(unseen::remove);
    withoutPods = unseen;
    update();
  }
}
