package io.berth.framework.internal;

import io.berth.framework.Plugin;
import io.berth.framework.model.PodInfo;

/** A plugin that counts a resource which the requests of pods do not show. The search for a gang tells its members apart by their needs. */
public interface ResourceCounter extends Plugin {
  /** Returns a value that is equal for pods which need the same amounts. */
  Object needOf(PodInfo pod);

  /** Returns whether the pod needs any amount. */
  boolean isNeededBy(PodInfo pod);

  /** Returns whether an amount can stay in use after its pod. Otherwise the scheduler ignores the plugin's {@code VictimExtensions}. */
  boolean outlastsPods();

  /** Returns whether an amount that is released on one node can serve a pod on another. */
  boolean sharesAmountsAmongNodes();
}
