package io.berth.queues.internal.emptycluster;

import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The answer to whether some pods would fit the empty cluster. */
public sealed interface Verdict {
  Verdict IN_DOUBT = new InDoubt();

  /** The pods fit these nodes. */
  record Fits(Set<String> nodes) implements Verdict {}

  /** A filter objects whose answer may depend on other pods or on the time, or no trial can run just now. */
  record InDoubt() implements Verdict {}

  /**
   * No pod's end or arrival can help some equal members.
   *
   * @param topology the labels in which their nodes must be equal
   * @param places for how many of them the best domain has room
   * @param closed the cordoned or tainted nodes with which they would fit; empty if such nodes do not help
   * @param rejections the reasons why nodes have no place even if all taints are tolerated, with these nodes
   */
  record Hopeless(List<PodInfo> members, List<String> topology, int places, List<NodeInfo> closed, Map<Status, List<NodeInfo>> rejections)
      implements
        Verdict {}
}
