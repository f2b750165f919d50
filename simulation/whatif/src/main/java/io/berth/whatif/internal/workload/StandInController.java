package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.timeline.Changes;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Set;

/**
 * Stands in for controllers that are not in the input or whose kind is not simulated. A pod of theirs that is evicted, preempted or loses
 * its node is replaced by a copy: at once if its name was generated, otherwise under its own name when it is gone. A pod that runs
 * once is not replaced after a drain or the loss of its node, because operators of such work usually fail it or start it over.
 */
final class StandInController {
  private static final Set<String> RUN_ONCE = Set.of("Never", "OnFailure");
  private static final Set<String> BOUND_TO_NODE = Set.of("Node", "DaemonSet");

  private final InMemoryCluster cluster;
  private final PodCreator creator;
  private final NodeOperations nodes;
  private final Set<String> replaced = new HashSet<>();
  /** The UIDs of the pods that were deleted while they ran. Their final phase is no end of their work. */
  private final Set<String> interrupted = new HashSet<>();

  StandInController(InMemoryCluster cluster, PodCreator creator, NodeOperations nodes) {
    this.nodes = nodes;
    this.cluster = cluster;
    this.creator = creator;
  }

  void start(ClusterEvents events) {
    events.watch(ResourceKind.PODS, new Changes<Pod>(this::added, (before, after) -> updated(after), this::deleted));
  }

  private void added(Pod pod) {
    noteInterruption(pod);
    if (pod.isMarkedForDeletion() && !PodStates.keepsName(pod)) {
      replaced.add(pod.getMetadata().getUid()); // by its real controller, before the dump
    }
  }

  private void updated(Pod pod) {
    noteInterruption(pod);
    if (pod.isMarkedForDeletion() && (!PodStates.keepsName(pod) || endsForGood(pod))) {
      replace(pod);
    }
  }

  private void noteInterruption(Pod pod) {
    if (pod.isMarkedForDeletion() && !PodPhases.isFinished(pod)) {
      interrupted.add(pod.getMetadata().getUid());
    }
  }

  private void deleted(Pod pod) {
    replace(pod);
    interrupted.remove(pod.getMetadata().getUid());
  }

  private void replace(Pod pod) {
    boolean done = PodPhases.isFinished(pod) && !interrupted.contains(pod.getMetadata().getUid());
    OwnerReference owner = OwnerReferences.controllerOf(pod);
    if (owner == null || BOUND_TO_NODE.contains(owner.getKind()) || Workloads.owner(pod, cluster) != null || done) {
      return;
    }
    boolean lostNode = PodStates.isBound(pod) && cluster.node(PodStates.node(pod)) == null;
    if ((lostNode || PodStates.condition(pod, "DisruptionTarget").equals("True")) && replaced.add(pod.getMetadata().getUid())) {
      if (endsForGood(pod)) {
        nodes.noteRunOncePod(pod);
      } else {
        creator.create(copyOf(pod, owner));
      }
    }
  }

  private boolean endsForGood(Pod pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod);
    return RUN_ONCE.contains(String.valueOf(pod.getSpec().getRestartPolicy())) && owner != null && Workloads.kind(owner).isEmpty()
        && PodStates.isBound(pod) && nodes.isTakenAway(PodStates.node(pod));
  }

  /** The copy has a UID, so that it does not pass admission a second time. */
  private static Pod copyOf(Pod pod, OwnerReference owner) {
    ObjectMeta old = pod.getMetadata();
    var meta = new ObjectMeta();
    meta.setNamespace(old.getNamespace());
    if (PodStates.keepsName(pod)) {
      meta.setName(old.getName());
    } else {
      meta.setGenerateName(Objects.requireNonNullElse(old.getGenerateName(), owner.getName() + "-"));
    }
    meta.setUid(Ownership.uidFor(old.getUid()));
    meta.setLabels(old.getLabels());
    meta.setAnnotations(new LinkedHashMap<>(old.getAnnotations()));
    meta.getAnnotations().remove(AnnotationKeys.LAST_CHECKPOINT);
    meta.setOwnerReferences(old.getOwnerReferences());
    return new Pod(pod.getApiVersion(), pod.getKind(), meta, Fields.with(pod.getSpec(), "nodeName", null), null);
  }
}
