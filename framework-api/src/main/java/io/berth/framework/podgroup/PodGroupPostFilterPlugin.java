package io.berth.framework.podgroup;

import io.berth.framework.Plugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.model.PodInfo;
import java.util.List;

/**
 * Runs instead of PostFilter when a group cycle places no member, to make room for the group. It runs for plugins that are enabled at
 * PostFilter, in that order, up to the first that returns success, an error or {@code UNSCHEDULABLE_AND_UNRESOLVABLE}.
 *
 * <p>It is called on the scheduler's thread, and no other pod is scheduled meanwhile. No member is bound in this attempt, whatever the
 * result. Return success if you have opened a request for room, and {@link PostFilterResult#unschedulable} to pass the group to the next
 * plugin:
 *
 * <pre>{@code
 * public final class AskForNodes implements PodGroupPostFilterPlugin {
 *   private final Gauge members;
 *
 *   public AskForNodes(Handle handle) {
 *     members = handle.metrics().gauge("last_unfit_gang_members", "Pending members of the last gang that did not fit.");
 *   }
 *
 *   @Override
 *   public String name() {
 *     return "AskForNodes";
 *   }
 *
 *   @Override
 *   public PostFilterResult podGroupPostFilter(PodGroupState group, List<PodInfo> tried) {
 *     members.set(group.pending().size());
 *     return PostFilterResult.unschedulable("more nodes have been requested");
 *   }
 * }
 * }</pre>
 *
 * <p>{@code PodGroupPostFilterContract} tests a plugin that makes room.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PodGroupPostFilterPlugin extends Plugin {
  /**
   * Tries to help the group. Must not block. {@link io.berth.framework.Handle#planning} is available. Members keep only the nominations of
   * a request that is {@linkplain io.berth.framework.disruption.RoomService#open opened}; that of the result is ignored.
   *
   * @param members the pending members that the cycle has tried
   */
  PostFilterResult podGroupPostFilter(PodGroupState group, List<PodInfo> members);
}
