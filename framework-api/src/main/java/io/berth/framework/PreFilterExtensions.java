package io.berth.framework;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;

/**
 * Callbacks that keep the state of a {@link PreFilterPlugin} correct while pods are supposed to leave or join a node. Preemption removes
 * possible victims from a node and adds them back one by one, and the scheduler adds a node's nominated pods. Each time, it then calls
 * Filter. A plugin needs this only if its state depends on other pods, since the {@link NodeInfo} that Filter gets shows the change
 * already.
 *
 * <p>The calls come on the scheduler's thread, after PreFilter, and usually with a {@linkplain CycleState#copy copy} of the cycle state.
 * Change only that state. {@code addPod} must be the exact inverse of {@code removePod}. Return {@link Status#SUCCESS}; any other status is
 * an error. Here the state has the pods that hold a licence:
 *
 * <pre>{@code
 * public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
 *   state.read(HOLDERS).uids().remove(removed.uid());
 *   return Status.SUCCESS;
 * }
 *
 * @Override
 * public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
 *   if (needsLicence(added)) {
 *     state.read(HOLDERS).uids().add(added.uid());
 *   }
 *   return Status.SUCCESS;
 * }
 * }</pre>
 *
 * <p>{@code PreFilterContract} tests these rules.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PreFilterExtensions {
  /** {@code added} is now on the node, which already shows it. */
  Status addPod(CycleState state, PodInfo podToSchedule, PodInfo added, NodeInfo node);

  /** {@code removed} is no longer on the node, which no longer shows it. */
  Status removePod(CycleState state, PodInfo podToSchedule, PodInfo removed, NodeInfo node);
}
