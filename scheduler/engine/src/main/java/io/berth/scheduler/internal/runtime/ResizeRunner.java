package io.berth.scheduler.internal.runtime;

import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.toUnmodifiableSet;

import io.berth.framework.CycleState;
import io.berth.framework.Plugin;
import io.berth.framework.RelevancePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.model.PodInfo;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The extension points of a deferred resize, with the profile's {@link RelevancePlugin}s only.
 *
 * <p>Source: pkg/scheduler/framework/runtime/framework.go (setResizePlugins), v1.38.0-rc.0.
 */
final class ResizeRunner {
  /** The plugin without which a profile ignores deferred resizes. It binds no pod. */
  static final String PLUGIN = "DeferredPodScheduling";

  final PostFilterRunner postFilter;
  final BindRunner bind;
  final boolean enabled;
  private final PreFilterRunner preFilter;
  private final Set<String> irrelevant;

  ResizeRunner(ProfilePlugins plugins, SchedulingThread thread, Meter meter) {
    preFilter = new PreFilterRunner(relevant(plugins.preFilter), meter);
    postFilter = new PostFilterRunner(relevant(plugins.postFilter), thread, meter);
    bind = new BindRunner(relevant(plugins.bind), List.of(), thread, meter);
    enabled = hasResizePlugin(plugins.filter) && hasResizePlugin(plugins.bind);
    irrelevant = plugins.all().stream().filter(not(RelevancePlugin::runsForResize)).map(Plugin::name).collect(toUnmodifiableSet());
  }

  /** Runs PreFilter and marks the other plugins as skipped, which keeps them out of Filter and of preemption's dry runs. */
  PreFilterOutcome preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    PreFilterOutcome outcome = preFilter.run(state, pod, snapshot);
    Set<String> skipped = new HashSet<>(irrelevant);
    state.skipFilterPlugins(skipped.addAll(state.skipFilterPlugins()) ? Set.copyOf(skipped) : irrelevant);
    return outcome;
  }

  private static boolean hasResizePlugin(List<? extends Plugin> plugins) {
    return relevant(plugins).stream().anyMatch(plugin -> plugin.name().equals(PLUGIN));
  }

  private static <T extends Plugin> List<T> relevant(List<T> plugins) {
    return plugins.stream().filter(RelevancePlugin::runsForResize).toList();
  }
}
