package io.berth.app.simulate;

import io.berth.app.Console;
import io.berth.app.ExitCodes;
import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.internal.TerminalProgress;
import io.berth.app.internal.dump.ClusterDump;
import io.berth.app.internal.dump.ClusterOption;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.script.Script;
import io.berth.app.script.ScriptReader;
import io.berth.app.simulate.SimulationOptions.Format;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.record.PluginInputs;
import io.berth.simulator.record.RecordingPlayer;
import io.berth.whatif.internal.engine.ClusterReasons;
import io.berth.whatif.internal.engine.PageOutput;
import io.berth.whatif.internal.engine.Plan;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.StartTime;
import io.berth.whatif.internal.questions.CapacityQuestion;
import io.berth.whatif.internal.questions.Inquiry;
import io.berth.whatif.internal.replay.RecordingReplay;
import io.berth.whatif.internal.replay.ReplayReport;
import io.berth.whatif.internal.replay.TraceReport;
import io.berth.whatif.internal.report.Loop;
import io.berth.whatif.internal.report.Report;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.TableReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the simulation, trace or replay that the options ask for, and prints the result. For Berth's own commands.
 *
 * @hidden not API
 */
public final class SimulationRun {

  private final SimulationOptions options;
  private final ClusterOption cluster;
  private final CapacityOptions capacity;
  private final Console console;
  private final Progress progress;
  private final PluginRegistry plugins;
  private @Nullable PluginInputs pluginInputs;

  /** Creates a run. The options are read when it is executed. */
  public SimulationRun(SimulationOptions options, Console console, PluginRegistry plugins) {
    this(options, new ClusterOption(), new CapacityOptions(), console, plugins);
  }

  SimulationRun(SimulationOptions options, ClusterOption cluster, CapacityOptions capacity, Console console, PluginRegistry plugins) {
    this.options = options;
    this.cluster = cluster;
    this.capacity = capacity;
    this.console = console;
    progress = new TerminalProgress(console);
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
    World world = PageOutput.canBeWritten(options.html, read, problems) ? world(problems) : null;
    boolean usable = world != null && run(world, beforeStart, problems);
    console.out().flush();
    print(problems);
    return usable ? ExitCodes.OK : ExitCodes.UNUSABLE;
  }

  private void print(Problems problems) {
    problems.warnings().forEach(warning -> console.err().println("warning: " + warning));
    problems.errors().forEach(error -> console.err().println("error: " + error));
  }

  /** Returns what the enabled plugins read; empty after reporting an invalid configuration. Creates the plugins if no simulation has. */
  public Optional<PluginInputs> pluginInputs() {
    if (pluginInputs != null) {
      return Optional.of(pluginInputs);
    }
    var problems = new Problems();
    World world = world(problems);
    print(problems);
    return Optional.ofNullable(world).map(World::pluginInputs);
  }

  private boolean run(World world, BiConsumer<InMemoryCluster, VirtualTime> beforeStart, Problems problems) {
    pluginInputs = world.pluginInputs();
    if (options.replay != null) {
      return replayRecording(options.replay, world, observe(world, beforeStart), problems);
    }
    return options.trace.isGiven() ? replayTrace(world, observe(world, beforeStart), problems) : simulate(world, beforeStart, problems);
  }

  private ReportOutput observe(World world, BiConsumer<InMemoryCluster, VirtualTime> beforeStart) {
    world.beforeStart(() -> beforeStart.accept(world.cluster(), world.time()));
    return new ReportOutput(options, world, console);
  }

  private boolean simulate(World empty, BiConsumer<InMemoryCluster, VirtualTime> beforeStart, Problems problems) {
    Script script = options.script == null ? Script.EMPTY : ScriptReader.read(options.script, StartTime.EARLIEST, empty.kinds(), problems);
    Duration until = options.until(StartTime.EARLIEST);
    var request = new InputReader.Request(
        ClusterDump.of(cluster.kubeconfig()), options.inputs, options.profiles.ruleFiles(), options.apply, options.namespace, console.in());
    SimulationInput input = InputReader.read(request, script.brings(), empty.watches(), progress, problems);
    if (input == null) {
      return false;
    }
    World world = empty.withClockFor(input);
    ReportOutput output = observe(world, beforeStart);
    if (!options.apply.isEmpty() && input.changes().isEmpty()) {
      output.warnOfEmptyApply(problems);
    }
    CapacityQuestion question = capacity.question();
    if (question != null) {
      CapacityQuestion.Answer answer = new Inquiry(input, world.configuration(), progress, problems).ask(question).orElse(null);
      return answer != null && output.write(answer::text, () -> answer.tree(problems), problems);
    }
    var plan = new Plan(script, until, output::step);
    var wishes = new Simulation.Wishes(options.explain, options.profiles.ignoresVolumes(), plan, options.format != Format.TABLE);
    Report report = Simulation.run(input, world, wishes, progress, problems);
    if (report == null) {
      return false;
    }
    ClusterReasons real = ClusterReasons.of(input);
    return output.write(
        () -> TableReport.of(report, real.text(report) + world.sections()),
        () -> world.withSections(real.addTo(ReportTree.of(report), report)),
        problems);
  }

  private boolean replayTrace(World world, ReportOutput output, Problems problems) {
    if (options.inputs.size() != (options.trace.isMadeUp() ? 0 : 1) || !options.explain.isEmpty() || options.script != null) {
      String input = options.trace.isMadeUp() ? "This trace is made up: there is nothing to read, and" : "A trace is one folder, and";
      throw options.invalid(input + " neither --explain nor --script goes with it.");
    }
    TraceReport report = options.trace.replay(options.inputs, world, options.until(world.time().now()), console, problems);
    if (report == null) {
      return false;
    }
    return output.write(() -> world.sections() + report.text(), () -> world.withSections(report.tree()), problems);
  }

  private boolean replayRecording(Path file, World world, ReportOutput output, Problems problems) {
    ReplayReport report = RecordingReplay.run(file, options.replayMode, world, progress, problems);
    if (report == null) {
      return false;
    }
    return output.write(() -> Loop.section(world.loops()) + report.text(), () -> Loop.addTo(report.tree(), world.loops()), problems);
  }

  private @Nullable World world(Problems problems) {
    SchedulerConfiguration configuration = options.profiles.read(options.opsche.applyTo(plugins), problems);
    if (configuration == null) {
      return null;
    }
    try {
      boolean looksOn = options.replay != null && options.replayMode == RecordingPlayer.Mode.FOLLOW;
      return looksOn ? World.watching(configuration) : World.of(options.opsche.applyTo(configuration, options.spec), options.pace(console));
    } catch (IllegalArgumentException e) {
      String file = Objects.toString(options.profiles.file(), "the default profile");
      problems.error(Problem.ofFile(file, String.valueOf(e.getMessage()), ""));
      return null;
    }
  }
}
