package io.berth.app.config.internal;

import io.berth.app.config.FeatureGatesOption;
import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.manifest.Problems;
import io.berth.framework.Profile;
import io.berth.plugins.volumes.UnsupportedVolumes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that configure the scheduler of a command that works without a cluster. */
public final class ProfileOptions {
  @Option(
      names = "--scheduler-name",
      paramLabel = "NAME",
      description = "Schedule the pods that ask for this scheduler, with the default profile; may be given several times.")
  private List<String> schedulerNames = new ArrayList<>();

  @Option(names = "--config", paramLabel = "FILE", description = "A KubeSchedulerConfiguration with the profiles to use.")
  private @Nullable Path config;

  @Mixin private FeatureGatesOption featureGates = new FeatureGatesOption();

  @Option(
      names = "--ignore-volumes",
      description = "Place pods as if they had no volumes. Without it a pod whose volumes matter to scheduling stays pending.")
  private boolean ignoreVolumes;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  /** Creates the options with their defaults. */
  public ProfileOptions() {}

  /** Returns the configuration file, or {@code null} if none was given. */
  public @Nullable Path file() {
    return config;
  }

  /** Returns whether pods are placed as if they had no volumes. */
  public boolean ignoresVolumes() {
    return ignoreVolumes;
  }

  /** Returns the configuration, or {@code null} after reporting errors in its file. */
  public @Nullable SchedulerConfiguration read(PluginRegistry plugins, Problems problems) {
    if (config != null && !schedulerNames.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--config and --scheduler-name do not go together: the file names the schedulers.");
    }
    if (schedulerNames.contains("")) {
      throw new ParameterException(spec.commandLine(), "--scheduler-name is empty; give the name that pods have in spec.schedulerName.");
    }
    List<String> names = schedulerNames.isEmpty() ? List.of(Profile.DEFAULT_SCHEDULER_NAME) : schedulerNames.stream().distinct().toList();
    var read = config == null ? SchedulerConfiguration.ofDefaults(names, plugins) : SchedulerConfiguration.read(config, plugins, problems);
    if (read == null) {
      return null;
    }
    SchedulerConfiguration gated = read.withGates(featureGates.gates());
    return ignoreVolumes ? gated.without(UnsupportedVolumes.NAME) : gated;
  }
}
