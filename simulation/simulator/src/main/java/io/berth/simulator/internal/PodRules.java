package io.berth.simulator.internal;

import io.berth.objects.internal.Beans;
import io.berth.objects.internal.ObjectBounds;
import io.berth.objects.internal.PodPhases;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What is special about pods. Pure; nothing here changes an object that others can see.
 *
 * <p>Source: pkg/registry/core/pod/strategy.go and pkg/api/v1/pod/util.go, v1.38.0-rc.0.
 */
public final class PodRules {
  /** The exit code of a container that was killed at the end of its grace period. */
  public static final int KILLED = 137;

  /** The reasons for which the containers of a healthy pod wait. */
  private static final Set<String> STARTING = Set.of("ContainerCreating", "PodInitializing");

  private PodRules() {}

  /** Returns whether the container waits for a reason such as {@code ImagePullBackOff}, rather than for its ordinary start. */
  public static boolean waitsAfterError(ContainerStatus container) {
    ContainerState state = container.getState();
    return state != null && state.getWaiting() != null && !STARTING.contains(String.valueOf(state.getWaiting().getReason()));
  }

  /** Completes a new pod, which is ours alone: a phase, and the condition that tells of scheduling gates. */
  public static void prepareForCreate(Pod pod, String now) {
    if (pod.getSpec() == null) {
      pod.setSpec(new PodSpec());
    }
    if (pod.getStatus() == null) {
      pod.setStatus(new PodStatus());
    }
    PodStatus status = pod.getStatus();
    if (status.getPhase() == null || status.getPhase().isEmpty()) {
      status.setPhase("Pending");
    }
    if (!pod.getSpec().getSchedulingGates().isEmpty() && condition(pod, "PodScheduled") == null) {
      PodCondition gated = new PodCondition();
      gated.setType("PodScheduled");
      gated.setStatus("False");
      gated.setReason("SchedulingGated");
      gated.setMessage("Scheduling is blocked due to non-empty scheduling gates");
      status.setConditions(withCondition(status.getConditions(), gated, now));
    }
  }

  /** How long the pod may take to end when it is deleted now. */
  public static long gracePeriod(Pod pod, @Nullable Long wanted) {
    if (nodeName(pod).isEmpty() || PodPhases.isFinished(pod)) {
      return 0;
    }
    Long seconds = wanted != null ? wanted : pod.getSpec().getTerminationGracePeriodSeconds();
    if (seconds == null) {
      return 0;
    }
    return seconds < 0 ? 1 : Math.min(seconds, ObjectBounds.MAX_SECONDS); // its end must be a timestamp
  }

  public static String nodeName(Pod pod) {
    String name = pod.getSpec() == null ? null : pod.getSpec().getNodeName();
    return name == null ? "" : name;
  }

  public static boolean isTerminating(Pod pod) {
    return pod.getMetadata().getDeletionTimestamp() != null;
  }

  public static boolean isReady(Pod pod) {
    PodCondition ready = condition(pod, "Ready");
    return ready != null && "True".equals(ready.getStatus());
  }

  /** Returns the statuses of the pod's containers after they have all exited with this code. */
  public static List<ContainerStatus> exited(Pod pod, int exitCode, String now) {
    ContainerState state = new ContainerStateBuilder().withNewTerminated().withExitCode(exitCode)
        .withReason(exitCode == 0 ? "Completed" : "Error").withFinishedAt(now).endTerminated().build();
    List<ContainerStatus> statuses = new ArrayList<>();
    for (Container container : pod.getSpec().getContainers()) {
      ContainerStatus status = pod.getStatus().getContainerStatuses().stream()
          .filter(each -> Objects.equals(each.getName(), container.getName())).findFirst().map(Beans::shallow)
          .orElseGet(() -> new ContainerStatusBuilder().withName(container.getName()).withImage(container.getImage()).withRestartCount(0).build());
      status.setReady(false);
      status.setStarted(false);
      status.setState(state);
      statuses.add(status);
    }
    return List.copyOf(statuses);
  }

  public static @Nullable PodCondition condition(Pod pod, String type) {
    if (pod.getStatus() == null) {
      return null;
    }
    for (PodCondition condition : pod.getStatus().getConditions()) {
      if (type.equals(condition.getType())) {
        return condition;
      }
    }
    return null;
  }

  /**
   * The conditions with one replaced or added, by its type. Unless it says so itself, it has changed now if its status differs from
   * the old one's, and when the old one did otherwise.
   */
  public static List<PodCondition> withCondition(List<PodCondition> conditions, PodCondition condition, String now) {
    List<PodCondition> result = new ArrayList<>(conditions);
    PodCondition next = Beans.shallow(condition);
    for (int i = 0; i < result.size(); i++) {
      PodCondition old = result.get(i);
      if (Objects.equals(old.getType(), next.getType())) {
        if (next.getLastTransitionTime() == null) {
          next.setLastTransitionTime(Objects.equals(old.getStatus(), next.getStatus()) ? old.getLastTransitionTime() : now);
        }
        if (next.getLastProbeTime() == null) {
          next.setLastProbeTime(old.getLastProbeTime());
        }
        result.set(i, next);
        return result;
      }
    }
    if (next.getLastTransitionTime() == null) {
      next.setLastTransitionTime(now);
    }
    result.add(next);
    return result;
  }
}
