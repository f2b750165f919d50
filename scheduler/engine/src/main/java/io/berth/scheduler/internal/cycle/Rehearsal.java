package io.berth.scheduler.internal.cycle;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.NodeToStatus;
import io.berth.framework.Plugin;
import io.berth.framework.PluginFailedException;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.internal.CancellationSource;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import io.berth.scheduler.internal.runtime.FailedSearch;
import io.berth.scheduler.internal.runtime.PluginFailure;
import io.berth.scheduler.internal.runtime.ProfilePlugins;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.services.internal.base.FitCheckLink;
import io.berth.services.internal.base.JointAllocator;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.gangs.PodGroupIndex;
import io.berth.services.internal.room.RoomEvents;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Schedules pending pods in one trial, with the steps of their cycles: PreEnqueue, the search for a node or for a pod group, and Reserve.
 * Each pod sees those that were placed before it. Permit, PreBind and Bind do not run, and nothing is left behind.
 *
 * <p>With preemption, a failed search is followed by PostFilter, while the room service only notes what plugins request. The victims of a
 * request then leave the trial, and the search is repeated. For example, a pod of 3 CPUs fits on no node, DefaultPreemption requests node
 * n1 without pod a, the trial removes a, and the second search places the pod on n1. If that search fails, a stays and the pod does not fit.
 */
public final class Rehearsal {
  /** Upstream's default share of the nodes to score; a profile may have its own. */
  private static final int ADAPTIVE_PERCENTAGE = 0;

  private final Parts parts;
  private final SearchTrial trial;
  private final boolean preempts;
  private final NodeFinder finder;
  private final NodePicker picker;
  private final RoomEvents room;
  private final FitCheckLink fitCheck;
  private final Set<String> asked = new HashSet<>();
  private final Map<String, Outcome> outcomes = new HashMap<>();
  private int placements;
  private boolean gaveUp;

  /**
   * The parts of the engine that a rehearsal uses.
   *
   * @param groupSearch searches nodes for all pending members of a pod's group, and leaves the trial as it was
   */
  public record Parts(SchedulingCycle cycle, PodGroupIndex groups, Function<PodInfo, PodGroupFit> groupSearch, RandomGenerator random) {}

  /** The result for one pod. */
  public sealed interface Outcome {
    /** The pod has a node once the victims are gone. The victims of a pod group are listed with each member. */
    record Placed(String node, List<PodInfo> victims) implements Outcome {}

    /** A PreEnqueue plugin holds the pod, or the search has found no node. */
    record Unfit(String reason) implements Outcome {}
  }

  /** Creates a rehearsal in the trial of {@code PlanningService.hostTrial}. */
  public Rehearsal(Parts parts, SearchTrial trial, boolean preempts) {
    this.parts = parts;
    this.trial = trial;
    this.preempts = preempts;
    this.finder = new NodeFinder(ADAPTIVE_PERCENTAGE, parts.cycle.results);
    this.picker = new NodePicker(parts.random);
    this.room = parts.cycle.bindings().context.room();
    this.fitCheck = FitCheckLink.of(room.handle());
  }

  /**
   * Takes the absent pods off their nodes, schedules the pending ones by priority, and returns their outcomes in the given order.
   *
   * @param equal whether the pods are replicas, so that none fits after the first that does not
   * @throws PluginFailedException if a plugin fails, or lacks a kind that it requires
   */
  public List<Outcome> run(List<PodInfo> absent, List<PodInfo> pods, boolean equal) {
    pods.forEach(pod -> asked.add(pod.uid()));
    try {
      absent.forEach(trial::remove);
      absent.forEach(room::assumeVictim);
      List<PodInfo> waiting = pods.stream().sorted(Comparator.comparingInt(PodInfo::priority).reversed()).toList();
      // A pod may wait for a later one, by an affinity or a spread constraint.
      while (scheduleEach(waiting, equal)) {
        waiting = waiting.stream().filter(pod -> !(outcomes.get(pod.uid()) instanceof Outcome.Placed)).toList();
      }
      return pods.stream().map(pod -> requireNonNull(outcomes.get(pod.uid()))).toList();
    } finally {
      room.forgetAssumedVictims();
    }
  }

  /** Gives each pod one attempt, and returns whether a pod was placed after another had failed. */
  private boolean scheduleEach(List<PodInfo> pods, boolean equal) {
    Set<IndexedGroup> triedGroups = new HashSet<>();
    Outcome failure = null;
    int placementsAtFailure = Integer.MAX_VALUE;
    for (PodInfo pod : pods) {
      IndexedGroup group = parts.groups.needsGroupCycle(pod) ? parts.groups.of(pod) : null;
      if (group == null) {
        outcomes.put(pod.uid(), equal && failure != null ? failure : schedulePod(pod));
      } else if (triedGroups.add(group) && group.pending().stream().noneMatch(this::isPlaced)) {
        scheduleGroup(group);
      }
      if (failure == null && !isPlaced(pod)) {
        failure = outcomes.get(pod.uid());
        placementsAtFailure = placements;
      }
    }
    return placements > placementsAtFailure;
  }

  private boolean isPlaced(PodInfo pod) {
    return outcomes.get(pod.uid()) instanceof Outcome.Placed;
  }

  private Outcome schedulePod(PodInfo pod) {
    Outcome held = preEnqueue(pod);
    if (held != null) {
      return held;
    }
    Outcome outcome = place(pod, null);
    while (outcome instanceof Outcome.Unfit && giveUpLeftover(pod)) {
      outcome = place(pod, null);
    }
    if (!preempts || !(outcome instanceof Outcome.Unfit unfit) || trial.snapshot().nodes().isEmpty()) {
      return outcome;
    }
    Proposal proposal = propose(() -> postFilter(pod));
    if (proposal.request != null) {
      int mark = trial.mark();
      List<PodInfo> victims = evict(proposal.request);
      if (place(pod, proposal.request.placements().get(0).node()) instanceof Outcome.Placed placed) {
        return new Outcome.Placed(placed.node, confirm(victims));
      }
      trial.rollBackTo(mark);
    }
    return proposal.after(unfit.reason);
  }

  private void scheduleGroup(IndexedGroup group) {
    List<PodInfo> members = group.pending();
    Outcome rest = members.stream().filter(member -> asked.contains(member.uid())).map(this::preEnqueue).filter(Objects::nonNull)
        .findFirst().orElseGet(() -> placeGroup(group, members));
    members.stream().filter(member -> !isPlaced(member)).forEach(member -> outcomes.put(member.uid(), rest));
  }

  /** Places the members that fit if they reach the minimum, and returns the outcome of the others. */
  private Outcome placeGroup(IndexedGroup group, List<PodInfo> members) {
    var leftOver = new Outcome.Unfit("gang " + group.root().name() + " is placed without this elastic member");
    PodGroupFit fit = searchGroup(members);
    List<String> leftovers = fit.status().isSuccess() || !givesUpClaims(members.get(0)) ? List.of() : trial.leftoverClaims(members);
    if (!leftovers.isEmpty()) { // as PodGroupPostFilter gives them up before the next attempt
      trial.giveUpClaims(leftovers);
      fit = searchGroup(members);
    }
    if (fit.status().isSuccess()) {
      return requireNonNullElse(placeMembers(fit, List.of()), leftOver);
    }
    if (!preempts) {
      return new Outcome.Unfit(fit.status().message());
    }
    Proposal proposal = propose(() -> podGroupPostFilter(group, members));
    if (proposal.request != null) {
      int mark = trial.mark();
      List<PodInfo> victims = evict(proposal.request);
      PodGroupFit freed = searchGroup(members);
      if (freed.status().isSuccess() && placeMembers(freed, victims) == null) {
        return leftOver;
      }
      trial.rollBackTo(mark);
    }
    return proposal.after(fit.status().message());
  }

  /** Frees an unused claim that keeps the pod off a node, as PostFilter does before the next attempt. Returns whether there was one. */
  private boolean giveUpLeftover(PodInfo pod) {
    if (!givesUpClaims(pod) || trial.leftoverClaims(List.of(pod)).isEmpty()) {
      return false;
    }
    var state = new CycleState();
    new NodeFinder(100, null).find(trial.runnerOf(pod), state, pod, trial.snapshot());
    Optional<String> claim = trial.leftoverInTheWay(state, pod);
    claim.ifPresent(uid -> trial.giveUpClaims(List.of(uid)));
    return claim.isPresent();
  }

  /** Returns whether the pod's profile runs the plugin for devices at PostFilter, or at PodGroupPostFilter for a member of a group. */
  private boolean givesUpClaims(PodInfo pod) {
    ProfilePlugins plugins = trial.runnerOf(pod).plugins();
    List<? extends Plugin> postFilters = parts.groups.of(pod) == null ? plugins.postFilter() : plugins.podGroupPostFilter();
    return postFilters.stream().anyMatch(JointAllocator.class::isInstance);
  }

  private PodGroupFit searchGroup(List<PodInfo> members) {
    PodGroupFit fit = parts.groupSearch.apply(members.get(0));
    throwOnError(fit.status());
    gaveUp |= PodGroupSearch.hasGivenUp(fit);
    return fit;
  }

  /** Returns whether the search for a gang has given up, so that the gang may fit as the cluster is. */
  public boolean gaveUp() {
    return gaveUp;
  }

  /** Places all members where the search has put them and returns {@code null}, or places none and returns why. */
  private @Nullable Outcome placeMembers(PodGroupFit fit, List<PodInfo> victims) {
    int mark = trial.mark();
    int placementsBefore = placements;
    for (PodInfo member : fit.placed()) {
      PodInfo pending = member.withNodeName("");
      if (place(pending, member.nodeName()) instanceof Outcome.Unfit unfit && !join(pending, member.nodeName())) {
        trial.rollBackTo(mark);
        placements = placementsBefore;
        return unfit;
      }
    }
    List<PodInfo> evicted = confirm(victims);
    fit.placed().forEach(member -> outcomes.put(member.uid(), new Outcome.Placed(member.nodeName(), evicted)));
    return null;
  }

  /** Places a member whose search has found its devices together with those of the earlier members on the node. */
  private boolean join(PodInfo member, String node) {
    if (!trial.canJoin(member, node)) {
      return false;
    }
    Status status = trial.join(member, node);
    throwOnError(status);
    placements += status.isSuccess() ? 1 : 0;
    return status.isSuccess();
  }

  private @Nullable Outcome preEnqueue(PodInfo pod) {
    Status readiness = trial.readiness(trial.runnerOf(pod));
    throwOnError(readiness.isSuccess() || readiness.isError() ? readiness : Status.error(readiness.message()));
    Status status = trial.preEnqueue(pod);
    throwOnError(status);
    if (!status.isSuccess() && trial.kinds().isCustom(status.plugin())) {
      doubt("whether plugin " + status.plugin() + " would admit a pod later that it holds back now; only its first answer counts");
    }
    return status.isSuccess() ? null : new Outcome.Unfit(status.message());
  }

  /** A rehearsal cannot wait for a custom plugin that has yet to decide, such as one that calls a service. */
  private void doubt(String unchecked) {
    fitCheck.doubt(unchecked);
  }

  /** Puts the pod on the given node, or on the best one. */
  private Outcome place(PodInfo pod, @Nullable String nodeName) {
    ClusterSnapshot snapshot = trial.snapshot();
    if (snapshot.nodes().isEmpty()) {
      return new Outcome.Unfit(CycleFailure.NO_NODES.message());
    }
    ProfileRunner runner = trial.runnerOf(pod);
    CycleState state = new CycleState();
    NodeSearch search = nodeName == null
        ? finder.find(runner, state, pod, snapshot)
        : new NodeFinder(100, null).find(runner, state, pod, snapshot, new NodeFinder.Scope(new int[] {snapshot.indexOf(nodeName)}, "", 1));
    throwOnError(search.status());
    if (search.feasible().isEmpty()) {
      return new Outcome.Unfit(FitMessage.of(search.diagnosis(), nodeName == null ? snapshot.nodes().size() : 1));
    }
    NodePicker.Choice choice = picker.pick(runner, state, pod, search.feasible());
    throwOnError(choice.status());
    NodeInfo node = requireNonNull(choice.node());
    // The node may have passed by a cached result, but plugins are promised Filter's state in a trial.
    Status status = runner.runFilterPluginsWithNominatedPods(state, pod, node);
    status = status.isSuccess() ? trial.reserve(state, pod.withNodeName(node.name())) : status;
    throwOnError(status);
    placements += status.isSuccess() ? 1 : 0;
    return status.isSuccess() ? new Outcome.Placed(node.name(), List.of()) : new Outcome.Unfit(status.message());
  }

  /** The request that PostFilter would open, or its reasons for opening none. */
  private record Proposal(@Nullable RoomRequest request, String refusal) {
    Outcome after(String reason) {
      return new Outcome.Unfit(refusal.isEmpty() ? reason : reason + (reason.endsWith(".") ? " " : ". ") + refusal);
    }
  }

  /** A running scheduler tries a reclaim from other queues before a preemption. A pod that is asked about is no victim. */
  private Proposal propose(Supplier<String> postFilter) {
    room.takeRehearsed(); // a question that was cancelled may have left some
    String refusal = postFilter.get();
    List<RoomRequest> requests = room.takeRehearsed();
    RoomRequest first = requests.stream()
        .filter(request -> request.victims().stream().noneMatch(victim -> asked.contains(victim.pod().uid())))
        .min(Comparator.comparing(request -> request.cause() != EvictionCause.RECLAIM)).orElse(null);
    return new Proposal(first, requests.isEmpty() ? refusal : "The evictions that plugins propose do not make room.");
  }

  /** Removes the request's victims, and the leaving pods that it counts on. */
  private List<PodInfo> evict(RoomRequest request) {
    ClusterSnapshot snapshot = trial.snapshot();
    Map<String, PodInfo> gone = new LinkedHashMap<>();
    request.victims().forEach(victim -> gone.put(victim.pod().uid(), victim.pod()));
    request.awaited().forEach(pod -> gone.put(pod.uid(), pod));
    request.placements().stream().flatMap(placement -> Stream.ofNullable(snapshot.node(placement.node())))
        .flatMap(node -> node.pods().stream()).filter(pod -> pod.terminating() && !room.hangs(pod))
        .forEach(pod -> gone.put(pod.uid(), pod));
    List<PodInfo> present = gone.values().stream().filter(pod -> !room.isVictim(pod)).toList();
    present.forEach(trial::remove);
    return present;
  }

  /** Takes the removed pods out of their groups, and returns those that were not leaving anyway. */
  private List<PodInfo> confirm(List<PodInfo> removed) {
    removed.forEach(room::assumeVictim);
    return removed.stream().filter(pod -> !pod.terminating()).toList();
  }

  /** Returns the plugins' reasons. An error without an exception, such as a refused write, is a reason too. */
  private String postFilter(PodInfo pod) {
    var cancellation = new CancellationSource();
    var result = new CompletableFuture<PostFilterResult>();
    trial.runnerOf(pod).runPostFilterPlugins(new RepeatedSearch(pod), pod, cancellation, result::complete);
    if (!result.isDone()) {
      cancellation.cancel("a rehearsal does not wait");
      doubt("the result of a PostFilter plugin that answers later");
      return "A PostFilter plugin that answers later was not awaited.";
    }
    Status status = result.join().status();
    if (status.cause() != null) {
      throwOnError(status);
    }
    return status.message();
  }

  private String podGroupPostFilter(IndexedGroup group, List<PodInfo> members) {
    List<String> reasons = new ArrayList<>();
    for (PodGroupPostFilterPlugin plugin : trial.runnerOf(members.get(0)).plugins().podGroupPostFilter()) {
      Status status = call("PodGroupPostFilter", plugin, () -> plugin.podGroupPostFilter(group, members).status());
      reasons.addAll(status.reasons());
      if (status.code() != Code.UNSCHEDULABLE) {
        break;
      }
    }
    return String.join(", ", reasons);
  }

  private static Status call(String point, Plugin plugin, Supplier<Status> call) {
    Status status;
    try {
      status = requireNonNull(call.get(), "it returned null");
    } catch (Exception e) {
      status = PluginFailure.of(plugin.name(), e);
    }
    if (status.isError()) {
      String message = "running " + point + " plugin \"" + plugin.name() + "\": " + status.message();
      throw new PluginFailedException(new Status(Code.ERROR, List.of(message), plugin.name(), status.cause()));
    }
    return status;
  }

  private static void throwOnError(Status status) {
    if (status.isError()) {
      throw new PluginFailedException(status);
    }
  }

  /** The failed search of a pod, repeated whenever a plugin's own trial has changed the snapshot. */
  private final class RepeatedSearch implements FailedSearch {
    private final PodInfo pod;
    private CycleState state = new CycleState();
    private @Nullable Diagnosis diagnosis;
    private long version = -1;

    RepeatedSearch(PodInfo pod) {
      this.pod = pod;
    }

    @Override
    public boolean stillFails(boolean waited) {
      ClusterSnapshot snapshot = trial.snapshot();
      if (snapshot.version() != version) {
        version = snapshot.version();
        state = new CycleState();
        diagnosis = finder.find(trial.runnerOf(pod), state, pod, snapshot).diagnosis();
      }
      return true;
    }

    @Override
    public CycleState state() {
      return state;
    }

    @Override
    public NodeToStatus statuses() {
      return requireNonNull(diagnosis).nodes();
    }
  }
}
