package io.berth.objects.internal.volumes;

import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The content of a CSINode.
 *
 * @param installed the names of the node's drivers
 * @param limits the number of volumes that each driver can attach, for the drivers that have a limit
 * @param migratedPlugins the in-tree plugins that CSI drivers serve on this node
 */
public record NodeDrivers(Set<String> installed, Map<String, Integer> limits, Set<String> migratedPlugins) {
  /** The annotation that lists the migrated plugins. */
  public static final String MIGRATED_PLUGINS = "storage.alpha.kubernetes.io/migrated-plugins";
  /** The drivers of a node without a CSINode. */
  public static final NodeDrivers NONE = new NodeDrivers(Set.of(), Map.of(), Set.of());

  /** Reads a CSINode. */
  public static NodeDrivers of(CSINode node) {
    Set<String> installed = new HashSet<>();
    Map<String, Integer> limits = new HashMap<>();
    for (CSINodeDriver driver : node.getSpec() == null ? List.<CSINodeDriver>of() : Metadata.list(node.getSpec().getDrivers())) {
      installed.add(String.valueOf(driver.getName()));
      if (driver.getAllocatable() != null && driver.getAllocatable().getCount() != null) {
        limits.put(String.valueOf(driver.getName()), driver.getAllocatable().getCount());
      }
    }
    String migrated = Metadata.annotations(node).getOrDefault(MIGRATED_PLUGINS, "");
    Set<String> plugins = migrated.isEmpty() ? Set.of() : Set.copyOf(List.of(migrated.split(",", -1)));
    return new NodeDrivers(Set.copyOf(installed), Map.copyOf(limits), plugins);
  }
}
