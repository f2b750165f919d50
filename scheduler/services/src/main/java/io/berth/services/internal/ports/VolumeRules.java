package io.berth.services.internal.ports;

import io.berth.framework.model.PodInfo;
import java.util.List;

/** The answer of the plugins for volumes to the other modules. */
public interface VolumeRules {
  VolumeRules NONE = pod -> List.of();

  /** Returns the names of the pod's {@code ReadWriteOncePod} claims. */
  List<String> exclusiveClaimsOf(PodInfo pod);
}
