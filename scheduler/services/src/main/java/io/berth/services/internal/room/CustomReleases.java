package io.berth.services.internal.room;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.RejectionKind;
import java.util.Collection;
import java.util.List;

/**
 * Questions to the {@link VictimExtensions} of {@linkplain BuiltInPlugin custom plugins}. Their resources are awaited in every profile and
 * with any gates. Those of the built-in plugins are not, since kube-scheduler does not wait for claims or attachments by default.
 */
public final class CustomReleases {
  private CustomReleases() {}

  /** Returns what the custom ones among the plugins have yet to release for these pods. */
  public static List<String> unreleased(List<VictimExtensions> plugins, Collection<PodInfo> departed) {
    return plugins.stream().filter(BuiltInPlugin::isCustom).flatMap(plugin -> unreleased(plugin, departed).stream()).distinct().toList();
  }

  /** Returns what any plugin has yet to release for these pods. A plugin that fails reports nothing. */
  public static List<String> unreleased(VictimExtensions plugin, Collection<PodInfo> departed) {
    return departed.stream().flatMap(pod -> PluginExceptions
        .<List<String>>get(plugin.name(), "unreleased", () -> plugin.unreleased(pod), failure -> List.of()).stream()).toList();
  }

  /** Returns whether the rejection may be about the plugin's resource: it is the plugin's own, or the plugin leaves Filter to another. */
  public static boolean mayHaveCaused(Handle handle, VictimExtensions plugin, Status rejection) {
    return plugin.name().equals(rejection.plugin())
        || (!filters(plugin) && RoomTracker.of(handle).parts().rejectionKinds().isCustom(rejection.plugin()));
  }

  /**
   * Returns what the victims of a single preemptor have yet to release, and has the pod retried after the release. Empty if the pod may
   * search for other victims.
   *
   * @param rejection the status of the node that the pod has won, in the cycle that has this state
   */
  public static List<String> awaitOwnVictims(Handle handle, PodInfo preemptor, CycleState state, Status rejection) {
    RoomTracker room = RoomTracker.of(handle);
    OpenReservation.Slot slot = room.slotOf(preemptor);
    if (slot == null) {
      return List.of();
    }
    List<VictimExtensions> plugins = handle.runner().victimExtensions().stream()
        .filter(plugin -> !state.skipFilterPlugins().contains(plugin.name()) && isWorthWaitingFor(handle, plugin, rejection)).toList();
    List<PodInfo> departed = slot.reservation.departed();
    List<String> awaited = unreleased(plugins, departed);
    if (!awaited.isEmpty()) {
      room.unreleased().retryAtReleaseBy(departed, handle, preemptor);
    }
    return awaited;
  }

  /**
   * Filter stops at the first rejection, so one for devices, volumes or another custom rule may hide the plugin's own. Any other shows that
   * the room is lost, as to a higher priority, and the release would not bring it back.
   */
  private static boolean isWorthWaitingFor(Handle handle, VictimExtensions plugin, Status rejection) {
    if (rejection.code() != Code.UNSCHEDULABLE) {
      return mayHaveCaused(handle, plugin, rejection);
    }
    RejectionKind kind = RoomTracker.of(handle).parts().rejectionKinds().kindOf(rejection);
    return kind == RejectionKind.UNKNOWN || kind == RejectionKind.DEVICES || kind == RejectionKind.VOLUMES;
  }

  private static boolean filters(VictimExtensions plugin) {
    return plugin instanceof FilterPlugin || plugin instanceof PreFilterPlugin;
  }
}
