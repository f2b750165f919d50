package io.berth.app.internal.simulate;

import io.berth.app.config.PluginRegistry;
import io.berth.app.internal.Console;
import io.berth.app.internal.ExitCodes;
import io.berth.app.internal.Output;
import io.berth.app.internal.TerminalProgress;
import io.berth.app.internal.dump.ClusterOption;
import io.berth.manifests.Problems;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.record.PluginInputs;
import io.berth.whatif.InvalidInputException;
import io.berth.whatif.WhatIf;
import io.berth.whatif.internal.Session;
import io.berth.whatif.internal.Setup;
import io.berth.whatif.internal.engine.PageOutput;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.Input;
import io.berth.whatif.internal.input.StartTime;
import io.berth.whatif.internal.replay.RecordingReplay;
import io.berth.whatif.internal.replay.ReplayReport;
import io.berth.whatif.internal.replay.TraceReport;
import io.berth.whatif.internal.report.Guesses;
import io.berth.whatif.internal.report.Loop;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.result.Answer;
import io.berth.whatif.result.SimulationResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Runs the simulation, trace or replay that the options ask for, and prints the result. For Berth's own commands. */
public final class SimulationRun {

  private final SimulationOptions options;
  private final ClusterOption cluster;
  private final CapacityOptions capacity;
  private final Console console;
  private final PluginRegistry plugins;
  private @Nullable PluginInputs pluginInputs;
  private boolean runsOwnCode;

  /** Creates a run. The options are read when it is executed. */
  public SimulationRun(SimulationOptions options, Console console, PluginRegistry plugins) {
    this(options, new ClusterOption(), new CapacityOptions(), console, plugins);
  }

  SimulationRun(SimulationOptions options, ClusterOption cluster, CapacityOptions capacity, Console console, PluginRegistry plugins) {
    this.options = options;
    this.cluster = cluster;
    this.capacity = capacity;
    this.console = console;
    this.plugins = plugins;
  }

  /**
   * Runs to the end and returns the exit status.
   *
   * @param read the files that no output may overwrite
   * @param beforeStart called when everything is loaded and the scheduler is about to start
   */
  public int execute(List<String> read, BiConsumer<InMemoryCluster, VirtualTime> beforeStart) {
    var problems = new Problems();
    options.check(cluster.kubeconfig() != null);
    capacity.check(options);
    if (PageOutput.canBeWritten(options.html, read, problems)) {
      var output = new ReportOutput(options, console, world -> {
        notePlugins(world);
        world.beforeStart(() -> beforeStart.accept(world.cluster(), world.time()));
      });
      if (options.replay == null && !options.trace.isGiven()) {
        return simulate(output, problems);
      }
      world(problems).ifPresent(world -> replay(world, output, problems));
    }
    return Output.printProblems(problems, console);
  }

  /** Returns what the enabled plugins read; empty after reporting an invalid configuration. Creates the plugins if no simulation has. */
  public Optional<PluginInputs> pluginInputs() {
    if (pluginInputs != null) {
      return Optional.of(pluginInputs);
    }
    var problems = new Problems();
    Optional<World> world = world(problems);
    Output.printProblems(problems, console);
    world.ifPresent(this::notePlugins);
    world.ifPresent(World::close);
    return Optional.ofNullable(pluginInputs);
  }

  /** Returns whether a profile has a plugin or an eviction rule of the user's program. Call {@link #pluginInputs} first. */
  public boolean runsOwnCode() {
    return runsOwnCode;
  }

  private void notePlugins(World world) {
    pluginInputs = world.pluginInputs();
    runsOwnCode = world.runsOwnCode();
  }

  private int simulate(ReportOutput output, Problems problems) {
    Setup setup = setup(problems);
    setup.apply = options.apply.isEmpty() ? List.of() : List.of(Input.ofFiles(options.apply, console.in()));
    setup.namespace = options.namespace;
    setup.script = options.script;
    boolean piped = options.pipesJobLog();
    setup.jobLog = piped ? Path.of("standard input") : options.jobLog;
    setup.jobLogContent = piped ? console.in() : null;
    setup.jobLogColumns = options.jobLogColumns;
    if (options.jobLog == null) {
      setup.until = options.until(StartTime.EARLIEST);
    } else {
      setup.untilText = options.until;
    }
    setup.claimReleaseDelay = options.claimReleaseDelay();
    setup.explain = options.explain;
    setup.allRejections = !options.output.isTable();
    setup.listener = output;
    try {
      Answer answer = capacity.ask(setup.toApi(WhatIf.class));
      boolean endsWithGuesses = options.output.isTable() && !(answer instanceof SimulationResult);
      Runnable print = () -> output.write(answer::toString, answer::toMap, problems);
      int status = Output.printWithProblems(print, endsWithGuesses, problems, console);
      return status == ExitCodes.OK ? capacity.failOn.status(answer, console) : status;
    } catch (InvalidInputException reported) {
      return Output.printProblems(problems, console);
    }
  }

  private void replay(World world, ReportOutput output, Problems problems) {
    try (world) {
      output.begins(world);
      world.watchEvictions();
      Section report = options.replay == null ? replayTrace(world, problems) : replayRecording(options.replay, world, output, problems);
      if (report != null) {
        output.ends();
        var guesses = new Guesses(problems.guesses());
        output.write(() -> report.text() + guesses.text(), () -> guesses.addTo(report.fields()), problems);
        output.checkNames(problems);
      }
    }
  }

  private @Nullable Section replayTrace(World world, Problems problems) {
    if (options.inputs.size() != (options.trace.isMadeUp() ? 0 : 1) || options.script != null) {
      String input = options.trace.isMadeUp() ? "This trace is made up: there is nothing to read, and" : "A trace is one folder, and";
      throw options.invalid(input + " --script does not go with it.");
    }
    TraceReport report =
        options.trace.replay(options.inputs, world, options.until(world.time().now()), options.seed, console, problems);
    return report == null ? null : after(world.sections(), new Section(report.text(), report.tree()));
  }

  private @Nullable Section replayRecording(Path file, World world, ReportOutput output, Problems problems) {
    ReplayReport report = RecordingReplay.run(file, options.replayMode, world, new TerminalProgress(console), problems);
    if (report == null) {
      return null;
    }
    output.useReasons(report.pendingReasons());
    return after(Loop.section(world.loops()).and(world.evictions()), new Section(report.text(), report.tree()));
  }

  /** A replay's summary is the end of the text and the beginning of the tree. */
  private static Section after(Section features, Section replay) {
    return new Section(features.and(replay).text(), replay.and(features).fields());
  }

  private Optional<World> world(Problems problems) {
    Setup setup = setup(problems);
    return new Session(setup, problems)
        .world(configuration -> options.replay == null
            ? World.of(configuration, setup.pace, setup.seed)
            : World.replaying(configuration, options.replayMode, RecordingReplay.startOf(options.replay), setup.seed));
  }

  private Setup setup(Problems problems) {
    Setup setup = options.profiles.setup(cluster.kubeconfig(), options.inputs, options.opsche.applyTo(plugins), console, problems);
    setup.configuration = setup.configuration.andThen(read -> read == null ? null : options.opsche.applyTo(read, options.spec));
    setup.pace = options.pace(console);
    if (!options.trace.isMadeUp()) { // there the seed draws the trace
      setup.seed = options.seed;
    }
    return setup;
  }
}
