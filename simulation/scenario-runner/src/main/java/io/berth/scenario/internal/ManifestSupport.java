package io.berth.scenario.internal;

import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.scenario.WorldSettings;
import io.berth.scheduler.SchedulerSettings;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The parts of a scenario that need the reader of manifests. That reader depends on the plugins for queues and plans, whose own tests are
 * scenarios, so {@code berth-testkit-scenario} provides it as a service.
 */
public interface ManifestSupport {
  /** Returns the provider on the class path. */
  static ManifestSupport load() {
    return ServiceLoader.load(ManifestSupport.class, ManifestSupport.class.getClassLoader()).findFirst().orElseThrow(
        () -> new IllegalStateException("fromManifests, withConfiguration and podsOf need the dependency io.berth:berth-testkit-scenario"));
  }

  /**
   * Reads the files for one run.
   *
   * @throws IllegalArgumentException if they cannot be used
   */
  ManifestCluster read(List<Path> files, WorldSettings settings, List<Profile> furtherProfiles);

  /**
   * Reads a configuration file.
   *
   * @throws IllegalArgumentException if the file is missing or invalid
   */
  SchedulerSettings readConfiguration(Path file, Map<String, Function<Map<String, ?>, PluginFactory>> plugins, Consumer<String> warnings);

  /**
   * Returns the running and pending pods of a workload.
   *
   * @throws IllegalArgumentException if there is neither such a workload nor a pod of it
   */
  List<Pod> podsOf(String workload, InMemoryCluster cluster);
}
