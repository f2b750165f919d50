package io.berth.objects.internal.volumes;

import io.berth.framework.selector.NodeSelectorMatcher;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The nodes from which a PersistentVolume can be used. Volumes with equal rules have equal values.
 *
 * @param affinity the volume's node affinity; {@code null} if it has none
 * @param plugin the in-tree plugin of a volume whose affinity is translated on nodes that have migrated the plugin
 * @param translated the affinity on such nodes
 * @param zones the volume's zone and region labels
 */
public record VolumeReach(
    @Nullable NodeSelectorMatcher affinity, @Nullable InTreePlugin plugin, @Nullable NodeSelectorMatcher translated,
    List<ZoneLabel> zones) {

  /** Returns whether the affinity as written matches. Only labels count, never the node's name. */
  public boolean matchesAffinity(Map<String, String> nodeLabels) {
    return affinity == null || affinity.matches("", nodeLabels);
  }

  /** Returns whether the affinity matches, translated if the node has migrated the volume's plugin. */
  public boolean matchesAffinity(Map<String, String> nodeLabels, NodeDrivers drivers) {
    if (plugin == null || !drivers.migratedPlugins().contains(plugin.pluginName())) {
      return matchesAffinity(nodeLabels);
    }
    return translated == null || translated.matches("", nodeLabels);
  }

  /** Returns whether both the affinity and the zone labels admit the node. */
  public boolean includes(Map<String, String> nodeLabels, NodeDrivers drivers) {
    return matchesAffinity(nodeLabels, drivers) && zones.stream().allMatch(zone -> zone.admits(nodeLabels));
  }

  /** Returns whether every node reaches the volume. */
  public boolean isUnrestricted() {
    return affinity == null && zones.isEmpty();
  }
}
