package io.berth.services.internal.room;

import static java.util.Objects.requireNonNull;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Plugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The PreEnqueue, PreFilter and Filter of {@linkplain BuiltInPlugin custom plugins}, asked without the built-in ones.
 *
 * <p>The scheduler holds nodes, devices and room in queues for a pod that has yet to arrive. It cannot hold a user's quota or licence, because
 * it does not know what the plugin counts. It can only ask in a trial whether the plugin would still accept that pod.
 */
public final class CustomLimits {
  private static final Plugins NONE = new Plugins(List.of(), List.of(), List.of());

  private final Map<String, Plugins> byProfile = new HashMap<>();
  private final Set<ResourceKind<?>> kinds = new LinkedHashSet<>();

  private record Plugins(List<PreEnqueuePlugin> preEnqueue, List<PreFilterPlugin> preFilter, List<FilterPlugin> filter) {}

  /** Takes the custom plugins from those that a profile runs at the three points. */
  public void addProfile(String name, List<PreEnqueuePlugin> preEnqueue, List<PreFilterPlugin> preFilter, List<FilterPlugin> filter) {
    var plugins = new Plugins(custom(preEnqueue), custom(preFilter), custom(filter));
    if (!plugins.equals(NONE)) {
      byProfile.put(name, plugins);
    }
  }

  /** Must be called by the engine with the watches of each plugin. */
  public void addWatches(Plugin plugin, Collection<WatchScope<?>> scopes) {
    if (BuiltInPlugin.isCustom(plugin)) {
      scopes.forEach(scope -> kinds.add(scope.kind()));
    }
  }

  /** Returns the kinds that the custom plugins of all profiles watch. */
  public List<ResourceKind<?>> watchedKinds() {
    return List.copyOf(kinds);
  }

  private static <P extends Plugin> List<P> custom(List<P> plugins) {
    return plugins.stream().filter(BuiltInPlugin::isCustom).toList();
  }

  /** Returns whether the pod's profile has a custom plugin at one of the three points. */
  public boolean applyTo(PodInfo pod) {
    return byProfile.containsKey(pod.schedulerName());
  }

  /** Returns whether any profile has a custom plugin at PreEnqueue. */
  public boolean hasGates() {
    return byProfile.values().stream().anyMatch(plugins -> !plugins.preEnqueue.isEmpty());
  }

  /** Returns success, or the first refusal at PreEnqueue. Call it inside a trial. */
  public Status preEnqueue(PodInfo pod) {
    for (PreEnqueuePlugin plugin : pluginsOf(pod).preEnqueue) {
      Status status = ask(plugin, () -> plugin.preEnqueue(pod));
      if (!status.isSuccess()) {
        return status.withPlugin(plugin.name());
      }
    }
    return Status.SUCCESS;
  }

  /** Puts a pending pod on the node if the custom plugins accept it there, and returns whether they did. */
  public boolean place(StartCheck.EngineTrial trial, PodInfo pod, String nodeName) {
    Snapshot snapshot = trial.snapshot();
    NodeInfo node = snapshot.node(nodeName);
    if (node == null || !preEnqueue(pod).isSuccess()) {
      return false;
    }
    var state = new CycleState();
    Set<String> skipped = new HashSet<>();
    for (PreFilterPlugin plugin : pluginsOf(pod).preFilter) {
      Status status = ask(plugin, () -> onNode(requireNonNull(plugin.preFilter(state, pod, snapshot), "it returned null"), nodeName));
      if (status.isSkip()) {
        skipped.add(plugin.name());
      } else if (!status.isSuccess()) {
        return false;
      }
    }
    boolean accepted = pluginsOf(pod).filter.stream()
        .allMatch(plugin -> skipped.contains(plugin.name()) || ask(plugin, () -> plugin.filter(state, pod, node)).isSuccess());
    return accepted && trial.placeForCustomPlugins(state, pod.withNodeName(nodeName)).isSuccess();
  }

  private static Status onNode(PreFilterDecision decision, String node) {
    return switch (decision) {
      case PreFilterDecision.AllNodes _ -> Status.SUCCESS;
      case PreFilterDecision.Only only -> only.names().contains(node) ? Status.SUCCESS : Status.unresolvable();
      case PreFilterDecision.Skip _ -> Status.SKIP;
      case PreFilterDecision.Reject reject -> reject.status();
    };
  }

  private Plugins pluginsOf(PodInfo pod) {
    return byProfile.getOrDefault(pod.schedulerName(), NONE);
  }

  private static Status ask(Plugin plugin, Supplier<Status> call) {
    return PluginExceptions.get(plugin.name(), "an extension point", call, PluginExceptions.Failure::status);
  }
}
