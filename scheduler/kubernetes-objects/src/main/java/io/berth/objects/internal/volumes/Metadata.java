package io.berth.objects.internal.volumes;

import io.berth.framework.resource.ExactQuantity;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Null-safe reads of the fields that the storage kinds have in common. */
public final class Metadata {
  private Metadata() {}

  static Map<String, String> annotations(HasMetadata object) {
    return Objects.requireNonNullElse(object.getMetadata().getAnnotations(), Map.of());
  }

  static Map<String, String> labels(HasMetadata object) {
    return Objects.requireNonNullElse(object.getMetadata().getLabels(), Map.of());
  }

  public static <T> List<T> list(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  static String text(@Nullable String text) {
    return text == null ? "" : text;
  }

  /** The beta annotation takes precedence over the field. */
  static String className(HasMetadata object, @Nullable String field) {
    return text(annotations(object).getOrDefault(VolumeClaimInfo.BETA_CLASS, text(field)));
  }

  static @Nullable ExactQuantity storage(@Nullable Map<String, Quantity> amounts) {
    Quantity amount = amounts == null ? null : amounts.get("storage");
    return amount == null ? null : ExactQuantity.of(amount);
  }
}
