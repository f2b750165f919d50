package io.berth.opsche.enforce.internal;

import io.berth.framework.Handle;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.metrics.Counter;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.Histogram;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.services.internal.base.DecisionLog;
import io.berth.services.internal.base.LivePods;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Reports the life of runs to the log, the metrics, the planned pods' events and an observer. */
final class RunReporter implements PlanObserver {
  private static final Logger LOG = LoggerFactory.getLogger(RunReporter.class);
  private static final int LISTED = 5;
  private static final double[] SECONDS = {0.01, 0.05, 0.25, 1, 2, 5, 15, 30, 60, 300};

  private final Handle handle;
  private final PlanObserver observer;
  private final Counter solverRuns;
  private final Counter activations;
  private final Counter steps;
  private final Counter results;
  private final Gauge active;
  private final Histogram durations;
  private PlanState previous = PlanState.IDLE;
  private long since;

  RunReporter(Handle handle, PlanObserver observer) {
    this.handle = handle;
    this.observer = observer;
    SchedulerMetrics metrics = handle.metrics();
    solverRuns = metrics.counter("opsche_solver_runs_total", "Calls of the solver.");
    activations = metrics.counter("opsche_plan_activations_total", "Plans that were validated and installed.");
    steps = metrics.counter("opsche_plan_steps_total", "Steps of installed plans.", "kind");
    results = metrics.counter("opsche_runs_total", "Runs by the state that they ended in.", "result");
    active = metrics.gauge("opsche_plan_active", "Whether a plan is being enforced.");
    durations = metrics.histogram("opsche_state_duration_seconds", "Time that runs spent in a state.", SECONDS, "state");
    active.set(0);
  }

  /** Lists the first few items for a message. */
  static String some(List<?> items) {
    String more = items.size() > LISTED ? " and " + (items.size() - LISTED) + " more" : "";
    return items.stream().limit(LISTED).map(String::valueOf).collect(Collectors.joining(", ", "", more));
  }

  @Override
  public void changed(PlanEvent event) {
    try {
      measure(event.state());
      if (event.state() == PlanState.EVICTING) {
        installed(event);
      } else if (event.state().isEnd()) {
        ended(event);
      }
      observer.changed(event);
    } catch (RuntimeException e) {
      LOG.error("reporting that run {} is {} failed", event.run(), event.state(), e);
    }
  }

  private void measure(PlanState state) {
    long now = handle.timers().nanoTime();
    if (previous != PlanState.IDLE) {
      durations.observe((now - since) / 1e9, label(previous));
    }
    previous = state.isEnd() ? PlanState.IDLE : state;
    since = now;
    active.set(state.isActive() ? 1 : 0);
    if (state == PlanState.SOLVING) {
      solverRuns.increment();
    }
  }

  private void installed(PlanEvent event) {
    Plan plan = event.plan();
    activations.increment();
    steps.add(plan.placements().size(), "placement");
    steps.add(plan.moves().size(), "move");
    steps.add(plan.evictions().size(), "eviction");
    DecisionLog.at(Level.INFO, LOG, handle.timers()).log("run {} carries out a plan: {}", event.run(), some(plan.steps()));
  }

  private void ended(PlanEvent event) {
    results.increment(label(event.state()));
    Level level = switch (event.state()) {
      case FAILED, TIMED_OUT -> Level.WARN;
      case NO_PLAN -> Level.DEBUG;
      default -> Level.INFO;
    };
    String outcome = event.state() + (event.reason().isEmpty() ? "" : ": " + event.reason());
    LOG.atLevel(level).log("run {} ended: {}", event.run(), outcome);
    for (Step step : event.plan().placements()) {
      PodInfo pod = step.pod().info();
      if (event.state() != PlanState.DONE && LivePods.isPending(handle, pod)) {
        handle.eventRecorder().event(pod, null, EventNote.warning("PlanFailed", "Scheduling", "Plan " + outcome, pod.schedulerName()));
      }
    }
  }

  private static String label(PlanState state) {
    return state.name().toLowerCase(Locale.ROOT);
  }
}
