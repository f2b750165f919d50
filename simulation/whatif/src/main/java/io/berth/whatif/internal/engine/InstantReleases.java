package io.berth.whatif.internal.engine;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.PodPhases;
import io.berth.whatif.internal.timeline.Changes;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a pod that may have started too early. No driver creates objects for the pods that a simulation places, so their counted resources
 * are free as soon as they end. On a cluster, the next pod would wait for a controller to release them.
 */
final class InstantReleases {
  private final World world;
  /** The UIDs of the running pods that the simulation has placed, and that need such a resource. */
  private final Set<String> placed = new HashSet<>();
  /** The first such pod that has ended without an object, by the name of the resource. */
  private final Map<String, String> ended = new HashMap<>();
  private @Nullable Problem first;

  InstantReleases(World world) {
    this.world = world;
  }

  void watch(ClusterEvents events) {
    events.watch(ResourceKind.PODS, new Changes<Pod>(pod -> {}, this::updated, this::podEnded));
  }

  private void updated(Pod before, Pod after) {
    if (!PodStates.isBound(before) && PodStates.isBound(after)) {
      podPlaced(after);
    } else if (PodPhases.isFinished(after)) {
      podEnded(after);
    }
  }

  private void podPlaced(Pod pod) {
    for (String resource : world.customPlugins().resourcesWithoutObjects(pod)) {
      placed.add(pod.getMetadata().getUid());
      String earlier = ended.get(resource);
      if (first == null && earlier != null) {
        String what = "may start later: the " + resource + " of pod " + earlier + " came free at once, since no object held them";
        first = new Problem(null, "Pod " + Workloads.key(pod), "", what, "");
      }
    }
  }

  private void podEnded(Pod pod) {
    if (placed.remove(pod.getMetadata().getUid())) {
      world.customPlugins().resourcesWithoutObjects(pod).forEach(resource -> ended.putIfAbsent(resource, Workloads.key(pod)));
    }
  }

  /** Reports the first such pod as a guess. */
  void warn(Problems problems) {
    if (first != null) {
      problems.guess("instant releases", first);
    }
  }
}
