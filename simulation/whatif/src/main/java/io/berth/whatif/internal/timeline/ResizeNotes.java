package io.berth.whatif.internal.timeline;

import io.berth.framework.internal.resource.PodRequests;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.whatif.internal.timeline.Note.Tone;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the progress of an in-place resize from the versions of a pod. */
final class ResizeNotes {
  private static final String TOPIC = "Resizes";

  private ResizeNotes() {}

  /** Returns the notes for a pod that is new: it may come with a resize that is pending. */
  static List<Note> ofNew(PodInfo pod) {
    return pending(pod.pod()).map(condition -> pendingNote(pod, condition)).stream().toList();
  }

  /** Returns the notes for an update. */
  static List<Note> ofUpdate(Pod before, Pod after, EffectiveRequests rule) {
    PodInfo pod = PodInfo.of(after, rule);
    if (pod.terminal()) {
      return List.of();
    }
    List<Note> notes = new ArrayList<>();
    Resources counted = pod.resources().onNode();
    if (!counted.equals(rule.of(before).onNode())) {
      notes.add(Note.of("", "requestsChanged", pod.key() + " now counts as " + size(counted)).about(pod.key()).requesting(counted));
    }
    if (!pending(before).map(ResizeNotes::identity).equals(pending(after).map(ResizeNotes::identity))) {
      notes.addAll(ofNew(pod));
    }
    if ((!actual(before).isEmpty() && !actual(before).equals(actual(after))) || isResizedAsAWhole(before, after)) {
      notes.add(Note.of(TOPIC, "resized", pod.key() + " is resized on " + pod.nodeName()).about(pod.key()).tone(Tone.GOOD));
    }
    return Collections.unmodifiableList(notes);
  }

  private static Note pendingNote(PodInfo pod, PodCondition condition) {
    boolean infeasible = "Infeasible".equals(condition.getReason());
    String text =
        pod.key() + " resize " + (infeasible ? "infeasible" : "deferred") + " on " + pod.nodeName()
            + (condition.getMessage() == null ? "" : ": " + condition.getMessage());
    return Note.of(TOPIC, infeasible ? "resizeInfeasible" : "resizeDeferred", text)
        .about(pod.key())
        .tone(infeasible ? Tone.BAD : Tone.HOLD);
  }

  /** The message is left out, since it changes with every pod that comes to the node. */
  private static String identity(PodCondition condition) {
    return condition.getReason() + " " + condition.getObservedGeneration();
  }

  private static Optional<PodCondition> pending(Pod pod) {
    return Stream.ofNullable(pod.getStatus())
        .flatMap(status -> status.getConditions().stream())
        .filter(condition -> "PodResizePending".equals(condition.getType()))
        .findFirst();
  }

  private static List<ResourceRequirements> actual(Pod pod) {
    return Stream.ofNullable(pod.getStatus())
        .flatMap(status -> Stream.concat(status.getContainerStatuses().stream(), status.getInitContainerStatuses().stream()))
        .map(ContainerStatus::getResources)
        .filter(Objects::nonNull)
        .toList();
  }

  private static boolean isResizedAsAWhole(Pod before, Pod after) {
    ResourceRequirements had = before.getStatus() == null ? null : before.getStatus().getResources();
    return had != null && PodRequests.isPodLevelResourcesSet(after) && !had.equals(after.getStatus().getResources());
  }

  private static String size(Resources requests) {
    return "cpu " + AmountText.exact(ResourceName.CPU, requests.getExact(ResourceName.CPU))
        + ", memory " + AmountText.forPeople(ResourceName.MEMORY, requests.getExact(ResourceName.MEMORY));
  }
}
