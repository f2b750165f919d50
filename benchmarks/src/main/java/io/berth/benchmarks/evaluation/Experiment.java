package io.berth.benchmarks.evaluation;

import io.berth.conformance.opsche.PaperSettings;
import io.berth.conformance.opsche.Setting;
import io.berth.conformance.opsche.SkippedTicks;
import io.berth.conformance.opsche.TraceExperiment;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.FeatureGates;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.Hold;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.internal.OpscheAccess;
import io.berth.opsche.snapshot.internal.Outages;
import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Solver;
import io.berth.profile.DefaultProfile;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.trace.GeneratedTrace;
import io.berth.simulator.trace.TraceGenerator;
import io.berth.simulator.trace.TraceStatistics;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** One run: the trace of a setting and a seed, on one scheduler. Its outcome depends on nothing else, and not on the machine. */
public final class Experiment {
  static final String KEY_COLUMNS = "parameters,scheduler,default_preemption,priorities,nodes,inter_arrival_s,seed";

  private static final Duration PLAN_TIMEOUT = Duration.ofSeconds(4);

  private final Setting setting;
  private final int seed;
  private final Configuration configuration;
  private final Parameters parameters;

  Experiment(Setting setting, int seed, Configuration configuration, Parameters parameters) {
    this.setting = setting;
    this.seed = seed;
    // With one priority DefaultPreemption has no victims, so the tables with and without it share their runs.
    this.configuration = setting.priorities() == 1 ? configuration.withPreemption(true) : configuration;
    this.parameters = configuration.mode() == null ? parameters.withoutPlugin() : parameters;
  }

  /** Repeats a run of the main comparison on the calling thread, with a solver that may record its problems. */
  public static void replay(Setting setting, int seed, Mode mode, Solver solver) {
    new Experiment(setting, seed, Configuration.of(mode), Parameters.DEFAULT).run(setting.trace().length(), solver);
  }

  /** Returns the values of {@link #KEY_COLUMNS}, which identify the run. */
  String key() {
    return parameters + "," + configuration.label() + "," + configuration.preemption() + "," + setting.priorities() + "," + setting.nodes()
        + "," + setting.interArrival() + "," + seed;
  }

  Outcome run() {
    var search = new LocalSearch();
    return run(setting.trace().length(), parameters.is(Parameter.OBJECTIVE, "paper") ? search.withPaperObjective() : search);
  }

  Outcome run(Duration length, Solver solver) {
    GeneratedTrace trace = TraceGenerator.generate(setting.trace().withLength(length), new Random(seed));
    var plans = new PlanCounts();
    var cluster = new TraceExperiment(parameters.duration(Parameter.CYCLE_MS), parameters.duration(Parameter.TERMINATION_MS));
    var scheduler = Scheduler.builder().profile(profile(solver, plans)).random(new Random(seed));
    boolean popsFromBackoff = !parameters.is(Parameter.POP_FROM_BACKOFF, "off");
    scheduler.featureGates(PaperSettings.GATES.with(FeatureGates.SCHEDULER_POP_FROM_BACKOFF_Q, popsFromBackoff));
    if (parameters.is(Parameter.LATENCY, "first-pods")) {
      cluster.timeFirstPodsOnly();
    }
    TraceStatistics seen = cluster.play(trace, scheduler);
    return new Outcome(
        trace.usage(), seen, cluster.preemptions(), plans.solverRuns, plans.activations, plans.victims, plans.discarded, plans.failed);
  }

  private Profile profile(Solver solver, PlanObserver observer) {
    Profile.Builder profile = DefaultProfile.profile().toBuilder();
    if (!configuration.preemption()) {
      profile.disable("DefaultPreemption");
    }
    if (parameters.is(Parameter.TOPOLOGY_SPREAD, "off")) {
      profile.disable("PodTopologySpread");
    }
    Mode mode = configuration.mode();
    if (mode != null) {
      profile.enable(Opsche.NAME, plugin(mode, solver, observer));
    }
    if (parameters.is(Parameter.POST_FILTER, "plan-first")) {
      profile.firstAt(ExtensionPoint.POST_FILTER, List.of(Opsche.NAME));
    }
    return profile.build();
  }

  private PluginFactory plugin(Mode mode, Solver solver, PlanObserver observer) {
    Duration pause = mode == Mode.SCHEDULING_FAILURE ? parameters.duration(Parameter.PAUSE_MS) : Duration.ZERO;
    Duration cost = pause.plus(parameters.duration(Parameter.SOLVE_MS));
    OpscheArgs args = args(mode, cost);
    return handle -> {
      if (mode == Mode.PERIODIC && parameters.is(Parameter.TICKS, "unchanged")) {
        SkippedTicks.start(handle, args.periodicInterval());
      }
      Outages outages = parameters.is(Parameter.OUTAGES, "counted") ? Outages.COUNTED : Outages.IGNORED;
      return OpscheAccess.get().factory(args, new FixedCostSolver(solver, handle.timers(), cost), observer, outages).create(handle);
    };
  }

  private OpscheArgs args(Mode mode, Duration cost) {
    OpscheArgs.Builder args = PaperSettings.args()
        .mode(mode)
        .blocking(configuration.blocking())
        .periodicInterval(Duration.ofSeconds(configuration.seconds()))
        .stableIdleWindow(Duration.ofSeconds(configuration.seconds()))
        .hold(parameters.is(Parameter.HOLD, "all") ? Hold.ALL : Hold.PLAN_NODES)
        .planTimeout(PLAN_TIMEOUT);
    if (cost.compareTo(OpscheArgs.DEFAULT.solverTimeout()) > 0) {
      args.solverTimeout(cost);
    }
    if (parameters.is(Parameter.RELEASE, "timeout")) {
      args.convergenceInterval(PLAN_TIMEOUT); // a plan holds other pods until its first check
    }
    return args.build();
  }

  private static final class PlanCounts implements PlanObserver {
    int solverRuns;
    int activations;
    int victims;
    int discarded;
    int failed;

    @Override
    public void changed(PlanEvent event) {
      switch (event.state()) {
        case SOLVING -> solverRuns++;
        case EVICTING -> {
          activations++;
          victims += event.plan().victims().size();
        }
        case DISCARDED -> discarded++;
        case FAILED, TIMED_OUT -> failed++;
        default -> {
        }
      }
    }
  }
}
