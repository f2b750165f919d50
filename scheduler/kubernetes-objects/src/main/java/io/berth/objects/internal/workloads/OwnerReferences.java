package io.berth.objects.internal.workloads;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The look-up of an object's controller. From apimachinery's {@code meta/v1/controller_ref.go}. */
public final class OwnerReferences {
  private OwnerReferences() {}

  /** Returns the reference to the object's controller, or {@code null} if it has none. */
  public static @Nullable OwnerReference controllerOf(HasMetadata object) {
    return controllerOf(object.getMetadata());
  }

  /** Returns the reference to the controller of the object with this metadata, or {@code null} if it has none. */
  public static @Nullable OwnerReference controllerOf(@Nullable ObjectMeta metadata) {
    if (metadata != null && metadata.getOwnerReferences() != null) {
      for (OwnerReference owner : metadata.getOwnerReferences()) {
        if (Objects.equals(owner.getController(), true)) {
          return owner;
        }
      }
    }
    return null;
  }

  /** Returns whether the object's controller has the owner's UID. */
  public static boolean isControlledBy(HasMetadata object, HasMetadata owner) {
    OwnerReference controller = controllerOf(object);
    return controller != null && Objects.equals(controller.getUid(), owner.getMetadata().getUid());
  }

  /** Returns whether the object's controller is of this kind, in any API group. */
  public static boolean hasControllerOfKind(HasMetadata object, String kind) {
    OwnerReference controller = controllerOf(object);
    return controller != null && kind.equals(controller.getKind());
  }
}
