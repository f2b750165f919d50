package io.berth.app.config;

import io.berth.app.config.LoadedProfiles.ForProcess;
import io.berth.config.internal.ConfigurationAccess;
import io.berth.config.internal.ProcessSettings;
import io.berth.fit.FitCheck;
import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.framework.config.ArgsReader;
import io.berth.framework.config.InvalidArgsException;
import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.RequestRule;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerBuilder;
import io.berth.scheduler.SchedulerOptions;
import io.berth.scheduler.SchedulerSettings;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The contents of a {@code KubeSchedulerConfiguration} file. Plugins of kube-scheduler that Berth lacks are left out with a warning.
 *
 * <p>Load the file that you deploy, so that your scheduler, fit checks and tests have the same profiles. Your own plugins go into a
 * {@link PluginRegistry}:
 *
 * <pre>{@code
 * PluginRegistry plugins = PluginRegistry.builtIn().plugin("Licences", Licences.Args.class, Licences::new);
 * SchedulerConfiguration configuration = SchedulerConfiguration.load(Path.of("custom-scheduler/licences.yaml"), plugins);
 * }</pre>
 *
 * <p>It can also come from {@linkplain #loadResource(String) a resource}, from {@linkplain #parse(String) text}, or from
 * {@linkplain #of profiles}. Pass it to {@code SchedulerService.start}, or to {@code withConfiguration} of {@code Scenario} or
 * {@code WhatIf}. Or continue with {@link #schedulerBuilder} or {@link #fitCheckBuilder}. A file has no feature gates; set them with
 * {@link #withGates}.
 *
 * <p>Source: kube-scheduler/config/v1/types.go, v0.38.0-rc.0.
 *
 * @param profiles the profiles, in their order
 * @param percentageOfNodesToScore for profiles that do not say it themselves; 0 means adaptive
 * @param podInitialBackoff how long a pod waits after its first failure
 * @param podMaxBackoff how long it waits at most
 * @param gates the features that are on; no file says so, but the command's option
 */
public record SchedulerConfiguration(
    List<Profile> profiles,
    int percentageOfNodesToScore,
    Duration podInitialBackoff,
    Duration podMaxBackoff,
    FeatureGates gates) implements SchedulerSettings {

  static {
    ConfigurationAccess.BRIDGE.set(new ConfigurationInternals());
  }

  static final String KIND = "KubeSchedulerConfiguration";

  /** Copies the list. */
  public SchedulerConfiguration {
    profiles = LoadedProfiles.copyOf(profiles, LoadedProfiles.processOf(profiles));
  }

  /** Returns the configuration of these profiles, with upstream's defaults for all other settings. */
  public static SchedulerConfiguration of(Profile first, Profile... more) {
    return ofProfiles(Stream.concat(Stream.of(first), Stream.of(more)).toList());
  }

  private static SchedulerConfiguration ofProfiles(List<Profile> profiles) {
    return new SchedulerConfiguration(profiles, 0, Duration.ofSeconds(1), Duration.ofSeconds(10), FeatureGates.defaults());
  }

  /** What upstream does without a file: the default profile for each of these scheduler names. */
  public static SchedulerConfiguration ofDefaults(List<String> schedulerNames) {
    return ofDefaults(schedulerNames, PluginRegistry.builtIn());
  }

  /**
   * Returns a profile with the registry's default plugins for each scheduler name.
   *
   * @throws InvalidArgsException if a plugin cannot do without arguments
   */
  public static SchedulerConfiguration ofDefaults(List<String> schedulerNames, PluginRegistry plugins) {
    var profiles = schedulerNames.stream().map(plugins::defaultProfile).toList();
    plugins.droppedRules(profiles).stream().findFirst().ifPresent(fault -> {
      throw new IllegalArgumentException(fault);
    });
    return ofProfiles(profiles);
  }

  /**
   * Reads a file with Berth's own plugins, and logs its warnings. Those about the settings that only {@code berth run} carries out, such
   * as {@code qps}, are left to {@link #schedulerBuilder} and {@link #fitCheckBuilder}, so a scenario does not get them. Feature
   * gates are not part of a file; see {@link #withGates}.
   *
   * @throws IllegalArgumentException with all errors, if the file is missing or invalid
   */
  public static SchedulerConfiguration load(Path file) {
    return load(file, PluginRegistry.builtIn());
  }

  /** Reads a file that may name any plugin of the registry, as {@link #load(Path)} does. */
  public static SchedulerConfiguration load(Path file, PluginRegistry plugins) {
    return load(source(file), plugins);
  }

  /**
   * Reads a resource of the class path, as {@link #load(Path)} reads a file.
   *
   * @param name the path from the root of the class path, such as {@code scheduler.yaml}; the thread's context class loader finds it
   */
  public static SchedulerConfiguration loadResource(String name) {
    return loadResource(name, PluginRegistry.builtIn());
  }

  /** Reads a resource that may name any plugin of the registry, as {@link #loadResource(String)} does. */
  public static SchedulerConfiguration loadResource(String name, PluginRegistry plugins) {
    ClassLoader loader =
        Objects.requireNonNullElse(Thread.currentThread().getContextClassLoader(), SchedulerConfiguration.class.getClassLoader());
    URL resource = loader.getResource(name.replaceFirst("^/", ""));
    if (resource == null) {
      throw new IllegalArgumentException(name + ": is not on the class path; give its path below src/main/resources");
    }
    return load(new Source(name, 0, true, resource::openStream), plugins);
  }

  /** Reads YAML or JSON, as {@link #load(Path)} reads a file. */
  public static SchedulerConfiguration parse(String text) {
    return parse(text, PluginRegistry.builtIn());
  }

  /** Reads text that may name any plugin of the registry, as {@link #parse(String)} does. */
  public static SchedulerConfiguration parse(String text, PluginRegistry plugins) {
    return load(ConfigurationFile.inMemory("text", text), plugins);
  }

  private static SchedulerConfiguration load(Source file, PluginRegistry plugins) {
    List<String> later = new ArrayList<>();
    SchedulerConfiguration loaded =
        load(file, plugins, warning -> LoggerFactory.getLogger(SchedulerConfiguration.class).warn("{}", warning), later::add);
    return loaded.withProfiles(loaded.profiles, new ForProcess(later, LoadedProfiles.processOf(loaded.profiles).settings()));
  }

  /** As {@link #load(Path, PluginRegistry)}, but passes all warnings to the consumer at once, and logs none later. */
  public static SchedulerConfiguration load(Path file, PluginRegistry plugins, Consumer<String> warnings) {
    return load(source(file), plugins, warnings, warnings);
  }

  /** As {@link #load(Path, PluginRegistry, Consumer)}, without the warnings about a process on a real cluster, which a scenario is not. */
  public static SchedulerConfiguration loadForScenario(Path file, PluginRegistry plugins, Consumer<String> warnings) {
    return load(source(file), plugins, warnings, warning -> {});
  }

  private static Source source(Path file) {
    var problems = new Problems();
    Source source = source(file, problems);
    if (source == null) {
      throw new IllegalArgumentException(String.join("\n", problems.errors()));
    }
    return source;
  }

  private static @Nullable Source source(Path file, Problems problems) {
    if (!Files.exists(file)) {
      problems.error(Problem.ofFile(file.toString(), "does not exist", "check the spelling"));
      return null;
    }
    return new Source(file.toString(), 0, true, () -> Files.newInputStream(file));
  }

  private static SchedulerConfiguration load(
      Source file, PluginRegistry plugins, Consumer<String> warnings, Consumer<String> processWarnings) {
    var problems = new Problems();
    SchedulerConfiguration configuration = read(file, plugins, problems, new UnknownParts(false, UnknownParts.FOR_PROGRAMS));
    if (configuration == null || problems.hasErrors()) {
      throw new IllegalArgumentException(String.join("\n", problems.errors()));
    }
    problems.warnings().forEach(warnings);
    LoadedProfiles.processOf(configuration.profiles).settings().warningsForLibrary()
        .forEach(warning -> processWarnings.accept(file.name() + ": " + warning));
    plugins.droppedPlugins(configuration.profiles).forEach(warning -> warnings.accept(file.name() + ": " + warning));
    return configuration;
  }

  /** Reads a file with a registry; returns {@code null} after reporting errors. Prefer {@link #load(Path, PluginRegistry)}. */
  public static @Nullable SchedulerConfiguration read(Path file, PluginRegistry plugins, Problems problems) {
    return read(source(file, problems), plugins, problems, new UnknownParts(false, UnknownParts.FOR_COMMANDS));
  }

  private static @Nullable SchedulerConfiguration read(
      @Nullable Source source, PluginRegistry plugins, Problems problems, UnknownParts unknown) {
    if (source == null) {
      return null;
    }
    Map<String, Object> tree = ConfigurationFile.read(source, problems);
    if (tree == null) {
      return null;
    }
    if (!tree.containsKey("kind") && (tree.get("config") instanceof Map || tree.containsKey("gpuCluster"))) {
      problems.error(Problem.ofFile(source.name(), "looks like values for the Helm chart",
          "pass the part under config, with its apiVersion and kind; gpuCluster stands for the plugin " + GpuCluster.NAME));
      return null;
    }
    try {
      return ofTree(source.name(), tree, plugins, problems, unknown);
    } catch (InvalidArgsException e) {
      e.problems().forEach(p -> problems.error(Problem.ofFile(source.name(), p, "")));
      return null;
    }
  }

  /**
   * Reads a file that was written for another scheduler, without its extenders and the plugins that the registry lacks. For a file of
   * your own, prefer {@link #load(Path, PluginRegistry)}.
   *
   * @param skipped called with a description of each part that is left out, such as "plugin Coscheduling"
   */
  public static @Nullable SchedulerConfiguration readSkippingUnknown(
      Path file, PluginRegistry plugins, Problems problems, Consumer<String> skipped) {
    var unknown = new UnknownParts(true, UnknownParts.FOR_COMMANDS);
    SchedulerConfiguration configuration = read(source(file, problems), plugins, problems, unknown);
    unknown.skipped().forEach(skipped);
    return configuration;
  }

  private static SchedulerConfiguration ofTree(String file, Map<String, Object> whole, PluginRegistry plugins, Problems problems,
      UnknownParts unknown) {
    var tree = new LinkedHashMap<>(whole);
    if (tree.getOrDefault("profiles", List.of()).equals(List.of())) {
      tree.put("profiles", List.of(Map.of())); // one profile with all defaults
    }
    List<Map<String, Map<String, ?>>> args = PluginArgs.takeOut(tree);
    boolean withoutExtenders = unknown.skipExtenders(tree);
    ArgsReader reader = ArgsReader.of(KIND, tree);
    if (!tree.containsKey("kind") || !tree.containsKey("apiVersion")) {
      reader.problems().add("", "has no kind " + KIND + " or no apiVersion");
    }
    if (!withoutExtenders || !reader.objects("extenders").isEmpty()) {
      reader.problems().add("extenders", "HTTP extenders are not supported; write a plugin, " + unknown.advice.skip());
    }
    checkPlacementPercentage(reader, warning -> problems.warning(warning, Problem.ofFile(file, warning, "")));
    int percentage = percentage(reader);
    long initial = seconds(reader, "podInitialBackoffSeconds", 1);
    long max = seconds(reader, "podMaxBackoffSeconds", 10);
    if (max < initial) {
      reader.problems().add("podMaxBackoffSeconds", max + " is below podInitialBackoffSeconds " + initial);
    }
    var leftOut = new TreeSet<String>();
    var profiles = new ArrayList<Profile>();
    List<ArgsReader> sections = reader.objects("profiles");
    for (int i = 0; i < sections.size(); i++) {
      var profile = new ProfileReader(sections.get(i), plugins, i < args.size() ? args.get(i) : Map.of(), leftOut, unknown);
      profiles.add(profile.read(sections.size() == 1));
      profile.warnings().forEach(warning -> problems.warning(warning, Problem.ofFile(file, warning, "")));
    }
    plugins.droppedRules(profiles).forEach(fault -> reader.problems().add("profiles", fault));
    RequestRule rule = readRequestRule(reader);
    if (rule != null) {
      profiles.replaceAll(profile -> profile.toBuilder().requestRule(rule).build());
    }
    ProfileReader.checkNames(profiles, reader);
    ProcessSettings settings = ProcessSettings.read(reader, sections.stream().anyMatch(ProfileReader::hasName));
    reader.finish();
    if (!leftOut.isEmpty()) {
      problems.warning(
          "plugins left out",
          Problem.ofFile(file, "what the file says of " + String.join(", ", leftOut) + " has no effect",
              "pod groups need only the feature gate GenericWorkload"));
    }
    var forProcess = new ForProcess(List.of(), settings);
    return new SchedulerConfiguration(LoadedProfiles.copyOf(profiles, forProcess),
        percentage, Duration.ofSeconds(initial), Duration.ofSeconds(max), FeatureGates.defaults());
  }

  private static @Nullable RequestRule readRequestRule(ArgsReader reader) {
    String name = reader.string("effectiveRequests");
    List<RequestRule> known = List.of(RequestRule.values());
    RequestRule rule = known.stream().filter(each -> each.toString().equals(name)).findFirst().orElse(null);
    if (name != null && rule == null) {
      reader.problems().add("effectiveRequests", "unknown rule \"" + name + "\"; use one of " + known);
    }
    return rule;
  }

  /** Returns the rule in the file's field {@code effectiveRequests}, or else the default for the enabled plugins. */
  public RequestRule requestRule() {
    return Profile.requestRule(profiles);
  }

  /** Returns the function by which a scheduler with this configuration counts requests. */
  public EffectiveRequests effectiveRequests() {
    return requestRule().requests(gates);
  }

  @Override
  public SchedulerOptions options() {
    return SchedulerOptions.builder()
        .percentageOfNodesToScore(percentageOfNodesToScore).podInitialBackoff(podInitialBackoff).podMaxBackoff(podMaxBackoff).build();
  }

  /**
   * Returns a builder with these profiles, gates and options. Only the cluster is missing. Logs the warnings that {@link #load(Path)} has
   * left to it. If the file has {@code leaderElect: true}, the builder {@linkplain SchedulerBuilder#requireElection requires an election}.
   */
  public SchedulerBuilder schedulerBuilder() {
    ForProcess process = LoadedProfiles.processOf(profiles);
    process.warnings().forEach(LikelyMistakes.inInput()::warn);
    SchedulerBuilder builder = Scheduler.builder().featureGates(gates).options(options())
        .requireElection(process.settings().leaderElection().leaderElect().orElse(false));
    profiles.forEach(builder::profile);
    return builder;
  }

  /** Returns a builder of fit checks with these profiles and gates. Logs the warnings that {@link #load(Path)} has left to it. */
  public FitCheck.Builder fitCheckBuilder() {
    LoadedProfiles.processOf(profiles).warnings().forEach(LikelyMistakes.inInput()::warn);
    FitCheck.Builder builder = FitCheck.builder().featureGates(gates);
    profiles.forEach(builder::profile);
    return builder;
  }

  /** The same without a plugin. */
  public SchedulerConfiguration without(String plugin) {
    var changed =
        profiles.stream().map(Profile::toBuilder).map(each -> (each.isEnabled(plugin) ? each.disable(plugin) : each).build()).toList();
    return withProfiles(changed);
  }

  /** Returns a copy with other profiles. */
  public SchedulerConfiguration withProfiles(List<Profile> others) {
    return withProfiles(others, LoadedProfiles.processOf(profiles));
  }

  SchedulerConfiguration withProfiles(List<Profile> others, ForProcess process) {
    return new SchedulerConfiguration(
        LoadedProfiles.copyOf(others, process), percentageOfNodesToScore, podInitialBackoff, podMaxBackoff, gates);
  }

  /** The same with other features on. */
  public SchedulerConfiguration withGates(FeatureGates other) {
    return new SchedulerConfiguration(profiles, percentageOfNodesToScore, podInitialBackoff, podMaxBackoff, other);
  }

  static void checkPlacementPercentage(ArgsReader reader, Consumer<String> warnings) {
    String field = "percentageOfPlacementsToScore";
    if (reader.has(field)) {
      percentage(reader, field);
      warnings.accept(reader.path(field) + ": has no effect; Berth scores all placements of a pod group");
    }
  }

  static int percentage(ArgsReader reader) {
    return percentage(reader, "percentageOfNodesToScore");
  }

  private static int percentage(ArgsReader reader, String field) {
    int percentage = reader.int32(field, 0);
    if (percentage < 0 || percentage > 100) {
      reader.problems().add(reader.path(field), percentage + " is not between 0 and 100");
      return 0;
    }
    return percentage;
  }

  private static long seconds(ArgsReader reader, String field, long otherwise) {
    long seconds = reader.int64(field, otherwise);
    if (seconds < 1) {
      reader.problems().add(field, seconds + " is below 1");
      return otherwise;
    }
    return seconds;
  }
}
