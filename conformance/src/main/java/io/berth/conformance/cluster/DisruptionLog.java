package io.berth.conformance.cluster;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records what watches show of the gangs of the {@link DisruptionStory stories}. The cluster may be real or simulated. */
final class DisruptionLog {
  /**
   * How a story has ended.
   *
   * @param end {@code whole}, {@code stuck}, or the reason why the Job has failed
   * @param after the time from the disruption to that end; zero if the gang is stuck
   * @param evictions the number of evicted pods, by cause and node
   */
  record Outcome(String end, Duration after, Map<String, Integer> evictions) {
    String summary() {
      return end + (end.equals(STUCK) ? "" : " after " + after.toSeconds() + " s");
    }
  }

  private static final String WHOLE = "whole";
  private static final String STUCK = "stuck";

  private static final class Gang {
    final Set<String> placed = new HashSet<>();
    final Set<String> evicted = new HashSet<>();
    final Map<String, Integer> evictions = new TreeMap<>();
    Duration lastPlacement = Duration.ZERO;
    @Nullable String failure;
    Duration failedAt = Duration.ZERO;
  }

  private final Supplier<Duration> clock;
  private final Map<String, Gang> byNamespace = new HashMap<>();
  private final Map<String, Duration> taintedAt = new HashMap<>();

  /** Creates a log whose clock returns the time since the gangs started. */
  DisruptionLog(Supplier<Duration> clock) {
    this.clock = clock;
  }

  void follow(ClusterEvents cluster) {
    cluster.watch(ResourceKind.PODS, sink(this::podChanged));
    cluster.watch(ResourceKind.of(Job.class), sink((job, gone) -> jobChanged(job)));
    cluster.watch(ResourceKind.NODES, sink((node, gone) -> nodeChanged(node)));
  }

  private synchronized void podChanged(Pod pod, boolean gone) {
    String node = pod.getSpec().getNodeName();
    if (node == null || pod.getMetadata().getOwnerReferences().isEmpty()) {
      return;
    }
    Gang gang = gang(pod.getMetadata().getNamespace());
    String uid = pod.getMetadata().getUid();
    if (gone || pod.isMarkedForDeletion() || "Failed".equals(pod.getStatus().getPhase())) {
      gang.placed.remove(uid);
    } else if (gang.placed.add(uid)) {
      gang.lastPlacement = clock.get();
    }
    for (var condition : pod.getStatus().getConditions()) {
      if (condition.getType().equals("DisruptionTarget") && condition.getStatus().equals("True") && gang.evicted.add(uid)) {
        gang.evictions.merge(condition.getReason() + " on " + node, 1, Integer::sum);
      }
    }
  }

  private synchronized void jobChanged(Job job) {
    Gang gang = gang(job.getMetadata().getNamespace());
    if (gang.failure == null && job.getStatus() != null) {
      job.getStatus().getConditions().stream().filter(condition -> condition.getType().equals("FailureTarget")).forEach(condition -> {
        gang.failure = condition.getReason();
        gang.failedAt = clock.get();
      });
    }
  }

  private synchronized void nodeChanged(Node node) {
    if (node.getSpec().getTaints().stream()
        .anyMatch(taint -> taint.getKey().endsWith("/unreachable") && taint.getEffect().equals("NoExecute"))) {
      taintedAt.putIfAbsent(node.getMetadata().getName(), clock.get());
    }
  }

  /** Returns when the story's disruption began; that of a lost node begins with its taint. */
  synchronized Duration began(DisruptionStory story) {
    return taintedAt.getOrDefault(story.hitNode(), story.start());
  }

  synchronized Outcome outcome(DisruptionStory story) {
    Gang gang = gang(story.name());
    Map<String, Integer> evictions = new TreeMap<>(gang.evictions);
    if (gang.failure != null) {
      return new Outcome(gang.failure, gang.failedAt.minus(began(story)), evictions);
    }
    return gang.placed.size() == story.size()
        ? new Outcome(WHOLE, gang.lastPlacement.minus(began(story)), evictions)
        : new Outcome(STUCK, Duration.ZERO, evictions);
  }

  boolean isWhole(DisruptionStory story) {
    return outcome(story).end().equals(WHOLE);
  }

  private Gang gang(String namespace) {
    return byNamespace.computeIfAbsent(namespace, _ -> new Gang());
  }

  /** Returns a sink that passes on each state of an object, and whether it is gone. */
  private static <T extends HasMetadata> EventSink<T> sink(BiConsumer<T, Boolean> changed) {
    return new EventSink<>() {
      @Override
      public void added(T object) {
        changed.accept(object, false);
      }

      @Override
      public void updated(T before, T after) {
        changed.accept(after, false);
      }

      @Override
      public void deleted(T last, boolean finalStateUnknown) {
        changed.accept(last, true);
      }

      @Override
      public void synced() {}

      @Override
      public void stopped(@Nullable Throwable cause) {}
    };
  }
}
