package io.berth.framework.disruption;

import io.berth.framework.CycleState;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out preemptions for a PostFilter plugin: removes the victims, holds their preemptor back meanwhile, and wakes it. A bound victim
 * is marked as a disruption target and deleted; a victim in Permit or PreBind is sent back to the queue. For the scheduler's thread.
 *
 * <p>The plugin delegates its {@link #preEnqueue} and {@link #eventsToRegister} here, and starts its PostFilter with {@link #turnAway}.
 *
 * <p>Source: pkg/scheduler/framework/preemption/executor.go (Executor), v1.38.0-rc.0.
 */
public final class PreemptionExecutor {
  /** The reason shown for a pod whose preemption is in progress. */
  public static final String WAITING = "waiting for the preemption for this pod to be finished";

  private static final Logger LOG = LoggerFactory.getLogger(PreemptionExecutor.class);
  private static final int REMEMBERED_FAILURES = 1000;
  private static final Duration ECHO_WAIT = Duration.ofMillis(100);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

  private final Handle handle;
  private final Evictor evictor;
  private final Status gated;
  private final Map<String, PreemptionTask> running = new HashMap<>();
  private final Set<String> awaitingWakeUp = new HashSet<>();
  private final Map<String, Failures> failures =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Failures> eldest) {
          return size() > REMEMBERED_FAILURES;
        }
      };

  /** A pod's consecutive preemptions that have shown no effect. */
  private record Failures(PreemptionTask last, int count) {}

  /** Creates an executor that acts in the name of a plugin. */
  public PreemptionExecutor(Handle handle, String pluginName) {
    this.handle = handle;
    this.evictor = new Evictor(handle, pluginName);
    this.gated = Status.unresolvable(WAITING).withPlugin(pluginName);
  }

  /** Returns whether the pod's status shows that a scheduler has preempted it. */
  public static boolean isVictim(PodInfo pod) {
    return Evictor.isMarked(pod);
  }

  /** Returns a rejection while the pod's victims are being removed, and success otherwise. */
  public Status preEnqueue(PodInfo pod) {
    awaitingWakeUp.remove(pod.uid());
    PreemptionTask task = running.get(pod.uid());
    return task != null && task.holdsBack() ? gated : Status.SUCCESS;
  }

  /** Returns the event on which a held preemptor is checked again. The plugins that rejected it decide whether it is retried. */
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(
        ClusterEventWithHint.of(EventResource.ASSIGNED_POD, ActionType.DELETE, (pod, oldObject, newObject) -> QueueingHint.QUEUE_SKIP));
  }

  /** Returns whether a preemption for the pod is in progress. If so, the pod is woken when that preemption ends. */
  public boolean turnAway(PodInfo pod) {
    PreemptionTask task = running.get(pod.uid());
    if (task != null) {
      task.turnedAway();
    }
    return task != null;
  }

  /**
   * Notifies the profile's nomination extensions, and starts to remove the victims in a separate task. Terminating victims are skipped.
   *
   * @return success, after which the caller's PostFilter result must nominate the node; otherwise no pod is removed
   */
  public Status preempt(CycleState state, PodInfo preemptor, String nodeName, List<PodInfo> victims) {
    if (turnAway(preemptor)) {
      return Status.unschedulable(WAITING);
    }
    if (preemptor.resizeDeferred()) { // it stays on its node, and is not nominated
      handle.metrics().resizePreemptionVictims(victims.size());
      begin(preemptor, nodeName, victims);
      return Status.SUCCESS;
    }
    Status status = handle.runner().runNominationExtensionsAddNominatedPod(state, preemptor, nodeName, victims);
    if (status.isSuccess()) {
      handle.metrics().preemptionVictims(victims.size());
      begin(preemptor, nodeName, victims);
    } else {
      // The plugins that did not fail have recorded the victims.
      handle.runner().runNominationExtensionsVictimsSpared(preemptor, nodeName, victims);
    }
    return status;
  }

  /**
   * Removes one victim, for a plugin that nominates and retries by itself. Call it outside of a scheduling cycle.
   *
   * @param message the cause, for the victim's condition and event
   * @return completes on the scheduler's thread: empty if the victim is leaving, else the least pause before another attempt
   */
  public CompletionStage<Optional<Duration>> evict(PodInfo victim, PodInfo preemptor, String message) {
    return evictor.evict(victim, preemptor, message, message)
        .exceptionally(thrown -> new Eviction.Refused(thrown.toString(), Duration.ZERO))
        .thenApplyAsync(eviction -> {
          if (eviction instanceof Eviction.Refused refused) {
            LOG.warn("pod {} could not be evicted for pod {}: {}", victim.key(), preemptor.key(), refused.message());
            return Optional.of(refused.retryAfter());
          }
          handle.runner().runVictimExtensionsAssumeVictim(victim);
          return Optional.empty();
        }, handle.schedulingExecutor());
  }

  private void begin(PodInfo preemptor, String node, List<PodInfo> chosen) {
    List<PodInfo> victims = new ArrayList<>(chosen.size());
    for (PodInfo victim : chosen) {
      if (victim.terminating()) {
        handle.runner().runVictimExtensionsAssumeVictim(victim);
      } else {
        victims.add(victim);
      }
    }
    if (victims.isEmpty()) {
      return;
    }
    LOG.debug("pod {} preempts {} pods on node {}", preemptor.key(), victims.size(), node);
    PreemptionTask task = new PreemptionTask(handle, evictor, preemptor, node, victims, this::ended);
    running.put(preemptor.uid(), task);
    handle.schedulingExecutor().execute(task::begin);
  }

  private void ended(PreemptionTask task) {
    task.measure();
    String uid = task.preemptor().uid();
    if (!task.isVain()) {
      failures.remove(uid);
      leave(task);
      return;
    }
    if (!task.spared().isEmpty() && !task.preemptor().resizeDeferred()) {
      handle.runner().runNominationExtensionsVictimsSpared(task.preemptor(), task.node(), task.spared());
    }
    Failures earlier = failures.get(uid);
    // An earlier victim that was only late to show in the watch was no failure.
    int inARow = earlier != null && earlier.last.isVain() ? earlier.count + 1 : 1;
    failures.put(uid, new Failures(task, inARow));
    Duration pause = pause(inARow);
    pause = task.retryAfter().compareTo(pause) > 0 ? task.retryAfter() : pause;
    if (pause.isZero()) {
      leave(task);
    } else {
      handle.timers().schedule(pause, () -> handle.schedulingExecutor().execute(() -> leave(task)));
    }
  }

  /** No pause after the first failure; after others in a row longer and longer ones, so that a cluster that refuses is not pestered. */
  private static Duration pause(int inARow) {
    if (inARow == 1) {
      return Duration.ZERO;
    }
    Duration pause = FIRST_PAUSE.multipliedBy(1L << Math.min(inARow - 2, 4));
    return pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
  }

  private void leave(PreemptionTask task) {
    running.remove(task.preemptor().uid(), task);
    if (!task.mustActivate()) {
      return;
    }
    if (task.awaitsEcho() && !handle.featureGates().enabled(FeatureGates.DRA_PREEMPTION)) {
      activateUnlessWoken(task.preemptor());
    } else {
      handle.activator().activate(List.of(task.preemptor()));
    }
  }

  /** Lets the victim's deletion wake the pod first. Activation skips the backoff, which upstream allows here only with DRAPreemption. */
  private void activateUnlessWoken(PodInfo preemptor) {
    awaitingWakeUp.add(preemptor.uid());
    handle.timers().schedule(ECHO_WAIT, () -> handle.schedulingExecutor().execute(() -> {
      if (awaitingWakeUp.remove(preemptor.uid())) {
        handle.activator().activate(List.of(preemptor));
      }
    }));
  }
}
