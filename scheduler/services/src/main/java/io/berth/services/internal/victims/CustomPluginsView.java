package io.berth.services.internal.victims;

import io.berth.framework.Code;
import io.berth.framework.Handle;
import io.berth.framework.Profile;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.FactoryWithRules;
import io.berth.framework.internal.ResourceCounter;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.KindCatalogue;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.room.CustomReleases;
import io.berth.services.internal.room.RoomTracker;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.UnreleasedPods;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The facts about a scheduler's {@linkplain BuiltInPlugin custom plugins} that a simulation needs for its guesses. */
public final class CustomPluginsView {
  private final RoomTracker room;

  /** Takes the room service of a scheduler. */
  public CustomPluginsView(RoomService room) {
    this.room = (RoomTracker) room;
  }

  /** Returns whether a plugin of a profile is custom, or carries a user's eviction rules. */
  public boolean runsOwnCode(Profile.EnabledPlugin plugin) {
    return room.parts().rejectionKinds().isCustom(plugin.name()) || plugin.factory() instanceof FactoryWithRules;
  }

  /** Returns the kinds that the plugins watch, except those of the {@link KindCatalogue}. */
  public List<ResourceKind<?>> ownKinds() {
    return room.parts().customLimits().watchedKinds().stream()
        .filter(kind -> KindCatalogue.entries().stream().noneMatch(entry -> entry.versions().contains(kind))).toList();
  }

  /** Returns the counted resources that objects can hold, of which the pod needs an amount and has no object. */
  public List<String> resourcesWithoutObjects(Pod pod) {
    if (!room.unreleased().hasCustomPlugins()) {
      return List.of();
    }
    PodInfo info = PodInfo.of(pod, room.handle().effectiveRequests());
    return room.profileOf(info.schedulerName()).runner().victimExtensions().stream()
        .filter(plugin -> plugin instanceof ResourceCounter counter && counter.isNeededBy(info) && plugin.unreleased(info).isEmpty())
        .map(VictimExtensions::name).toList();
  }

  /** Returns the ended pods for which the plugins may still have resources, by node. */
  public Map<String, List<PodInfo>> endedPods() {
    UnreleasedPods ended = room.unreleased();
    return ended.hasCustomPlugins() ? ended.includingOverdue().stream().collect(Collectors.groupingBy(PodInfo::nodeName)) : Map.of();
  }

  /**
   * Returns what the ended pods of all nodes have yet to release, in words, if a trial shows that the pod's job would start afterwards. A
   * drained node's pod may leave a licence or the drives of a rack to another node, for example.
   */
  public Optional<String> awaitedFromAnyNode(PodInfo pod) {
    Handle handle = room.profileOf(pod.schedulerName());
    List<PodInfo> ended = room.unreleased().includingOverdue();
    List<String> resources = CustomReleases.unreleased(handle.runner().victimExtensions(), ended);
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), pod);
    List<PodInfo> job = gang == null ? List.of(pod) : gang.pending();
    Predicate<TrialView> starts = view -> StartCheck.withoutVictims(handle, job, gang, view).isSuccess();
    return !resources.isEmpty() && !job.isEmpty() && starts.test(TrialView.REAL.without(ended)) && !starts.test(TrialView.REAL)
        ? Optional.of(UnreleasedPods.inWords(resources))
        : Optional.empty();
  }

  /**
   * Returns what these ended pods of one node have yet to release, in words, if that may be the only reason for which the node rejects a pod.
   *
   * @param rejections those of all plugins, and not only the first
   */
  public Optional<String> onlyAwaited(PodInfo pod, List<PodInfo> ended, List<Status> rejections) {
    Handle handle = room.profileOf(pod.schedulerName());
    List<VictimExtensions> releasing =
        handle.runner().victimExtensions().stream().filter(plugin -> !CustomReleases.unreleased(List.of(plugin), ended).isEmpty()).toList();
    boolean hasWonNode = ended.get(0).nodeName().equals(handle.nominator().nominatedNode(pod.uid()));
    Predicate<Status> mayEnd = rejection -> (rejection.code() == Code.UNSCHEDULABLE || hasWonNode)
        && releasing.stream().anyMatch(plugin -> CustomReleases.mayHaveCaused(handle, plugin, rejection));
    return !rejections.isEmpty() && rejections.stream().allMatch(mayEnd)
        ? Optional.of(UnreleasedPods.inWords(CustomReleases.unreleased(releasing, ended)))
        : Optional.empty();
  }
}
