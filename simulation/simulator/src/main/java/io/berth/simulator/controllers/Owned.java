package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Who controls an object. Pure.
 *
 * <p>Source: apimachinery/pkg/apis/meta/v1/controller_ref.go, v0.38.0-rc.0, and pkg/controller/controller_utils.go (GetPodFromTemplate),
 * v1.38.0-rc.0.
 */
final class Owned {
  private static final int MAX_GENERATED_PREFIX = 58;

  private Owned() {}

  /** The reference to the controller of an object, if it is of this kind; otherwise {@code null}. */
  static @Nullable OwnerReference controller(@Nullable HasMetadata object, ResourceKind<?> kind) {
    OwnerReference owner = object == null ? null : OwnerReferences.controllerOf(object);
    return owner != null && kind.kind().equals(owner.getKind()) && kind.apiVersion().equals(owner.getApiVersion()) ? owner : null;
  }

  /** Returns the UID of the object's controller if it is of this kind; otherwise the empty string. */
  static String controllerUid(HasMetadata object, ResourceKind<?> kind) {
    OwnerReference owner = controller(object, kind);
    return owner == null ? "" : Objects.toString(owner.getUid(), "");
  }

  static OwnerReference reference(HasMetadata owner, ResourceKind<?> kind) {
    OwnerReference reference = new OwnerReference();
    reference.setApiVersion(kind.apiVersion());
    reference.setKind(kind.kind());
    reference.setName(owner.getMetadata().getName());
    reference.setUid(owner.getMetadata().getUid());
    reference.setController(true);
    reference.setBlockOwnerDeletion(true);
    return reference;
  }

  /** A pod as the template has it, with a name to be made up. */
  static Pod pod(@Nullable PodTemplateSpec template, HasMetadata owner, ResourceKind<?> kind) {
    ObjectMeta meta = new ObjectMeta();
    meta.setNamespace(owner.getMetadata().getNamespace());
    String prefix = owner.getMetadata().getName() + "-";
    meta.setGenerateName(prefix.length() > MAX_GENERATED_PREFIX ? prefix.substring(0, MAX_GENERATED_PREFIX) : prefix);
    ObjectMeta given = template == null ? null : template.getMetadata();
    if (given != null) {
      meta.setLabels(orEmpty(given.getLabels()));
      meta.setAnnotations(orEmpty(given.getAnnotations()));
      meta.setFinalizers(given.getFinalizers());
    }
    meta.setOwnerReferences(List.of(reference(owner, kind)));
    Pod pod = new Pod();
    pod.setMetadata(meta);
    pod.setSpec(template == null || template.getSpec() == null ? new PodSpec() : template.getSpec());
    return pod;
  }

  /** Adds a label to a pod that {@link #pod} has returned. */
  static void addLabel(Pod pod, String key, String value) {
    pod.getMetadata().setLabels(with(pod.getMetadata().getLabels(), key, value));
  }

  /** Returns a copy of labels or annotations with one entry set. */
  static Map<String, String> with(@Nullable Map<String, String> map, String key, String value) {
    Map<String, String> result = new LinkedHashMap<>(orEmpty(map));
    result.put(key, value);
    return result;
  }

  static Map<String, String> orEmpty(@Nullable Map<String, String> map) {
    return map == null ? Map.of() : map;
  }
}
