package io.berth.objects.internal;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;

/**
 * Converts objects to the class that a plugin reads their kind as. fabric8 parses an object of an unregistered kind, such as a queue, as a
 * {@code GenericKubernetesResource}.
 */
public final class KindConversion {
  private KindConversion() {}

  /**
   * Returns the object as an instance of the kind's class.
   *
   * @throws IllegalArgumentException if a field does not fit that class
   */
  public static <T extends HasMetadata> T convert(ResourceKind<T> kind, HasMetadata object) {
    if (kind.type().isInstance(object)) {
      return kind.type().cast(object);
    }
    if (kind.isMetadataOnly()) {
      var partial = new PartialObjectMetadata();
      partial.setApiVersion(object.getApiVersion());
      partial.setKind(object.getKind());
      partial.setMetadata(object.getMetadata());
      return kind.type().cast(partial);
    }
    try {
      return ModelJson.shared().readerFor(kind.type()).without(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .readValue(ModelJson.shared().writeValueAsBytes(object));
    } catch (JacksonException e) {
      throw new IllegalArgumentException(describe(object) + " cannot be read as " + kind.type().getName() + ": " + e.getMessage(), e);
    }
  }

  /** Returns the object's kind and name, for messages. */
  public static String describe(HasMetadata object) {
    return object.getKind() + " " + (object.getMetadata() == null ? "without metadata" : object.getMetadata().getName());
  }
}
