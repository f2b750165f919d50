package io.berth.framework;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;

/**
 * A plugin that looks at a pod once before the nodes are scored, to compute what {@link ScorePlugin Score} needs for every node.
 * {@link Plugin} has the terms, and the rules for all plugins.
 *
 * <p>{@link #preScore} is called on the scheduler's thread with the nodes that have passed Filter. If only one has passed, neither PreScore
 * nor Score is called, so later extension points must not rely on what it writes. It may write to the {@link CycleState}, and must not
 * change anything else.
 *
 * <ul>
 *   <li>{@link Status#SUCCESS}: this plugin's Score is called for each of the nodes.
 *   <li>{@link Status#SKIP}: this plugin's Score is left out for the pod.
 *   <li>Any other status, also a rejection, or an exception: the attempt fails, and the pod is tried again after its backoff, 1 to 10 s by
 *       default.
 * </ul>
 *
 * <pre>{@code
 * public final class PreferredRack implements PreScorePlugin, ScorePlugin {
 *   private static final StateKey.Immutable<String> RACK = StateKey.ofImmutable("PreferredRack");
 *
 *   @Override
 *   public String name() {
 *     return "PreferredRack";
 *   }
 *
 *   @Override
 *   public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> nodes) {
 *     String rack = pod.labels().get("preferred-rack");
 *     if (rack == null) {
 *       return Status.SKIP;
 *     }
 *     state.write(RACK, rack);
 *     return Status.SUCCESS;
 *   }
 *
 *   @Override
 *   public long score(CycleState state, PodInfo pod, NodeInfo node) {
 *     return state.read(RACK).equals(node.labels().get("rack")) ? MAX_NODE_SCORE : 0;
 *   }
 * }
 * }</pre>
 *
 * <p>{@code ScoreContract} tests a plugin with PreScore and Score.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PreScorePlugin extends Plugin {
  /** Success, {@link Status#SKIP} to leave out this plugin's Score, or a status that fails the pod. */
  Status preScore(CycleState state, PodInfo pod, List<NodeInfo> nodes);
}
