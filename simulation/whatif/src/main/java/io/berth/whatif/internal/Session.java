package io.berth.whatif.internal;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.berth.plugins.volumes.VolumePlugins;
import io.berth.whatif.internal.engine.ClusterReasons;
import io.berth.whatif.internal.engine.Pace;
import io.berth.whatif.internal.engine.Plan;
import io.berth.whatif.internal.engine.Simulation;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.input.Input;
import io.berth.whatif.internal.input.InputReader;
import io.berth.whatif.internal.input.MissingPods;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.input.StartTime;
import io.berth.whatif.internal.plan.PlanAnswer;
import io.berth.whatif.internal.plan.Question;
import io.berth.whatif.internal.questions.CapacityQuestion;
import io.berth.whatif.internal.questions.Inquiry;
import io.berth.whatif.internal.questions.QueuesQuestion;
import io.berth.whatif.internal.questions.ResizeQuestion;
import io.berth.whatif.internal.replay.JobLogReport;
import io.berth.whatif.internal.replay.JobLogRun;
import io.berth.whatif.internal.replay.LogDates;
import io.berth.whatif.internal.replay.LogRows;
import io.berth.whatif.internal.report.Renderer;
import io.berth.whatif.internal.report.Report;
import io.berth.whatif.internal.report.RunReport;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.resize.ResizeReview;
import io.berth.whatif.internal.script.Script;
import io.berth.whatif.internal.script.ScriptReader;
import io.berth.whatif.internal.timeline.TimeText;
import io.berth.whatif.result.Answer;
import io.berth.whatif.result.QueueShares;
import io.berth.whatif.result.ResizeCheck;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The work for one question: reads configuration and input, simulates, and closes what it has created. Empty results follow errors. */
public final class Session {
  private final Setup setup;
  private final Problems problems;
  private final Renderer renderer;
  private final PolledValues polled;

  public Session(Setup setup, Problems problems) {
    this.setup = setup;
    this.problems = problems;
    this.renderer = new Renderer(setup.wording, problems);
    this.polled = new PolledValues(setup.polled);
  }

  /** Returns the scheduler's configuration with the changes to its profiles. */
  public Optional<SchedulerConfiguration> configuration() {
    return Optional.ofNullable(setup.configuration.apply(problems)).map(this::changed);
  }

  private SchedulerConfiguration changed(SchedulerConfiguration read) {
    SchedulerConfiguration changed = read.withProfiles(read.profiles().stream().map(this::changed).toList());
    return setup.ignoreVolumes ? changed.without(VolumePlugins.GUARD) : changed;
  }

  private Profile changed(Profile profile) {
    Profile.Builder builder = profile.toBuilder();
    setup.profileChanges.forEach(change -> change.accept(builder));
    return builder.enable(PolledValues.NAME, polled).build();
  }

  /** Returns an empty world, which the caller closes. Reports profiles that do not work together. */
  public Optional<World> world(Function<SchedulerConfiguration, World> factory) {
    return configuration().flatMap(configuration -> {
      try {
        return Optional.of(factory.apply(configuration).reportingTo(renderer));
      } catch (IllegalArgumentException e) {
        problems.error(Problem.ofFile(setup.configurationName, String.valueOf(e.getMessage()), ""));
        return Optional.empty();
      }
    });
  }

  /** Calls the task with an empty world, whose plugins determine the kinds to read, and closes it. */
  private <T> Optional<T> inWorld(Function<World, Optional<T>> task) {
    return world(configuration -> World.of(configuration, setup.pace, setup.seed)).flatMap(world -> {
      try (world) {
        return task.apply(world);
      }
    });
  }

  private Optional<SimulationInput> read(World empty) {
    return read(empty, customKinds -> Script.EMPTY).map(InputReader.Scripted::input);
  }

  private Optional<InputReader.Scripted> read(World empty, Function<List<ResourceKind<?>>, Script> scriptReader) {
    InputReader.Scripted read = InputReader.read(setup.request(), scriptReader, empty.watches(), setup.progress, problems);
    if (read != null && !setup.apply.isEmpty() && !read.hasChanges()) {
      setup.listener.nothingApplied(problems);
    }
    return Optional.ofNullable(read);
  }

  /** Reads the input for a simulation that the caller assembles. */
  public Optional<SimulationInput> read() {
    return inWorld(this::read);
  }

  /** Applies the changes, follows the script, and reports the state at the end. */
  public Optional<RunReport> run() {
    return run((input, world) -> {});
  }

  private Optional<RunReport> run(BiConsumer<SimulationInput, World> atEnd) {
    return inWorld(empty -> {
      LogRows rows = setup.jobLog == null ? null : new LogRows(setup.jobLog, setup.jobLogContent, setup.jobLogColumns, problems);
      LogDates dates = rows == null ? LogDates.NONE : rows.dates();
      Duration until = setup.untilText == null ? setup.until : until(setup.untilText, dates);
      Function<List<ResourceKind<?>>, Script> scriptReader = customKinds -> setup.script == null
          ? Script.EMPTY
          : ScriptReader.readWithTimes(setup.script, text -> dates.parse(text, problems), empty.kinds(), customKinds, problems);
      return read(empty, scriptReader).filter(read -> !problems.hasErrors()).flatMap(read -> {
        SimulationInput input = read.input();
        Script script = read.script();
        try (World world = rows == null ? empty.withClockFor(input) : empty.forJobLog(StartTime.ofLog(dates.start(), input))) {
          world.reportingTo(renderer);
          Optional<RunReport> report = rows == null
              ? runScript(input, script, world)
              : runLog(input, script, new JobLogRun(rows, setup.finishedJobsKept, setup.explain, script, world, problems), until, world);
          atEnd.accept(input, world);
          return report;
        }
      });
    });
  }

  private @Nullable Duration until(String text, LogDates dates) {
    Optional<Duration> time = dates.parse(text, problems).filter(end -> !end.isNegative());
    if (time.isEmpty()) {
      String advice = dates.start() == null ? TimeText.ADVICE : "write it like 2h or 1d, or as a date from " + dates.start() + " on";
      problems.error(new Problem(null, "", "", "--until " + text + " is no time of this run", advice));
    }
    return time.orElse(null);
  }

  private Optional<RunReport> runScript(SimulationInput input, Script script, World world) {
    return play(input, script, null, setup.until, world).map(report -> {
      setup.listener.ends();
      return RunReport.of(report, sections(input, report, world), renderer);
    });
  }

  private Optional<RunReport> runLog(SimulationInput input, Script script, JobLogRun log, @Nullable Duration until, World world) {
    String line = log.opening();
    String opening = setup.listener.announce(line) ? "" : line + "\n\n";
    return play(input, script, log, until, world).map(report -> {
      JobLogReport results = log.finish(report, until);
      setup.listener.ends();
      Section sections = new Section(world.summaries(), sections(input, report, world).fields()).and(results.section());
      return RunReport.ofLog(opening, report, sections, results.closing(), results.leavesJobsWaiting(), renderer);
    });
  }

  private static Section sections(SimulationInput input, Report report, World world) {
    return ClusterReasons.of(input).section(report).and(world.sections());
  }

  private Optional<Report> play(SimulationInput input, Script script, @Nullable JobLogRun log, @Nullable Duration until, World world) {
    prepare(world, until);
    setup.listener.begins(world);
    if (log != null) {
      setup.listener.alsoExplain(log::isExplained);
    }
    if (until != null) {
      script.warnOfStepsAfter(until, problems);
    }
    var plan = new Plan(script, log, until, setup.listener::step);
    var wishes = new Simulation.Wishes(setup.explain, setup.ignoreVolumes, plan, setup.allRejections);
    Supplier<World> furtherWorlds =
        () -> prepare(World.of(world.configuration(), Pace.FLAT_OUT, setup.seed).withClockFor(input), until).reportingTo(renderer);
    Report report = Simulation.run(input, world, furtherWorlds, wishes, setup.progress, problems);
    if (report != null) { // only the report knows that a name stands for a replacement
      Set<String> explained = report.explanations().stream().map(each -> each.explanation().pod().uid()).collect(Collectors.toSet());
      setup.listener.alsoExplain(pod -> explained.contains(pod.getMetadata().getUid()));
    }
    return Optional.ofNullable(report);
  }

  private World prepare(World world, @Nullable Duration until) {
    world.delayClaimRelease(setup.claimReleaseDelay);
    if (until == null) {
      world.awaitTimedRefusals();
      world.awaitGangEvictions();
      world.awaitHolds();
    }
    return world;
  }

  /** Answers a capacity question. */
  public <A extends Answer> Optional<A> ask(CapacityQuestion<A> question) {
    return inWorld(empty -> read(empty).flatMap(input -> {
      empty.close();
      doubtIfPodsAreMissing(input);
      return Inquiry.ask(question, input, empty.configuration(), setup.seed, setup.progress, problems, renderer);
    }));
  }

  private void doubtIfPodsAreMissing(SimulationInput input) {
    if (setup.cluster == null) {
      MissingPods.in(input).ifPresent(renderer::doubtAnswer);
    }
  }

  /** Seeks a plan. */
  public Optional<PlanAnswer> plan(Question question) {
    return plan(question, setup.request(), this::doubtIfPodsAreMissing);
  }

  /** Seeks a plan for the cluster as it is at the end of a run. */
  public Optional<PlanAnswer> planAfterRun(Question question) {
    List<HasMetadata> dump = new ArrayList<>();
    Optional<RunReport> ran = run((input, world) -> {
      doubtIfPodsAreMissing(input);
      dump.addAll(world.objects());
    });
    return ran.flatMap(report -> plan(question, new InputReader.Request(null, List.of(Input.ofObjects(dump)), List.of(), List.of(),
        setup.namespace, setup.toleratesExtendedResources, setup.releases), input -> {}));
  }

  private Optional<PlanAnswer> plan(Question question, InputReader.Request request, Consumer<SimulationInput> inspect) {
    return configuration()
        .map(configuration -> question.answer(request, inspect, configuration, setup.progress, problems, renderer))
        .map(report -> PlanAnswer.of(report, renderer));
  }

  /** Divides the cluster among its queues. Without a given configuration, the setup's must have queues by default. */
  public Optional<QueueShares> queues() {
    var plain = SchedulerConfiguration.ofDefaults(List.of(Profile.DEFAULT_SCHEDULER_NAME), setup.plugins);
    var question = new QueuesQuestion(setup.configured ? null : changed(plain).profiles().get(0));
    return world(configuration -> World.of(question.withUsualProfiles(configuration), setup.pace, setup.seed)).flatMap(empty -> {
      try (empty) {
        if (!empty.resizes().shares().isEnabled()) {
          problems.error(Problem.ofFile(setup.configurationName, "disables FairShare", "enable it, or leave out --config"));
          return Optional.empty();
        }
        return read(empty)
            .flatMap(input -> question.answer(input, empty.configuration(), setup.progress, problems, renderer));
      }
    });
  }

  /** Judges a resize. The default profile counts only if it has been given queues, since without any the rules are KAI's. */
  public Optional<ResizeCheck> checkResize(ResizeQuestion question) {
    Optional<SchedulerConfiguration> configuration = configuration();
    SchedulerConfiguration scheduler = configuration.filter(read -> setup.configured || ResizeReview.hasQueues(read)).orElse(null);
    FeatureGates gates = configuration.map(SchedulerConfiguration::gates).orElseGet(FeatureGates::defaults);
    List<Source> sources = setup.input.stream().flatMap(input -> input.sources(problems).stream()).toList();
    return question.answer(sources, ResizeReview.Rules.of(scheduler, gates, setup.configurationName, problems), problems, renderer);
  }
}
