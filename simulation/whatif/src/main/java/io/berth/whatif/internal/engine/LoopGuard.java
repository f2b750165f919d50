package io.berth.whatif.internal.engine;

import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Profile;
import io.berth.framework.ReservePlugin;
import io.berth.framework.Status;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.PodInfo;
import io.berth.whatif.internal.report.Caveats;
import io.berth.whatif.internal.report.Loop;
import io.berth.whatif.result.Rejection;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds pods that are tried again and again while nothing changes: those that keep giving a reserved node back, and those that are retried
 * without time passing. A cycle takes no virtual time, so the latter would stop the clock and starve other pods. A plugin that is added to
 * each profile therefore holds them for a while, or until the next change.
 */
final class LoopGuard implements SimulationFeature {
  static final String NAME = "LoopGuard";
  private static final int ATTEMPTS_AT_ONE_INSTANT = 100;
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(10);
  private static final int MAX_DOUBLINGS = 5;

  private final Loops loops;
  private final Assembly assembly;

  /** The pods that have failed since the last change, by UID. */
  private Map<String, Failures> failures = new HashMap<>();

  private final Map<String, Pause> paused = new LinkedHashMap<>();

  /** The UIDs of the pods that have been paused before, and get fewer attempts. */
  private final Set<String> known = new HashSet<>();

  /** The nodes that pods have reserved and given back in their last attempt, by the pod's key. */
  private final Map<String, String> givenBack = new HashMap<>();

  private Predicate<PodInfo> heldBack = pod -> false;
  private @Nullable Handle handle;

  private record Pause(PodInfo pod, Status reason) {}

  private final class Failures {
    final Loop series = new Loop(Loop.Kind.RETRIES, loops.now());
    Duration last = Duration.ZERO;
    int atLastInstant;
    int unreserved;
    int pauses;
  }

  LoopGuard(Loops loops, Assembly assembly) {
    this.loops = loops;
    this.assembly = assembly;
    loops.onChange(this::changed);
  }

  /** Returns the profile with the plugin. */
  @Override
  public Profile adapt(Profile profile) {
    return profile.toBuilder().enable(NAME, created -> {
      handle = created;
      return new Gate();
    }).build();
  }

  @Override
  public boolean isBusy() {
    return !paused.isEmpty();
  }

  @Override
  public void cycleBegins(PodInfo pod, int attempt) {
    givenBack.remove(pod.key());
  }

  /** Returns the rejections by Reserve, Permit and PreBind plugins in the pod's last attempt. An explanation does not ask those. */
  List<Rejection> lateRejections(String key) {
    List<String> reasons = List.of("rejected after the node was reserved");
    return Stream.ofNullable(givenBack.get(key))
        .flatMap(node -> rejectedBy(key).stream().map(plugin -> new Rejection(plugin, "Unschedulable", reasons, List.of(node))))
        .toList();
  }

  private Set<String> rejectedBy(String key) {
    return assembly.scheduler().queue().pod(key).map(pod -> pod.rejectedBy()).orElse(Set.of());
  }

  @Override
  public void attemptFailed(PodInfo pod, boolean unschedulable, String schedulerMessage) {
    String message = Caveats.withoutNotFound(schedulerMessage);
    Failures failed = failuresOf(pod);
    failed.atLastInstant = failed.last.equals(loops.now()) ? failed.atLastInstant + 1 : 1;
    failed.last = loops.now();
    failed.series.pods.add(pod.key());
    rejectedBy(pod.key()).stream().filter(plugin -> !plugin.equals(NAME)).forEach(failed.series.plugins::add);
    boolean stopsTheClock = failed.atLastInstant >= (known.contains(pod.uid()) ? Loop.ROUNDS : ATTEMPTS_AT_ONE_INSTANT);
    loops.round(failed.series, message, stopsTheClock || failed.unreserved >= Loop.ROUNDS);
    if (stopsTheClock && !paused.containsKey(pod.uid())) {
      var pause = new Pause(pod, Status.unschedulable("it is retried in a loop; the last attempt: " + message));
      known.add(pod.uid());
      paused.put(pod.uid(), pause);
      assembly.time().schedule(FIRST_PAUSE.multipliedBy(1L << Math.min(failed.pauses++, MAX_DOUBLINGS)), () -> {
        if (paused.remove(pod.uid(), pause)) {
          activate(pause.pod);
        }
      });
    }
  }

  private Failures failuresOf(PodInfo pod) {
    return failures.computeIfAbsent(pod.uid(), uid -> new Failures());
  }

  private void changed() {
    if (!failures.isEmpty()) {
      failures = new HashMap<>();
    }
    paused.values().forEach(pause -> activate(pause.pod));
    paused.clear();
  }

  /** Lends the plugin to a caller that decides the order of pods. */
  void holdBack(Predicate<PodInfo> pods) {
    heldBack = pods;
  }

  /** Has the scheduler try a pending pod now. */
  void activate(PodInfo pod) {
    Handle scheduler = handle;
    if (scheduler != null) {
      scheduler.schedulingExecutor().execute(() -> scheduler.activator().activate(List.of(pod)));
    }
  }

  /** Not marked as built in: a search that fails for a paused pod must follow the events of this gate, as for a custom plugin. */
  private final class Gate implements PreEnqueuePlugin, ReservePlugin, EnqueueExtensions {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      if (heldBack.test(pod)) {
        return Status.unschedulable("other pods go first");
      }
      Pause pause = paused.get(pod.uid());
      return pause == null ? Status.SUCCESS : pause.reason;
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of();
    }

    @Override
    public Status reserve(CycleState state, PodInfo pod, String nodeName) {
      return Status.SUCCESS;
    }

    @Override
    public boolean reservesInPodGroupSearch() {
      return false;
    }

    @Override
    public void unreserve(CycleState state, PodInfo pod, String nodeName) {
      failuresOf(pod).unreserved++;
      givenBack.put(pod.key(), nodeName);
    }
  }
}
