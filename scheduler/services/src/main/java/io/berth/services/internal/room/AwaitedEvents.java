package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The pods whose search for victims a plugin has refused, by that plugin's name. The scheduling queue asks the plugin's hints about them,
 * as it does for the plugins that rejected a pod in its cycle. The cycle cannot know these plugins: it ends at the first filter that
 * rejects a node, and most searches run outside of it.
 *
 * <p>For example, a rule protects the pods that have the label {@code saving}, and its plugin registers changes of labels. The job whose
 * reclaim it has refused is retried when a running pod loses the label. An entry ends with that retry, and the next search may renew it.
 */
public final class AwaitedEvents {
  private final Map<String, Set<String>> uidsByPlugin = new HashMap<>();
  private final List<Runnable> listeners = new ArrayList<>();

  /** Has the pods retried at the events of the plugin that has asked for these rules, if its own rules have refused. */
  public void awaitOwnRules(Handle handle, VictimRules rules, List<PodInfo> pods) {
    if (rules instanceof PluginRules asked && asked.hasCallerRefused() && !handle.planning().isInTrial()) {
      pods.forEach(pod -> add(pod, List.of(asked.caller())));
    }
  }

  public void add(PodInfo pod, Collection<String> plugins) {
    plugins.forEach(plugin -> uidsByPlugin.computeIfAbsent(plugin, _ -> new LinkedHashSet<>()).add(pod.uid()));
  }

  public boolean isEmpty() {
    return uidsByPlugin.isEmpty();
  }

  /** Returns the UIDs of the pods that await the plugin's events, as a live view. */
  public Set<String> podsOf(String plugin) {
    return uidsByPlugin.getOrDefault(plugin, Set.of());
  }

  /** Adds a callback for each event that a hint finds helpful for one of the pods. The scheduling queue may be changing meanwhile. */
  public void onHelpfulEvent(Runnable callback) {
    listeners.add(callback);
  }

  /** Must be called for each such event. */
  public void noteHelpfulEvent() {
    listeners.forEach(Runnable::run);
  }

  /** Must be called when a custom plugin activates pods, which counts as such an event. */
  public void noteActivation(List<PodInfo> pods) {
    if (pods.stream().anyMatch(pod -> uidsByPlugin.values().stream().anyMatch(uids -> uids.contains(pod.uid())))) {
      noteHelpfulEvent();
    }
  }

  /** Must be called when the pod is retried for such an event, or no longer waits. */
  public void remove(String uid) {
    uidsByPlugin.values().removeIf(uids -> uids.remove(uid) && uids.isEmpty());
  }
}
