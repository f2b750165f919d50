package io.berth.whatif.internal.engine;

import io.berth.simulator.internal.kubelet.Incident;
import io.berth.whatif.internal.timeline.Note;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.Pod;

/** The timeline's notes about faulty nodes and containers. */
final class IncidentNotes {
  private IncidentNotes() {}

  static Note of(Pod pod, Incident incident, String cause) {
    String key = Workloads.key(pod);
    String node = PodStates.node(pod);
    Note note = switch (incident) {
      case REFUSED -> Note.of("", "podRefused", key + " is refused by " + node + ": " + cause);
      case STUCK -> Note.of("", "podStuck", key + " cannot start on " + node + ": " + cause);
      case CRASHED -> Note.of("", "podCrashed", key + " crashes on " + node);
      case STARTED -> Note.of("", "podStarted", key + " starts on " + node);
      case HANGING -> Note.of("", "podHanging", key + " does not end on " + node);
    };
    return note.about(key).tone(incident == Incident.STARTED ? Note.Tone.GOOD : Note.Tone.BAD);
  }
}
