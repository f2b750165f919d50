package io.berth.framework.internal;

import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.model.PodInfo;

/** A PreEnqueue plugin that activates the pods which it holds, so that the scheduling queue need not show them each cluster event. */
public interface ActivatingGate extends PreEnqueuePlugin {
  /** Returns whether the plugin will activate a pod that it has just refused. The pod's own updates and the periodic flush still reach it. */
  boolean willActivate(PodInfo pod);
}
