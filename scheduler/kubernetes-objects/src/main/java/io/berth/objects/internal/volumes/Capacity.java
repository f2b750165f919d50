package io.berth.objects.internal.volumes;

import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.selector.Selector;
import io.berth.framework.selector.SelectorException;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One version of a CSIStorageCapacity.
 *
 * @param key its {@code namespace/name}
 * @param className the class whose volumes it has room for
 * @param topology selects the nodes that reach the storage
 * @param limit the size of the largest volume that can be created; {@code null} if unknown
 * @param free the free storage; zero if unknown
 */
public record Capacity(String key, String className, Selector topology, @Nullable ExactQuantity limit, ExactQuantity free) {
  /** Reads a capacity object. */
  public static Capacity of(CSIStorageCapacity object) {
    Quantity limit = object.getMaximumVolumeSize() != null ? object.getMaximumVolumeSize() : object.getCapacity();
    return new Capacity(
        object.getMetadata().getNamespace() + "/" + object.getMetadata().getName(),
        Metadata.text(object.getStorageClassName()),
        selectorOrNothing(object.getNodeTopology()),
        limit == null ? null : ExactQuantity.of(limit),
        object.getCapacity() == null ? ExactQuantity.ZERO : ExactQuantity.of(object.getCapacity()));
  }

  static Selector selectorOrNothing(@Nullable LabelSelector selector) {
    try {
      return Selector.of(selector);
    } catch (SelectorException e) {
      return Selector.nothing();
    }
  }

  /** Returns whether a volume for the claim can be created here, for a node with these labels. */
  public boolean covers(VolumeClaimInfo claim, Map<String, String> nodeLabels) {
    return limit != null && claim.request().compareTo(limit) <= 0 && topology.matches(nodeLabels);
  }
}
