package io.berth.whatif.internal.engine;

import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.internal.HelmHooks;
import io.berth.app.workload.internal.RunTimes;
import io.berth.app.workload.internal.Workloads;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The order in which Helm applies a chart. It runs the Jobs and pods that are hooks one at a time, by weight and name, and waits for the
 * end of each. So a migration of 2 CPUs and a Deployment of 3 CPUs fit a node of 4 if the migration is a {@code pre-install} hook. A
 * {@code post-install} hook has to fit beside the Deployment.
 *
 * <p>Objects without pods are applied first, since the nodes or queues that a hook needs may be in another file than the chart.
 */
final class HelmStages {
  private static final Comparator<HasMetadata> HOOK_ORDER =
      Comparator.comparingInt(HelmHooks::weight).thenComparing(hook -> Objects.toString(hook.getMetadata().getName(), ""));

  /** Manifests that are applied together: one hook, or objects that are no hooks. */
  record Stage(List<Manifest> manifests, boolean isHook) {}

  private HelmStages() {}

  /** Returns the stages for this cluster. Without hooks there is one, with the manifests in their order. */
  static List<Stage> of(List<Manifest> manifests, InMemoryCluster cluster) {
    Map<Boolean, List<Manifest>> byHook = manifests.stream().collect(Collectors.partitioningBy(each -> HelmHooks.isAwaited(each.object())));
    List<Manifest> others = byHook.getOrDefault(false, List.of());
    if (others.size() == manifests.size()) {
      return List.of(new Stage(manifests, false));
    }
    List<Manifest> hooks = byHook.getOrDefault(true, List.of()).stream()
        .filter(hook -> HelmHooks.runsInUpgrades(hook.object()) || !exists(hook.object(), cluster))
        .sorted(Comparator.comparing(Manifest::object, HOOK_ORDER))
        .toList();
    Predicate<Manifest> hasPods = each -> each.object() instanceof Pod || Workloads.isWorkload(each.object());
    List<Stage> stages = new ArrayList<>();
    stages.add(new Stage(others.stream().filter(hasPods.negate()).toList(), false));
    hooks.stream().filter(hook -> HelmHooks.runsBefore(hook.object())).map(HelmStages::ofHook).forEach(stages::add);
    stages.add(new Stage(others.stream().filter(hasPods).toList(), false));
    hooks.stream().filter(hook -> HelmHooks.runsAfter(hook.object())).map(HelmStages::ofHook).forEach(stages::add);
    return stages;
  }

  /** A hook that exists shows that this is an upgrade, in which the hooks of an installation do not run. */
  private static boolean exists(HasMetadata hook, InMemoryCluster cluster) {
    return hook.getMetadata().getName() != null && cluster.get(hook) != null;
  }

  private static Stage ofHook(Manifest hook) {
    return new Stage(List.of(new Manifest(RunTimes.shortestUnlessGiven(hook.object()), hook.origin())), true);
  }
}
