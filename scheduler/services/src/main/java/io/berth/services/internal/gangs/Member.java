package io.berth.services.internal.gangs;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.ReplicaNames;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A pod that a source has a link for, with the answer of the sources. Changed by {@link PodGroupIndex} only. */
final class Member {
  /** The order in which members are tried. Source: pkg/scheduler/framework/types.go, v1.38.0-rc.0, without the number of attempts. */
  static final Comparator<PodInfo> ORDER = Comparator.comparingInt(PodInfo::priority).reversed()
      .thenComparing(pod -> requireNonNullElse(pod.pod().getMetadata().getCreationTimestamp(), "")).thenComparing(PodInfo::key);

  enum Phase {
    PENDING,
    ASSUMED,
    BOUND,
    SUCCEEDED,
    /** Terminating or gone. */
    LEAVING
  }

  record Link(String source, String key) {}

  PodInfo pod;
  /** The UID of the pod's controller; empty if it has none. */
  String run = "";
  Phase phase = Phase.LEAVING;
  boolean succeeded;
  boolean resolved;
  /** True while a PreEnqueue plugin blocks the pod, whatever its siblings do. */
  boolean gated;
  /** True if the pod was pending and lacked a claim of its templates when it was added to its group. */
  boolean awaitsClaim;
  /** Whether the member has begun to leave, and its group lacked a minimum without it. */
  boolean missed;
  /** When a leaving member should have gone. */
  Instant overdueAt = Instant.MAX;
  List<Link> links = List.of();
  @Nullable IndexedGroup group;
  /** The object of a group with a minimum of one. Its pods are scheduled by themselves, but all after the first are elastic. */
  @Nullable ObjectRef<?> looseGroup;
  Subdivisions.Part part = Subdivisions.Part.NONE;
  /** True once the member has been in a group, or has waited for its {@link Arrivals}. */
  boolean hasArrived;
  /** The labels of the nodes that were {@linkplain Scaling intact} until the member began to leave. */
  List<String> intactBefore = List.of();
  /** The label of the leaf, which outlives versions of the tree. */
  String leaf = "";
  /** The reason why the pod must wait although it has no group; empty if there is none. */
  String blocked = "";

  Member(PodInfo pod) {
    this.pod = pod;
  }

  /** Returns the name of the pod's Deployment, or the empty string. */
  String deployment() {
    return ReplicaNames.deploymentOf(pod.pod()).orElse("");
  }

  boolean countsAsBound() {
    return phase == Phase.BOUND || phase == Phase.SUCCEEDED;
  }

  boolean isPlaced() {
    return phase == Phase.ASSUMED || phase == Phase.BOUND;
  }
}
