package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Planning;
import io.berth.framework.planning.Trial;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The cluster as one trial sees it: which pods are gone, which holds and winners count, and whether the bounds of queues do. The caller
 * passes the view to {@link #trial}, and plugins read it with {@link HeldRoom#view}. Immutable.
 *
 * <p>For example, a preemption asks whether a pod would fit without two victims, if lower preemptors gave up their room:
 *
 * <pre>{@code
 * TrialView.PREEMPTING.without(victims).trial(handle, trial -> trial.fits(pod, node));
 * }</pre>
 *
 * @param gone the pods that are off their nodes, and have released their claims and volumes
 * @param started the pending pods, such as winners, that already run on the nodes which they name, in the order in which they start
 * @param endedWinners the winners that have come and gone, so that their queues keep no room for them
 * @param budget is charged for all steps of the trial
 */
public record TrialView(Set<Assumption> assumptions, List<PodInfo> gone, List<PodInfo> started, List<PodInfo> endedWinners,
    TrialBudget budget) {
  /** The cluster as it is. All held room counts. This is also the view outside of trials. */
  public static final TrialView REAL = new TrialView(Set.of(), List.of(), List.of(), List.of(), TrialBudget.UNLIMITED);

  /** The view of a preemption, which sees held room as a scheduling cycle does. */
  public static final TrialView PREEMPTING = REAL.assuming(Assumption.LOWER_PREEMPTORS_YIELD);

  /** The ways in which a view differs from the real cluster, apart from its pods. */
  public enum Assumption {
    /** The trial is only about nodes. The usage of queues does not follow it, and their bounds are not checked. */
    NO_BOUNDS,
    /** The room of lower preemptors may be taken. A pod that any other hold rejects is retried when that hold ends. */
    LOWER_PREEMPTORS_YIELD,
    /** The trial is about a time by which the present turns may have ended or moved. */
    NO_TURNS,
    /** The trial is about a later time, so a plugin that blocks all pods for a moment lets them pass. */
    NO_PAUSES,
    /** The trial is about what nodes can take at all, so an active plan keeps no pod from them. */
    NO_PLANS,
    /** The counted resources that nodes share have enough for every pod. */
    NO_SHARED_COUNTS,
    /** No room is held, and all devices are free. */
    EMPTY_CLUSTER,
    /** Held room is closed even to the pods that may use it as a last resort. */
    LAST_RESORT_CLOSED,
    /** The devices are chosen for a hold. Those that the trial's departed pods still have come first, so that fewer stand idle. */
    BUSY_DEVICES_FIRST,
    /** Searches may run in the trial. Their own trials continue it, and inherit its assumptions. */
    HOSTS_SEARCHES,
    /** The trial only checks a shortcut, so a hold that rejects a pod does not retry it later. */
    ONLY_A_CHECK
  }

  public boolean assumes(Assumption assumption) {
    return assumptions.contains(assumption);
  }

  /** Returns a view that makes these assumptions too. */
  public TrialView assuming(Assumption... more) {
    return new TrialView(union(assumptions, List.of(more)), gone, started, endedWinners, budget);
  }

  /** Returns a view in which these pods are gone too. */
  public TrialView without(List<PodInfo> pods) {
    return new TrialView(assumptions, concat(gone, pods), started, endedWinners, budget);
  }

  /** Returns a view in which these pods run. The pods in their way must be gone in it. */
  public TrialView withStarted(List<PodInfo> pods) {
    return new TrialView(assumptions, gone, concat(started, pods), endedWinners, budget);
  }

  /** Returns a view in which these winners have come and gone. */
  public TrialView withEnded(List<PodInfo> winners) {
    return new TrialView(assumptions, gone, started, concat(endedWinners, winners), budget);
  }

  public TrialView chargedTo(TrialBudget steps) {
    return new TrialView(assumptions, gone, started, endedWinners, steps);
  }

  /** Runs a {@linkplain Planning#trial trial} in this view. */
  public <T> T trial(Handle handle, Function<Trial, T> steps) {
    Function<Trial, T> prepared = trial -> {
      StartCheck.vacate(handle, trial, gone);
      started.forEach(pod -> start(pod, trial));
      return steps.apply(trial);
    };
    return handle.planning() instanceof EnginePlanning engine
        ? engine.trial(this, prepared)
        : RoomTracker.of(handle).held().under(this, () -> handle.planning().trial(prepared));
  }

  /** A trial that hosts this one may have started the pod already. A winner that does not fit any more keeps its hold. */
  private static void start(PodInfo pod, Trial trial) {
    NodeInfo node = trial.snapshot().node(pod.nodeName());
    if (node != null && node.pod(pod.uid()) == null) {
      trial.place(pod.withNodeName(""), pod.nodeName());
    }
  }

  /** Returns the view of a trial that continues another. */
  TrialView within(TrialView outer) {
    return outer.equals(REAL) ? this
        : new TrialView(union(assumptions, outer.assumptions), gone, started, concat(outer.endedWinners, endedWinners),
            budget.equals(TrialBudget.UNLIMITED) ? outer.budget : budget);
  }

  private static Set<Assumption> union(Set<Assumption> some, Collection<Assumption> more) {
    Set<Assumption> all = EnumSet.noneOf(Assumption.class);
    all.addAll(some);
    all.addAll(more);
    return Collections.unmodifiableSet(all);
  }

  private static List<PodInfo> concat(List<PodInfo> first, List<PodInfo> second) {
    return second.isEmpty() ? first : Stream.concat(first.stream(), second.stream()).toList();
  }
}
