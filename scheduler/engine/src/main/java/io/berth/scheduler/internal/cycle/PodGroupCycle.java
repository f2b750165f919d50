package io.berth.scheduler.internal.cycle;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.NominatingInfo;
import io.berth.framework.NominationLoss;
import io.berth.framework.PluginFailedException;
import io.berth.framework.PodWait;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.metrics.Counter;
import io.berth.framework.metrics.Histogram;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.scheduler.Explanation.PlacementExplanation;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import io.berth.scheduler.internal.queue.QueuedPod;
import io.berth.scheduler.internal.queue.Rejection;
import io.berth.scheduler.internal.runtime.PermitOutcome;
import io.berth.scheduler.internal.runtime.ProfileRunner;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.gangs.PodGroupIndex;
import io.berth.services.internal.ports.SizeByNode;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.UndecidedNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Places the pending members of a pod group together. It searches in a trial, so a failure leaves nothing behind. In the same task each
 * member is then filtered on its chosen node alone and reserved for real, and waits at a {@link BindBarrier}.
 *
 * <p>Source: pkg/scheduler/schedule_one_podgroup.go, v1.38.0-rc.0.
 */
public final class PodGroupCycle implements PodGroupIndex.Searcher {
  private static final Duration LEFT_OVER_PAUSE = Duration.ofSeconds(5);
  private static final double[] DURATION_BUCKETS = IntStream.range(0, 15).mapToDouble(i -> 0.001 * (1 << i)).toArray();

  private final Parts parts;
  private final CycleContext context;
  private final BindingCycles bindings;
  private final NodeFinder finder;
  private final Map<String, BindBarrier> barriers = new HashMap<>();
  private final Counter attemptCount;
  private final Histogram attemptDuration;
  private @Nullable Domain cluster;
  private long topologyVersion;

  /** The trials and runners that the planning service provides. */
  public interface Trials {
    /** Runs the function in a trial that sees held room as a cycle does. */
    <T> T groupTrial(Function<SearchTrial, T> steps);

    /** Returns a runner of the profile that ignores the nominations and the held room of these pods, until the next call or trial. */
    ProfileRunner ignoring(Set<String> uids, ProfileRunner profile);
  }

  /** The parts of the engine that a group cycle uses. */
  public record Parts(
      SchedulingCycle cycle,
      PodGroupIndex index,
      Trials trials,
      Map<String, ProfileRunner> profiles,
      SnapshotFeed snapshots,
      RandomGenerator random,
      int percentageOfNodesToScore) {}

  /** Creates the cycle of a scheduler that has sources. */
  public PodGroupCycle(Parts parts) {
    this.parts = parts;
    bindings = parts.cycle.bindings();
    context = bindings.context;
    finder = new NodeFinder(parts.percentageOfNodesToScore, parts.cycle.results);
    attemptCount = context.metrics().counter(
        "scheduler_podgroup_schedule_attempts_total", "Number of attempts to schedule pod groups, by result.", "result", "profile");
    attemptDuration = context.metrics().histogram("scheduler_podgroup_scheduling_algorithm_duration_seconds",
        "Duration of the search for a pod group, with its PostFilter.", DURATION_BUCKETS);
  }

  /** Runs the cycle of the popped pod's group and returns true, or returns false if the pod is scheduled by itself. */
  public boolean run(QueuedPod head) {
    PodInfo pod = head.pod();
    if (!parts.index.isPending(pod)) {
      return false;
    }
    if (parts.index.whyHeld(pod) != null) { // its group has changed since PreEnqueue
      putBack(head);
      return true;
    }
    IndexedGroup group = parts.index.of(pod);
    if (group == null || (!parts.index.needsGroupCycle(pod) && !barriers.containsKey(group.id()))) {
      return false;
    }
    List<PodInfo> pending = group.triedWith(pod);
    Map<String, QueuedPod> ready = new HashMap<>(Map.of(head.uid(), head));
    context.queue().ungated(pending).forEach(sibling -> ready.put(sibling.uid(), sibling));
    List<PodInfo> members = pending.stream().filter(member -> ready.containsKey(member.uid())).toList();
    String obstacle = whyNotNow(group, members);
    if (obstacle != null) {
      group.whileHeld(obstacle, () -> {
        putBack(head);
        context.queue().ungated(members);
      });
      return true;
    }
    Map<String, Attempt> attempts = new LinkedHashMap<>();
    members.forEach(member -> attempts.put(member.uid(), begin(requireNonNull(ready.get(member.uid())), head)));
    schedule(group, members, attempts);
    return true;
  }

  private void putBack(QueuedPod head) {
    context.queue().done(head.uid());
    context.queue().add(head.pod());
  }

  private @Nullable String whyNotNow(IndexedGroup group, List<PodInfo> ready) {
    BindBarrier barrier = barriers.get(group.id());
    if (barrier != null && barrier.failure() != null) {
      return "waiting for the other members of " + group.root() + " to be unreserved";
    }
    Map<PodGroupInfo, List<PodInfo>> byLeaf = group.byLeaf(ready);
    if (group.root().hasMinimum(leaf -> group.placedIn(leaf) + byLeaf.getOrDefault(leaf, List.of()).size())) {
      return null;
    }
    Set<PodInfo> ungated = new HashSet<>(ready);
    return group.pending().stream().filter(member -> !ungated.contains(member)).findFirst()
        .map(gated -> "waiting for pod " + gated.name() + " of " + group.root() + ", which is held").orElse(null);
  }

  private Attempt begin(QueuedPod member, QueuedPod head) {
    if (!member.equals(head)) {
      context.queue().popSibling(member);
    }
    PodInfo pod = member.pod();
    context.observer().cycleBegins(pod, member.attempts());
    return new Attempt(member, pod, profileOf(pod), new CycleState(), context.timers().nanoTime());
  }

  private ProfileRunner profileOf(PodInfo pod) {
    return requireNonNull(parts.profiles.get(pod.schedulerName()));
  }

  private void schedule(IndexedGroup group, List<PodInfo> members, Map<String, Attempt> attempts) {
    long start = context.timers().nanoTime();
    Map<String, String> nominated = nominations(members);
    // The trial hides the nominations of its members, while cached results must hold for the real nominations.
    NodeFinder nodes = nominated.isEmpty() ? finder : new NodeFinder(parts.percentageOfNodesToScore, null);
    Function<Set<String>, PodGroupSearch.Result> searchOutside = excluded -> parts.trials.groupTrial(trial -> {
      PodGroupSearch.Settings settings = settings(trial, nodes, parts.random, nominated, null);
      PodGroupSearch.Result free = new PodGroupSearch(trial, group, members, settings).outside(excluded).run();
      return free.failure() == null && takesHeldRoom(free.seats(), members, nominated)
          ? new PodGroupSearch(trial, group, members, settings).outside(excluded).onPreferredNodesOnly().run()
          : free;
    });
    Supplier<PodGroupSearch.Result> search = () -> avoidingRejectingNodes(members, searchOutside);
    RoomPrecedence precedence = context.room().precedence();
    PodGroupSearch.Result elsewhere = precedence.hasLastResort(members.get(0)) ? precedence.withoutLastResort(search) : null;
    PodGroupSearch.Result result = elsewhere != null && elsewhere.failure() == null ? elsewhere : search.get();
    String outcome = "scheduled";
    CycleFailure failure = result.failure();
    if (failure == null) {
      List<MemberPlacer.Seat> seats = seatsToTake(group, result.seats());
      attempts.values().forEach(attempt -> result.keepDevices().accept(attempt.state()));
      parts.cycle.pinningSnapshot(() -> commit(group, seats, attempts, seats.size() < result.seats().size()));
    } else {
      group.failed(failure.asStatus(), result.asFit().placed());
      Verdict verdict = failure.unschedulable() ? postFilter(group, members, failure)
          : new Verdict(failure, UndecidedNodes.isUndecided(failure.asStatus()));
      Map<String, Object> signatures = verdict.provisional ? Map.of() : signaturesOf(group, members, failure.rejection(), verdict.failure);
      for (Attempt attempt : attempts.values()) {
        bindings.failures.failed(attempt, verdict.failure, nominationAfterFailure(attempt.pod(), verdict), signatures.get(attempt.uid()));
      }
      boolean hasRoom = members.stream().anyMatch(member -> context.room().reservationOf(member) != null);
      outcome = !failure.unschedulable() ? "error" : hasRoom ? "waiting_on_preemption" : "unschedulable";
    }
    attemptCount.increment(outcome, members.get(0).schedulerName());
    attemptDuration.observe((context.timers().nanoTime() - start) / 1e9);
  }

  /** Searches all nodes first, so that a gang which fits nowhere costs one search. A left-over elastic member gets its own cycle. */
  private PodGroupSearch.Result avoidingRejectingNodes(List<PodInfo> members, Function<Set<String>, PodGroupSearch.Result> searchOutside) {
    PodGroupSearch.Result anywhere = searchOutside.apply(Set.of());
    if (anywhere.failure() != null) {
      return anywhere;
    }
    for (Set<String> excluded : context.admissionFailures().exclusionsFor(members)) {
      if (anywhere.seats().stream().noneMatch(seat -> excluded.contains(seat.pod().nodeName()))) {
        break;
      }
      PodGroupSearch.Result elsewhere = searchOutside.apply(excluded);
      if (elsewhere.failure() == null && !elsewhere.seats().isEmpty()) {
        return elsewhere;
      }
    }
    return anywhere;
  }

  /** A gang is like another only if all its members have been tried, and none has a node. */
  private Map<String, Object> signaturesOf(IndexedGroup group, List<PodInfo> members, Rejection ofSearch, CycleFailure failure) {
    FailureSignatures signatures = parts.cycle.signatures;
    boolean whole = group.root().count(group::placedIn) == 0 && members.size() == group.pending().size();
    return whole && signatures.mayHaveOne(profileOf(members.get(0)), failure)
        ? parts.trials.groupTrial(trial -> signatures.ofGang(trial, members, ofSearch))
        : Map.of();
  }

  /**
   * Returns only the core if other pods wait for their turn. The elastic members then follow one at a time, after the minimums of the other
   * jobs. They have still had their say in the choice of the domain.
   */
  private List<MemberPlacer.Seat> seatsToTake(IndexedGroup group, List<MemberPlacer.Seat> found) {
    if (!group.root().putsCoreFirst() || group.hasMinimum() || !context.queue().view().hasPodsInLine()) {
      return found;
    }
    Map<PodGroupInfo, Integer> taken = new HashMap<>();
    int count = 0;
    while (count < found.size() && !group.root().hasMinimum(leaf -> group.placedIn(leaf) + taken.getOrDefault(leaf, 0))) {
      taken.merge(found.get(count++).leaf(), 1, Integer::sum);
    }
    return found.subList(0, count);
  }

  /** Returns whether a member would go to the node that is held for a sibling which is left without one, and would have to evict again. */
  private boolean takesHeldRoom(List<MemberPlacer.Seat> seats, List<PodInfo> members, Map<String, String> nominated) {
    if (nominated.isEmpty() || seats.size() == members.size()) {
      return false;
    }
    Set<String> seated = seats.stream().map(seat -> seat.pod().uid()).collect(Collectors.toSet());
    Set<String> held = members.stream().filter(member -> !seated.contains(member.uid()) && context.room().reservationOf(member) != null)
        .flatMap(member -> Stream.ofNullable(nominated.get(member.uid()))).collect(Collectors.toSet());
    return seats.stream().map(MemberPlacer.Seat::pod)
        .anyMatch(pod -> held.contains(pod.nodeName()) && !pod.nodeName().equals(nominated.get(pod.uid())));
  }

  private Map<String, String> nominations(List<PodInfo> members) {
    Map<String, String> nodes = new HashMap<>();
    members.forEach(member -> nodes.compute(member.uid(), (uid, none) -> context.queue().nominator().nominatedNode(uid)));
    return nodes;
  }

  private PodGroupSearch.Settings settings(
      SearchTrial trial, NodeFinder nodes, RandomGenerator random, Map<String, String> preferred, @Nullable ToLongFunction<String> cost) {
    return new PodGroupSearch.Settings(cluster(trial), nodes, random, preferred, cost);
  }

  private Domain cluster(SearchTrial trial) {
    if (cluster == null || topologyVersion != context.cache().topologyVersion()) {
      cluster = Domain.cluster(trial.snapshot());
      topologyVersion = context.cache().topologyVersion();
    }
    return cluster;
  }

  private static SearchTrial own(Trial trial) {
    if (trial instanceof SearchTrial own) {
      return own;
    }
    throw new IllegalArgumentException("a pod group needs the trial that Planning.trial passes, not a " + trial.getClass().getName());
  }

  @Override
  public List<Placement> placements(IndexedGroup group, Trial trial) {
    Set<PodInfo> replaced =
        group.pending().stream().findFirst().map(group::otherRevisions).filter(old -> group.hasMinimumWithout(old::contains))
            .orElse(Set.of());
    List<PodInfo> placed =
        group.placed().stream().filter(pod -> !replaced.contains(pod) && trial.snapshot().node(pod.nodeName()) != null).toList();
    try {
      return group.pending().stream().limit(1)
          .flatMap(pod -> new PlacementRunner(profileOf(pod).plugins()).generate(group.root(), 0, cluster(own(trial)), trial.snapshot())
              .stream())
          .filter(domain -> placed.stream().map(PodInfo::nodeName).allMatch(domain::contains)).map(Domain::asPlacement).toList();
    } catch (PluginFailedException reported) {
      return List.of(); // the group's own cycle names the plugin, and the caller goes on with other jobs
    }
  }

  @Override
  public PodGroupFit searchRanked(
      IndexedGroup group, Trial trial, List<PodInfo> members, Function<Set<String>, Comparator<String>> ranking) {
    SearchTrial own = own(trial);
    var nodes = new NodeFinder(parts.percentageOfNodesToScore, null);
    return new PodGroupSearch(own, group, members, settings(own, nodes, new Random(0), Map.of(), null)).rankedBy(ranking).run().asFit();
  }

  @Override
  public PodGroupFit search(IndexedGroup group, Trial trial, List<PodInfo> members, ToLongFunction<String> nodeCost,
      Consumer<String> rejectors) {
    SearchTrial own = own(trial);
    Map<String, String> free = group.lastFit().stream().collect(Collectors.toMap(PodInfo::uid, PodInfo::nodeName));
    PodGroupSearch.Result result =
        new PodGroupSearch(own, group, members, settings(own, new NodeFinder(100, null), new Random(0), free, nodeCost)).run();
    Optional.ofNullable(result.failure()).ifPresent(failure -> failure.rejection().unschedulablePlugins().forEach(rejectors));
    return result.asFit();
  }

  @Override
  public PodGroupFit fits(IndexedGroup group, Trial trial, List<PodInfo> members) {
    Map<String, String> nodes = members.stream().collect(Collectors.toMap(PodInfo::uid, PodInfo::nodeName));
    List<PodInfo> pending = group.pending().stream().filter(pod -> nodes.containsKey(pod.uid())).toList();
    if (pending.isEmpty() || pending.size() < members.size()) {
      return new PodGroupFit(Status.unresolvable("not all of the pods are pending members of " + group.root()), List.of(), "");
    }
    SearchTrial own = own(trial);
    PodGroupFit fit = new PodGroupSearch(own, group, pending, settings(own, new NodeFinder(100, null), new Random(0), nodes, null))
        .onPreferredNodesOnly().joiningAtOnce().run().asFit();
    if (!fit.status().isSuccess() || fit.placed().size() == members.size()) {
      return fit;
    }
    String tooFew = "only " + fit.placed().size() + " of " + members.size() + " members of " + group.root() + " fit";
    return new PodGroupFit(Status.unschedulable(tooFew), fit.placed(), fit.placement());
  }

  @Override
  public boolean hasCustomScores(PodInfo member) {
    return new PlacementRunner(profileOf(member).plugins()).hasCustomScores();
  }

  @Override
  public OptionalLong score(IndexedGroup group, Trial trial, Placement placement, List<PodInfo> members) {
    SearchTrial own = own(trial);
    int mark = own.mark();
    try {
      members.forEach(own::remove); // as in a search, their own nominations do not count
      if (!members.stream().allMatch(member -> own.place(member, member.nodeName()).isSuccess())) {
        return OptionalLong.empty();
      }
      var runner = new PlacementRunner(profileOf(members.get(0)).plugins());
      return OptionalLong
          .of(PlacementRunner.total(runner.customScores(group.root(), cluster(own).intersect(placement), members, own.snapshot())));
    } catch (PluginFailedException reported) {
      return OptionalLong.empty();
    } finally {
      own.rollBackTo(mark);
    }
  }

  /** Compares the placements for the pending members of the pod's group, or for all its members if the pod has a node. Leaves no trace. */
  public List<PlacementExplanation> explainPlacements(PodInfo pod) {
    IndexedGroup group = parts.index.of(pod);
    if (group == null) {
      return List.of();
    }
    boolean isPending = parts.index.isPending(pod);
    List<PodInfo> members = Stream.concat(isPending ? Stream.empty() : group.placed().stream(), group.pending().stream())
        .filter(member -> parts.profiles.containsKey(member.schedulerName())).map(member -> member.withNodeName("")).toList();
    return members.isEmpty() ? List.of() : parts.trials.groupTrial(trial -> {
      var search = new PodGroupSearch(trial, group, members, settings(trial, new NodeFinder(100, null), new Random(0), Map.of(), null));
      return (isPending ? search : search.anew()).explainPlacements();
    });
  }

  /** Returns what a cycle would find for all pending members of the pod's group, or {@code null} if it has none. Leaves no trace. */
  public @Nullable PodGroupFit explain(PodInfo pod) {
    IndexedGroup group = parts.index.of(pod);
    List<PodInfo> members = group == null ? List.of() : group.pending();
    return group == null || members.isEmpty() ? null : parts.trials.groupTrial(trial -> new PodGroupSearch(
        trial, group, members, settings(trial, new NodeFinder(100, null), new Random(0), nominations(members), null)).run().asFit());
  }

  /**
   * The outcome of a failed cycle after PostFilter.
   *
   * @param provisional whether a plugin has ended PostFilter to wait for an event, such as the release of the members' own claims
   */
  private record Verdict(CycleFailure failure, boolean provisional) {}

  private Verdict postFilter(IndexedGroup group, List<PodInfo> members, CycleFailure failure) {
    boolean provisional = false;
    List<String> answers = new ArrayList<>();
    Set<String> rejectors = new TreeSet<>(failure.rejection().unschedulablePlugins());
    for (PodGroupPostFilterPlugin plugin : profileOf(members.get(0)).plugins().podGroupPostFilter()) {
      Status status;
      try {
        PostFilterResult result = requireNonNull(plugin.podGroupPostFilter(group, members), "it returned null");
        rejectors.addAll(result.waitsFor());
        status = result.status();
        provisional = status.code() == Code.UNSCHEDULABLE_AND_UNRESOLVABLE && !result.waitsFor().isEmpty();
      } catch (Exception e) {
        status = PluginExceptions.report(plugin.name(), "podGroupPostFilter", e).status();
      }
      if (status.isError() && !context.thread().wasReported(status.cause())) {
        LoggerFactory.getLogger(PodGroupCycle.class)
            .error("PodGroupPostFilter of {} failed for {}: {}", plugin.name(), group.root(), status.message(), status.cause());
      }
      answers.addAll(status.reasons());
      if (status.code() != Code.UNSCHEDULABLE) {
        break;
      }
    }
    String message = failure.message();
    for (int i = 0; i < answers.size(); i++) {
      message = (message.endsWith(".") ? message.substring(0, message.length() - 1) : message) + (i == 0 ? ". " : ", ") + answers.get(i);
    }
    var rejection = new Rejection(rejectors, failure.rejection().pendingPlugins(), failure.rejection().resolvablePlugins());
    return new Verdict(new CycleFailure(true, message, rejection, null, !answers.isEmpty()), provisional);
  }

  /** A member keeps its nomination while its victims leave or its claims are released. After a restart, only that may hold its room. */
  private NominatingInfo nominationAfterFailure(PodInfo member, Verdict verdict) {
    Reservation held = context.room().reservationOf(member);
    return held != null && (verdict.provisional || !held.isReplaceable()) ? NominatingInfo.NOOP : NominatingInfo.CLEAR;
  }

  /** Cycle states of the trial are stale after its rollback, so each member gets a new one. */
  private void commit(IndexedGroup group, List<MemberPlacer.Seat> seats, Map<String, Attempt> attempts, boolean postpones) {
    // If the gang fails from here on, its own Unreserve wakes it. A broken one would be popped early, again and again.
    attempts.values().forEach(attempt -> attempt.queued().serveWholeBackoff());
    Set<String> uids = Set.copyOf(attempts.keySet());
    List<MemberPlacer.Seat> reserved = new ArrayList<>();
    for (MemberPlacer.Seat seat : seats) {
      Attempt attempt = requireNonNull(attempts.get(seat.pod().uid()));
      CycleFailure failure = reserve(attempt, seat.pod().nodeName(), parts.trials.ignoring(uids, attempt.profile()));
      if (failure == null) {
        reserved.add(seat);
        continue;
      }
      attempts.remove(attempt.uid());
      bindings.failures.failed(attempt, failure.withBackoff(), NominatingInfo.CLEAR);
      if (seat.core() || reserved.isEmpty()) {
        CycleFailure shared = failure.ofSibling(attempt.pod(), group.root());
        group.failed(shared.asStatus(), List.of());
        takeBack(reserved, attempts, shared);
        return;
      }
    }
    permit(group, reserved, attempts, postpones);
  }

  private @Nullable CycleFailure reserve(Attempt attempt, String node, ProfileRunner filters) {
    ClusterSnapshot snapshot = parts.snapshots.update();
    var scope = new NodeFinder.Scope(new int[] {snapshot.indexOf(node)}, "", 1);
    NodeSearch search = new NodeFinder(100, null).find(filters, attempt.state(), attempt.pod(), snapshot, scope);
    if (search.feasible().isEmpty()) {
      return search.status().isSuccess() ? CycleFailure.unfit(search.diagnosis(), 1) : CycleFailure.error(search.status());
    }
    PodInfo assumed = SizeByNode.placed(attempt.state(), attempt.pod(), node);
    Status status = context.cache().assume(assumed);
    if (!status.isSuccess()) {
      return CycleFailure.error(status);
    }
    context.queue().nominator().deleteNominatedPodIfExists(assumed, NominationLoss.BOUND);
    status = attempt.profile().runReservePluginsReserve(attempt.state(), assumed, node);
    if (!status.isSuccess()) {
      bindings.unreserveAndForget(attempt, assumed);
      return CycleFailure.onNode(status);
    }
    return null;
  }

  /** Unreserves these members, and ends all attempts that are left. */
  private void takeBack(List<MemberPlacer.Seat> reserved, Map<String, Attempt> attempts, CycleFailure failure) {
    for (int i = reserved.size() - 1; i >= 0; i--) {
      PodInfo pod = reserved.get(i).pod();
      bindings.unreserveAndForget(requireNonNull(attempts.get(pod.uid())), pod);
    }
    attempts.values().forEach(attempt -> bindings.failures.failed(attempt, failure, NominatingInfo.CLEAR));
  }

  private void permit(IndexedGroup group, List<MemberPlacer.Seat> reserved, Map<String, Attempt> attempts, boolean postpones) {
    boolean retriesMember = reserved.stream().map(seat -> requireNonNull(attempts.get(seat.pod().uid())))
        .anyMatch(attempt -> attempt.queued().attempts() > 1 && !wasLeftOver(attempt));
    BindBarrier barrier = barriers.computeIfAbsent(group.id(), id -> newBarrier(group));
    reserved.stream().filter(MemberPlacer.Seat::core).forEach(seat -> barrier.await(seat.pod().uid()));
    for (int i = 0; i < reserved.size(); i++) {
      PodInfo pod = reserved.get(i).pod();
      Attempt attempt = requireNonNull(attempts.remove(pod.uid()));
      PermitOutcome permit = attempt.profile().runPermitPlugins(attempt.state(), pod, pod.nodeName());
      if (permit.status().isSuccess() || permit.status().isWait()) {
        bindings.begin(attempt, pod, permit.waits(), barrier);
      } else {
        CycleFailure failure = CycleFailure.onNode(permit.status()).withBackoff();
        context.room().bindingFailed(pod, permit.status().message());
        bindings.unreserveAndForget(attempt, pod);
        bindings.failures.failed(attempt, failure, NominatingInfo.CLEAR);
        barrier.failed(pod, failure);
      }
      CycleFailure shared = barrier.failure();
      if (shared != null) {
        takeBack(reserved.subList(i + 1, reserved.size()), attempts, shared);
        return;
      }
    }
    barrier.startClock();
    // Elastic members without a node get a cycle of their own at once, in which they may preempt.
    var leftOver = new CycleFailure(
        true, "gang " + group.root().name() + " is placed without this elastic member", Rejection.by(PodGroupSource.GANG_SCHEDULING), null);
    // That cycle takes failed siblings out of their backoff, so a sibling that always fails would be retried without a pause.
    boolean loops = retriesMember && attempts.values().stream().anyMatch(PodGroupCycle::wasLeftOver);
    for (Attempt attempt : attempts.values()) {
      if (postpones) {
        bindings.failures.postponed(attempt, leftOver.rejection());
      } else {
        bindings.failures.failed(attempt, leftOver, NominatingInfo.NOOP);
      }
    }
    List<PodInfo> left = attempts.values().stream().map(Attempt::pod).toList();
    if (loops) {
      context.timers().schedule(LEFT_OVER_PAUSE, () -> context.thread().execute(() -> context.queue().activate(left)));
    } else {
      context.queue().activate(left);
    }
  }

  private static boolean wasLeftOver(Attempt attempt) {
    return attempt.queued().unschedulablePlugins().equals(Set.of(PodGroupSource.GANG_SCHEDULING));
  }

  private BindBarrier newBarrier(IndexedGroup group) {
    return new BindBarrier(context, group, () -> parts.index.current(group), () -> {
      barriers.remove(group.id());
      List<PodInfo> held = parts.index.current(group).pending().stream().filter(this::isGated).toList();
      context.thread().execute(() -> context.queue().activate(held));
    });
  }

  private boolean isGated(PodInfo pod) {
    PodWait wait = context.holds().find(pod.uid());
    return wait != null && wait.isHeldBy(PodGroupSource.GANG_SCHEDULING);
  }

  /** Cancels the time limits of the barriers. */
  public void close() {
    List.copyOf(barriers.values()).forEach(BindBarrier::end);
  }
}
