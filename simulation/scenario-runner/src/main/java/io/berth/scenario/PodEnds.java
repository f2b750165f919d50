package io.berth.scenario;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.PodPhases;
import io.berth.scenario.internal.WorldObserver;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Adds a line to the story when a pod gives up its node. Without it, the next pod seems to be bound to a full node.
 *
 * <p>It compares the cluster's pods after each event. A watch would add events, and so change the order of a run and which faults hit.
 */
final class PodEnds implements WorldObserver {
  /** By UID, the pods that have a node and have not ended. */
  private Map<String, Pod> onNodes = new LinkedHashMap<>();
  private long version = -1;

  @Override
  public void afterEvent(World world) {
    if (version == world.cluster().resourceVersion()) {
      return;
    }
    version = world.cluster().resourceVersion();
    Map<String, Pod> stillOnNodes = new LinkedHashMap<>();
    for (Pod pod : world.cluster().list(ResourceKind.PODS)) {
      String uid = pod.getMetadata().getUid();
      if (PodPhases.isFinished(pod)) {
        if (onNodes.remove(uid) != null) {
          tell(world, pod, pod.isMarkedForDeletion() ? "ends after its deletion" : "ends as " + PodPhases.of(pod));
        }
      } else if (!RestInvariants.nodeName(pod).isEmpty()) {
        onNodes.remove(uid);
        stillOnNodes.put(uid, pod);
      }
    }
    onNodes.values().forEach(pod -> tell(world, pod, "is gone"));
    onNodes = stillOnNodes;
  }

  private static void tell(World world, Pod pod, String end) {
    world.story().tell("pod " + pod.getMetadata().getName() + " on " + RestInvariants.nodeName(pod) + " " + end);
  }
}
