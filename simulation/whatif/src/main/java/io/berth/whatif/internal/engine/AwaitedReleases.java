package io.berth.whatif.internal.engine;

import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.workload.internal.Owner;
import io.berth.app.workload.internal.Workloads;
import io.berth.framework.Code;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.disruption.internal.CustomReleases;
import io.berth.framework.disruption.internal.RoomTracker;
import io.berth.framework.disruption.internal.UnreleasedPods;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.Explanation;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the pending pods that wait only for a custom plugin's resource, which an ended pod has yet to release. On a cluster a controller or
 * an exporter would release it, and the pod would start. No such program runs in a simulation.
 */
final class AwaitedReleases {
  private AwaitedReleases() {}

  /** Reports the first such pod as a guess. The pods of one controller are taken to be alike. */
  static void warn(World world, Supplier<List<Pod>> pending, Problems problems) {
    Handle handle = world.handle();
    List<PodInfo> departed = UnreleasedPods.of(handle).includingOverdue();
    if (departed.isEmpty() || !UnreleasedPods.of(handle).hasCustomPlugins()) {
      return;
    }
    Set<String> workloads = new HashSet<>();
    for (Pod pod : pending.get()) {
      String key = Workloads.key(pod);
      String nominated = handle.nominator().nominatedNode(pod.getMetadata().getUid());
      if (nominated == null && !workloads.add(Owner.of(pod).map(Owner::toString).orElse(key))) {
        continue;
      }
      List<String> awaited = world.explain(key).map(answers -> awaitedBy(answers, nominated, departed, handle)).orElse(List.of());
      if (!awaited.isEmpty()) {
        String what = "may start later: it waits for the release of " + UnreleasedPods.inWords(awaited) + ", which nothing simulates";
        problems.guess("unreleased resources", new Problem(null, "Pod " + key, "", what, "a script can update the plugin's objects"));
        return;
      }
    }
  }

  /** Returns the unreleased resources of the first node that rejects the pod for nothing else. */
  private static List<String> awaitedBy(Explanation answers, @Nullable String nominated, List<PodInfo> departed, Handle handle) {
    List<VictimExtensions> plugins = RoomTracker.of(handle).profileOf(answers.pod().schedulerName()).runner().victimExtensions();
    Map<String, List<PodInfo>> byNode = departed.stream().collect(Collectors.groupingBy(PodInfo::nodeName));
    for (Explanation.NodeExplanation node : answers.nodes()) {
      List<PodInfo> ended = byNode.getOrDefault(node.nodeName(), List.of());
      List<VictimExtensions> releasing = plugins.stream().filter(it -> !CustomReleases.unreleased(List.of(it), ended).isEmpty()).toList();
      List<Status> rejections = Stream.concat(answers.preFilter().stream(), node.verdicts().stream())
          .map(verdict -> verdict.status().withPlugin(verdict.plugin())).filter(Status::isRejected).toList();
      Predicate<Status> mayEnd = rejection -> (rejection.code() == Code.UNSCHEDULABLE || node.nodeName().equals(nominated))
          && releasing.stream().anyMatch(plugin -> CustomReleases.mayHaveCaused(handle, plugin, rejection));
      if (!rejections.isEmpty() && rejections.stream().allMatch(mayEnd)) {
        return CustomReleases.unreleased(releasing, ended);
      }
    }
    return List.of();
  }
}
