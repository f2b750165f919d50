package io.berth.simulator;

import io.berth.framework.internal.resource.PodRequests;
import io.berth.framework.internal.resource.PodResourcesOptions;
import io.berth.framework.resource.ExactQuantity;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.ResizeEvaluation;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The statuses that a kubelet writes. Pure. */
final class KubeletStatus {
  private static final PodResourcesOptions WITH_CLAIMS = PodResourcesOptions.SPEC.withUseDraNodeAllocatableResourceClaimStatus(true);
  static final String SANDBOX = "PodReadyToStartContainers";
  static final String RESIZE_PENDING = "PodResizePending";
  static final String RESIZE_IN_PROGRESS = "PodResizeInProgress";

  private KubeletStatus() {}

  /** It runs. */
  static PodStatus running(Pod pod, PodRun run, boolean ready, Instant now) {
    PodStatus status = Beans.shallow(pod.getStatus());
    status.setPhase("Running");
    status.setStartTime(Objects.requireNonNullElseGet(status.getStartTime(), () -> text(run.admitted)));
    List<PodCondition> conditions = status.getConditions();
    conditions = PodRules.withCondition(conditions, condition(SANDBOX, "True", null), text(now));
    conditions = PodRules.withCondition(conditions, condition("Initialized", "True", null), text(now));
    status.setConditions(readiness(conditions, ready, now));
    setResources(status, pod, run);
    for (ContainerStatus container : status.getContainerStatuses()) {
      container.setReady(ready);
      container.setStarted(true);
      container.setState(null);
    }
    if (run.stuck) {
      status.getInitContainerStatuses().forEach(container -> container.setState(null));
    }
    return status;
  }

  /** Returns whether a real kubelet has reported a container that crashes, cannot be created or fails its readiness probe. */
  static boolean hasStuckContainer(Pod pod) {
    PodStatus status = pod.getStatus();
    return Stream.concat(status.getContainerStatuses().stream(), status.getInitContainerStatuses().stream())
        .anyMatch(container -> isStuck(container, "Running".equals(status.getPhase())));
  }

  private static boolean isStuck(ContainerStatus container, boolean podRuns) {
    ContainerState state = container.getState();
    if (state == null || Boolean.TRUE.equals(container.getReady())) {
      return false;
    }
    return podRuns || PodRules.waitsAfterError(container);
  }

  /** It is ready, or not yet. */
  static PodStatus ready(Pod pod, Instant now) {
    PodStatus status = Beans.shallow(pod.getStatus());
    status.setConditions(readiness(status.getConditions(), true, now));
    List<ContainerStatus> containers = new ArrayList<>();
    for (ContainerStatus container : status.getContainerStatuses()) {
      ContainerStatus next = Beans.shallow(container);
      next.setReady(true);
      containers.add(next);
    }
    status.setContainerStatuses(List.copyOf(containers));
    return status;
  }

  /** What it has been allocated, what it has, and what of its resize is still to come. */
  static PodStatus resized(Pod pod, PodRun run, @Nullable PodCondition pending, Instant now) {
    PodStatus status = Beans.shallow(pod.getStatus());
    List<PodCondition> conditions = status.getConditions();
    if (pending == null) {
      conditions = without(conditions, RESIZE_PENDING);
    } else {
      conditions = withResize(conditions, pending, now);
    }
    if (run.allocated.sameAs(run.actual)) {
      conditions = without(conditions, RESIZE_IN_PROGRESS);
    } else {
      PodCondition before = find(conditions, RESIZE_IN_PROGRESS);
      PodCondition progress = condition(RESIZE_IN_PROGRESS, "True", null);
      progress.setObservedGeneration(
          pending != null && before != null ? before.getObservedGeneration() : pod.getMetadata().getGeneration());
      conditions = withResize(conditions, progress, now);
    }
    status.setConditions(List.copyOf(conditions));
    setResources(status, pod, run);
    return status;
  }

  /** Returns the status without the scheduler's condition, so that a deferred resize is evaluated again. */
  static PodStatus withoutEvaluation(PodStatus before) {
    PodStatus status = Beans.shallow(before);
    status.setConditions(without(status.getConditions(), ResizeEvaluation.CONDITION));
    return status;
  }

  /** A resize that cannot be granted: {@code Deferred} or {@code Infeasible}. */
  static PodCondition pendingResize(Pod pod, String reason, String message) {
    PodCondition condition = condition(RESIZE_PENDING, "True", reason);
    condition.setMessage(message);
    condition.setObservedGeneration(pod.getMetadata().getGeneration());
    return condition;
  }

  /** Its containers have exited with this code. */
  static PodStatus ended(Pod pod, int exitCode, Instant now) {
    boolean failed = exitCode != 0;
    PodStatus status = Beans.shallow(pod.getStatus());
    status.setPhase(failed ? "Failed" : "Succeeded");
    List<PodCondition> conditions = without(without(status.getConditions(), RESIZE_PENDING), RESIZE_IN_PROGRESS);
    for (String type : List.of("ContainersReady", "Ready")) {
      conditions = PodRules.withCondition(conditions, condition(type, "False", failed ? "PodFailed" : "PodCompleted"), text(now));
    }
    conditions = PodRules.withCondition(conditions, condition(SANDBOX, "False", "PodSandboxNotReady"), text(now));
    status.setConditions(List.copyOf(conditions));
    status.setContainerStatuses(PodRules.exited(pod, exitCode, text(now)));
    return status;
  }

  /** Returns the status of a pod that was stopped for its {@code activeDeadlineSeconds}. */
  static PodStatus pastDeadline(Pod pod, Instant now) {
    PodStatus status = ended(pod, PodRules.KILLED, now);
    status.setReason("DeadlineExceeded");
    status.setMessage("Pod was active on the node longer than the specified deadline");
    return status;
  }

  static List<PodCondition> readiness(List<PodCondition> before, boolean ready, Instant now) {
    List<PodCondition> conditions = before;
    for (String type : List.of("ContainersReady", "Ready")) {
      PodCondition next = condition(type, ready ? "True" : "False", ready ? null : "ContainersNotReady");
      conditions = PodRules.withCondition(conditions, next, text(now));
    }
    return List.copyOf(conditions);
  }

  /** Sets the allocated and the actual resources of each container, in new statuses, and of the pod with its overhead and claims. */
  private static void setResources(PodStatus status, Pod pod, PodRun run) {
    status.setContainerStatuses(containers(pod.getSpec().getContainers(), pod, run));
    status.setInitContainerStatuses(containers(pod.getSpec().getInitContainers(), pod, run));
    Pod actual = run.actual.applyTo(pod);
    var resources = new ResourceRequirements();
    resources.setRequests(quantities(PodRequests.podRequests(actual, WITH_CLAIMS)));
    resources.setLimits(quantities(PodRequests.podLimits(actual, WITH_CLAIMS)));
    status.setResources(resources);
    status.setAllocatedResources(run.allocated.sameAs(run.actual)
        ? resources.getRequests()
        : quantities(PodRequests.podRequests(run.allocated.applyTo(pod), WITH_CLAIMS)));
  }

  private static Map<String, Quantity> quantities(Map<String, ExactQuantity> amounts) {
    Map<String, Quantity> quantities = new LinkedHashMap<>();
    amounts.forEach((name, amount) -> quantities.put(name, new Quantity(amount.toString())));
    return quantities;
  }

  private static List<ContainerStatus> containers(List<Container> specs, Pod pod, PodRun run) {
    List<ContainerStatus> containers = new ArrayList<>();
    for (Container container : specs) {
      ContainerStatus before = PodAllocation.status(pod, container.getName());
      ContainerStatus next = before == null ? new ContainerStatus() : Beans.shallow(before);
      next.setName(container.getName());
      next.setImage(container.getImage());
      next.setReady(Objects.requireNonNullElse(next.getReady(), PodRules.isReady(pod)));
      next.setRestartCount(next.getRestartCount() == null ? 0 : next.getRestartCount());
      ResourceRequirements allocated = run.allocated.of(container.getName());
      if (allocated != null) {
        next.setAllocatedResources(allocated.getRequests());
      }
      next.setResources(run.actual.of(container.getName()));
      containers.add(next);
    }
    return List.copyOf(containers);
  }

  /** With a condition that has changed now if its reason has; the same list if nothing has. */
  private static List<PodCondition> withResize(List<PodCondition> conditions, PodCondition next, Instant now) {
    PodCondition before = find(conditions, next.getType());
    boolean same = before != null && Objects.equals(before.getReason(), next.getReason());
    next.setLastTransitionTime(same ? before.getLastTransitionTime() : text(now));
    boolean unchanged =
        same
            && Objects.equals(before.getMessage(), next.getMessage())
            && Objects.equals(before.getObservedGeneration(), next.getObservedGeneration());
    next.setLastProbeTime(unchanged ? before.getLastProbeTime() : text(now));
    return PodRules.withCondition(conditions, next, text(now));
  }

  private static List<PodCondition> without(List<PodCondition> conditions, String type) {
    return conditions.stream().filter(condition -> !type.equals(condition.getType())).toList();
  }

  private static @Nullable PodCondition find(List<PodCondition> conditions, String type) {
    return conditions.stream().filter(condition -> type.equals(condition.getType())).findFirst().orElse(null);
  }

  /** A kubelet owns the condition {@code PodScheduled} of a bound pod, and writes no conditions for a pod that it rejects. */
  static PodStatus rejected(Pod pod, NodeLedger.Rejection rejection, Instant now) {
    PodStatus status = Beans.shallow(pod.getStatus());
    status.setConditions(without(status.getConditions(), "PodScheduled"));
    status.setStartTime(Objects.requireNonNullElseGet(status.getStartTime(), () -> text(now)));
    status.setPhase("Failed");
    status.setReason(rejection.reason());
    status.setMessage("Pod was rejected: " + rejection.message());
    return status;
  }

  /** Since when the pod is ready. */
  static Optional<Instant> readySince(Pod pod) {
    PodCondition ready = PodRules.condition(pod, "Ready");
    String since = ready == null ? null : ready.getLastTransitionTime();
    return since == null ? Optional.empty() : Optional.of(Instant.parse(since));
  }

  static PodCondition condition(String type, String status, @Nullable String reason) {
    PodCondition condition = new PodCondition();
    condition.setType(type);
    condition.setStatus(status);
    condition.setReason(reason);
    return condition;
  }

  static String text(Instant instant) {
    return instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
