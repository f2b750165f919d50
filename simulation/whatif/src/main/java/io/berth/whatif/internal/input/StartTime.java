package io.berth.whatif.internal.input;

import io.berth.manifests.Manifest;
import io.berth.objects.internal.ObjectBounds;
import io.berth.objects.internal.ObjectTimes;
import io.berth.simulator.VirtualTime;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The instant at which a simulation begins. What happens in it must be later than everything in a dump, since ages decide much. */
public final class StartTime {
  public static final Instant EARLIEST = VirtualTime.create().now();

  /** A kubelet writes its node's status every five minutes. */
  private static final Duration LONGEST_SILENCE = Duration.ofMinutes(6);

  private Instant latest = EARLIEST;
  private String latestText = EARLIEST.toString();

  private StartTime() {}

  /**
   * Returns a second after the last creation, start, end or deletion of a pod, or heartbeat or taint of a node; at least
   * {@link #EARLIEST}. A pod's checkpoint counts only if it follows those soon, since a tenant can write any time.
   */
  public static Instant of(List<Manifest> input) {
    var time = new StartTime();
    input.forEach(manifest -> time.add(manifest.object()));
    Instant limit = time.latest.plus(LONGEST_SILENCE);
    input.stream().flatMap(manifest -> manifest.object() instanceof Pod pod ? ObjectTimes.lastCheckpointOf(pod).stream() : Stream.empty())
        .filter(limit::isAfter).forEach(checkpoint -> time.add(checkpoint.toString()));
    return time.latest.equals(EARLIEST) ? EARLIEST : time.latest.plusSeconds(1);
  }

  /** Returns the first date of a job log, if it has one and the input has no pods or workloads, whose ages would then be wrong. */
  public static Instant ofLog(@Nullable Instant firstDate, SimulationInput input) {
    boolean hasAges = input.manifests().stream().map(Manifest::object).anyMatch(each -> each instanceof Pod || Workloads.isWorkload(each));
    return firstDate == null || hasAges ? of(input.manifests()) : firstDate;
  }

  private void add(HasMetadata object) {
    add(object.getMetadata().getCreationTimestamp());
    if (object instanceof Pod) {
      addDeletion(object.getMetadata());
    }
    if (object instanceof Pod pod && pod.getStatus() != null) {
      add(pod.getStatus().getStartTime());
      if ("Failed".equals(pod.getStatus().getPhase())) {
        pod.getStatus().getConditions().forEach(condition -> add(condition.getLastTransitionTime()));
      }
      pod.getStatus().getContainerStatuses().forEach(this::addEnd);
      pod.getStatus().getInitContainerStatuses().forEach(this::addEnd); // a sidecar ends last
    } else if (object instanceof Node node && node.getStatus() != null) {
      node.getStatus().getConditions().forEach(condition -> add(condition.getLastHeartbeatTime()));
      if (node.getSpec() != null) {
        node.getSpec().getTaints().forEach(taint -> add(taint.getTimeAdded()));
      }
    }
  }

  private void addEnd(ContainerStatus container) {
    if (container.getState() != null && container.getState().getTerminated() != null) {
      add(container.getState().getTerminated().getFinishedAt());
    }
  }

  /** A deletion timestamp is the end of the grace period, so the deletion was that much earlier. */
  private void addDeletion(ObjectMeta pod) {
    Long grace = pod.getDeletionGracePeriodSeconds();
    if (grace != null && grace >= 0 && !ObjectBounds.isEndless(grace)) {
      add(pod.getDeletionTimestamp(), grace);
    }
  }

  private void add(@Nullable String text) {
    add(text, 0);
  }

  /** Times in UTC sort as text, so few need to be parsed. */
  private void add(@Nullable String text, long secondsEarlier) {
    if (text == null || (text.endsWith("Z") && text.compareTo(latestText) <= 0)) {
      return;
    }
    try {
      Instant time = Instant.parse(text).minusSeconds(secondsEarlier);
      if (time.isAfter(latest)) {
        latest = time;
        latestText = time.toString();
      }
    } catch (DateTimeParseException ignored) {
      // the times of custom resources are not validated
    }
  }
}
