package io.berth.preemption;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.Plugin;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.internal.ResourceCounter;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.room.CustomReleases;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.UndecidedNodes;
import io.berth.services.internal.room.UnreleasedPods;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a single pod from evicting in place of what ended pods are about to release. The dry run is repeated on their nodes as if they had
 * released everything. If the pod then needs no victims, or cheaper ones, it waits, and the release wakes it.
 *
 * <p>For example, a pod waits for the CPUs and the GPU of another, which ends. The CPUs are free at once, and the GPU's claim a moment later.
 * In between, the pod would evict a neighbour for that neighbour's GPU.
 *
 * <p>Claims count only where the pod need not preempt as in kube-scheduler, and not those of victims, which are held for their preemptors.
 * The resources of {@linkplain CustomReleases custom plugins} always count. The dry run has the nominated pods, which may use them up.
 */
final class ComingRelease {
  private final Handle handle;
  private final RejectionKinds rejectionKinds;
  private final RoomControl room;
  private final UnreleasedPods unreleased;
  private final DisruptionBudgets budgets;

  /** The resources that one plugin still has for an ended pod. */
  private record Release(VictimExtensions plugin, PodInfo pod, List<String> resources) {
    @Nullable PreFilterExtensions extensions() {
      return plugin instanceof PreFilterPlugin filter
          ? PluginExceptions.getOrNull(plugin.name(), "preFilterExtensions", filter::preFilterExtensions)
          : null;
    }
  }

  ComingRelease(Handle handle, RoomControl room, UnreleasedPods unreleased, RejectionKinds rejectionKinds) {
    this.handle = handle;
    this.rejectionKinds = rejectionKinds;
    this.room = room;
    this.unreleased = unreleased;
    this.budgets = DisruptionBudgets.of(handle);
  }

  /**
   * Returns the resources that the pod should wait for, and has it woken by their release. Empty if waiting gains nothing.
   *
   * @param isBetter whether victims of this cost are worth the wait
   */
  List<String> await(CycleState state, Attempt attempt, NodeToStatus statuses, Predicate<PreemptionCost> isBetter) {
    PodInfo pod = attempt.preemptor;
    Set<PodInfo> ofAllPlugins = new LinkedHashSet<>(
        pod.resizeDeferred() || room.followsUpstream(pod) ? List.of() : unreleased.exceptVictims());
    Map<String, List<PodInfo>> byNode = Stream.concat(ofAllPlugins.stream(), unreleased.ofCustomPlugins(handle).stream()).distinct()
        .filter(ended -> !pod.resizeDeferred() || ended.nodeName().equals(pod.nodeName()))
        .collect(Collectors.groupingBy(PodInfo::nodeName, TreeMap::new, Collectors.toList()));
    for (Map.Entry<String, List<PodInfo>> onNode : byNode.entrySet()) {
      NodeInfo node = handle.snapshot().node(onNode.getKey());
      if (node == null || statuses.get(node.name()).code() != Code.UNSCHEDULABLE) {
        continue;
      }
      List<Release> releases = releasesOf(onNode.getValue(), ofAllPlugins);
      if (mayHelpUntried(releases, pod, node.name(), statuses.get(node.name())) || helps(releases, node, state, attempt, isBetter)) {
        unreleased.retryAtRelease(pod);
        return resourcesOf(releases);
      }
    }
    return awaitSharedAmounts(state, attempt, statuses, isBetter, byNode, ofAllPlugins);
  }

  /** An amount of a rack or of the cluster serves other nodes than that of its pod, and the amounts of several nodes add up. */
  private List<String> awaitSharedAmounts(CycleState state, Attempt attempt, NodeToStatus statuses, Predicate<PreemptionCost> isBetter,
      Map<String, List<PodInfo>> endedByNode, Set<PodInfo> ofAllPlugins) {
    Predicate<Release> isShared = release -> release.plugin instanceof ResourceCounter counter && counter.sharesAmountsAmongNodes();
    List<Release> shared = releasesOf(endedByNode.values().stream().flatMap(List::stream).toList(), Set.of()).stream()
        .filter(isShared.and(release -> !state.skipFilterPlugins().contains(release.plugin.name()))).toList();
    List<NodeInfo> nodes = shared.isEmpty() ? List.of() : statuses.nodesForStatusCode(Code.UNSCHEDULABLE);
    if (nodes.isEmpty()) {
      return List.of();
    }
    CycleState withoutShared = state.copy();
    release(shared, nodes.get(0), withoutShared, attempt.preemptor);
    for (NodeInfo node : nodes) {
      List<Release> local =
          releasesOf(endedByNode.getOrDefault(node.name(), List.of()), ofAllPlugins).stream().filter(isShared.negate()).toList();
      CycleState after = withoutShared.copy();
      release(local, node, after, attempt.preemptor);
      if (gains(node, state, after, attempt, isBetter)) {
        unreleased.retryAtRelease(attempt.preemptor);
        return resourcesOf(Stream.concat(shared.stream(), local.stream()).toList());
      }
    }
    return List.of();
  }

  private static List<String> resourcesOf(List<Release> releases) {
    return releases.stream().flatMap(release -> release.resources.stream()).distinct().toList();
  }

  /**
   * Returns the plugins whose events may help a pod without candidates: those that refused victims, and the custom ones that failed its
   * dry run. A built-in one that failed it counts while ended pods have yet to release something, since a device of several nodes may come
   * free for any of them. The release of a victim counts only where no eviction could help, as for a pod that names the victim's claim;
   * otherwise the pod waits as it does upstream.
   */
  Set<String> pluginsToAwait(Attempt attempt, List<Status> rejections) {
    Set<String> plugins = new TreeSet<>(attempt.rules.refusedBy());
    rejections.stream().flatMap(status -> Stream.ofNullable(status.plugin())).filter(rejectionKinds::isCustom)
        .forEach(plugins::add);
    if (!room.followsUpstream(attempt.preemptor) && !unreleased.all().isEmpty()) {
      List<Status> temporary = !unreleased.exceptVictims().isEmpty() ? rejections
          : rejections.stream().filter(status -> status.code() == Code.UNSCHEDULABLE_AND_UNRESOLVABLE).toList();
      handle.runner().victimExtensions().stream().map(Plugin::name)
          .filter(name -> temporary.stream().anyMatch(status -> name.equals(status.plugin()))).forEach(plugins::add);
    }
    return plugins;
  }

  /** Returns what the custom plugins have yet to release for these pods, and the built-in ones for those of the set. */
  private List<Release> releasesOf(List<PodInfo> ended, Set<PodInfo> ofAllPlugins) {
    return ended.stream().flatMap(pod -> handle.runner().victimExtensions().stream()
        .filter(plugin -> ofAllPlugins.contains(pod) || BuiltInPlugin.isCustom(plugin))
        .map(plugin -> new Release(plugin, pod, CustomReleases.unreleased(plugin, List.of(pod)))))
        .filter(release -> !release.resources.isEmpty()).toList();
  }

  /**
   * No dry run can free the resource of a custom plugin without {@code removePod}, so its rejection of the node is the only evidence. Only
   * a new pod relies on that. Otherwise it would never preempt in a cluster where pods keep ending, and each releases too little. Each pod
   * that keeps its nomination against this one is taken to need what one ended pod has left.
   */
  private boolean mayHelpUntried(List<Release> releases, PodInfo pod, String node, Status rejection) {
    long untried = releases.stream().filter(release -> BuiltInPlugin.isCustom(release.plugin) && release.extensions() == null
        && CustomReleases.mayHaveCaused(handle, release.plugin, rejection)).map(release -> release.pod.uid()).distinct().count();
    long nominees = handle.nominator().nominatedPodsForNode(node).stream()
        .filter(other -> !other.uid().equals(pod.uid()) && other.priority() >= pod.priority()).count();
    return untried > nominees
        && ObjectTimes.creationOf(pod.pod()).filter(created -> handle.timers().now().isBefore(created.plus(UnreleasedPods.COMING_FREE)))
            .isPresent();
  }

  private boolean helps(List<Release> releases, NodeInfo node, CycleState state, Attempt attempt, Predicate<PreemptionCost> isBetter) {
    CycleState after = state.copy();
    return release(releases, node, after, attempt.preemptor) && gains(node, state, after, attempt, isBetter);
  }

  /** Returns whether the pod needs no victims on the node in the state after a release, or cheaper ones. */
  private boolean gains(NodeInfo node, CycleState state, CycleState after, Attempt attempt, Predicate<PreemptionCost> isBetter) {
    Status status = handle.runner().runFilterPluginsWithNominatedPods(after, attempt.preemptor, node);
    if (status.isSuccess() || UndecidedNodes.isUndecided(status)) {
      return true;
    }
    PreemptionCost later = costOn(node, after, attempt);
    if (later == null || !isBetter.test(later)) {
      return false;
    }
    PreemptionCost now = costOn(node, state.copy(), attempt); // the node may have been outside of the sample
    return now == null || later.isBelow(now);
  }

  private @Nullable PreemptionCost costOn(NodeInfo node, CycleState state, Attempt attempt) {
    return new NodeTrial(handle.runner(), attempt, budgets, state, node).run() instanceof NodeTrial.Result.Fits fits ? fits.cost() : null;
  }

  /** Removes the pods for the plugins that still count them, and returns whether any of these plugins judges the preemptor. */
  private static boolean release(List<Release> releases, NodeInfo node, CycleState state, PodInfo preemptor) {
    boolean released = false;
    for (Release release : releases) {
      String plugin = release.plugin.name();
      PreFilterExtensions extensions = state.skipFilterPlugins().contains(plugin) ? null : release.extensions();
      if (extensions != null) {
        released |= PluginExceptions.get(plugin, "removePod", () -> extensions.removePod(state, preemptor, release.pod, node).isSuccess(),
            failure -> false);
      }
    }
    return released;
  }
}
