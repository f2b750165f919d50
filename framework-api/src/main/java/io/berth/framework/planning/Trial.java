package io.berth.framework.planning;

import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An editable copy of the cluster, valid during one call of {@link Planning#trial}. Plugins see it through the snapshot, their
 * {@linkplain io.berth.framework.SnapshotListener indexes}, their usage books and {@link TrialExtensions}. To move a pod, remove it and
 * place it. A pending member of a gang that lacks devices on a node may get them together with the members that the trial has put there.
 */
public interface Trial {
  /** Returns the cluster with the changes so far. */
  Snapshot snapshot();

  /** Takes the pod off its node. For a pending pod, ignores its nomination from now on. */
  void remove(PodInfo pod);

  /**
   * Runs PreFilter once and Filter on each node, with the plugins of the pod's profile and beside held room. For a pod with a deferred
   * resize that is still on its node, the question is whether its new size fits there.
   *
   * @return each node's status, in the given order; a rejection names its plugin, and an unknown node is unresolvable
   * @throws IllegalArgumentException if any other pod is on a node in this trial
   */
  Map<String, Status> fits(PodInfo pod, Collection<String> nodeNames);

  /** As {@link #fits(PodInfo, Collection)}, for one node. */
  default Status fits(PodInfo pod, String nodeName) {
    return Objects.requireNonNull(fits(pod, List.of(nodeName)).get(nodeName));
  }

  /** Puts the pod on the node if it {@linkplain #fits(PodInfo, String) fits}, and returns the status. */
  Status place(PodInfo pod, String nodeName);
}
