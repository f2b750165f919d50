package io.berth.whatif.internal;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.script.Script;
import io.berth.app.script.ScriptReader;
import io.berth.framework.Profile;
import io.berth.plugins.volumes.VolumePlugins;
import io.berth.whatif.internal.engine.ClusterReasons;
import io.berth.whatif.internal.engine.Plan;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.StartTime;
import io.berth.whatif.internal.plan.PlanAnswer;
import io.berth.whatif.internal.plan.Question;
import io.berth.whatif.internal.questions.CapacityQuestion;
import io.berth.whatif.internal.questions.Inquiry;
import io.berth.whatif.internal.report.Report;
import io.berth.whatif.internal.report.RunReport;
import io.berth.whatif.result.Answer;
import java.util.Optional;
import java.util.function.Function;

/** The work for one question: reads configuration and input, simulates, and closes what it has created. Empty results follow errors. */
public final class Session {
  private final Setup setup;
  private final Problems problems;

  public Session(Setup setup, Problems problems) {
    this.setup = setup;
    this.problems = problems;
  }

  /** Returns the scheduler's configuration with the changes to its profiles. */
  public Optional<SchedulerConfiguration> configuration() {
    return Optional.ofNullable(setup.configuration.apply(problems))
        .map(read -> read.withProfiles(read.profiles().stream().map(this::changed).toList()))
        .map(changed -> setup.ignoreVolumes ? changed.without(VolumePlugins.GUARD) : changed);
  }

  private Profile changed(Profile profile) {
    Profile.Builder builder = profile.toBuilder();
    setup.profileChanges.forEach(change -> change.accept(builder));
    return builder.build();
  }

  /** Returns an empty world, which the caller closes. Reports profiles that do not work together. */
  public Optional<World> world(Function<SchedulerConfiguration, World> factory) {
    return configuration().flatMap(configuration -> {
      try {
        return Optional.of(factory.apply(configuration));
      } catch (IllegalArgumentException e) {
        problems.error(Problem.ofFile(setup.configurationName, String.valueOf(e.getMessage()), ""));
        return Optional.empty();
      }
    });
  }

  /** Calls the task with an empty world, whose plugins determine the kinds to read, and closes it. */
  private <T> Optional<T> inWorld(Function<World, Optional<T>> task) {
    return world(configuration -> World.of(configuration, setup.pace)).flatMap(world -> {
      try (world) {
        return task.apply(world);
      }
    });
  }

  private Optional<SimulationInput> read(World empty, Script script) {
    SimulationInput input = InputReader.read(setup.request(), script.brings(), empty.watches(), setup.progress, problems);
    if (input != null && !setup.apply.isEmpty() && input.changes().isEmpty()) {
      setup.listener.nothingApplied(problems);
    }
    return Optional.ofNullable(input);
  }

  /** Reads the input for a simulation that the caller assembles. */
  public Optional<SimulationInput> read() {
    return inWorld(empty -> read(empty, Script.EMPTY));
  }

  /** Applies the changes, follows the script, and reports the state at the end. */
  public Optional<RunReport> run() {
    return inWorld(empty -> {
      Script script = setup.script == null ? Script.EMPTY : ScriptReader.read(setup.script, StartTime.EARLIEST, empty.kinds(), problems);
      return read(empty, script).flatMap(input -> {
        try (World world = empty.withClockFor(input)) {
          return run(input, script, world);
        }
      });
    });
  }

  private Optional<RunReport> run(SimulationInput input, Script script, World world) {
    setup.listener.begins(world);
    var plan = new Plan(script, setup.until, setup.listener::step);
    var wishes = new Simulation.Wishes(setup.explain, setup.ignoreVolumes, plan, setup.allRejections);
    Report report = Simulation.run(input, world, wishes, setup.progress, problems);
    if (report == null) {
      return Optional.empty();
    }
    setup.listener.ends();
    return Optional.of(RunReport.of(report, ClusterReasons.of(input).section(report).and(world.sections())));
  }

  /** Answers a capacity question. */
  public <A extends Answer> Optional<A> ask(CapacityQuestion<A> question) {
    return inWorld(empty -> read(empty, Script.EMPTY).flatMap(input -> {
      empty.close();
      return Inquiry.ask(question, input, empty.configuration(), setup.progress, problems);
    }));
  }

  /** Seeks a plan. */
  public Optional<PlanAnswer> plan(Question question) {
    return configuration()
        .map(configuration -> question.answer(setup.request(), configuration, setup.progress, problems))
        .map(report -> PlanAnswer.of(report, problems.warnings()));
  }
}
