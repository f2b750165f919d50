package io.berth.app.internal;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.dump.ClusterDump;
import io.berth.config.internal.FeatureGatesOption;
import io.berth.framework.Profile;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.plugins.volumes.VolumePlugins;
import io.berth.whatif.internal.Setup;
import io.berth.whatif.internal.input.Input;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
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

  @Option(names = "--skip-unknown-plugins", description = "Use --config without its extenders and the plugins that Berth does not have.")
  private boolean skipUnknown;

  @Option(
      names = "--workload-rules",
      paramLabel = "FILE",
      description = "Rules that say where custom objects have their pod templates and replicas; may be given several times.")
  private List<Path> ruleFiles = new ArrayList<>();

  @Mixin private FeatureGatesOption featureGates = new FeatureGatesOption();

  @Option(
      names = "--ignore-volumes",
      description = "Place pods as if they had no volumes. Without it they need their claims, volumes or classes in the input.")
  private boolean ignoreVolumes;

  @Option(
      names = "--extended-resource-toleration",
      description = "Let new pods tolerate the taint of each extended resource that they request, as managed clusters do; =false turns it "
          + "off. Default: on if the input's pods show it.")
  private @Nullable Boolean toleratesExtendedResources;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  private final Set<String> skipped = new LinkedHashSet<>();

  /** Creates the options with their defaults. */
  public ProfileOptions() {}

  /** Returns the configuration file, or {@code null} if none was given. */
  public @Nullable Path file() {
    return config;
  }

  /** Returns the files of workload rules. */
  public List<Path> ruleFiles() {
    return ruleFiles;
  }

  /** Returns the extenders and plugins that {@link #read} has left out on request. */
  public List<String> skipped() {
    return List.copyOf(skipped);
  }

  /** Returns the configuration, or {@code null} after reporting errors in its file. */
  public @Nullable SchedulerConfiguration read(PluginRegistry plugins, Problems problems) {
    if (schedulerNames.contains("")) {
      throw new ParameterException(spec.commandLine(), "--scheduler-name is empty; give the name that pods have in spec.schedulerName.");
    }
    List<String> names = schedulerNames.isEmpty() ? List.of(Profile.DEFAULT_SCHEDULER_NAME) : schedulerNames.stream().distinct().toList();
    var read = config == null ? SchedulerConfiguration.ofDefaults(names, plugins) : readFile(config, plugins, problems);
    if (read == null) {
      return null;
    }
    SchedulerConfiguration gated = read.withGates(featureGates.gates());
    return ignoreVolumes ? gated.without(VolumePlugins.GUARD) : gated;
  }

  /** Returns the file's profiles, and a default profile for each further scheduler name. */
  private @Nullable SchedulerConfiguration readFile(Path file, PluginRegistry plugins, Problems problems) {
    SchedulerConfiguration read = skipUnknown
        ? SchedulerConfiguration.readSkippingUnknown(file, plugins, problems, skipped::add)
        : SchedulerConfiguration.read(file, plugins, problems);
    if (read == null) {
      return null;
    }
    if (!skipped.isEmpty()) {
      String what = "is used without " + String.join(", ", skipped);
      problems.guess(what, Problem.ofFile(file.toString(), what, "the real scheduler may decide otherwise"));
    }
    Map<String, Profile> byName = new LinkedHashMap<>();
    Stream<Profile> further = SchedulerConfiguration.ofDefaults(schedulerNames, plugins).profiles().stream();
    Stream.concat(read.profiles().stream(), further).forEach(profile -> byName.putIfAbsent(profile.schedulerName(), profile));
    return read.withProfiles(List.copyOf(byName.values()));
  }

  /** Returns the settings for a {@code WhatIf} with this scheduler, which reads these files and reports to {@code problems}. */
  public Setup setup(@Nullable Path kubeconfig, List<String> files, PluginRegistry plugins, Console console, Problems problems) {
    var setup = new Setup();
    setup.cluster = ClusterDump.of(kubeconfig);
    setup.input = List.of(Input.ofFiles(files, console.in()));
    setup.ruleFiles = ruleFiles;
    setup.configuration = found -> read(plugins, found);
    setup.configurationName = Objects.toString(config, setup.configurationName);
    setup.plugins = plugins;
    setup.configured = config != null;
    setup.ignoreVolumes = ignoreVolumes;
    setup.toleratesExtendedResources = toleratesExtendedResources;
    setup.progress = new TerminalProgress(console);
    setup.problems = () -> problems;
    return setup;
  }
}
