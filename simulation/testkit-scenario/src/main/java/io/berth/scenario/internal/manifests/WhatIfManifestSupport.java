package io.berth.scenario.internal.manifests;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.scenario.WorldSettings;
import io.berth.scenario.internal.ManifestCluster;
import io.berth.scenario.internal.ManifestSupport;
import io.berth.scheduler.SchedulerSettings;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.input.WorkloadNames;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads manifests and resolves the names of workloads as {@code berth simulate} does. */
public final class WhatIfManifestSupport implements ManifestSupport {
  @Override
  public ManifestCluster read(List<Path> files, WorldSettings settings, List<Profile> furtherProfiles) {
    return new SimulatedManifests(files, settings, furtherProfiles);
  }

  @Override
  public List<Pod> podsOf(String workload, InMemoryCluster cluster) {
    List<Pod> pods = WorkloadNames.pods(workload, cluster);
    if (pods.isEmpty() && WorkloadNames.find(workload, cluster).isEmpty()) {
      throw new IllegalArgumentException("there is no workload " + workload);
    }
    return pods;
  }

  @Override
  public SchedulerSettings readConfiguration(Path file, Map<String, Function<Map<String, ?>, PluginFactory>> plugins,
      Consumer<String> warnings) {
    PluginRegistry registry = PluginRegistry.builtIn();
    for (var plugin : plugins.entrySet()) {
      registry = registry.with(plugin.getKey(), plugin.getValue());
    }
    return SchedulerConfiguration.loadForScenario(file, registry, warnings);
  }
}
