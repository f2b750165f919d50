package io.berth.services.internal.base;

import io.berth.framework.ScorePlugin;
import io.berth.framework.model.PodInfo;

/** A Score plugin that ranks nodes even if no user has asked for it. Beside a {@link PackingScore}, such a score only breaks ties. */
public interface DefaultScore extends ScorePlugin {
  /** Returns whether the score follows from upstream's defaults alone, and not from the pod's or the profile's own preferences. */
  boolean scoresByDefault(PodInfo pod);
}
