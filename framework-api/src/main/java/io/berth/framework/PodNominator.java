package io.berth.framework;

import io.berth.framework.model.PodInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The record of which pending pods are nominated to which nodes. A pod is <em>nominated</em> when it is expected on a node but cannot be
 * bound yet, usually because its victims are still terminating. The pod's next attempt tries that node first. For other pods of equal or
 * lower priority, Filter must also pass with the nominated pod added to the node, so they cannot take its room.
 *
 * <p>Get it from {@link Handle#nominator}, and call it only on the scheduler's thread. One nominator serves all profiles. A Filter need not
 * ask it, because the scheduler adds the nominated pods. A Score gets nodes without them, and can count them like this:
 *
 * <pre>{@code
 * public final class QuietNodes implements ScorePlugin, ScoreExtensions {
 *   private final PodNominator nominator;
 *
 *   public QuietNodes(Handle handle) {
 *     nominator = handle.nominator();
 *   }
 *
 *   @Override
 *   public String name() {
 *     return "QuietNodes";
 *   }
 *
 *   @Override
 *   public long score(CycleState state, PodInfo pod, NodeInfo node) {
 *     return (long) node.podCount() + nominator.nominatedPodsForNode(node.name()).size();
 *   }
 *
 *   @Override
 *   public Status normalizeScore(CycleState state, PodInfo pod, NodeScoreList scores) {
 *     ScoreExtensions.defaultNormalizeScore(MAX_NODE_SCORE, true, scores); // true: the lowest count wins
 *     return Status.SUCCESS;
 *   }
 * }
 * }</pre>
 *
 * <p>Most plugins should only read. The methods that change a nomination do not write the pod's {@code status.nominatedNodeName}, so a
 * restart loses the change, and they cannot move a pod that an open request for room has nominated. To nominate a pod, return
 * {@link PostFilterResult#nominate} from PostFilter, or use {@link Handle#planning}. A nomination ends when the pod is placed or deleted,
 * or when it is cleared or replaced.
 *
 * <p>Each change is passed to {@link NominationExtensions} and {@link Handle#nodeChanges}. Plugins do not implement this interface, so it
 * has no contract kit; {@code FakeHandle} has a nominator for tests.
 *
 * <p>Source: kube-scheduler/framework/interface.go and pkg/scheduler/backend/queue/nominator.go, v1.38.0-rc.0.
 */
public interface PodNominator {
  /**
   * Records the pod's nomination, replacing an earlier one.
   *
   * @param info under {@link NominatingInfo.Mode#NOOP} the pod's own {@code status.nominatedNodeName} counts
   */
  void addNominatedPod(PodInfo pod, NominatingInfo info);

  /** Forgets the pod's nomination, if there is one. */
  void deleteNominatedPodIfExists(PodInfo pod);

  /** The pod object has changed; a nomination that only the nominator knows of is kept, as upstream does. */
  void updateNominatedPod(PodInfo oldPod, PodInfo newPod);

  /** The pods nominated to the node, in the order in which they were added. Unmodifiable. */
  List<PodInfo> nominatedPodsForNode(String nodeName);

  /** The node that the pod is nominated to, or {@code null}; may be ahead of the pod's status. */
  @Nullable String nominatedNode(String podUid);

  /** Whether no pod is nominated anywhere; lets callers skip a look-up per node. */
  boolean isEmpty();
}
