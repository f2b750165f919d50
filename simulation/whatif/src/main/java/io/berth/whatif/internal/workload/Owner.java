package io.berth.whatif.internal.workload;

import io.berth.objects.internal.workloads.OwnerReferences;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The controller that an object names. */
public record Owner(@Nullable String apiVersion, String kind, String namespace, String name, @Nullable String uid) {

  /** Returns the object's controller, if it has one. */
  public static Optional<Owner> of(HasMetadata object) {
    return Optional.ofNullable(OwnerReferences.controllerOf(object))
        .map(ref -> new Owner(ref.getApiVersion(), ref.getKind(), object.getMetadata().getNamespace(), ref.getName(), ref.getUid()));
  }

  @Override
  public String toString() {
    return kind + " " + namespace + "/" + name;
  }
}
