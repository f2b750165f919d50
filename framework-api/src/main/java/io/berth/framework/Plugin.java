package io.berth.framework;

import io.berth.framework.cluster.ResourceKind;
import java.util.Set;

/**
 * The parent of all extension points. A plugin implements as many of them as it needs.
 *
 * <p>Filter and Score may be called for several nodes at once with the same cycle state; everything else of a cycle is serial, on
 * the scheduler's own thread. An exception in any callback harms only the pod at hand, and is logged with the plugin's name. An exception
 * while the scheduler is built or started fails that step, and an {@link Error} ends the scheduler.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface Plugin {
  /** The name under which the plugin is configured; the same on every call. */
  String name();

  /**
   * Returns further kinds to watch. Rarely needed: the engine also watches the kinds of the registered events, and those for which the
   * factory called {@link Handle#lister} or {@link Handle#informer}. Called once, at start.
   */
  default Set<ResourceKind<?>> reads() {
    return Set.of();
  }

  /**
   * Returns those of the plugin's kinds that it can work without. If the cluster lacks or refuses such a kind, the scheduler warns once
   * and the lister stays empty until the kind becomes available. While any other kind of the plugin is unavailable, the pods of the
   * plugin's profile wait. Called once, at start.
   */
  default Set<ResourceKind<?>> optionalKinds() {
    return Set.of();
  }
}
