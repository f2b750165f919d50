package io.berth.framework.podgroup;

import io.berth.framework.Plugin;
import io.berth.framework.Snapshot;
import io.berth.framework.model.PodInfo;
import java.util.List;

/**
 * Ranks the feasible placements of a group or subgroup. The score is multiplied by the plugin's weight and added to the engine's score
 * for the number of placed members. NodeResourcesFit prefers the fullest placement.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PlacementScorePlugin extends Plugin {
  /**
   * Returns a score from 0 to 100. Called only if there are several placements.
   *
   * @param placed the members that the search has placed there, with their nodes
   * @param snapshot the cluster with these members
   */
  long scorePlacement(PodGroupInfo group, Placement placement, List<PodInfo> placed, Snapshot snapshot);
}
