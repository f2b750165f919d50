package io.berth.services.internal.gangs;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.Plugin;
import io.berth.framework.PodActivator;
import io.berth.framework.Status;
import io.berth.framework.Timers;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.podgroup.PodGroups;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.SetMaps;
import io.berth.objects.internal.workloads.GangSpec;
import io.berth.objects.internal.workloads.JobSetPods;
import io.berth.objects.internal.workloads.JobState;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.objects.internal.workloads.RayPods;
import io.berth.services.internal.base.GroupWarnings;
import io.berth.services.internal.base.WatchedJobs;
import io.berth.services.internal.room.Evictor;
import io.berth.services.internal.room.RoomControl;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of all pod groups. A change only marks pods; they are resolved before the next read or in a task of their own, when the
 * sources have seen the whole change. Without sources nothing is recorded. Owned by the scheduler's thread.
 */
public final class PodGroupIndex implements PodGroups {
  private final Function<String, @Nullable PodInfo> podByKey;
  private final Function<String, @Nullable PodInfo> assumedByUid;
  private final NodeChanges nodeChanges;
  private final Timers timers;
  private final GroupWakeUps wakeUps;
  private final Arrivals arrivals;
  private final Map<String, List<PodGroupSource>> sourcesByProfile = new HashMap<>();
  private final Set<String> unknownSources = new HashSet<>();
  private final Set<String> profilesWithPlacementPlugins = new HashSet<>();
  private final Map<String, Member> byUid = new HashMap<>();
  private final Map<String, Member> succeededByKey = new HashMap<>();
  private final Map<Member.Link, Set<Member>> byLink = new HashMap<>();
  private final Map<String, IndexedGroup> groups = new HashMap<>();
  /** The runs of the groups that have no pod while a Job replaces theirs, by ID. */
  private final Map<String, Runs> pasts = new HashMap<>();
  /** The reasons of {@link #setHold}, by the ID of a group or the UID of a Job. */
  private final Map<String, String> holds = new HashMap<>();
  /** The UIDs of the pods that may pass each of these holds. */
  private final Map<String, Set<String>> exemptByHold = new HashMap<>();
  private final Instant createdAt;
  private final Set<Member> marked = new LinkedHashSet<>();
  private final Map<String, Set<Member>> byRun = new HashMap<>();
  private final Map<String, JobState> jobs = new HashMap<>();
  private final SortedMap<String, String> failedIndexesByJob = new TreeMap<>();
  /** The UIDs of the Jobs that would go on after the loss of a pod. */
  private final Set<String> tolerantJobs = new HashSet<>();
  /** The UIDs of the Jobs that would go on after an eviction. */
  private final Set<String> evictableJobs = new HashSet<>();
  /** The groups whose members have changed since their trees were derived. */
  private final Set<IndexedGroup> touched = new LinkedHashSet<>();
  private final Map<ObjectRef<?>, Integer> placedByLooseGroup = new HashMap<>();
  private final Map<ObjectRef<?>, Integer> podsByLooseGroup = new HashMap<>();
  private BiConsumer<IndexedGroup, PodInfo> onMemberLost = (group, pod) -> {};
  private Runnable onJobMember = () -> {};
  private @Nullable Searcher searcher;
  private Predicate<PodInfo> isVictim = pod -> false;

  /** The methods of {@link PodGroupState} that need a trial. */
  public interface Searcher {
    /** Searches nodes for the group's missing core. After a failure, the callback gets the plugins to which it is attributed. */
    PodGroupFit search(IndexedGroup group, Trial trial, List<PodInfo> members, ToLongFunction<String> nodeCost, Consumer<String> rejectors);

    /** Searches nodes for all members, with ranks before scores. */
    PodGroupFit searchRanked(IndexedGroup group, Trial trial, List<PodInfo> members, Function<Set<String>, Comparator<String>> ranking);

    /** Checks members on the nodes that they name. */
    PodGroupFit fits(IndexedGroup group, Trial trial, List<PodInfo> members);

    /** Returns the placements of the group's root. */
    List<Placement> placements(IndexedGroup group, Trial trial);

    /** Returns whether the member's profile has a custom plugin that scores placements. */
    boolean hasCustomScores(PodInfo member);

    /** Returns a placement's custom score with the members on the nodes that they name; none if they do not fit, or a plugin fails. */
    OptionalLong score(IndexedGroup group, Trial trial, Placement placement, List<PodInfo> members);
  }

  /**
   * Creates an index without sources.
   *
   * @param podByKey the pods that have not ended, as the cluster has them
   * @param executor runs tasks on the scheduler's thread until the scheduler closes
   */
  public PodGroupIndex(Function<String, @Nullable PodInfo> podByKey, Function<String, @Nullable PodInfo> assumedByUid,
      NodeChanges nodeChanges, Timers timers, Executor executor) {
    this.podByKey = podByKey;
    this.assumedByUid = assumedByUid;
    this.nodeChanges = nodeChanges;
    this.timers = timers;
    this.createdAt = timers.now();
    this.wakeUps = new GroupWakeUps(timers, executor, this::resolveMarked, this::updateTree);
    this.arrivals = new Arrivals(timers, executor, this::mark);
  }

  /** Adds the sources of a profile. If it has plugins for placements, all its members go through the group cycle. */
  public void addProfile(String name, List<PodGroupSource> sources, boolean hasPlacementPlugins) {
    sourcesByProfile.put(name, sources);
    if (hasPlacementPlugins) {
      profilesWithPlacementPlugins.add(name);
    }
  }

  /** Returns whether any profile has a source. */
  public boolean hasSources() {
    return !sourcesByProfile.isEmpty();
  }

  /** Returns whether this profile has a source. */
  boolean hasSources(String profile) {
    return sourcesByProfile.containsKey(profile);
  }

  /** Returns the grace period that a source declares for a pod in no group. If the source fails, the pod is not evicted. */
  String stalenessGracePeriodOf(PodInfo pod) {
    return sourcesOf(pod).stream()
        .map(source -> PluginExceptions.get(source.name(), "stalenessGracePeriodOf",
            () -> source.groupKeyOf(pod) == null ? "" : source.stalenessGracePeriodOf(pod), failure -> "-1s"))
        .filter(period -> !period.isEmpty()).findFirst().orElse("");
  }

  /** Returns whether any pod waits for a moment for further pods of its subgroup. */
  public boolean awaitsArrivals() {
    return arrivals.holdsAny();
  }

  /** Completes the index with the parts that are created after the plugins. */
  public void connect(PodActivator activator, Searcher groupSearch) {
    wakeUps.activateBy(activator);
    searcher = groupSearch;
  }

  /** Adds a callback that follows each call of {@link PodGroupSource#membersChanged}. */
  public void onMembersChanged(Consumer<IndexedGroup> callback) {
    wakeUps.alsoReportTo(callback);
  }

  /** Counts victims as leaving from the moment of their request. A member that relied on them would be left without its gang. */
  public void follow(RoomControl room) {
    isVictim = room::isVictim;
    room.onVictimChange(this::podChanged);
  }

  /** Sets a callback for each time that the pod of a Job joins a group. */
  public void onJobMember(Runnable callback) {
    onJobMember = callback;
  }

  /** Adds a callback for a bound member that begins to leave its group. It runs while the index changes, and may read only the group. */
  public void onMemberLost(BiConsumer<IndexedGroup, PodInfo> callback) {
    onMemberLost = onMemberLost.andThen(callback);
  }

  /** Reports the state of a Job, or with {@code null} its deletion. */
  public void jobChanged(String uid, @Nullable JobState state) {
    boolean isTolerant = state != null && !state.failsWithNextLoss();
    if (isTolerant) {
      tolerantJobs.add(uid);
    } else {
      tolerantJobs.remove(uid);
    }
    boolean isEvictable = isTolerant || (state != null && state.ignoresDisruptions());
    if (isEvictable ? evictableJobs.add(uid) : evictableJobs.remove(uid)) {
      byRun.getOrDefault(uid, Set.of()).stream().filter(member -> member.isPlaced() && JobSetPods.isMember(member.pod))
          .forEach(member -> nodeChanges.changed(member.pod.nodeName())); // cached dry runs of preemption depend on groups
    }
    JobState known = jobs.get(uid);
    boolean hasOtherCounts = !countsOf(known).equals(countsOf(state));
    List<IndexedGroup> affected = !hasOtherCounts && timesOf(known).equals(timesOf(state)) ? List.of()
        : byRun.getOrDefault(uid, Set.of()).stream().map(member -> member.group).filter(Objects::nonNull).distinct()
            .filter(group -> hasOtherCounts || group.runs.mayHaveSucceeded()).toList();
    affected.forEach(wakeUps::memberChanged);
    jobs.compute(uid, (key, before) -> state);
    if (state == null || !state.goesOn()) {
      pasts.values().removeIf(runs -> !runs.awaitPods());
    }
    boolean hadFailedIndexes = failedIndexesByJob.containsKey(uid);
    failedIndexesByJob.compute(uid, (key, before) -> state == null || state.failedIndexes().isEmpty() ? null : state.failedIndexes());
    if (hadFailedIndexes != failedIndexesByJob.containsKey(uid)) {
      byRun.getOrDefault(uid, Set.of()).stream().filter(member -> member.part.stage() != null).forEach(this::mark);
    }
    affected.forEach(IndexedGroup::recount);
    if (!affected.isEmpty()) {
      wakeUps.post();
    }
  }

  private static List<Object> countsOf(@Nullable JobState job) {
    return job == null ? List.of(0, "") : List.of(job.succeeded(), job.failedIndexes());
  }

  /** Returns the part of a Job's state that decides which other runs count for it. */
  private static List<Object> timesOf(@Nullable JobState job) {
    return job == null ? List.of() : List.of(job.start(), job.failed() > 0);
  }

  /** Reports a version of a Job, so that a complete one still counts for the other Jobs of its group when its pods are gone. */
  public void jobSeen(Job job, boolean exists, EffectiveRequests requests) {
    PodInfo alone = exists ? CompletedJobs.standInFor(job, false, requests) : null;
    boolean sharesGroup = alone != null && (JobSetPods.isMember(alone) || !linksOf(alone).isEmpty());
    podEnded(CompletedJobs.keyOf(job), sharesGroup ? CompletedJobs.standInFor(job, true, requests) : null);
  }

  /** Returns whether a pod that has just left its node without terminating is known not to have succeeded. */
  public boolean hasFailed(PodInfo pod) {
    return !pod.terminating() && !succeededByKey.containsKey(pod.key()) && !linksOf(pod).isEmpty();
  }

  /** Returns whether the Job is known to go on after a pod is evicted, or else has crashed. */
  boolean outlastsLoss(String jobUid, boolean isEviction) {
    return (isEviction ? evictableJobs : tolerantJobs).contains(jobUid);
  }

  private IndexedGroup newGroup(String id, PodGroupSource source, PodGroupInfo root, @Nullable Runs past) {
    return new IndexedGroup(this, id, source, root, past == null ? new Runs(jobs::get, createdAt) : past);
  }

  String stuckMembersOf(IndexedGroup group) {
    return StuckMembers.note(group, timers.now(), failedIndexesByJob);
  }

  /** Returns the object that stands for the pod's group, also if that is invalid; the pod's controller if it is missing; or {@code null}. */
  public @Nullable ObjectRef<?> objectOf(PodInfo pod) {
    Member member = member(pod);
    ObjectRef<?> object = member == null ? null : objectOf(member);
    boolean ownerInstead = object == null && member != null && !member.blocked.isEmpty() && OwnerReferences.controllerOf(pod.pod()) != null;
    return ownerInstead ? GroupWarnings.subjectOf(pod) : object;
  }

  private @Nullable ObjectRef<?> objectOf(Member member) {
    PodInfo pod = member.pod;
    List<PodGroupSource> sources = member.group == null ? sourcesOf(pod) : List.of(member.group.source);
    return sources.stream()
        .<@Nullable ObjectRef<?>>map(source -> PluginExceptions.getOrNull(source.name(), "objectOf",
            () -> source.groupKeyOf(pod) == null ? null : source.objectOf(pod)))
        .filter(Objects::nonNull).findFirst().orElse(null);
  }

  Searcher searcher() {
    return requireNonNull(searcher);
  }

  /** Reports that a pod has changed in the cache or in the cluster. */
  public void podChanged(PodInfo pod) {
    Member member = memberFor(pod);
    if (member != null) {
      mark(member);
    }
  }

  /** Reports whether a PreEnqueue plugin blocks the pod for a reason of its own. Such a member is the last choice for its group's core. */
  public void setGated(PodInfo pod, boolean gated) {
    Member member = byUid.get(pod.uid());
    if (member != null && member.gated != gated) {
      member.gated = gated;
      if (member.group != null) {
        member.group.core.gateChanged(member);
      }
    }
  }

  private @Nullable Member memberFor(PodInfo pod) {
    return byUid.computeIfAbsent(pod.uid(), uid -> linksOf(pod).isEmpty() ? null : new Member(pod));
  }

  /**
   * Reports a pod that has succeeded or failed, or with {@code null} that such a pod is deleted. A pod that was terminating before it
   * succeeded has only exited with 0 on SIGTERM. It counts through the status of its Job, or not at all.
   */
  public void podEnded(String key, @Nullable PodInfo pod) {
    Member before = succeededByKey.remove(key);
    if (before != null) {
      before.succeeded = false;
      mark(before);
    }
    boolean wasStopped = pod != null && pod.terminating() && (before == null || !before.pod.uid().equals(pod.uid()));
    Member member = pod != null && LongRunning.hasCompleted(pod) && !wasStopped ? memberFor(pod) : null;
    if (pod != null && member != null) {
      member.pod = pod;
      member.succeeded = true;
      succeededByKey.put(key, member);
      mark(member);
    }
  }

  /** Returns the index of the handle's scheduler. */
  public static PodGroupIndex of(Handle handle) {
    return (PodGroupIndex) handle.podGroups();
  }

  @Override
  public void changed(String source, String link) {
    if (hasSources() && sourcesByProfile.values().stream().flatMap(List::stream).noneMatch(known -> known.name().equals(source))
        && unknownSources.add(source)) {
      var mistake = new IllegalArgumentException("podGroups().changed names " + source + ", but no enabled PodGroupSource has this name");
      PluginExceptions.report("", "the report of a changed pod group", mistake);
    }
    byLink.getOrDefault(new Member.Link(source, link), Set.of()).forEach(this::mark);
  }

  private void mark(Member member) {
    marked.add(member);
    wakeUps.post();
  }

  @Override
  public @Nullable IndexedGroup of(PodInfo pod) {
    Member member = member(pod);
    return member == null ? null : member.group;
  }

  /** Returns the names of the gangs that run below their minimum, sorted. */
  public List<String> brokenGangs() {
    return brokenGroups().stream().map(group -> group.root().name()).sorted().toList();
  }

  /** Returns the groups that run below their minimum, sorted by ID. */
  public List<IndexedGroup> brokenGroups() {
    resolveMarked();
    return List.copyOf(groups.values()).stream().filter(group -> !group.stranded().isEmpty()).sorted(Comparator.comparing(IndexedGroup::id))
        .toList();
  }

  /** Returns the group with all changes so far. One that has been without members may have a successor. */
  public IndexedGroup current(IndexedGroup group) {
    resolveMarked();
    return groups.getOrDefault(group.id, group);
  }

  /** Returns the group with this ID, or {@code null} if it has no members. */
  public @Nullable IndexedGroup withId(String id) {
    resolveMarked();
    return groups.get(id);
  }

  /** Returns whether a source would still put a pod that is gone into a group. */
  public boolean isDeclared(PodInfo pod) {
    return !declaredFor(pod).isEmpty();
  }

  /** Returns the groups into which the sources would put a pod that is gone. They may have no members. */
  public List<IndexedGroup> declaredFor(PodInfo pod) {
    List<IndexedGroup> declared = new ArrayList<>();
    for (PodGroupSource source : sourcesOf(pod)) {
      if (ask(source, pod) instanceof PodGroupSource.Resolution.Member found) {
        String id = idOf(source, found);
        declared.add(groups.getOrDefault(id, newGroup(id, source, found.root(), null)));
      }
    }
    return declared;
  }

  private static String idOf(PodGroupSource source, PodGroupSource.Resolution.Member member) {
    return source.name() + " " + member.root();
  }

  private @Nullable Member member(PodInfo pod) {
    resolveMarked();
    return byUid.get(pod.uid());
  }

  @Override
  public boolean canBePlacedAlone(PodInfo pod) {
    IndexedGroup group = isPending(pod) ? of(pod) : null;
    return group == null || (group.canGoAlone(pod) && !hasPlacementPlugins(pod));
  }

  @Override
  public boolean needsGroupCycle(PodInfo pod) {
    Member member = member(pod);
    return member != null && member.phase == Member.Phase.PENDING && member.group != null
        && (member.group.sharesCycle(pod) || !canBePlacedAlone(pod));
  }

  /**
   * Returns whether the pod is a spare member, which waits for the minimums of all other jobs. A replica in a group with a minimum of one
   * is not: KAI's pod-grouper gives each Deployment such a group, and its service needs all replicas alike.
   */
  public boolean isElastic(PodInfo pod) {
    return hasCoreWithout(pod) && (of(pod) != null || !LongRunning.isReplicaOfService(pod));
  }

  /** Returns whether the pod's group puts its core first, and has that without the pod. */
  public boolean hasCoreWithout(PodInfo pod) {
    Member member = member(pod);
    return member != null
        && (member.group == null ? placedByLooseGroup.containsKey(member.looseGroup) : member.group.hasOnlyElasticPending());
  }

  /** Returns whether the pod is the only one of a group that needs no other. KAI's pod-grouper makes such a group for each plain pod. */
  public boolean isAloneInGroup(PodInfo pod) {
    Member member = member(pod);
    return member != null && podsByLooseGroup.getOrDefault(member.looseGroup, 0) == 1;
  }

  private void countInLooseGroup(Member member, int difference) {
    if (member.looseGroup != null) {
      count(podsByLooseGroup, member.looseGroup, difference);
      count(placedByLooseGroup, member.looseGroup, member.isPlaced() ? difference : 0);
    }
  }

  private static void count(Map<ObjectRef<?>, Integer> counts, ObjectRef<?> group, int difference) {
    int sum = counts.getOrDefault(group, 0) + difference;
    counts.compute(group, (same, before) -> sum == 0 ? null : sum);
  }

  /** Returns whether plugins of the pod's profile generate or reject placements. */
  public boolean hasPlacementPlugins(PodInfo pod) {
    return profilesWithPlacementPlugins.contains(pod.schedulerName());
  }

  /** Returns whether the pod has a link, and waits for a node. */
  public boolean isPending(PodInfo pod) {
    Member member = member(pod);
    return member != null && member.phase == Member.Phase.PENDING;
  }

  /** Returns why the pod must not be tried, or {@code null}. */
  public @Nullable String whyHeld(PodInfo pod) {
    Member member = member(pod);
    if (member == null || member.group == null) {
      return member == null || member.blocked.isEmpty() ? holdOfJob(pod) : member.blocked;
    }
    String quorum = member.group.missingQuorum(pod);
    if (quorum != null) {
      return quorum;
    }
    String ofGroup = member.group.hold == null ? holdOf(member.group.id, pod) : member.group.hold;
    return ofGroup == null ? holdOfJob(pod) : ofGroup;
  }

  /** Returns why the pending pods of this pod's Job are held, or {@code null}. */
  public @Nullable String holdOfJob(PodInfo pod) {
    return holds.isEmpty() || !pod.nodeName().isEmpty() ? null : holdOf(WatchedJobs.jobOf(pod), pod);
  }

  private @Nullable String holdOf(String id, PodInfo pod) {
    return exemptByHold.getOrDefault(id, Set.of()).contains(pod.uid()) ? null : holds.get(id);
  }

  boolean hasHold(String id) {
    return holds.containsKey(id) && !exemptByHold.containsKey(id);
  }

  /** Lets these pods pass a hold, until that is set again. */
  void exempt(String id, List<PodInfo> pods) {
    exemptByHold.put(id, Set.copyOf(pods.stream().map(PodInfo::uid).toList()));
  }

  /**
   * Holds the pending pods of the group with this ID or of the Job with this UID, also future ones, or with {@code null} ends that. Returns
   * whether all of them were held.
   */
  boolean setHold(String id, @Nullable String reason) {
    boolean wasHeld = hasHold(id);
    exemptByHold.remove(id);
    holds.compute(id, (_, _) -> reason);
    return wasHeld;
  }

  /** Takes in the reported changes, and runs their callbacks. Each query does so first. */
  public void resolveMarked() {
    while (!marked.isEmpty()) {
      List<Member> batch = List.copyOf(marked);
      marked.clear();
      batch.forEach(this::update);
    }
    if (!touched.isEmpty()) {
      List<IndexedGroup> outdated = touched.stream().filter(IndexedGroup::mayNeedOtherTree).toList();
      touched.clear();
      outdated.forEach(this::updateTree);
    }
  }

  private void updateTree(IndexedGroup group) {
    if (group.updateTree()) {
      wakeUps.treeChanged(group);
      group.placed().forEach(pod -> nodeChanges.changed(pod.nodeName()));
    }
  }

  private void update(Member member) {
    IndexedGroup oldGroup = member.group;
    Member.Phase oldPhase = member.phase;
    List<String> oldAnswer = List.of(oldGroup == null ? "" : oldGroup.id, member.leaf, member.blocked);
    List<PodGroupInfo> boundIn = oldGroup != null && member.countsAsBound() ? oldGroup.pathOf(member.pod) : List.of();
    if (oldGroup != null) {
      wakeUps.changing(oldGroup);
      touched.add(oldGroup);
      oldGroup.remove(member);
      SetMaps.remove(byRun, member.run, member);
    }
    boolean ranAlone = oldPhase == Member.Phase.BOUND && member.looseGroup != null;
    countInLooseGroup(member, -1);
    boolean exists = refresh(member);
    relink(member, exists ? linksOf(member.pod) : List.of());
    resolve(member);
    IndexedGroup group = member.group;
    member.looseGroup = exists && group == null && member.blocked.isEmpty() ? objectOf(member) : null;
    countInLooseGroup(member, 1);
    boolean moved = !oldAnswer.equals(List.of(group == null ? "" : group.id, member.leaf, member.blocked));
    if (moved && member.resolved) {
      regrouped(member);
    }
    member.resolved = true;
    if (oldGroup != null && (moved || (member.phase != oldPhase && member.phase == Member.Phase.LEAVING))) {
      wakeUps.memberChanged(oldGroup);
    }
    if (group != null && (member.phase == Member.Phase.BOUND || member.succeeded)
        && (moved || oldPhase == Member.Phase.PENDING || oldPhase == Member.Phase.LEAVING)) {
      wakeUps.memberChanged(group);
    }
    if (oldGroup != null) {
      followScaling(member, oldGroup, boundIn, oldPhase, exists);
    } else if (ranAlone && group != null) { // its minimum was raised from one
      group.scaling.restore();
    }
    if (oldGroup != null && member.phase == Member.Phase.LEAVING) {
      leaves(member, oldGroup, oldPhase == Member.Phase.BOUND, exists);
    }
    if (oldGroup != null && oldGroup.isEmpty()) {
      groups.remove(oldGroup.id);
      if (oldGroup.runs.awaitPods()) {
        pasts.put(oldGroup.id, oldGroup.runs);
      }
    }
    if (member.links.isEmpty()) {
      byUid.remove(member.pod.uid());
    }
  }

  /** Reports a change of a member, which has counted as bound on this path of the group's tree unless that is empty. */
  private void followScaling(Member member, IndexedGroup group, List<PodGroupInfo> path, Member.Phase oldPhase, boolean exists) {
    if (!path.isEmpty() && !(member.countsAsBound() && group.equals(member.group))) {
      group.scaling.leaves(member, path, isVictim.test(member.pod));
    } else if (oldPhase == Member.Phase.LEAVING && member.phase == Member.Phase.BOUND) {
      group.scaling.spared(member);
    }
    if (!exists) {
      group.scaling.gone(member, timers.now());
    }
  }

  /** A victim may still be spared, or be one only in a rehearsal, so its group counts as evicted once it is terminating or gone. */
  private void leaves(Member member, IndexedGroup group, boolean begins, boolean exists) {
    if (begins) {
      member.missed = group.isIncomplete();
      group.lost(member);
    }
    if (member.missed && (member.pod.terminating() || !exists) && (isVictim.test(member.pod) || Evictor.isMarked(member.pod))) {
      member.missed = false;
      group.evicted = group.isIncomplete();
    }
    if (begins) {
      onMemberLost.accept(group, member.pod);
    }
  }

  /** A member on its way to a binding may still fail with its former siblings, whose next cycle would no longer include it. */
  private void regrouped(Member member) {
    if (member.phase == Member.Phase.PENDING || member.phase == Member.Phase.ASSUMED) {
      wakeUps.regrouped(member.pod);
    }
    if (member.isPlaced()) {
      nodeChanges.changed(member.pod.nodeName()); // cached dry runs of preemption depend on groups
    }
  }

  /** Reads the member's pod and phase, and returns whether the pod still exists. */
  private boolean refresh(Member member) {
    PodInfo latest = member.succeeded ? member.pod : podByKey.apply(member.pod.key());
    if (latest == null || !latest.uid().equals(member.pod.uid())) {
      member.phase = Member.Phase.LEAVING;
      return false;
    }
    PodInfo assumed = latest.nodeName().isEmpty() ? assumedByUid.apply(latest.uid()) : null;
    member.pod = assumed == null ? latest : assumed;
    if (member.succeeded) {
      member.phase = Member.Phase.SUCCEEDED;
    } else if (latest.terminating() || (!member.pod.nodeName().isEmpty() && isVictim.test(latest))) {
      member.phase = Member.Phase.LEAVING;
    } else if (assumed != null) {
      member.phase = Member.Phase.ASSUMED;
    } else {
      member.phase = latest.nodeName().isEmpty() ? Member.Phase.PENDING : Member.Phase.BOUND;
    }
    return true;
  }

  private List<PodGroupSource> sourcesOf(PodInfo pod) {
    return sourcesByProfile.getOrDefault(pod.schedulerName(), List.of());
  }

  private List<Member.Link> linksOf(PodInfo pod) {
    List<Member.Link> links = new ArrayList<>(0);
    for (PodGroupSource source : sourcesOf(pod)) {
      try {
        String link = source.groupKeyOf(pod);
        if (link != null) {
          links.add(new Member.Link(source.name(), link));
        }
      } catch (Exception e) { // resolve() meets the exception again, and holds the pod
        links.add(new Member.Link(source.name(), ""));
      }
    }
    return links;
  }

  private void relink(Member member, List<Member.Link> links) {
    if (!links.equals(member.links)) {
      member.links.forEach(link -> SetMaps.remove(byLink, link, member));
      links.forEach(link -> SetMaps.add(byLink, link, member));
      member.links = links;
    }
  }

  private void resolve(Member member) {
    member.group = null;
    member.leaf = "";
    member.blocked = "";
    Map<PodGroupSource, PodGroupSource.Resolution> claims = new LinkedHashMap<>();
    if (!member.links.isEmpty()) {
      sourcesOf(member.pod).forEach(source -> claims.put(source, ask(source, member.pod)));
    }
    claims.values().removeIf(PodGroupSource.Resolution.None.class::isInstance);
    if (RayPods.isSubmitter(member.pod)) {
      claims.values().removeIf(PodGroupIndex::countsTowardsMinimum);
    }
    if (!claims.values().stream().allMatch(PodGroupIndex::constrainsNothing)) {
      claims.values().removeIf(PodGroupIndex::constrainsNothing);
    }
    if (claims.size() > 1) {
      member.blocked = "the pod is in pod groups of " + claims.keySet().stream().map(Plugin::name).collect(Collectors.joining(" and "))
          + "; remove it from all but one";
      return;
    }
    claims.forEach((source, answer) -> {
      if (answer instanceof PodGroupSource.Resolution.Member found) {
        join(member, source, found);
      } else if (answer instanceof PodGroupSource.Resolution.Blocked blocked) {
        member.blocked = blocked.reason().isEmpty() ? "plugin " + source.name() + " blocks the pod" : blocked.reason();
      }
    });
  }

  /** Returns whether a source of another name puts the pod into a group that constrains it, or holds it back. */
  public boolean hasGroupBesides(String source, PodInfo pod) {
    return sourcesOf(pod).stream().filter(other -> !other.name().equals(source)).map(other -> ask(other, pod))
        .anyMatch(claim -> !(claim instanceof PodGroupSource.Resolution.None) && !constrainsNothing(claim));
  }

  /** A RayJob's submitter that counted would make a needed worker look spare. */
  private static boolean countsTowardsMinimum(PodGroupSource.Resolution claim) {
    return claim instanceof PodGroupSource.Resolution.Member found && (found.leaf().minPods() > 0 || found.root().minPods() > 0);
  }

  /** With the gate WorkloadWithJob, the Job controller puts each Job into such a group, also one that is a gang in another format. */
  private static boolean constrainsNothing(PodGroupSource.Resolution claim) {
    return claim instanceof PodGroupSource.Resolution.Member found && found.root().children().isEmpty() && found.root().minPods() <= 1
        && !found.root().hasTopology() && found.root().disruptionMode() == PodGroupInfo.DisruptionMode.SINGLE;
  }

  private static PodGroupSource.Resolution ask(PodGroupSource source, PodInfo pod) {
    try {
      return source.groupKeyOf(pod) == null ? PodGroupSource.Resolution.NONE : requireNonNull(source.resolve(pod), "it returned null");
    } catch (Exception e) {
      PluginExceptions.report(source.name(), "groupKeyOf or resolve", e);
      return new PodGroupSource.Resolution.Blocked("plugin " + source.name() + " failed: " + Status.error(e).message());
    }
  }

  private void join(Member member, PodGroupSource source, PodGroupSource.Resolution.Member found) {
    InferringSource.Inference inferred = source instanceof InferringSource inferring ? inferring.inferenceOf(member.pod) : null;
    Waves.Stage stage = inferred == null ? null
        : new Waves.Stage(inferred.neededRoles(), member.succeeded,
            inferred.loss() != GangSpec.Loss.STOPS_WORK && failedIndexesByJob.containsKey(WatchedJobs.jobOf(member.pod)));
    member.part = Subdivisions.Part.of(member.pod, found.leaf(), source, stage);
    if (!member.hasArrived && awaitsSiblings(member, idOf(source, found), found.root())) {
      return;
    }
    member.hasArrived = true;
    IndexedGroup group = groups.computeIfAbsent(idOf(source, found), id -> newGroup(id, source, found.root(), pasts.remove(id)));
    wakeUps.changing(group);
    touched.add(group);
    group.loss = inferred == null ? GangSpec.Loss.STOPS_WORK : inferred.loss();
    if (group.declare(found.root())) {
      updateTree(group);
    }
    OwnerReference controller = OwnerReferences.controllerOf(member.pod.pod());
    member.run = controller == null ? "" : requireNonNullElse(controller.getUid(), controller.getKind() + "/" + controller.getName());
    group.add(member);
    if (found.leaf().children().isEmpty() && group.asDeclared(found.leaf()) != null) {
      member.group = group;
      if (!WatchedJobs.jobOf(member.pod).isEmpty()) {
        SetMaps.add(byRun, member.run, member);
        onJobMember.run();
      }
      return;
    }
    group.remove(member);
    groups.computeIfPresent(group.id, (id, known) -> known.isEmpty() ? null : known);
    member.blocked = "plugin " + source.name() + " failed: " + found.leaf() + " is not a leaf of " + found.root();
  }

  /** Blocks a new pod of a replica of unknown size, or of a further Ray cluster, while its {@link Arrivals} last. */
  private boolean awaitsSiblings(Member member, String groupId, PodGroupInfo root) {
    Subdivisions.Part part = member.part;
    IndexedGroup group = groups.get(groupId);
    String subgroup = group != null && group.subdivisions.hasOtherCluster(part) ? "cluster " + part.cluster()
        : !part.replica().isEmpty() && part.size() == 0 ? "replica " + part.replica() : "";
    if (subgroup.isEmpty() || !root.putsCoreFirst() || !arrivals.holds(member, groupId + " " + subgroup)) {
      return false;
    }
    member.blocked = "waiting for a moment for further pods of " + subgroup;
    return true;
  }
}
