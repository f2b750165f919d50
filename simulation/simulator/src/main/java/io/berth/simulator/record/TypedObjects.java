package io.berth.simulator.record;

import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.record.Recording.Change;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;

/** Converts the generic objects of a recording to the classes that plugins read them as. */
final class TypedObjects {
  private TypedObjects() {}

  /** Returns the recording with generic objects of these kinds converted, and all other generic objects left out. */
  static Recording of(Recording recording, List<ResourceKind<?>> kinds) {
    List<HasMetadata> initial = recording.initial().stream().flatMap(object -> typed(object, kinds)).toList();
    List<Change> changes =
        recording.changes().stream()
            .flatMap(change -> typed(change.object(), kinds).map(object -> new Change(change.at(), change.type(), object)))
            .toList();
    return new Recording(recording.start(), recording.anonymised(), initial, changes, recording.length());
  }

  private static Stream<HasMetadata> typed(HasMetadata object, List<ResourceKind<?>> kinds) {
    if (!(object instanceof GenericKubernetesResource)) {
      return Stream.of(object);
    }
    return kinds.stream().filter(kind -> kind.describes(object)).map(kind -> convert(object, kind));
  }

  private static HasMetadata convert(HasMetadata object, ResourceKind<?> kind) {
    try {
      return RecordedKind.Json.MAPPER.convertValue(object, kind.type());
    } catch (JacksonException e) {
      String subject = kind.kind() + " " + object.getMetadata().getName();
      throw new IllegalArgumentException(
          "the recorded " + subject + " cannot be read as " + kind.type().getName() + ": " + e.getOriginalMessage(), e);
    }
  }
}
