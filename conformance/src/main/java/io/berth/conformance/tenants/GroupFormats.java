package io.berth.conformance.tenants;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.FeatureGates;
import io.berth.queues.internal.formats.SpecObject.SchedulerPluginsPodGroup;
import io.berth.queues.internal.formats.SpecObject.VolcanoPodGroup;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The PodGroups of Volcano and of scheduler-plugins. Berth reads their specs as plain JSON, so records list the fields for {@link Extreme}.
 * Only this class names Berth's classes for them, so the other cases also run on a build that lacks those.
 */
final class GroupFormats {
  private static final String CONFIGURATION = """
      apiVersion: kubescheduler.config.k8s.io/v1
      kind: KubeSchedulerConfiguration
      profiles:
        - schedulerName: berth
          plugins: {multiPoint: {enabled: [{name: GpuCluster}, {name: VolcanoPodGroups}, {name: SchedulerPluginsPodGroups}]}}
          pluginConfig: [{name: VolcanoPodGroups, args: {writePhase: true}}]
      """;

  record Volcano(ObjectMeta metadata, VolcanoSpec spec) {}

  record VolcanoSpec(Integer minMember, Map<String, Integer> minTaskMember, Map<String, Quantity> minResources, String queue,
      String priorityClassName, NetworkTopology networkTopology, List<SubGroupPolicy> subGroupPolicy) {}

  record NetworkTopology(Integer highestTierAllowed, String highestTierName) {}

  record SubGroupPolicy(String name, Integer subGroupSize, Integer minSubGroups, LabelSelector labelSelector, List<String> matchLabelKeys,
      NetworkTopology networkTopology) {}

  record SchedulerPlugins(ObjectMeta metadata, SchedulerPluginsSpec spec) {}

  record SchedulerPluginsSpec(Integer minMember, Map<String, Quantity> minResources, Integer scheduleTimeoutSeconds) {}

  private GroupFormats() {}

  static Class<? extends HasMetadata> classOf(Class<?> fields) {
    return fields == Volcano.class ? VolcanoPodGroup.class : SchedulerPluginsPodGroup.class;
  }

  static void serve(InMemoryCluster.Builder cluster) {
    cluster.kind(VolcanoPodGroup.KIND).kind(SchedulerPluginsPodGroup.KIND);
  }

  /** Returns {@code GpuCluster} with both formats and that of Kubernetes. */
  static SchedulerConfiguration configuration() {
    try {
      Path file = Files.writeString(Files.createTempFile("formats", ".yaml"), CONFIGURATION);
      try {
        return SchedulerConfiguration.load(file)
            .withGates(FeatureGates.of(Map.of("GenericWorkload", true, "TopologyAwareWorkloadScheduling", true)));
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
