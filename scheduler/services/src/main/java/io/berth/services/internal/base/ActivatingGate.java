package io.berth.services.internal.base;

import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.model.PodInfo;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A PreEnqueue plugin that activates the pods which it holds, so that the scheduling queue need not show them each cluster event. */
public interface ActivatingGate extends PreEnqueuePlugin {
  /** Returns whether the plugin will activate a pod that it has just refused. The pod's own updates and the periodic flush still reach it. */
  boolean willActivate(PodInfo pod);

  /**
   * Orders the plugins of a profile. A pod that waits at such a gate sees no events, so it would miss the opening of a later one.
   * Plugins that take part in evictions activate their pods themselves, and keep their places.
   */
  static List<PreEnqueuePlugin> plainGatesFirst(List<PreEnqueuePlugin> plugins) {
    int first = (int) plugins.stream().takeWhile(plugin -> !(plugin instanceof ActivatingGate)).count();
    return Stream.concat(plugins.stream().limit(first),
        plugins.stream().skip(first).sorted(Comparator.comparing(PreemptionExtensions.class::isInstance))).toList();
  }
}
