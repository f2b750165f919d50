package io.berth.services.internal.base;

import io.berth.framework.Plugin;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** A built-in plugin that explains its own rejections. */
public interface RejectionSource extends Plugin {
  RejectionKind rejectionKind();

  /** Returns whether one of its rejections, given while all devices are free, would stand whichever pods came or left. */
  default boolean holdsWithAnyPods(Status rejection) {
    return false;
  }

  /** Returns the resources or device classes whose lack one of its rejections states. */
  default List<String> missingIn(Status rejection) {
    return List.of();
  }

  /**
   * Returns a cost by node name, which grows with what one job's members count against the plugin's quota or limit there. A gang that the
   * plugin has rejected then tries the nodes with the lowest cost. It is empty if the members count the same on all nodes.
   */
  default Optional<ToLongFunction<String>> chargeByNode(List<PodInfo> members) {
    return Optional.empty();
  }
}
