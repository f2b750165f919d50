package io.berth.framework.internal;

import io.berth.framework.PreEnqueuePlugin;
import java.util.List;

/** Implemented by the engine's {@link io.berth.framework.PluginsRunner}. */
public interface PreEnqueuePlugins {
  /** Returns the profile's PreEnqueue plugins, in order. */
  List<PreEnqueuePlugin> preEnqueuePlugins();
}
