package io.berth.simulator;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.resource.PodRequests;
import io.berth.framework.resource.QuantityFormatException;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.PodPhases;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodClaims;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.berth.simulator.internal.WorkQueue.Next;
import io.berth.simulator.internal.kubelet.ContainerFaults;
import io.berth.simulator.internal.kubelet.Incident;
import io.berth.simulator.internal.kubelet.KubeletEnvironment;
import io.berth.simulator.internal.kubelet.KubeletEnvironment.End;
import io.berth.simulator.internal.kubelet.StopExitCodes;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The kubelets from one start to the next stop. Lives on their serial executor. */
final class KubeletSession {
  private final Cluster cluster;
  private final Timers timers;
  private final Executor executor;
  private final KubeletOptions options;
  private final KubeletEnvironment environment;
  private final Predicate<String> disconnected;
  private final NodeFaults faults;
  private final Map<String, PodAllocation> checkpoints;
  private final Mirror<Pod> pods;
  private final Mirror<Node> nodes;
  private final WorkQueue<ObjectKey> queue;
  private final KubeletResizes resizes;
  private final @Nullable Heartbeats heartbeats;
  private final Map<String, NodeLedger> ledgers = new HashMap<>();
  private final Map<String, Set<ObjectKey>> waitingForNode = new HashMap<>();
  private final Map<String, PodRun> runs = new LinkedHashMap<>();
  /** The pods that a faulty node has refused and that have yet to fail, by UID. */
  private final Map<String, Refusal> refusals = new HashMap<>();

  private record Refusal(Instant due, NodeLedger.Rejection rejection) {}

  /**
   * A session that begins.
   *
   * @param checkpoints what has been allocated, by the UIDs of pods; outlives the session
   */
  KubeletSession(
      Session session,
      KubeletOptions options,
      KubeletEnvironment environment,
      Predicate<String> disconnected,
      NodeFaults faults,
      Map<String, PodAllocation> checkpoints) {
    this.cluster = session.cluster();
    this.timers = session.timers();
    this.executor = session.executor();
    this.options = options;
    this.environment = environment;
    this.disconnected = disconnected;
    this.faults = faults;
    this.checkpoints = checkpoints;
    this.queue = session.queue(this::reconcile);
    this.nodes = session.mirror(ResourceKind.NODES, this::nodeChanged);
    this.pods = session.mirror(ResourceKind.PODS, this::podChanged);
    this.resizes = new KubeletResizes(options, timers, pods, queue::add, run -> checkpoints.put(run.uid, run.allocated));
    this.heartbeats = options.heartbeat().map(every -> new Heartbeats(session, nodes, every, disconnected)).orElse(null);
    session.whenSynced(this::takeWhatRuns);
  }

  /** What runs already has its place before anything new or larger is looked at. */
  private void takeWhatRuns() {
    checkpoints.keySet().retainAll(pods.list().stream().map(KubeletSession::uid).collect(Collectors.toSet()));
    for (Pod pod : pods.list()) {
      NodeLedger ledger = ledgers.get(PodRules.nodeName(pod));
      if (ledger != null && !runs.containsKey(uid(pod)) && environment.serves(pod) && wasTaken(pod)) {
        take(pod, ledger);
      }
    }
    nodes.list().forEach(node -> resizes.grantDeferred(ledgers.get(node.getMetadata().getName())));
  }

  /** The node's kubelet can be reached again. */
  void reconnected(String node) {
    wake(node);
    if (ledgers.containsKey(node)) {
      resizes.grantDeferred(ledgers.get(node));
    }
    if (heartbeats != null) {
      heartbeats.beat(node);
    }
  }

  void recheck(Pod pod) {
    queue.add(ObjectKey.of(pod));
  }

  private boolean wasTaken(Pod pod) {
    return !PodPhases.isFinished(pod) && (isRunning(pod) || checkpoints.containsKey(uid(pod)) || !environment.checksNewPods());
  }

  private void nodeChanged(ObjectKey key, @Nullable Node before, @Nullable Node after) {
    if (heartbeats != null && after != null) {
      heartbeats.beat(key.name());
    }
    if (after == null) {
      faults.clear(key.name());
      NodeLedger removed = ledgers.remove(key.name());
      List<PodRun> lost = removed == null ? List.of() : List.copyOf(removed.runs());
      lost.forEach(run -> waitFor(key.name(), run.key));
      lost.forEach(run -> runs.remove(run.uid));
      return;
    }
    NodeLedger ledger = ledgers.get(key.name());
    if (ledger == null) {
      ledgers.put(key.name(), new NodeLedger(after, () -> !disconnected.test(key.name())));
      wake(key.name());
    } else {
      Resources had = ledger.node().allocatable();
      if (!ledger.node(after).allocatable().equals(had)) {
        resizes.roomChanged(ledger);
      } else {
        resizes.grantDeferred(ledger); // its labels may match again
      }
    }
  }

  private void waitFor(String node, ObjectKey pod) {
    waitingForNode.computeIfAbsent(node, n -> new LinkedHashSet<>()).add(pod);
  }

  /** Looks again at the pods that wait for their node to return or to be repaired. */
  void wake(String node) {
    Set<ObjectKey> waiting = waitingForNode.remove(node);
    if (waiting != null) {
      waiting.forEach(queue::add);
    }
  }

  private void podChanged(ObjectKey key, @Nullable Pod before, @Nullable Pod after) {
    if (before != null && (after == null || !uid(before).equals(uid(after)) || PodPhases.isFinished(after))) {
      release(before);
    }
    if (after != null && !PodRules.nodeName(after).isEmpty() && environment.serves(after)) {
      queue.add(key);
    }
  }

  private Next reconcile(ObjectKey key) {
    Pod pod = pods.get(key);
    if (pod == null || PodRules.nodeName(pod).isEmpty() || !environment.serves(pod)) {
      return Next.DONE;
    }
    NodeLedger ledger = ledgers.get(PodRules.nodeName(pod));
    if (ledger == null || !ledger.isConnected()) {
      waitFor(PodRules.nodeName(pod), key);
      return Next.DONE;
    }
    if (PodPhases.isFinished(pod)) {
      return PodRules.isTerminating(pod) && environment.timeToStop(pod).isPresent() ? deleteNow(pod) : Next.DONE;
    }
    PodRun run = runs.get(uid(pod));
    if (PodRules.isTerminating(pod) && run == null && !isRunning(pod) && environment.checksNewPods()) {
      return write(pod, KubeletStatus.ended(pod, PodRules.KILLED, timers.now())); // it never began
    }
    if (run == null) {
      Refusal refusal = refusalOf(pod);
      if (refusal != null) {
        Duration left = until(refusal.due);
        return isPositive(left) ? new Next.After(left) : write(pod, KubeletStatus.rejected(pod, refusal.rejection, timers.now()));
      }
      NodeLedger.Rejection rejection = take(pod, ledger);
      if (rejection != null) {
        return write(pod, KubeletStatus.rejected(pod, rejection, timers.now()));
      }
      run = runs.get(uid(pod));
    }
    if (PodRules.isTerminating(pod)) {
      return terminate(pod, run);
    }
    if (isRunning(pod) && run.started == null) {
      run.started = KubeletStatus.readySince(pod).orElse(run.admitted); // to the second: another session let it run
    }
    run.stuck &= !isRunning(pod);
    End end = environment.endOf(pod, run.admitted, isRunning(pod) && !run.isDown() ? run.started : null).orElse(null);
    if (end != null && !end.at().isAfter(timers.now())) {
      return write(pod, end.pastDeadline()
          ? KubeletStatus.pastDeadline(pod, timers.now())
          : KubeletStatus.ended(pod, environment.exitCode(pod), timers.now()));
    }
    PodStatus afterCrash = isRunning(pod) ? crashOrRestart(pod, run) : null;
    if (afterCrash != null) {
      return write(pod, afterCrash);
    }
    boolean staysStuck = !run.stuck && KubeletStatus.hasStuckContainer(pod); // the cause of a simulated fault may have ended
    boolean starting = !(isRunning(pod) && PodRules.isReady(pod)) && !staysStuck && environment.mayRun(pod);
    if (starting && !isRunning(pod)) {
      return begin(pod, run, end);
    }
    run.heldBack = !isRunning(pod);
    return letRun(pod, run, starting, end);
  }

  /** Only a pod that the kubelet has never admitted can be refused. */
  private @Nullable Refusal refusalOf(Pod pod) {
    if (isRunning(pod) || PodRules.isTerminating(pod) || checkpoints.containsKey(uid(pod))) {
      return null;
    }
    NodeLedger.Rejection rejection = refusals.containsKey(uid(pod)) ? null : faults.refuse(PodRules.nodeName(pod), pod);
    if (rejection != null) {
      refusals.put(uid(pod), new Refusal(timers.now().plus(Incident.REFUSAL_DELAY), rejection));
      environment.report(pod, Incident.REFUSED, rejection.reason());
    }
    return refusals.get(uid(pod));
  }

  /** Returns the new status of a running pod whose containers crash, or null if there is none. */
  private @Nullable PodStatus crashOrRestart(Pod pod, PodRun run) {
    Instant now = timers.now();
    if (run.crashes == null) {
      if (ContainerFaults.crashAfter(pod).isEmpty()) {
        return null;
      }
      run.crashes = new CrashLoop(pod, run.started, now);
    }
    run.crashes.advance(pod, now, incident -> {
      if (incident == Incident.STARTED) {
        run.started = now;
      }
      environment.report(pod, incident, "");
    });
    return run.crashes.status(pod, now);
  }

  private NodeLedger.@Nullable Rejection take(Pod pod, NodeLedger ledger) {
    PodAllocation known = checkpoints.get(uid(pod));
    boolean hasStatus = isRunning(pod) || !environment.checksNewPods();
    PodAllocation allocated = known != null ? known : hasStatus ? PodAllocation.allocated(pod) : PodAllocation.wanted(pod);
    NodeLedger.Rejection rejection = count(pod, allocated, ledger);
    if (rejection != null) {
      return rejection;
    }
    PodAllocation actual = hasStatus ? PodAllocation.actual(pod, allocated) : allocated;
    PodRun run = new PodRun(pod, ledger, timers.now(), allocated, actual);
    if (!allocated.sameAs(actual)) {
      run.actuatedAt = timers.now().plus(options.resizeDelay());
    }
    if (known == null && hasStatus) {
      resizes.load(pod, run, environment.completesLoadedResizes());
    } else if (PodRequests.isPodResizeDeferred(pod)) {
      ledger.deferred().add(run);
    }
    runs.put(uid(pod), run);
    ledger.runs().add(run);
    if (run.loadedSpec == null) { // otherwise the next session must load the pod too
      checkpoints.put(uid(pod), allocated);
    }
    return null;
  }

  /** Enters the pod in its node's ledger, or returns why it is rejected. */
  private NodeLedger.@Nullable Rejection count(Pod pod, PodAllocation allocated, NodeLedger ledger) {
    Supplier<Resources> amounts = () -> resizes.amounts(allocated.applyTo(pod));
    if (!environment.checksNewPods()) {
      ledger.takeUncounted(uid(pod), amounts);
      return null;
    }
    try {
      if (wasTaken(pod)) {
        ledger.take(uid(pod), amounts.get());
        return null;
      }
      return ledger.admit(uid(pod), amounts.get());
    } catch (QuantityFormatException unreadable) {
      return new NodeLedger.Rejection("UnexpectedAdmissionError", String.valueOf(unreadable.getMessage()));
    }
  }

  private Next begin(Pod pod, PodRun run, @Nullable End end) {
    if (run.heldBack) {
      run.heldBack = false;
      run.admitted = timers.now();
    }
    Duration left = until(run.admitted.plus(options.startDelay()));
    if (isPositive(left)) {
      return new Next.After(left);
    }
    if (!run.hasDevices && environment.checksNewPods() && PodClaims.any(pod)) {
      return askForDevices(pod, run);
    }
    if (run.started == null) {
      if (faults.makesNoSandbox(PodRules.nodeName(pod))) {
        waitFor(PodRules.nodeName(pod), run.key);
        return stayPending(pod, run, "PodSandboxNotReady", FaultStatus.withoutSandbox(pod, run.admitted, timers.now()), end);
      }
      String error = ContainerFaults.startError(pod).orElse(null);
      if (error != null) {
        return stayPending(pod, run, error, FaultStatus.withStartError(pod, error, run.admitted, timers.now()), end);
      }
      run.started = timers.now();
      if (run.stuck) {
        environment.report(pod, Incident.STARTED, "");
      }
    }
    return write(pod, KubeletStatus.running(pod, run, options.readyDelay().isZero(), timers.now()));
  }

  private Next stayPending(Pod pod, PodRun run, String cause, @Nullable PodStatus status, @Nullable End end) {
    if (!run.stuck) {
      run.stuck = true;
      environment.report(pod, Incident.STUCK, cause);
    }
    if (status != null) {
      return write(pod, status);
    }
    return end == null ? Next.DONE : new Next.After(until(end.at()));
  }

  private Next askForDevices(Pod pod, PodRun run) {
    return new Next.Answered(
        ClaimGate.ask(cluster, pod)
            .thenApplyAsync(
                outcome -> {
                  run.hasDevices = outcome.isDone();
                  return outcome;
                },
                executor),
        Duration.ZERO);
  }

  private Next letRun(Pod pod, PodRun run, boolean becomesReady, @Nullable End end) {
    Duration toReady = becomesReady ? until(run.started.plus(options.readyDelay())) : null;
    if (toReady != null && !isPositive(toReady)) {
      return write(pod, KubeletStatus.ready(pod, timers.now()));
    }
    PodStatus resized = resizes.sync(pod, run);
    Duration toActuation = run.actuatedAt == null ? null : until(run.actuatedAt);
    Instant crashChange = run.crashes == null ? null : run.crashes.nextChange(pod, timers.now());
    Duration toCrashChange = crashChange == null ? null : until(crashChange);
    Optional<Duration> again = soonest(end == null ? null : until(end.at()), toReady, toActuation, toCrashChange);
    if (resized != null) {
      // No event may follow: an API server before 1.36 drops the pod's own resources, which can be the only change.
      return new Next.Answered(write(pod, resized).answer(), again.orElse(null));
    }
    return again.<Next>map(Next.After::new).orElse(Next.DONE);
  }

  /** Gives a deleted pod its final phase when its containers have stopped. The pod is removed once the API server shows that phase. */
  private Next terminate(Pod pod, PodRun run) {
    Optional<Duration> timeToStop = environment.timeToStop(pod);
    if (timeToStop.isEmpty()) {
      return Next.DONE;
    }
    if (run.endsAt == null) {
      run.endsAt = run.isDown() ? timers.now() : timers.now().plus(timeToStop.get());
    }
    Duration left = until(run.endsAt);
    if (isPositive(left)) {
      return new Next.After(left);
    }
    int exitCode = exitCodeAfterDeletion(pod, run);
    if (faults.neverEndsPods(PodRules.nodeName(pod))) {
      if (!run.hanging) {
        run.hanging = true;
        environment.report(pod, Incident.HANGING, "");
      }
      waitFor(PodRules.nodeName(pod), run.key);
      PodStatus hanging = isRunning(pod) ? FaultStatus.hanging(pod, exitCode, timers.now()) : null;
      return hanging == null ? Next.DONE : write(pod, hanging);
    }
    return write(pod, KubeletStatus.ended(pod, exitCode, timers.now()));
  }

  /** A kubelet reports a container that never started as killed. A container that has crashed keeps the code of its crash. */
  private int exitCodeAfterDeletion(Pod pod, PodRun run) {
    if (run.isDown()) {
      return run.stuck ? PodRules.KILLED : FaultStatus.CRASH_EXIT_CODE;
    }
    OptionalInt ofContainers = isRunning(pod) ? StopExitCodes.of(pod) : OptionalInt.empty();
    return ofContainers.orElseGet(() -> environment.exitCode(pod));
  }

  private Next deleteNow(Pod pod) {
    Long grace = pod.getMetadata().getDeletionGracePeriodSeconds();
    if (!pod.getMetadata().getFinalizers().isEmpty() && grace != null && grace == 0) {
      return Next.DONE; // whoever has the finalizer is next
    }
    return new Next.Answered(cluster.delete(ObjectRef.of(ResourceKind.PODS, pod), 0L));
  }

  private Next.Answered write(Pod pod, PodStatus status) {
    Pod next = Beans.shallow(pod);
    next.setStatus(status);
    return new Next.Answered(cluster.updateStatus(ResourceKind.PODS, next));
  }

  private void release(Pod pod) {
    PodRun run = runs.remove(uid(pod));
    checkpoints.remove(uid(pod));
    refusals.remove(uid(pod));
    if (run != null) {
      run.ledger.runs().remove(run);
      run.ledger.deferred().remove(run);
      run.ledger.release(run.uid);
      resizes.roomChanged(run.ledger);
    }
  }

  private static boolean isRunning(Pod pod) {
    return PodPhases.of(pod).equals("Running");
  }

  private Duration until(Instant instant) {
    return Duration.between(timers.now(), instant);
  }

  private static Optional<Duration> soonest(@Nullable Duration... durations) {
    Duration least = null;
    for (Duration duration : durations) {
      if (duration != null && (least == null || duration.compareTo(least) < 0)) {
        least = duration;
      }
    }
    return Optional.ofNullable(least);
  }

  private static boolean isPositive(Duration duration) {
    return !duration.isNegative() && !duration.isZero();
  }

  private static String uid(Pod pod) {
    return pod.getMetadata().getUid();
  }
}
