package io.berth.scheduler.internal.cycle;

import io.berth.framework.CycleState;
import io.berth.framework.NodeToStatus;
import io.berth.framework.NominatingInfo;
import io.berth.framework.NominationLoss;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.Timers;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.internal.CancellationSource;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import io.berth.scheduler.internal.queue.QueuedPod;
import io.berth.scheduler.internal.queue.Rejection;
import io.berth.scheduler.internal.runtime.FailedSearch;
import io.berth.scheduler.internal.runtime.NodeResultCache;
import io.berth.scheduler.internal.runtime.PermitOutcome;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.services.internal.ports.SizeByNode;
import io.berth.services.internal.room.UndecidedNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Places one pod after the other. At most one cycle is under way; it occupies nobody's thread while a PostFilter plugin thinks.
 *
 * <p>Source: pkg/scheduler/schedule_one.go (scheduleOnePod, schedulingCycle, schedulingAlgorithm), v1.38.0-rc.0.
 */
public final class SchedulingCycle {
  private static final Logger LOG = LoggerFactory.getLogger(SchedulingCycle.class);
  private static final int PLUGIN_METRICS_SAMPLE = 10;
  private static final Duration STALLED_AFTER = Duration.ofSeconds(30);

  private final CycleContext context;
  private final Map<String, ProfileRunner> profiles;
  private final SnapshotFeed snapshots;
  final NodeResultCache results;
  final FailureSignatures signatures;
  private final NodeFinder finder;
  private final NodePicker picker;
  private final FailureHandler failures;
  private final BindingCycles bindings;
  private final ResizeOutcomes resizes;
  private final PodStatusWriter statuses;
  private @Nullable Occupation occupation;
  private Timers.@Nullable Timer stallTimer;
  private boolean running;
  private long cycles;

  /** A cycle that waits for PostFilter. */
  private record Occupation(Attempt attempt, Unfit unfit, CancellationSource cancellation) {}

  /** No cycle yet. */
  public SchedulingCycle(
      CycleContext context,
      Map<String, ProfileRunner> profiles,
      SnapshotFeed snapshots,
      RandomGenerator random,
      int percentageOfNodesToScore) {
    this.context = context;
    this.profiles = profiles;
    this.snapshots = snapshots;
    this.results = new NodeResultCache(context.nodeChanges(), context.staleResults());
    this.finder = new NodeFinder(percentageOfNodesToScore, results);
    this.signatures = new FailureSignatures(context);
    this.picker = new NodePicker(random);
    this.statuses = new PodStatusWriter(new PodPatches(context.cluster(), context.thread(), context.pods()::get), context.timers());
    this.failures = new FailureHandler(context, statuses);
    this.bindings = new BindingCycles(context, failures, statuses);
    this.resizes = new ResizeOutcomes(context, failures.waits, bindings::isClosed);
  }

  /** Whether a cycle is under way, so that none may begin. */
  public boolean isOccupied() {
    return occupation != null;
  }

  /** Returns whether a cycle is at an extension point other than PostFilter, so that its snapshot must not change. */
  public boolean pinsSnapshot() {
    return running && occupation == null;
  }

  /** Records a pending pod's nomination and writes it to its status, in order with other patches. An empty name clears it. */
  public void nominate(PodInfo pod, String nodeName) {
    PodInfo latest = context.pods().get(pod.key());
    if (latest != null && latest.uid().equals(pod.uid()) && latest.nodeName().isEmpty() && !bindings.isClosed()) {
      context.queue().nominator().addNominatedPod(latest, NominatingInfo.override(nodeName));
      String pinned = context.room().pinnedNode(pod.uid());
      statuses.nominated(latest, pinned == null ? nodeName : pinned);
    }
  }

  /** The binding cycles under way. */
  public BindingCycles bindings() {
    return bindings;
  }

  /** Runs the pod's cycle; when this returns it is over, or waits for PostFilter. */
  public void run(QueuedPod queued) {
    PodInfo pod = queued.pod();
    ProfileRunner profile = profiles.get(pod.schedulerName());
    if (profile == null) {
      LOG.error("pod {} asks for scheduler {}, which is no profile of this one", pod.key(), pod.schedulerName());
      context.queue().done(queued.uid());
      return;
    }
    if (skip(pod, profile)) {
      context.queue().done(queued.uid());
      return;
    }
    CycleState state = new CycleState();
    state.recordPluginMetrics(cycles++ % PLUGIN_METRICS_SAMPLE == 0);
    running = true;
    try {
      schedule(new Attempt(queued, pod, profile, state, context.timers().nanoTime()));
    } finally {
      running = false;
    }
  }

  /** Runs the part of a group cycle in which plugins must not change the snapshot. */
  void pinningSnapshot(Runnable steps) {
    running = true;
    try {
      steps.run();
    } finally {
      running = false;
    }
  }

  /** A pod that is being deleted, or is assumed by an earlier attempt, is left alone. */
  private boolean skip(PodInfo pod, ProfileRunner profile) {
    if (pod.terminating()) {
      String note = "skip schedule deleting pod: " + pod.key();
      context.cluster().event(pod, null, EventNote.warning("FailedScheduling", "Scheduling", note, profile.name()));
      return true;
    }
    return context.cache().isAssumed(pod.uid());
  }

  private void schedule(Attempt attempt) {
    ClusterSnapshot snapshot = snapshots.update();
    ProfileRunner profile = attempt.profile();
    Status trust = snapshots.trust(profile);
    if (!trust.isSuccess()) {
      fail(attempt, CycleFailure.error(trust), NominatingInfo.CLEAR);
      return;
    }
    int nodes = snapshot.nodes().size();
    if (nodes == 0) {
      fail(attempt, CycleFailure.NO_NODES, NominatingInfo.CLEAR);
      return;
    }
    if (placeOnPreferredRoom(attempt, snapshot)) {
      return;
    }
    NodeSearch search = finder.find(profile, attempt.state(), attempt.pod(), snapshot);
    if (!search.status().isSuccess()) {
      // A time-out on one node must not cost a preemptor the room that its victims are leaving on another.
      NominatingInfo nominating = UndecidedNodes.isUndecided(search.status()) ? NominatingInfo.NOOP : NominatingInfo.CLEAR;
      fail(attempt, CycleFailure.error(search.status()), nominating);
    } else if (!search.feasible().isEmpty()) {
      pick(attempt, search);
    } else if (profile.hasPostFilterPlugins()) {
      postFilter(attempt, new Unfit(attempt, search.diagnosis(), snapshot));
    } else {
      failUnfit(new Unfit(attempt, search.diagnosis(), snapshot), new PostFilterResult(Status.unschedulable(), NominatingInfo.CLEAR));
    }
  }

  /**
   * Tries the searches that leave out some room. Room that is held for others comes last, even after a node that has rejected the pod's
   * predecessor.
   */
  private boolean placeOnPreferredRoom(Attempt attempt, ClusterSnapshot snapshot) {
    List<Set<String>> exclusions = context.admissionFailures().exclusionsFor(List.of(attempt.pod()));
    if (context.room().precedence().hasLastResort(attempt.pod())) {
      for (Set<String> excluded : exclusions) {
        if (placeOutside(excluded, true, attempt, snapshot)) {
          return true;
        }
      }
      if (placeOutside(Set.of(), true, attempt, snapshot)) {
        return true;
      }
    }
    for (Set<String> excluded : exclusions) {
      if (placeOutside(excluded, false, attempt, snapshot)) {
        return true;
      }
    }
    return false;
  }

  /** Searches with a state of its own, so that a failure leaves nothing for the search that may use all room. */
  private boolean placeOutside(Set<String> excluded, boolean closesLastResort, Attempt attempt, ClusterSnapshot snapshot) {
    var first = new Attempt(attempt.queued(), attempt.pod(), attempt.profile(), new CycleState(), attempt.start());
    Supplier<NodeSearch> find = () -> finder.findOutside(excluded, first.profile(), first.state(), first.pod(), snapshot);
    NodeSearch search = closesLastResort ? context.room().precedence().withoutLastResort(find) : find.get();
    boolean fits = search.status().isSuccess() && !search.feasible().isEmpty();
    if (fits) {
      pick(first, search);
    }
    return fits;
  }

  private void pick(Attempt attempt, NodeSearch search) {
    if (attempt.pod().resizeDeferred()) {
      measureAlgorithm(attempt);
      resizes.fits(attempt);
      return;
    }
    NodePicker.Choice choice = picker.pick(attempt.profile(), attempt.state(), attempt.pod(), search.feasible());
    if (choice.node() == null) {
      fail(attempt, CycleFailure.error(choice.status()), NominatingInfo.CLEAR);
      return;
    }
    measureAlgorithm(attempt);
    place(attempt, choice.node().name());
  }

  private void postFilter(Attempt attempt, Unfit unfit) {
    Occupation mine = new Occupation(attempt, unfit, new CancellationSource());
    occupation = mine;
    attempt.profile().runPostFilterPlugins(
        unfit,
        attempt.pod(),
        mine.cancellation,
        result -> {
          occupation = null;
          endStall();
          postFiltered(unfit, prepareNomination(attempt, unfit.state, result));
          attempt.profile().nominations().discardPrepared(attempt.pod());
        });
    if (mine.equals(occupation)) {
      stallTimer = context.timers().schedule(STALLED_AFTER, () -> context.thread().execute(() -> reportStall(mine)));
    }
  }

  /** Returns the pod and the plugin of the cycle that waits for PostFilter, as a clause, or {@code null} if no cycle waits. */
  public @Nullable String awaited() {
    Occupation occupied = occupation;
    return occupied == null ? null : "the cycle of pod " + occupied.attempt.pod().key() + " waits for PostFilter of " + occupied.unfit.plugin;
  }

  private void reportStall(Occupation stalled) {
    if (stalled.equals(occupation)) {
      context.health().stalled(
          awaited() + ", for " + STALLED_AFTER.toSeconds() + " s or more; no other pod is scheduled until the plugin completes its stage");
    }
  }

  private void endStall() {
    if (stallTimer != null) {
      stallTimer.cancel();
      stallTimer = null;
      context.health().resumed();
    }
  }

  /** Prepares a new nomination that PostFilter made without a preemption. Returns the result, or an error if a plugin failed. */
  private PostFilterResult prepareNomination(Attempt attempt, CycleState state, PostFilterResult result) {
    String node = result.nominating().nominatedNodeName();
    if (node.isEmpty() || !attempt.pod().nodeName().isEmpty() || node.equals(context.queue().nominator().nominatedNode(attempt.uid()))) {
      return result;
    }
    Status prepared = attempt.profile().nominations().prepareIfAbsent(state, attempt.pod(), node);
    return prepared.isSuccess() ? result : new PostFilterResult(prepared, NominatingInfo.NOOP);
  }

  private void postFiltered(Unfit unfit, PostFilterResult result) {
    Attempt attempt = unfit.attempt;
    Diagnosis diagnosis = unfit.diagnosis;
    Status status = result.status();
    if (status.isError()) {
      // Plugins behind the PreFilter that turned the pod down had no turn, so that their PostFilter misses what they would have left.
      boolean expected = diagnosis.isRejectedByPreFilter() && status.cause() == null;
      LOG.atLevel(expected || context.thread().wasReported(status.cause()) ? Level.DEBUG : Level.ERROR)
          .setCause(status.cause())
          .log("PostFilter failed for pod {}: {}", attempt.pod().key(), status.message());
    }
    diagnosis.postFilterMessage(result.status().message());
    failUnfit(unfit, result);
  }

  /** Ends an attempt that found no node. It stands for equal pods if PostFilter has found no way to help either. */
  private void failUnfit(Unfit unfit, PostFilterResult result) {
    Attempt attempt = unfit.attempt;
    NominatingInfo nominating = result.nominating();
    boolean hopeless = result.status().isRejected() && nominating.nominatedNodeName().isEmpty();
    Rejection ofSearch = unfit.diagnosis.rejection();
    unfit.diagnosis.addUnschedulable(result.waitsFor());
    CycleFailure failure = CycleFailure.unfit(unfit.diagnosis, attempt.nodesConsidered(unfit.snapshot.nodes().size()));
    boolean signed = hopeless && !unfit.diagnosis.isRejectedByPreFilter() && signatures.mayHaveOne(attempt.profile(), failure);
    fail(attempt, failure, nominating, signed ? signatures.of(attempt.profile(), unfit.state, attempt.pod(), ofSearch) : null);
  }

  private void fail(Attempt attempt, CycleFailure failure, NominatingInfo nominating) {
    fail(attempt, failure, nominating, null);
  }

  private void fail(Attempt attempt, CycleFailure failure, NominatingInfo nominating, @Nullable Object signature) {
    running = false; // no plugin needs the cycle's snapshot any more, and finding the cause of the wait may take a trial
    measureAlgorithm(attempt);
    if (attempt.pod().resizeDeferred()) {
      resizes.failed(attempt, failure);
    } else {
      failures.failed(attempt, failure, nominating, signature);
    }
  }

  private void measureAlgorithm(Attempt attempt) {
    long nanos = context.timers().nanoTime() - attempt.start();
    if (attempt.pod().resizeDeferred()) {
      context.metrics().resizeSchedulingAlgorithm(nanos);
    } else {
      context.metrics().schedulingAlgorithm(nanos);
    }
  }

  /** Assumes the pod on the node, reserves and asks for permission; then its binding cycle begins. */
  private void place(Attempt attempt, String nodeName) {
    ProfileRunner profile = attempt.profile();
    PodInfo assumed = SizeByNode.placed(attempt.state(), attempt.pod(), nodeName);
    Status status = context.cache().assume(assumed);
    if (!status.isSuccess()) {
      failures.failed(attempt, CycleFailure.error(status), NominatingInfo.CLEAR);
      return;
    }
    context.queue().nominator().deleteNominatedPodIfExists(assumed, NominationLoss.BOUND);
    status = profile.runReservePluginsReserve(attempt.state(), assumed, nodeName);
    if (!status.isSuccess()) {
      takeBack(attempt, assumed, status);
      return;
    }
    PermitOutcome permit = profile.runPermitPlugins(attempt.state(), assumed, nodeName);
    if (!permit.status().isSuccess() && !permit.status().isWait()) {
      context.room().bindingFailed(assumed, permit.status().message());
      takeBack(attempt, assumed, permit.status());
      return;
    }
    bindings.begin(attempt, assumed, permit.waits());
  }

  private void takeBack(Attempt attempt, PodInfo assumed, Status status) {
    bindings.unreserveAndForget(attempt, assumed);
    failures.failed(attempt, CycleFailure.onNode(status), NominatingInfo.CLEAR);
  }

  /** The pod is gone or has a node: what its cycle waits for is no longer wanted. */
  public void podGone(PodInfo pod) {
    statuses.forget(pod.uid());
    Occupation occupied = occupation;
    if (occupied != null && occupied.attempt.uid().equals(pod.uid())) {
      occupied.cancellation.cancel("pod " + pod.key() + " is gone or has a node");
    }
  }

  /** No cycle begins any more; what is under way is told to stop. */
  public void close() {
    failures.close();
    endStall();
    Occupation occupied = occupation;
    if (occupied != null) {
      occupied.cancellation.cancel("the scheduler is closed");
    }
    bindings.close();
    statuses.close();
  }

  /** A pod's failed search. Cycle states read through to plugins' indexes, so a newer snapshot needs a new search. */
  private final class Unfit implements FailedSearch {
    private final Attempt attempt;
    private CycleState state;
    private Diagnosis diagnosis;
    private ClusterSnapshot snapshot;
    private String plugin = "";

    Unfit(Attempt attempt, Diagnosis diagnosis, ClusterSnapshot snapshot) {
      this.attempt = attempt;
      this.state = attempt.state();
      this.diagnosis = diagnosis;
      this.snapshot = snapshot;
    }

    @Override
    public boolean stillFails(boolean waited) {
      if (!waited && snapshot.version() == context.cache().snapshot().version()) {
        return true;
      }
      ClusterSnapshot current = snapshots.update();
      if (current.nodes().isEmpty() || !snapshots.trust(attempt.profile()).isSuccess()) {
        return false;
      }
      state = new CycleState();
      NodeSearch search = finder.find(attempt.profile(), state, attempt.pod(), current);
      if (!search.status().isSuccess() || !search.feasible().isEmpty()) {
        context.queue().activate(List.of(attempt.pod()));
        return false;
      }
      diagnosis = search.diagnosis();
      snapshot = current;
      return true;
    }

    @Override
    public void calling(String name) {
      plugin = name;
    }

    @Override
    public CycleState state() {
      return state;
    }

    @Override
    public NodeToStatus statuses() {
      return diagnosis.nodes();
    }
  }
}
