package io.berth.framework;

import io.berth.framework.model.PodInfo;
import org.jspecify.annotations.Nullable;

/**
 * Runs once at the start of a cycle, to look at the pod and prepare what Filter needs.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PreFilterPlugin extends Plugin {
  /**
   * Called once per cycle. Must not scan all pods or nodes: keep an index by {@link SnapshotListener}.
   *
   * @param snapshot the cluster as this cycle sees it
   */
  PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot);

  /** Returns whether the scheduler calls {@link #preFilter}. A plugin that keeps this interface only for compatibility returns false. */
  default boolean runsPreFilter() {
    return true;
  }

  /**
   * Returns whether the plugin's {@link PreFilterDecision.Only} also rules out the pod's nominated node. By default it does not: as
   * upstream, the nominated node is tried first whatever PreFilter returned.
   */
  default boolean restrictsNominatedNode() {
    return false;
  }

  /**
   * How prepared state follows when pods are added to or taken from a node in a simulation, or {@code null}. By default the plugin itself,
   * if it implements that interface.
   */
  default @Nullable PreFilterExtensions preFilterExtensions() {
    return this instanceof PreFilterExtensions extensions ? extensions : null;
  }
}
