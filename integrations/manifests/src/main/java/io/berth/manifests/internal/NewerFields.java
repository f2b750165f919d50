package io.berth.manifests.internal;

import io.berth.framework.internal.ExtraResources;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import java.util.Map;

/**
 * The fields of a pod that Kubernetes has and fabric8's model lacks. They are kept as additional properties, as fabric8's client
 * does. Other unknown fields are dropped, as an API server drops them, so that a misplaced field starts no rollout.
 *
 * <p>Source: api/core/v1/types.go, v0.38.0-rc.0.
 */
public final class NewerFields {
  private static final Map<Class<?>, String> NAMES = Map.of(
      PodSpec.class, "podNetwork",
      PodStatus.class, ExtraResources.FIELD,
      Container.class, "hostCgroupNamespace",
      SecurityContext.class, "cgroupOptions",
      SeccompProfile.class, "oci");

  private NewerFields() {}

  /** Returns whether the model object has such a field of this name. */
  public static boolean includes(Object bean, String name) {
    return name.equals(NAMES.get(bean.getClass()));
  }

  /** Returns the model object's own map of such fields; an immutable empty one if its type has none. */
  public static Map<String, Object> of(Object bean) {
    return switch (bean) {
      case PodSpec spec -> spec.getAdditionalProperties();
      case PodStatus status -> status.getAdditionalProperties();
      case Container container -> container.getAdditionalProperties();
      case SecurityContext context -> context.getAdditionalProperties();
      case SeccompProfile profile -> profile.getAdditionalProperties();
      case null, default -> Map.of();
    };
  }
}
