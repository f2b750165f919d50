package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.DefaultPreemption;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShareObserver;
import io.berth.resize.plugins.Reclaim;
import io.berth.resize.queues.QueueResource;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.Scheduler;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checks of each reclaim, of the room that it reserves, and of the shares and waiting pods at rest. */
final class ReclaimChecks implements FairShareObserver, WorldObserver {
  private static final Duration LONGEST_RECLAIM = Duration.ofMinutes(5);

  private final LostPods lostPods = new LostPods();
  private final World world;
  private final NaiveFit fit;
  private final QueueReader reader;
  private final NaiveFit themed;
  private final List<ThemeRun> others;
  private final EvictionChecks evictions;
  private final Map<String, Long> counts;
  private final RestOfReclaims rest;
  private final Map<String, Reclaim> open = new LinkedHashMap<>();
  private final Map<Reclaim, Instant> openedAt = new HashMap<>();
  /** The open reclaims that no step of the history and no fault can have disturbed. */
  private final Set<Reclaim> undisturbed = new HashSet<>();
  /** Victims that the scheduler may or may not count as leaving. */
  private final Set<String> doubtful = new HashSet<>();
  private final Set<String> named = new HashSet<>();
  private final Set<String> winners = new HashSet<>();
  /** The victims of the reclaim that is being judged. Its request is open already, but they were running when it was decided. */
  private Set<String> judged = Set.of();
  private Map<String, QueueShare> shares = Map.of();
  private Instant divided = Instant.MIN;
  private Instant calmFrom = Instant.MAX;

  ReclaimChecks(World world, NaiveFit fit, QueueReader reader, List<ThemeRun> others, Map<String, Long> counts) {
    this.world = world;
    this.fit = fit;
    this.reader = reader;
    this.others = others;
    this.themed = new NaiveFit(others);
    this.evictions = EvictionChecks.among(others);
    this.counts = counts;
    this.rest = new RestOfReclaims(world);
    WorldAccess.get().observe(world, rest);
  }

  void before(Action action) {
    undisturbed.clear();
    calmFrom = action instanceof Action.Rest ? world.time().now() : Instant.MAX;
    rest.changed();
  }

  @Override
  public void schedulerStarted(World here, Scheduler scheduler) {
    open.clear();
    doubtful.clear();
    divided = Instant.MIN;
    shares = Map.of();
  }

  @Override
  public void divided(Map<String, QueueShare> result) {
    require(!divided.plusSeconds(1).isAfter(world.time().now()), "division", "two divisions within a second");
    divided = world.time().now();
    shares = result;
  }

  @Override
  public void reclaimed(Reclaim reclaim) {
    KnownCluster known = requireNonNull(WorldAccess.get().known(world));
    List<Pod> victims = reclaim.victims().stream().map(victim -> victim.pod().pod()).toList();
    // NaiveVictims judges the pods that are preempted in the winner's queue. The rules of reclaim apply as if they were gone.
    List<Pod> reclaimed = reclaim.victims().stream().filter(victim -> !victim.queue().equals(reclaim.queue()))
        .map(victim -> victim.pod().pod()).toList();
    WorldAccess.get().story(world)
        .tell(reclaim + " " + reclaim.victims().stream().map(victim -> victim.pod().key() + ": " + victim.reason()).toList());
    count(victims.isEmpty() ? "reclaims of room that is being released" : "reclaims with evictions");
    boolean resumed = evictions.held().stream()
        .anyMatch(promise -> promise.room.request().isResumed() && promise.room.isFor(reclaim.pod().uid()));
    // The members of a gang are reported in the order of their search, in which the victims of later members were still running.
    judged = evictions.held().stream().filter(promise -> promise.room.isFor(reclaim.pod().uid()))
        .flatMap(promise -> promise.room.request().victims().stream()).filter(victim -> victim.cause() == EvictionCause.RECLAIM)
        .map(victim -> victim.pod().uid()).collect(Collectors.toSet());
    named.addAll(PodStates.uids(victims));
    if (!resumed && isCertain(known)) { // an earlier scheduler has decided, on other facts
      count("reclaims compared with the rules");
      checkRules(known, reclaim, reclaimed);
    }
    judged = Set.of();
    open.put(reclaim.pod().uid(), reclaim);
    winners.add(reclaim.pod().uid());
    openedAt.put(reclaim, world.time().now());
    doubtful.addAll(PodStates.uids(victims.stream().filter(pod -> !PodStates.hasNode(pod)).toList()));
    reclaimed.forEach(rest::lost);
    require(fitsAfterwards(known, reclaim, List.of()), "reclaim", reclaim + " in vain");
    if (!calmFrom.isAfter(world.time().now()) && isUpToDate(known)) {
      undisturbed.add(reclaim);
    }
  }

  private boolean isUpToDate(KnownCluster known) {
    return Stream.of(ResourceKind.PODS, ResourceKind.NODES, KaiQueue.KIND, KaiPodGroup.KIND)
        .allMatch(kind -> versions(known.all(kind)).equals(versions(Seen.in(world).all(kind))));
  }

  private static Set<String> versions(Collection<? extends HasMetadata> objects) {
    return objects.stream().map(object -> object.getMetadata().getResourceVersion()).collect(Collectors.toSet());
  }

  private boolean isCertain(KnownCluster known) {
    boolean alone = evictions.held().stream().allMatch(promise -> promise.room.cause() == EvictionCause.RECLAIM);
    return alone && !reader.hasNodePools() && !hasResizedChoice(known) && new NaiveGpus(Seen.by(known)).areExact() && !known.isAhead()
        && known.leaving().isEmpty()
        && known.pods().stream().noneMatch(pod -> reader.awaitsOwner(pod, known))
        && known.pods().stream().noneMatch(pod -> pod.isMarkedForDeletion()
            ? !Instant.parse(pod.getMetadata().getDeletionTimestamp()).plusSeconds(30).isAfter(world.time().now())
                || reader.mayBeWrittenOff(pod)
            : doubtful.contains(pod.getMetadata().getUid()) || isVictimOfAnother(pod));
  }

  /** As upstream, a pod that is resized while it is being bound counts with its old size until it has its node. */
  private boolean hasResizedChoice(KnownCluster known) {
    return known.chosen().stream().anyMatch(chosen -> Optional.ofNullable(known.pod(chosen.key()))
        .filter(now -> !fit.read(now).wants().equals(fit.read(chosen.pod()).wants())).isPresent());
  }

  private boolean isVictimOfAnother(Pod pod) {
    String uid = pod.getMetadata().getUid();
    return evictions.wasVictim(pod) && !named.contains(uid) && !judged.contains(uid);
  }

  private void checkRules(KnownCluster known, Reclaim reclaim, List<Pod> victims) {
    List<Pod> running = staying(known, Set.of());
    Pod asker = reclaim.pod().pod();
    // A deferred resize is charged already, so its pod asks as a new one of that size would.
    List<Pod> charged =
        staying(known, open.keySet()).stream().filter(pod -> !pod.getMetadata().getUid().equals(reclaim.pod().uid())).toList();
    var naive = divide(Seen.by(known), charged);
    checkShares(naive);
    // A gang starts when all its victims have gone. Its earlier members are charged, so the last one is checked for the whole gang.
    List<Pod> ofGang = charged.stream().filter(pod -> judged.contains(pod.getMetadata().getUid())).toList();
    List<Pod> freed = ThemeRun.gangOf(others, asker) == null ? victims : ofGang;
    require(PodStates.hasNode(asker) || naive.isWithinLimits(asker, freed), "reclaim", reclaim + ", but a limit is still in its way");
    for (Pod victim : victims) {
      List<Pod> job = membersOfJob(victim, running);
      boolean endsJob =
          ThemeRun.gangOf(others, victim) == null && !job.isEmpty() && PodStates.uids(victims).containsAll(PodStates.uids(job));
      Instant latestStart = world.time().now().minus(naive.minRuntime(asker, victim));
      require(!endsJob || job.stream().anyMatch(pod -> !Instant.parse(pod.getMetadata().getCreationTimestamp()).isAfter(latestStart)),
          "reclaim", reclaim + ", which ends a job that has not even existed for its minimum run time");
    }
    if (reader.savesWork && naive.ownsItsGpus(asker)) {
      return; // shares do not decide here, and conformance/judges/promises judges the quotas
    }
    require(naive.mayAsk(asker), "reclaim", reclaim + ", but may not ask");
    for (Pod victim : victims) {
      if (reader.savesWork && !reader.isPlaceholder(victim) && naive.isSurelyLoan(asker, victim)) {
        count("victims of loans with leastLostWork");
        require(!SharingTheme.isSession(victim), "loan", reclaim + ", which evicts a session for a loan");
      }
    }
  }

  private static List<Pod> membersOfJob(Pod pod, List<Pod> running) {
    return running.stream().filter(other -> NaiveQueues.job(other).equals(NaiveQueues.job(pod))).toList();
  }

  /** Returns the pods that are placed or among the given ones, and that are not leaving. */
  private List<Pod> staying(KnownCluster known, Set<String> arriving) {
    Set<String> placed = new HashSet<>(arriving);
    known.chosen().forEach(pod -> placed.add(pod.uid()));
    return known.pods().stream().filter(pod -> (PodStates.hasNode(pod) || placed.contains(pod.getMetadata().getUid())) && !isLeaving(pod))
        .toList();
  }

  private boolean isLeaving(Pod pod) {
    String uid = pod.getMetadata().getUid();
    return pod.isMarkedForDeletion() || doubtful.contains(uid)
        || (!judged.contains(uid) && evictions.isBeingEvicted(uid))
        || open.values().stream().flatMap(reclaim -> reclaim.victims().stream()).anyMatch(victim -> victim.pod().uid().equals(uid));
  }

  private boolean fitsAfterwards(KnownCluster known, Reclaim reclaim, List<NaivePod> newcomers) {
    Node node = known.node(reclaim.node());
    Pod asker = known.pod(reclaim.pod().key());
    NaiveWorld seen = fit.see(known);
    for (Pod pod : known.pods()) {
      seen = isLeaving(pod) ? seen.without(pod.getMetadata().getUid()) : seen;
    }
    if (node == null || asker == null) {
      return false;
    }
    NaivePod asking = themed.asking(Seen.by(known), fit.read(asker), node);
    if (PodStates.hasNode(asker)) {
      return seen.with(reclaim.node(), newcomers).objectionToResize(asking, fit.read(node)) == null;
    }
    NaiveWorld alone = seen.without(reclaim.pod().uid()).with(reclaim.node(), newcomers);
    return alone.objectionOfNode(asking, fit.read(node)) == null
        || evictions.afterWinnersElsewhere(alone, reclaim.pod(), reclaim.node()).objectionOfNode(asking, fit.read(node)) == null;
  }

  @Override
  public void placed(World here, PodInfo pod, String node, KnownCluster known) {
    // No hold excludes a system-critical pod. HoldChecks judges a winner in its own room, where a change may have left room for one only.
    if (PodStates.isSystemCritical(pod.pod()) || evictions.isHeldFor(pod, node, EvictionCause.RECLAIM)) {
      return;
    }
    for (Reclaim reclaim : open.values()) {
      Pod asker = known.pod(reclaim.pod().key());
      String uid = reclaim.pod().uid();
      if (asker == null || !asker.getMetadata().getUid().equals(uid) || pod.uid().equals(uid) || !PodStates.waits(here, asker)
          || !known.equals(WorldAccess.get().known(here)) || !isCertain(known)
          || known.chosen().stream().anyMatch(other -> other.uid().equals(uid))) {
        continue;
      }
      // One cycle places the winners of a gang together, on any of their nodes. The rule "room unused" finds one that is left out.
      boolean wonTogether = ThemeRun.areSiblings(others, pod.pod(), asker)
          && evictions.held().stream().anyMatch(promise -> promise.room.isFor(uid) && promise.room.isFor(pod.uid()));
      boolean takesNode = !wonTogether && node.equals(reclaim.node())
          && fitsAfterwards(known, reclaim, List.of()) && !fitsAfterwards(known, reclaim, List.of(fit.read(pod.pod())));
      boolean takesQueue = !divide(Seen.by(known), staying(known, Set.of(pod.uid()))).isWithinLimits(asker, List.of())
          && divide(Seen.by(known), staying(known, Set.of())).isWithinLimits(asker, List.of());
      require(!takesNode && !takesQueue, "room taken",
          reclaim + ", but pod " + pod.key() + " takes it " + (takesNode ? "there" : "in a queue"));
    }
  }

  @Override
  public void afterEvent(World here) {
    KnownCluster known = WorldAccess.get().known(here);
    if (known != null && reader.savesWork && others.stream().anyMatch(theme -> theme instanceof BackfillRun run && run.isEnabled())) {
      lostPods.follow(known, here.time().now());
    }
  }

  @Override
  public void finished(Reclaim reclaim, boolean bound) {
    if (open.remove(reclaim.pod().uid(), reclaim)) {
      reclaim.victims().forEach(victim -> doubtful.add(victim.pod().uid()));
      count(bound ? "reclaims whose pod was bound" : "reclaims abandoned after a change or a fault");
      boolean slow = !reclaim.pod().pod().getMetadata().getAnnotations().getOrDefault(PodBeans.HELD, "").isEmpty();
      require(bound || slow || !undisturbed.contains(reclaim), "room unused", reclaim + ", but does not get it");
    }
  }

  @Override
  public void atRest(World here) {
    here.cluster().events().stream().filter(event -> event.note().startsWith("Reclaimed"))
        .forEach(event -> require(named.contains(event.regardingUid()), "reclaim", "no reclaim named " + event.regarding()));
    if (isBusy()) {
      count("rests with a round or reclaim still to come");
      boolean calm = calmFrom.isBefore(here.time().now().minus(LONGEST_RECLAIM));
      require(!calm || !hasReclaimOlderThan(LONGEST_RECLAIM), "rest", "a reclaim does not end: " + open.values());
      return;
    }
    if (reader.hasNodePools() || !new NaiveGpus(Seen.in(here)).areExact() || !evictions.held().isEmpty()) {
      return;
    }
    Collection<Pod> pods = Seen.in(here).all(ResourceKind.PODS);
    count("rests searched for missed reclaims");
    List<Pod> running = pods.stream().filter(PodStates::hasNode).toList();
    var naive = divide(Seen.in(here), running);
    checkShares(naive);
    for (Pod pod : pods) {
      long members = membersOfJob(pod, running).size();
      boolean asks = PodStates.waits(here, pod) && evictions.mayEvict(pod);
      if (asks && members + 1 >= naive.minMember(pod)) {
        checkQuota(pod, naive, running);
      }
    }
  }

  /**
   * No pod within its queue's quota waits while one borrower holds enough room. That is also so if it is within the quota only
   * without the lower priorities of its queue. The judge of promises tries sets of victims.
   */
  private void checkQuota(Pod pod, NaiveShares naive, List<Pod> running) {
    if (naive.mayAsk(pod) && naive.isWithinQuota(pod)) {
      count("pods that wait at rest within their quota");
      checkWaiting(pod, naive, running, Set.of());
    }
    NaiveQueues queues = naive.tree();
    Set<String> lower = PodStates.uids(running.stream().filter(other -> isSurelyPreempted(other, pod, queues)).toList());
    if (lower.isEmpty() || queues.objection(pod) != null || !PodStates.isServedBy(world, pod, DefaultPreemption.NAME)) {
      return;
    }
    List<Pod> staying = running.stream().filter(other -> !lower.contains(other.getMetadata().getUid())).toList();
    var without = divide(Seen.in(world), staying);
    if (without.mayAsk(pod) && without.isWithinQuota(pod)) {
      count("pods that wait at rest within their quota, but for lower priorities");
      checkWaiting(pod, without, staying, lower);
    }
  }

  private boolean isSurelyPreempted(Pod victim, Pod pod, NaiveQueues queues) {
    return queues.queueOf(victim).equals(queues.queueOf(pod)) && queues.priority(victim) < queues.priority(pod)
        && !queues.isProtected(victim) && queues.minMember(victim) == 1 && ThemeRun.gangOf(others, victim) == null
        && queues.preemptMinRuntime(victim).isZero() && !winners.contains(victim.getMetadata().getUid())
        && !evictions.isBraked(victim) && !evictions.wasVictim(victim);
  }

  /** Returns whether a round, a reclaim or a termination is still to come, so that shares and waiting pods cannot be judged. */
  boolean isBusy() {
    return !open.isEmpty() || !rest.isQuiet() || Seen.in(world).all(ResourceKind.PODS).stream().anyMatch(Pod::isMarkedForDeletion);
  }

  /** Returns whether the scheduler has been told nothing for a second. */
  boolean isQuiet() {
    return rest.isQuiet();
  }

  boolean mayReplaceAVictim(Pod pod) {
    return rest.mayReplaceAVictim(pod);
  }

  boolean hasReclaimOlderThan(Duration age) {
    return open.values().stream().anyMatch(reclaim -> requireNonNull(openedAt.get(reclaim)).plus(age).isBefore(world.time().now()));
  }

  private void checkWaiting(Pod pod, NaiveShares naive, List<Pod> running, Set<String> preempted) {
    NaiveWorld seen = fit.see(world);
    for (NaiveNode node : seen.nodes()) {
      for (Pod victim : running) {
        boolean mayGo = node.name().equals(victim.getSpec().getNodeName()) && naive.borrowsFrom(pod, victim)
            && membersOfJob(victim, running).size() == 1 && naive.minRuntime(pod, victim).isZero() && !mayBeProtected(victim)
            && !(naive.tree().isOrphan(victim) && rest.mayProtectOrphans());
        if (mayGo && makesRoom(List.of(victim), preempted, pod, node, naive) && !makesRoom(List.of(), preempted, pod, node, naive)) {
          world.violated("reclaim missed", "pod " + pod.getMetadata().getName() + " waits, and could reclaim "
              + victim.getMetadata().getName() + " on node " + node.name()
              + (preempted.isEmpty() ? "" : " after a preemption in its queue"));
        }
      }
    }
  }

  private boolean mayBeProtected(Pod victim) {
    return (reader.savesWork && rest.mayReplaceAVictim(victim)) || evictions.isBraked(victim) || rest.mayBeProtected(victim);
  }

  private boolean makesRoom(List<Pod> taken, Set<String> preempted, Pod pod, NaiveNode node, NaiveShares naive) {
    NaiveWorld without = fit.see(world);
    Set<String> gone = new HashSet<>(PodStates.uids(taken));
    gone.addAll(preempted);
    for (String uid : gone) {
      without = without.without(uid);
    }
    return naive.isWithinLimits(pod, taken) && leavesHeldRoom(pod, gone)
        && themed.objection(new NaiveFit.Asked(world, Seen.in(world), gone, true), without, fit.read(pod), node) == null;
  }

  /** Returns whether the pod's queues admit it beside the jobs for which room is held. */
  private boolean leavesHeldRoom(Pod pod, Set<String> gone) {
    List<PodInfo> held = others.stream().flatMap(theme -> theme.heldAgainst(pod).stream()).toList();
    if (held.isEmpty()) {
      return true;
    }
    var queues = new NaiveQueues(Seen.in(world), held, reader);
    queues.remove(gone);
    return queues.objection(pod) == null;
  }

  private NaiveShares divide(Seen seen, List<Pod> running) {
    return new NaiveShares(seen, reader, running, lostPods.at(world.time().now()), others, shares.values());
  }

  private void checkShares(NaiveShares naive) {
    for (QueueShare share : shares.values()) {
      for (QueueResource resource : QueueResource.values()) {
        long expected = naive.share(share.name(), resource.key());
        long actual = NaiveShares.amountOf(share, resource.key());
        require(actual == expected, "division", share + ", but " + resource + " " + expected);
      }
    }
  }

  private void require(boolean holds, String rule, String message) {
    if (!holds) {
      world.violated(rule, message);
    }
  }

  private void count(String what) {
    counts.merge(what, 1L, Long::sum);
  }
}
