package io.berth.framework.podgroup;

import io.berth.framework.Plugin;
import io.berth.framework.Snapshot;
import io.berth.framework.model.PodInfo;
import java.util.List;

/**
 * Ranks the feasible placements of a group or subgroup. The score is multiplied by the plugin's weight and added to the engine's score
 * for the number of placed members. NodeResourcesFit prefers the fullest placement. For a gang of a queue, of KAI or of Volcano that has to
 * evict, only custom scores count, among the placements whose victims are about equally cheap.
 *
 * <p>It is called on the scheduler's thread, also in trials, so it must be quick and have no side effects. After an exception, or a score
 * out of range, the attempt fails, and the group is tried again after its backoff; in a queue's search for victims, the placement only
 * loses a tie. {@link PlacementGeneratePlugin} creates the placements.
 *
 * <pre>{@code
 * public final class FewestNodes implements PlacementScorePlugin {
 *   @Override
 *   public String name() {
 *     return "FewestNodes";
 *   }
 *
 *   @Override
 *   public long scorePlacement(PodGroupInfo group, Placement placement, List<PodInfo> placed, Snapshot snapshot) {
 *     return 100 / Math.max(1, placed.stream().map(PodInfo::nodeName).distinct().count());
 *   }
 * }
 * }</pre>
 *
 * <p>{@code PlacementContract} tests a plugin.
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
