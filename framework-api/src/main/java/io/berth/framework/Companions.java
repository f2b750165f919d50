package io.berth.framework;

import io.berth.framework.Profile.EnabledPlugin;
import io.berth.framework.internal.FeatureFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The plugins that a profile has only because a {@link FeatureFactory} brings them. A companion stays while a plugin that brings it is
 * enabled. The user's own word about it comes first, whether it is given before or after that plugin is enabled.
 */
final class Companions {
  private final Map<String, FeatureFactory> features = new LinkedHashMap<>();
  private final Set<String> brought = new HashSet<>();
  private final Set<String> disabled = new HashSet<>();

  void addAll(Companions other) {
    features.putAll(other.features);
    brought.addAll(other.brought);
    disabled.addAll(other.disabled);
  }

  boolean hasFeatures() {
    return !features.isEmpty();
  }

  boolean isBrought(String name) {
    return brought.contains(name);
  }

  /** Must be called after the user has put a plugin into the map. Adds its companions to that map. */
  void enabled(EnabledPlugin plugin, Map<String, EnabledPlugin> plugins) {
    brought.remove(plugin.name());
    disabled.remove(plugin.name());
    replaced(plugin, plugins);
  }

  /** As {@link #enabled}, for another factory of a plugin that the map had already. */
  void replaced(EnabledPlugin plugin, Map<String, EnabledPlugin> plugins) {
    if (plugin.factory() instanceof FeatureFactory feature) {
      features.put(plugin.name(), feature);
      bring(feature, plugins, new HashSet<>());
    }
  }

  /** Must be called after the user has taken a plugin out of the map. Removes the companions that no other plugin brings. */
  void disabled(String name, Map<String, EnabledPlugin> plugins) {
    disabled.add(name);
    features.remove(name);
    Set<String> needed = new HashSet<>();
    for (Map.Entry<String, FeatureFactory> chosen : new LinkedHashMap<>(features).entrySet()) {
      if (!isBrought(chosen.getKey())) {
        bring(chosen.getValue(), plugins, needed);
      }
    }
    for (String needless : brought.stream().filter(companion -> !needed.contains(companion)).toList()) {
      brought.remove(needless);
      features.remove(needless);
      plugins.remove(needless);
    }
  }

  private void bring(FeatureFactory feature, Map<String, EnabledPlugin> plugins, Set<String> needed) {
    for (EnabledPlugin companion : feature.companions()) {
      String name = companion.name();
      if (disabled.contains(name) || !needed.add(name)) {
        continue;
      }
      if (plugins.putIfAbsent(name, companion) == null) {
        brought.add(name);
      }
      if (brought.contains(name) && companion.factory() instanceof FeatureFactory further) {
        features.putIfAbsent(name, further);
        bring(further, plugins, needed);
      }
    }
  }

  /**
   * Returns the plugins in the order in which they run. Those of a {@linkplain FeatureFactory#order fixed order} change places only with
   * each other, so the user's other plugins keep theirs. A companion goes directly before the first plugin that must follow it.
   */
  List<EnabledPlugin> inOrder(Map<String, EnabledPlugin> plugins) {
    List<String> order = features.values().stream().map(FeatureFactory::order).max(Comparator.comparingInt(List::size)).orElse(List.of());
    List<EnabledPlugin> all = new ArrayList<>(plugins.values().stream().filter(plugin -> !isBrought(plugin.name())).toList());
    Iterator<EnabledPlugin> sorted = all.stream().filter(plugin -> order.contains(plugin.name()))
        .sorted(Comparator.comparingInt(plugin -> order.indexOf(plugin.name()))).toList().iterator();
    all.replaceAll(plugin -> order.contains(plugin.name()) ? sorted.next() : plugin);
    for (EnabledPlugin companion : plugins.values()) {
      if (isBrought(companion.name())) {
        int rank = order.indexOf(companion.name());
        all.add((int) all.stream().takeWhile(other -> rank < 0 || order.indexOf(other.name()) < rank).count(), companion);
      }
    }
    return List.copyOf(all);
  }
}
