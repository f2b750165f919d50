package io.berth.whatif.internal.engine;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.PodPhases;
import io.berth.whatif.internal.report.Loop;
import io.berth.whatif.internal.timeline.Changes;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.PodHistory.Replica;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds replicas that lose one pod after the other, and passes all other changes on to {@link Loops}.
 *
 * <p>A replica is in a loop once it has lost {@link Loop#ROUNDS} pods without progress elsewhere. Progress is the binding of
 * one of another replica's first pods since the user's last step. So a rollout that preempts the same replica at each of its
 * steps is no loop.
 */
final class EvictionLoops {
  private static final int PODS_THAT_ARE_PROGRESS = 3;
  private static final Duration PAUSE = Duration.ofSeconds(10);

  private final Loops loops;
  private final Map<Replica, Losses> losses = new HashMap<>();

  /** Terminating pods by UID. Their replicas have moved on to the replacements. */
  private final Map<String, Losses> leaving = new HashMap<>();

  private @Nullable ControlPlane plane;
  private long progress;

  /** The pods that a replica has lost since the user's last step. */
  private final class Losses {
    int total;
    private Loop series = new Loop(Loop.Kind.EVICTIONS, loops.now());
    long seriesBegan = progress;
    Duration last = Duration.ZERO;
    int atLastInstant;

    Loop series() {
      if (seriesBegan != progress) {
        seriesBegan = progress;
        series = new Loop(Loop.Kind.EVICTIONS, loops.now());
      }
      return series;
    }

    boolean isLoop() {
      return seriesBegan == progress && series.rounds() >= Loop.ROUNDS;
    }
  }

  EvictionLoops(Loops loops) {
    this.loops = loops;
  }

  /** Starts to watch. Without controllers no pod is replaced, and every change counts. */
  void start(ClusterEvents cluster, @Nullable ControlPlane controllers) {
    plane = controllers;
    ClusterEvents events = controllers == null ? cluster : controllers.events();
    events.watch(ResourceKind.PODS, new Changes<Pod>(this::added, this::updated, this::deleted));
    events.watch(ResourceKind.NODES, new Changes<Node>(node -> loops.changed(), this::updated, node -> loops.changed()));
  }

  /** Forgets all losses: after a step of the user, the same evictions may have a new cause. */
  void reset() {
    progress++;
    losses.clear();
    loops.changed();
  }

  /** Notes that a plugin is about to evict the pod, or has just done so. */
  void evicts(String victimUid, String plugin, List<String> preemptors) {
    Replica replica = replica(victimUid);
    Losses lost = replica == null ? leaving.get(victimUid) : losses.computeIfAbsent(replica, _ -> new Losses());
    if (lost != null) {
      lost.series().plugins.add(plugin);
      lost.series().preemptors.addAll(preemptors);
    }
  }

  /** Returns whether the terminating pod is part of a loop. */
  boolean contains(String uid) {
    Losses lost = leaving.get(uid);
    return lost != null && lost.isLoop();
  }

  private void added(Pod pod) {
    changed(losses.get(replica(pod.getMetadata().getUid())));
  }

  private void updated(Pod before, Pod pod) {
    if (!hasEnded(before) && hasEnded(pod)) {
      changed(lose(pod));
    } else if (!PodStates.isBound(before) && PodStates.isBound(pod)) {
      Losses lost = losses.get(replica(pod.getMetadata().getUid()));
      if (lost == null) {
        progress++;
      } else if (lost.total < PODS_THAT_ARE_PROGRESS) {
        progress++;
        lost.seriesBegan++; // progress for all other replicas
      }
      changed(lost);
    }
  }

  private void deleted(Pod pod) {
    if (!hasEnded(pod)) {
      lose(pod);
    }
    changed(leaving.remove(pod.getMetadata().getUid()));
  }

  private static boolean hasEnded(Pod pod) {
    return pod.isMarkedForDeletion() || PodPhases.isFinished(pod);
  }

  private @Nullable Losses lose(Pod pod) {
    Replica replica = replica(pod.getMetadata().getUid());
    if (plane == null || replica == null) {
      return null;
    }
    Losses lost = losses.computeIfAbsent(replica, _ -> new Losses());
    leaving.put(pod.getMetadata().getUid(), lost);
    lost.total++;
    lost.atLastInstant = lost.last.equals(loops.now()) ? lost.atLastInstant + 1 : 1;
    lost.last = loops.now();
    Loop series = lost.series();
    series.pods.add(Workloads.key(pod));
    if (pod.getStatus().getConditions().stream().anyMatch(condition -> "DeletionByTaintManager".equals(condition.getReason()))) {
      series.plugins.add("taint-eviction-controller");
    }
    if (!pod.isMarkedForDeletion() && PodPhases.isFinished(pod) && plane.kubelets().isIdle(pod)) {
      series.countFailure();
    }
    loops.round(series, Workloads.subject(Workloads.root(pod, plane.cluster())), series.rounds() + 1 >= Loop.ROUNDS);
    if (lost.isLoop() && lost.atLastInstant >= Loop.ROUNDS) {
      plane.pause(PAUSE); // or the clock would never advance
    }
    return lost;
  }

  private void changed(@Nullable Losses lost) {
    if (lost == null || !lost.isLoop()) {
      loops.changed();
    }
  }

  private @Nullable Replica replica(String uid) {
    return plane == null ? null : plane.history().replica(uid);
  }

  private void updated(Node before, Node node) {
    if (!taints(before).equals(taints(node))) {
      loops.changed();
    }
  }

  private static List<Taint> taints(Node node) {
    return node.getSpec() == null ? List.of() : node.getSpec().getTaints();
  }
}
