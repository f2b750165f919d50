package io.berth.framework;

import io.berth.framework.event.ClusterEventWithHint;
import java.util.List;

/**
 * The events after which a pod is tried again that this plugin has rejected in PreEnqueue, PreFilter, Filter, Reserve or Permit.
 * That includes a rejection in a search for victims or for a plan. {@link Plugin} has the terms, and the rules for all plugins.
 *
 * <p>A plugin that lacks this interface has its pods retried on every event, which is correct but wastes cycles. If an event that helps is
 * missing from the list, the pod waits up to five minutes. An empty list means that no event ever helps.
 *
 * <p>An event is a kind of object with some actions. {@code TARGET_POD} stands for the rejected pod itself, and {@code ASSIGNED_POD} for
 * any pod on a node. A <em>hint</em> is a function that narrows an event down. It is called on the scheduler's thread with each rejected
 * pod, and the object before and after the change, so it must be quick. If it throws, the pod is retried. This quota wakes a pod only for
 * pods of its own team:
 *
 * <pre>{@code
 * public List<ClusterEventWithHint<?>> eventsToRegister() {
 *   return List.of(
 *       CONFIG_MAPS.on(ActionType.ALL),
 *       ClusterEventWithHint.on(EventResource.TARGET_POD, UPDATE_POD_LABEL, UPDATE_POD_SCALE_DOWN),
 *       ClusterEventWithHint.on(EventResource.ASSIGNED_POD, DELETE, UPDATE_POD_LABEL, UPDATE_POD_SCALE_DOWN).hint(TeamQuota::ifTeammate));
 * }
 *
 * private static QueueingHint ifTeammate(PodInfo pod, @Nullable PodInfo before, @Nullable PodInfo after) {
 *   return before == null || Objects.equals(team(before), team(pod)) ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
 * }
 * }</pre>
 *
 * <p>For a change that no watched object shows, use {@link Handle#publisher} or {@link Handle#activate}. {@code EnqueueContract} tests a
 * Filter plugin's events, and {@code PreEnqueueContract} those of a gate.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface EnqueueExtensions extends Plugin {
  /** The events, each with an optional hint. Asked only at start, possibly more than once. */
  List<ClusterEventWithHint<?>> eventsToRegister();
}
