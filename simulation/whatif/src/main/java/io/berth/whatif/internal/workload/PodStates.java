package io.berth.whatif.internal.workload;

import io.berth.dynamicresources.internal.claims.ClaimReference;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.PodConditions;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.ClassInfo;
import io.berth.objects.internal.volumes.PodVolumes;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Questions about the state of a pod. */
public final class PodStates {
  private PodStates() {}

  /** Returns the pod's node; empty if it is not bound. */
  public static String node(Pod pod) {
    return Objects.toString(pod.getSpec().getNodeName(), "");
  }

  public static boolean isBound(Pod pod) {
    return !node(pod).isEmpty();
  }

  /** Returns whether the pod is neither finished nor terminating. */
  public static boolean isActive(Pod pod) {
    return !PodPhases.isFinished(pod) && !pod.isMarkedForDeletion();
  }

  /** Returns whether a replacement of the pod would have the same name. */
  public static boolean keepsName(Pod pod) {
    OwnerReference owner = OwnerReferences.controllerOf(pod);
    return owner == null
        || owner.getKind().equals("StatefulSet")
        || (Workloads.kind(owner).isEmpty() && pod.getMetadata().getGenerateName() == null);
  }

  static boolean isReady(Pod pod) {
    return condition(pod, "Ready").equals("True");
  }

  /** Returns the status of a condition; empty if the pod does not have it. */
  public static String condition(Pod pod, String type) {
    PodCondition condition = PodConditions.find(pod, type);
    return condition == null ? "" : String.valueOf(condition.getStatus());
  }

  /** Returns the pod as running and ready, since the given time or since ever. */
  public static Pod running(Pod pod, @Nullable String since) {
    Pod next = Fields.with(pod, "status.phase", "Running");
    if (next.getStatus().getStartTime() == null) {
      next.getStatus().setStartTime(since);
    }
    var ready = new PodCondition();
    ready.setType("Ready");
    ready.setStatus("True");
    ready.setLastTransitionTime(since);
    Stream<PodCondition> others = next.getStatus().getConditions().stream().filter(condition -> !"Ready".equals(condition.getType()));
    next.getStatus().setConditions(Stream.concat(others, Stream.of(ready)).toList());
    return next;
  }

  /** Returns the pod in a final phase, and no longer ready. */
  public static Pod finished(Pod pod, String phase) {
    Pod ended = Fields.with(pod, "status.phase", phase);
    ended.getStatus().setConditions(pod.getStatus().getConditions().stream().filter(each -> !"Ready".equals(each.getType())).toList());
    return ended;
  }

  /** Returns the pod after its containers have exited with this code. It has succeeded if the code is 0. */
  public static Pod exited(Pod pod, int exitCode, Instant now) {
    Pod ended = finished(pod, exitCode == 0 ? "Succeeded" : "Failed");
    String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
    ended.getStatus().setContainerStatuses(pod.getSpec().getContainers().stream()
        .map(container -> new ContainerStatusBuilder().withName(container.getName()).withReady(false)
            .withNewState().withNewTerminated().withExitCode(exitCode).withFinishedAt(time).endTerminated().endState().build())
        .toList());
    return ended;
  }

  /** Returns the completion index of an indexed Job's pod; empty for other pods. */
  static String completionIndex(Pod pod) {
    return pod.getMetadata().getAnnotations().getOrDefault("batch.kubernetes.io/job-completion-index", "");
  }

  /** Returns a pod of the input with the status that a manifest lacks: a bound pod is running and ready unless its status denies it. */
  static Pod withAssumedStatus(Pod pod) {
    boolean stated = PodPhases.of(pod).equals("Pending") || PodPhases.isFinished(pod) || !condition(pod, "Ready").isEmpty();
    return stated || !isBound(pod) ? pod : running(pod, null);
  }

  /** Returns whether a pod of the input runs and is ready, by its status or for lack of one. */
  public static boolean isReadyInInput(Pod pod) {
    return isActive(pod) && isReady(withAssumedStatus(pod));
  }

  /** Returns a claim of the pod that is unbound and waits for a scheduler's choice, which a pod that names its node never gets. */
  public static Optional<String> unscheduledClaim(Pod pod, InMemoryCluster cluster) {
    return PodVolumes.claimNames(pod).stream()
        .flatMap(name -> Stream.ofNullable(cluster.get(VolumeKinds.CLAIMS, pod.getMetadata().getNamespace(), name)))
        .map(VolumeClaimInfo::new)
        .filter(claim -> claim.volumeName().isEmpty() && claim.selectedNode() == null
            && Stream.ofNullable(cluster.get(VolumeKinds.CLASSES, "", claim.className())).map(ClassInfo::of).anyMatch(ClassInfo::delayed))
        .map(VolumeClaimInfo::name).findFirst();
  }

  /** Returns an entry of the pod's {@code resourceClaims} whose claim is unallocated, or has yet to be made from its template. */
  public static Optional<String> claimWithoutDevices(Pod pod, InMemoryCluster cluster) {
    return ClaimReference.of(pod).stream().filter(reference -> {
      if (reference.name() == null) {
        return reference.problem() != null;
      }
      ResourceClaim claim = cluster.get(ResourceKind.RESOURCE_CLAIMS, pod.getMetadata().getNamespace(), reference.name());
      return claim != null && (claim.getStatus() == null || claim.getStatus().getAllocation() == null);
    }).map(ClaimReference::entry).findFirst();
  }
}
