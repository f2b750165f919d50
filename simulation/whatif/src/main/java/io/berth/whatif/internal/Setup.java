package io.berth.whatif.internal;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.Profile;
import io.berth.framework.internal.Bridge;
import io.berth.manifests.Problems;
import io.berth.simulator.internal.DelayedRelease;
import io.berth.simulator.record.RecordingPlayer;
import io.berth.whatif.internal.engine.Pace;
import io.berth.whatif.internal.input.Input;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.LiveCluster;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.report.Wording;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The settings of a {@code WhatIf}, including those that only Berth's commands make. It keeps a copy and never changes that. */
public final class Setup implements Cloneable {
  public static final Bridge<Function<Setup, ?>> BRIDGE = new Bridge<>();

  public @Nullable LiveCluster cluster;
  public List<Input> input = List.of();
  public List<Input> apply = List.of();

  /** The namespace of the applied manifests that have none. */
  public String namespace = "default";

  public List<Path> ruleFiles = List.of();

  /** Returns the scheduler's configuration, or null after reporting errors. */
  public Function<Problems, @Nullable SchedulerConfiguration> configuration =
      _ -> SchedulerConfiguration.ofDefaults(List.of(Profile.DEFAULT_SCHEDULER_NAME));

  /** True if the caller has given the configuration. */
  public boolean configured;
  /** The plugins of a default profile. */
  public PluginRegistry plugins = PluginRegistry.builtIn();
  /** The configuration's name in messages. */
  public String configurationName = "the default profile";

  public List<Consumer<Profile.Builder>> profileChanges = List.of();
  /** The values that replace the sources of polling plugins, by name. */
  public Map<String, Object> polled = Map.of();
  public boolean ignoreVolumes;
  /** Null to go by the pods of the input. */
  public @Nullable Boolean toleratesExtendedResources;

  public @Nullable Path script;
  public @Nullable Path jobLog;
  /** Read in place of the file of {@link #jobLog}, if given. */
  public @Nullable InputStream jobLogContent;
  public Map<String, String> jobLogColumns = Map.of();
  /** The number of a log's finished Jobs that stay in the cluster. */
  public int finishedJobsKept = 2_000;
  public @Nullable Duration until;
  /** The end as the user wrote it, in place of {@link #until}, if it may be a date of the job log. */
  public @Nullable String untilText;
  public Duration claimReleaseDelay = Duration.ZERO;
  public List<DelayedRelease<?>> releases = List.of();
  public List<String> explain = List.of();

  /** True to find the rejections of all pending pods, false for only as many as a table shows. */
  public boolean allRejections = true;

  /** Decides among equally good nodes. */
  public long seed = RecordingPlayer.SEED;
  public Pace pace = Pace.FLAT_OUT;
  public Progress progress = Progress.NONE;
  public Wording wording = Wording.COMMAND;
  public RunListener listener = new RunListener() {};

  /** Gives each question the collector of its errors and warnings. */
  public Supplier<Problems> problems = Problems::new;

  /** Returns a copy. */
  public Setup copy() {
    try {
      return (Setup) super.clone();
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }

  InputReader.Request request() {
    return new InputReader.Request(cluster, input, ruleFiles, apply, namespace, toleratesExtendedResources, releases);
  }

  /** Returns the {@code WhatIf} of a copy. The caller names that class, because this package may not depend on the public one. */
  public <W> W toApi(Class<W> whatIf) {
    return whatIf.cast(BRIDGE.get(whatIf).apply(this));
  }
}
