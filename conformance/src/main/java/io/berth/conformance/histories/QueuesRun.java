package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.DefaultPreemption;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.PendingPod;
import io.berth.whatif.internal.plan.Question;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checks of histories with queues. Through {@link #objection}, no placement exceeds a bound, no pod is rejected that fits, and no
 * victim is protected. At rest, no pod with room in its queue is held, and the status of each queue shows its usage.
 *
 * <p>Seven of eight histories also enable fair share, and two of those preemption within queues. One of seven has node pools; there
 * the division is not compared, but no pod is placed outside its pool and no reclaim takes from another.
 */
final class QueuesRun implements ThemeRun, WorldObserver {
  private final NaiveFit fit = new NaiveFit(List.of());
  private @Nullable QueueReader reader;
  private @Nullable LimitChecks limits;
  private @Nullable CoreChecks cores;
  private @Nullable World world;
  private final Map<String, Long> counts = new HashMap<>();
  private final Map<String, Instant> boundAt = new HashMap<>();
  private final Set<String> lostNodes = new HashSet<>();
  private final Set<String> winners = new HashSet<>();
  private final Map<Room, String> payingQueues = new HashMap<>();
  private @Nullable ReclaimChecks reclaims;
  private List<ThemeRun> others = List.of();
  private boolean fairShare;
  private boolean nodePools;
  private boolean preempts;
  private boolean preemptsAtLimit;
  private boolean reclaimsForResizes;
  private boolean savesWork;
  private boolean foldsReports;

  @Override
  public void meet(List<ThemeRun> themes) {
    others = themes;
  }

  @Override
  public void configure(long seed) {
    fairShare = seed % 8 != 0;
    nodePools = seed % 7 == 5;
    foldsReports = seed % 11 < 5;
    preempts = fairShare && seed % 4 == 3;
    boolean quotas = others.stream().anyMatch(QuotasTheme.Run.class::isInstance);
    preemptsAtLimit = quotas && seed % 3 == 1;
    reclaimsForResizes = quotas && seed % 5 < 2;
    savesWork = fairShare && SharingTheme.isEnabled(seed) && others.stream().anyMatch(SharingTheme.Run.class::isInstance);
  }

  /** Without fair share, {@link QueueOrder} judges the turns by the pods' own priorities. */
  boolean hasJobClasses() {
    return fairShare;
  }

  @Override
  public OptionalInt jobPriority(Pod pod) {
    return OptionalInt.of(requireNonNull(reader).priority(pod));
  }

  /** No victim ends on a lost node, where a pod that tolerates everything may be nominated. */
  @Override
  public boolean mayFail(World here, PodInfo winner) {
    return lostNodes.contains(winner.nodeName());
  }

  /** The API records whole seconds. A binding of a pod that has its node already changes nothing. */
  @Override
  public void binding(World here, ObjectRef<Pod> ref, String nodeName, KnownCluster known) {
    Pod pod = here.cluster().get(ResourceKind.PODS, ref.namespace(), ref.name());
    if (pod != null && !PodStates.hasNode(pod)) {
      boundAt.put(pod.getMetadata().getUid(), here.time().now().truncatedTo(ChronoUnit.SECONDS));
    }
  }

  void nodeReturned(String node) {
    if (lostNodes.remove(node)) {
      requireNonNull(world).kubelets().reconnect(node);
    }
  }

  void nodeLost(String node) {
    requireNonNull(reader).nodeLost(node);
    requireNonNull(world).kubelets().disconnect(node);
    lostNodes.add(node);
    counts.merge("lost nodes", 1L, Long::sum);
  }

  @Override
  public boolean evicts() {
    return true;
  }

  @Override
  public boolean checks(String plugin) {
    return preempts && plugin.equals(DefaultPreemption.NAME);
  }

  @Override
  public boolean needsControllers() {
    return fairShare;
  }

  @Override
  public boolean replacesQueueSort() {
    return fairShare;
  }

  @Override
  public void before(Action action) {
    requireNonNull(reclaims).before(action);
    requireNonNull(limits).before(action);
    requireNonNull(cores).check();
    if (action instanceof QueuesTheme.SetGroup group) {
      requireNonNull(reader).minimumSet(group.namespace() + "/" + group.name(), group.minMember());
    }
    if (action instanceof Action.SetNode set) { // the new version has no taint
      nodeReturned(set.node().name());
    } else if (action instanceof Action.ReplaceNode replace) {
      nodeReturned(replace.node().name());
    }
  }

  @Override
  public boolean admits(Pod old, Pod resized) {
    return requireNonNull(limits).admits(old, resized);
  }

  /** Preemption need not come to rest, as upstream: the replacement of a victim can take the room of an anti-affine preemptor. */
  @Override
  public boolean needsLongerRest() {
    return isBusy() && (!preempts || requireNonNull(reclaims).hasReclaimOlderThan(Duration.ofSeconds(15)));
  }

  private boolean isBusy() {
    return fairShare && requireNonNull(reclaims).isBusy();
  }

  @Override
  public Map<String, Long> counts() {
    return counts;
  }

  boolean hasNodePools() {
    return nodePools;
  }

  @Override
  public void enable(Profile.Builder profile) {
    profile.enable(QueueCapacity.NAME, QueueCapacity.factory(Map.of("writeQueueStatus", true, "preemptAtLimit", preemptsAtLimit,
        "nodePoolLabel", nodePools ? NodeSpec.DISK : "", "foldReports", foldsReports, "queueStatusInterval", "0s",
        "resizesCountNominatedPods", false)));
    if (others.stream().noneMatch(theme -> theme instanceof BackfillRun backfill && backfill.isEnabled())) {
      profile.enable(Backfill.NAME, Backfill.factory(BackfillRun.NO_HOLDS));
    }
    profile.disable(KaiPodGroups.NAME); // only GroupsRun can judge gangs, so it enables the plugin
    if (fairShare) {
      // A history lasts for seconds, so only its queues set minimum run times.
      PluginFactory factory = FairShare.factory(Map.of("reclaimForResizes", reclaimsForResizes,
          "reclaimPolicy", savesWork ? "leastLostWork" : "kai", "defaultReclaimMinRuntime", "0s", "defaultPreemptMinRuntime", "0s"));
      profile.enable(FairShare.NAME, handle -> ((FairShare) factory.create(handle)).observedBy(requireNonNull(reclaims)));
    }
  }

  @Override
  public void begin(World begun) {
    world = begun;
    WorldAccess.get().observe(begun, this);
    reader = new QueueReader(begun, fit, savesWork, nodePools);
    limits = new LimitChecks(begun, reader, EvictionChecks.among(others));
    WorldAccess.get().observe(begun, limits);
    cores = new CoreChecks(begun, reader, counts);
    reclaims = new ReclaimChecks(begun, fit, reader, others, counts);
    if (fairShare) {
      WorldAccess.get().observe(begun, reclaims);
    }
  }

  @Override
  public @Nullable String objection(Question question) {
    if (isHeldAgainstHigherPriority(question)) {
      return "the room may be held for a job of a higher class";
    }
    NaiveQueues queues = queuesOf(question);
    boolean isChecked = isChecked(question.pod());
    if (!isChecked && !queues.hasExistingQueue(question.pod())) { // a profile without queues observes only their bounds
      return null;
    }
    if (isChecked && !PodStates.hasNode(question.pod()) && queues.isOutsideItsPool(question.pod(), question.node())) {
      return "the node is in another pool";
    }
    if (question.surely() && queues.isChargeUncertain(question.pod())) {
      return "devices may count for more before they are allocated";
    }
    return isChecked && protects(queues, question) ? "a victim is protected by its queue" : queues.objection(question.pod());
  }

  @Override
  public boolean protectsVictim(Question question) {
    return isHeldAgainstHigherPriority(question) || (isChecked(question.pod()) && protects(queuesOf(question), question));
  }

  /** {@link NaiveFit} knows only that a nomination counts for pods up to the nominee's own priority. */
  private boolean isHeldAgainstHigherPriority(Question question) {
    int priority = PodStates.priority(question.pod());
    return question.surely() && EvictionChecks.among(others).held().stream().anyMatch(promise -> promise.room.winners().stream()
        .anyMatch(winner -> winner.nodeName().equals(question.node().getMetadata().getName()) && priority > winner.priority()
            && (priority <= HoldChecks.heldUpTo(promise.room, winner) || closes(promise.room, question.pod()))));
  }

  /** No preemptor is sure of a victim whose fate depends on its group, its age or an earlier reclaim. */
  private boolean protects(NaiveQueues queues, Question question) {
    return queues.placed(question.gone()).stream().anyMatch(victim -> !queues.mayPreempt(question.pod(), victim)
        || (question.surely() && (queues.minMember(victim) > 1 || queues.priority(victim) >= queues.priority(question.pod())
            || (fairShare && !isFairGame(queues, victim)))));
  }

  private boolean isFairGame(NaiveQueues queues, Pod victim) {
    return queues.preemptMinRuntime(victim).isZero() && !winners.contains(victim.getMetadata().getUid());
  }

  @Override
  public @Nullable String lack(Question question) {
    List<PodInfo> reserved = Stream.concat(question.seen().chosen().stream(), question.beside().stream()).toList();
    var queues = new NaiveQueues(question.seen(), reserved, requireNonNull(reader));
    queues.remove(question.gone());
    return isChecked(question.pod()) || queues.hasExistingQueue(question.pod()) ? queues.objection(question.pod()) : null;
  }

  /** The pod's queues are judged by the least that they can be charged, and the job's by the most. */
  @Override
  public boolean separates(Pod one, Pod other) {
    return !knownQueueOf(one).equals(knownQueueOf(other));
  }

  @Override
  public boolean closes(Room room, Pod pod) {
    String payer = payingQueues.get(room);
    return payer != null && isChecked(pod) && !List.of("", payer).contains(knownQueueOf(pod));
  }

  private void notePayingQueue(Room room) {
    Pod winner = room.winners().get(0).pod();
    String queue = room.cause() == EvictionCause.PREEMPTION && isChecked(winner) ? knownQueueOf(winner) : "";
    if (!queue.isEmpty() && room.victims().stream().filter(victim -> room.request().isResumed() || !victim.terminating())
        .anyMatch(victim -> knownQueueOf(victim.pod()).equals(queue))) {
      payingQueues.put(room, queue);
    }
  }

  private String knownQueueOf(Pod pod) {
    return new NaiveQueues(Seen.by(requireNonNull(WorldAccess.get().known(requireNonNull(world)))), List.of(), requireNonNull(reader))
        .queueOf(pod);
  }

  @Override
  public boolean mayInheritAge(Pod pod) {
    return savesWork && reclaims != null && reclaims.mayReplaceAVictim(pod);
  }

  @Override
  public boolean mayBeOwnerAgainst(PodInfo pod, List<PodInfo> job) {
    KnownCluster known = requireNonNull(WorldAccess.get().known(requireNonNull(world)));
    EvictionChecks evictions = EvictionChecks.among(others);
    var least = new NaiveQueues(Seen.by(known), Stream.concat(known.chosen().stream(), Stream.of(pod)).toList(), requireNonNull(reader));
    least.remove(PodStates.uids(known.pods().stream().filter(it -> it.isMarkedForDeletion() || evictions.wasVictim(it)).toList()));
    List<PodInfo> arriving = evictions.held().stream().flatMap(promise -> promise.waiting().stream()).toList();
    var most =
        new NaiveQueues(Seen.by(known), Stream.of(known.chosen(), known.leaving(), arriving, job).flatMap(Collection::stream).toList(),
            reader);
    List<String> own = new ArrayList<>(least.path(pod.pod()));
    List<String> other = new ArrayList<>(most.path(job.get(0).pod()));
    own.removeIf(other::remove);
    boolean jobMayHaveGpus =
        Stream.concat(Stream.of(pod.pod()), known.pods().stream().filter(it -> ThemeRun.areSiblings(others, pod.pod(), it)))
            .anyMatch(least.gpus()::mayHaveGpus);
    Predicate<String> withinQuota = jobMayHaveGpus ? least::isWithinQuotaOfGpuJobs : least::isWithinQuota;
    if (own.isEmpty() || !withinQuota.test(own.get(own.size() - 1))) {
      return false;
    }
    if (other.isEmpty()) {
      return most.isOrphanAboveQuota(job.get(0).pod()) || most.mayBorrowWithoutQueue(job.get(0).pod());
    }
    return !most.isWithinQuota(other.get(other.size() - 1))
        || (own.stream().allMatch(withinQuota) && !other.stream().allMatch(most::isWithinQuota))
        || most.isChargeUncertain(job.get(0).pod());
  }

  @Override
  public void roomRequested(World here, Room room) {
    if (room.cause() == EvictionCause.RECLAIM) {
      room.winners().forEach(winner -> winners.add(winner.uid()));
      checkQuotasOfVictims(here, room);
    }
    notePayingQueue(room);
    PodInfo first = room.winners().get(0);
    countIf(nodePools && room.cause() == EvictionCause.RECLAIM, "reclaims with node pools");
    countIf(room.request().plugin().equals(QueueCapacity.NAME), "preemptions at a limit");
    countIf(savesWork && room.cause() == EvictionCause.RECLAIM, "reclaims with leastLostWork");
    countIf(room.victims().stream().map(PodInfo::pod).anyMatch(requireNonNull(reader)::isPlaceholder), "requests that evict placeholders");
    countIf(room.cause() == EvictionCause.RECLAIM && first.resizeDeferred(), "reclaims for a resize");
    countIf(requireNonNull(reader).jobClass(first.pod()).isPresent(), "requests for a pod with a job class");
  }

  /**
   * No reclaim takes from a queue whose running pods, and those of its ancestors, are within their quotas. Only pods that have a node or
   * are being bound count: no share, nomination or held room, so a mistake in the scheduler's accounts cannot excuse itself.
   */
  private void checkQuotasOfVictims(World here, Room room) {
    KnownCluster known = requireNonNull(WorldAccess.get().known(here));
    var queues = new NaiveQueues(Seen.by(known), List.copyOf(known.chosen()), requireNonNull(reader));
    for (PodInfo victim : room.victims()) {
      List<String> path = queues.path(victim.pod());
      boolean takenNow = room.causeOf(victim) == EvictionCause.RECLAIM && !victim.terminating() && !room.request().isResumed();
      Pod winner = room.winners().get(0).pod();
      boolean runsInWinnersPool = room.victims().stream() // a gang or PodGroup that is taken for one member leaves whole
          .filter(other -> NaiveQueues.job(other.pod()).equals(NaiveQueues.job(victim.pod()))
              || ThemeRun.areSiblings(others, other.pod(), victim.pod()))
          .flatMap(other -> Stream.ofNullable(known.node(other.nodeName()))).anyMatch(node -> !queues.isOutsideItsPool(winner, node));
      if (takenNow && !path.isEmpty() && !runsInWinnersPool && !queues.poolOf(victim.pod()).equals(queues.poolOf(winner))) {
        here.violated("node pool", "pod " + victim.key() + " is reclaimed for a pod of another node pool");
      }
      if (takenNow && !path.isEmpty() && path.stream().allMatch(queues::isSurelyWithinQuota)) {
        here.violated("within quota", "pod " + victim.key() + " is reclaimed, but the queues " + path + " run no more than their quotas");
      }
    }
  }

  private void countIf(boolean happened, String what) {
    if (happened) {
      counts.merge(what, 1L, Long::sum);
    }
  }

  @Override
  public @Nullable String refusal(World here, Room room, PodInfo winner, PodInfo victim) {
    if (!isChecked(winner.pod())) {
      return null;
    }
    KnownCluster known = requireNonNull(WorldAccess.get().known(here));
    var queues = new NaiveQueues(Seen.by(known), List.copyOf(known.chosen()), requireNonNull(reader));
    countIf(queues.minMember(victim.pod()) > 1, "victims in gangs");
    countIf(room.cause() == EvictionCause.RECLAIM && queues.isOrphan(victim.pod()), "victims whose queue is gone or has no root");
    countIf(room.cause() == EvictionCause.RECLAIM && room.causeOf(victim) == EvictionCause.PREEMPTION, "victims preempted by a reclaim");
    countIf(victim.pod().getStatus().getExtendedResourceClaimStatus() != null, "victims with devices for extended resources");
    return new NaiveVictims(queues, room, fairShare, here.time().now(), EvictionChecks.among(others)::wasVictim, boundAt)
        .refusal(winner.pod(), victim);
  }

  private boolean isChecked(Pod pod) {
    return PodStates.isServedBy(requireNonNull(world), pod, QueueCapacity.NAME);
  }

  private NaiveQueues queuesOf(Question question) {
    List<PodInfo> reserved = new ArrayList<>(question.seen().chosen());
    KnownCluster known = world == null ? null : WorldAccess.get().known(world);
    if (known != null && question.surely()) {
      reserved.addAll(requireNonNull(world).nominations()); // their room in the queue may be held
      reserved.addAll(plannedBeside(question.pod()));
      others.forEach(theme -> reserved.addAll(theme.heldAgainst(question.pod())));
      reserved.addAll(question.seen().isSchedulers() ? known.leaving() : List.of()); // the scheduler may still count them
    }
    return new NaiveQueues(question.seen(), reserved, requireNonNull(reader));
  }

  /** A plan holds room in the queues for its other pods even while they have no nomination. */
  private List<PodInfo> plannedBeside(Pod pod) {
    return EvictionChecks.among(others).held().stream().filter(promise -> promise.room.cause().isPlan())
        .flatMap(promise -> promise.waiting().stream())
        .filter(winner -> !Workloads.identity(winner.pod()).equals(Workloads.identity(pod))).toList();
  }

  private boolean isRoomHeld(Pod pod) {
    return EvictionChecks.among(others).held().stream().anyMatch(promise -> !promise.room.isFor(pod.getMetadata().getUid()))
        || others.stream().anyMatch(theme -> !theme.heldAgainst(pod).isEmpty());
  }

  /** Fair share retries a pod whenever its answer from reclaim changes. A timer retries a pod of a queue to change its reason. */
  @Override
  public boolean mayWake(String plugin, PodInfo pod, KnownCluster.@Nullable Told told) {
    return fairShare || plugin.equals(QueueCapacity.NAME) || (told == null && requireNonNull(reader).usesQueues(pod.pod()));
  }

  /** A second after a change, the status is written, and the held pods that did not fit together with others are woken. */
  @Override
  public void atRest(World here) {
    requireNonNull(cores).check();
    if (!requireNonNull(reclaims).isQuiet()) {
      return;
    }
    var queues = new NaiveQueues(Seen.in(here), List.of(), requireNonNull(reader));
    for (PendingPod pod : requireNonNull(here.scheduler()).queue().pods()) {
      Pod bean = pod.pod().pod();
      if (QueueCapacity.NAME.equals(pod.gatedBy()) && !isRoomHeld(bean) && !queues.isChargeUncertain(bean)
          && queues.objection(bean) == null && ThemeRun.gangOf(others, bean) == null) {
        here.violated("held in vain", "pod " + pod.key() + " has room in its queue, but is held");
      }
    }
    if (!isBusy() && !queues.hasDoubtfulPods()) {
      checkStatus(here, queues);
    }
  }

  private static void checkStatus(World here, NaiveQueues queues) {
    for (KaiQueue queue : here.cluster().list(KaiQueue.KIND)) {
      String name = queue.getMetadata().getName();
      long shown = QueueInfo.of(queue).reportedUsage().allocated().get(QueueResource.CPU).longValueExact();
      long used = queues.used(name, "cpu", false);
      if (!queues.path(name).isEmpty() && shown != used) {
        here.violated("queue status", "queue " + name + " shows " + shown + "m of CPU, but its pods take " + used + "m");
      }
    }
  }

  /** Returns whether the reclaim policy is {@code leastLostWork}. */
  boolean savesWork() {
    return savesWork;
  }
}
