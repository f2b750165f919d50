package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.scheduler.Scheduler;
import io.berth.services.internal.SchedulerServices;
import io.berth.whatif.internal.plan.Question;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checks of held room. They follow the holds that the scheduler announces, and judge them by the independent evaluation: a hold awaits
 * only pods that end, no pod that it applies to takes its room, and its job starts when the awaited pods have ended.
 */
final class BackfillRun implements ThemeRun, WorldObserver {
  static final Duration LOST_MEMBER_HOLD = Duration.ofSeconds(8);
  /** The independent evaluation has no model of the holds for replicas, which {@code judges/living/services} checks. */
  private static final Map<String, String> ARGS =
      Map.of("holdAfter", "2s", "progressDeadline", "40s", "lostMemberHold", LOST_MEMBER_HOLD.toSeconds() + "s",
          "replicaHold", "0s", "newNodeHold", "0s");
  /** For the histories with queues and without these checks. Only the arguments of this plugin turn the holds of queues off. */
  static final Map<String, String> NO_HOLDS =
      Map.of("holdAfter", "1000h", "lostMemberHold", "0s", "replicaHold", "0s", "newNodeHold", "0s");
  /** On a few nodes, a hold is chosen anew at most this long after a change. */
  private static final Duration REVIEW = Duration.ofMillis(100);
  /** The time for a review, the release of devices and a backoff. */
  private static final Duration START = Duration.ofSeconds(55);

  private final Map<String, Long> counts = new TreeMap<>();
  private final NaiveFit reader = new NaiveFit(List.of());
  private final Map<String, JobHold> holds = new LinkedHashMap<>();
  /** The holds that were replaced or have ended at {@link #changedAt}. The pods that they kept out are woken in a later task. */
  private final List<JobHold> fading = new ArrayList<>();
  /** By job, since when all awaited pods are gone. */
  private final Map<String, Instant> freeSince = new HashMap<>();
  private final List<Runnable> due = new ArrayList<>();
  private final Set<String> unchecked = new HashSet<>();
  private List<ThemeRun> others = List.of();
  private @Nullable World world;
  private @Nullable Handle plugin;
  private boolean enabled;
  private Instant changedAt = Instant.MIN;
  private Instant unreviewedUntil = Instant.MIN;
  private Set<String> winners = Set.of();

  @Override
  public void meet(List<ThemeRun> themes) {
    others = themes;
  }

  @Override
  public void configure(long seed) {
    enabled = BackfillTheme.isEnabled(seed);
  }

  boolean isEnabled() {
    return enabled;
  }

  @Override
  public void complete(Profile.Builder profile) {
    if (enabled) {
      Map<String, String> args = new HashMap<>(ARGS);
      if (others.stream().anyMatch(NewNodesTheme.Run.class::isInstance)
          && profile.build().plugins().stream().anyMatch(each -> each.name().equals(QueueCapacity.NAME))) {
        args.put("newNodeHold", "20s"); // shorter than START, so a hold that does not expire is a missed turn
      }
      profile.enable(Backfill.NAME, handle -> {
        plugin = handle;
        SchedulerServices.of(handle).rules.update(rules -> rules.withEqualPodsFollowingFrom(1)); // the queue of a history is never long
        return Backfill.factory(args).create(handle);
      });
    }
  }

  @Override
  public void begin(World begun) {
    world = begun;
    if (enabled) {
      WorldAccess.get().observe(begun, this);
      Optional.ofNullable(begun.scheduler()).ifPresent(scheduler -> schedulerStarted(begun, scheduler));
    }
  }

  @Override
  public void schedulerStarted(World here, Scheduler scheduler) {
    holds.clear();
    freeSince.clear();
    scheduler.room().addListener(new RoomListener() {
      @Override
      public void holdChosen(JobHold hold) {
        if (scheduler.equals(here.scheduler())) {
          chosen(here, hold);
        }
      }

      @Override
      public void holdEnded(JobHold hold, String reason) {
        if (scheduler.equals(here.scheduler())) {
          WorldAccess.get().story(here).tell("no room is held for " + hold.job() + " any more: " + reason);
          count("holds that ended because " + reason.replaceFirst("^(pod|gang) \\S+", "another job"));
          fade(holds.remove(hold.job()));
          freeSince.remove(hold.job());
        }
      }
    });
  }

  private void chosen(World here, JobHold hold) {
    WorldAccess.get().story(here).tell("room is held for " + hold.placements() + " after " + hold.awaited() + ", by " + hold.start());
    count(isForLostMember(hold) ? "holds for lost members" : isOfNewNodes(hold) ? "holds of new nodes" : "choices of held room");
    fade(holds.put(hold.job(), hold));
    if (holds.values().stream().filter(other -> !isForLostMember(other)).count() > 1) {
      count("choices of held room beside another turn");
    }
    for (PodInfo pod : isForLostMember(hold) ? List.<PodInfo>of() : hold.awaited()) {
      if (!pod.terminating() && (!"Never".equals(pod.pod().getSpec().getRestartPolicy())
          || (SharingTheme.isSession(pod.pod()) && pod.pod().getSpec().getActiveDeadlineSeconds() == null))) {
        here.violated("hopeless hold", hold.job() + " waits for pod " + pod.key() + ", which does not end");
      }
    }
  }

  private void fade(@Nullable JobHold hold) {
    if (!now().equals(changedAt)) {
      fading.clear();
    }
    changedAt = now();
    Optional.ofNullable(hold).ifPresent(fading::add);
  }

  private Instant now() {
    return requireNonNull(world).time().now();
  }

  private static boolean isForLostMember(JobHold hold) {
    return hold.placements().get(0).standIn();
  }

  private static boolean isOfNewNodes(JobHold hold) {
    return hold.job().startsWith("the start of ");
  }

  /** Returns the holds that may apply to the pod. That of new nodes applies to a borrower of any priority. */
  private Stream<JobHold> against(Pod pod) {
    return Stream.concat(holds.values().stream(), now().equals(changedAt) ? fading.stream() : Stream.empty())
        .filter(hold -> !PodStates.isSystemCritical(pod) && !isMember(pod, hold) && !surelyEndsBefore(pod, hold.start())
            && (isOfNewNodes(hold) || !outranks(pod, hold)) && !(isBetweenPods(hold) && isOfOtherTeam(pod, hold)));
  }

  /** A job between two of its pods keeps its place only against its own team's younger jobs of equal or lower priority. */
  private static boolean isBetweenPods(JobHold hold) {
    return hold.job().startsWith("the replacement of pod ");
  }

  private boolean isOfOtherTeam(Pod pod, JobHold hold) {
    return membersOf(hold).stream().allMatch(lost -> others.stream().anyMatch(theme -> theme.separates(pod, lost.pod())));
  }

  /** Times of creation are in whole seconds, so a job of the same second is not younger. */
  private boolean mayBeAheadOf(JobHold hold, Pod pod) {
    boolean isLower = prioritiesOf(hold).allMatch(priority -> ThemeRun.jobPriority(others, pod) < priority);
    String created = pod.getMetadata().getCreationTimestamp();
    return membersOf(hold).stream().map(PodInfo::pod)
        .anyMatch(lost -> lost.getMetadata().getOwnerReferences().equals(pod.getMetadata().getOwnerReferences())
            || (!isLower && (mayBeEarlier(pod, lost) || created.equals(lost.getMetadata().getCreationTimestamp()))));
  }

  private static boolean isMember(Pod pod, JobHold hold) {
    return hold.placements().stream().anyMatch(member -> member.pod().uid().equals(pod.getMetadata().getUid()));
  }

  /** The scheduler's clock may be ahead of the world's. */
  private boolean surelyEndsBefore(Pod pending, @Nullable Instant start) {
    return start != null && endsBefore(pending, start.minus(ThemeRun.lateness(others)));
  }

  private boolean endsBefore(Pod pending, @Nullable Instant start) {
    Long deadline = pending.getSpec().getActiveDeadlineSeconds();
    return start != null && deadline != null
        && now().plusSeconds(deadline + pending.getSpec().getTerminationGracePeriodSeconds()).isBefore(start);
  }

  private boolean outranks(Pod pod, JobHold hold) {
    return prioritiesOf(hold).allMatch(priority -> ThemeRun.jobPriority(others, pod) > priority);
  }

  /** A gang's pods may differ in their priorities. */
  private IntStream prioritiesOf(JobHold hold) {
    return hold.placements().stream().mapToInt(member -> ThemeRun.jobPriority(others, member.pod().pod()));
  }

  @Override
  public List<PodInfo> heldAgainst(Pod pod) {
    return against(pod).flatMap(hold -> membersOf(hold).stream()).toList();
  }

  private static List<PodInfo> membersOf(JobHold hold) {
    return hold.placements().stream().map(member -> member.pod().withNodeName(member.node())).toList();
  }

  /** A pod is sure to fit only if it does beside the held jobs and all pods that are there now. */
  @Override
  public @Nullable String objection(Question question) {
    List<PodInfo> members = question.surely() ? heldAgainst(question.pod()) : List.of();
    if (members.isEmpty()) {
      return null;
    }
    Pod pod = question.pod();
    String node = question.node().getMetadata().getName();
    List<Pod> there = members.stream().filter(member -> member.nodeName().equals(node)).map(PodInfo::pod).toList();
    if (members.stream().anyMatch(member -> (usesDevices(member.pod()) && usesDevices(pod))
        || PodRules.dependOnOthers(member.pod()) || PodRules.dependOnOthers(pod))) {
      return "devices or a topology domain may be held";
    }
    if (there.isEmpty()) {
      return null;
    }
    if (!pod.getSpec().getVolumes().isEmpty() && there.stream().anyMatch(member -> !member.getSpec().getVolumes().isEmpty())) {
      return "attachments may be held";
    }
    Stream<Pod> placed =
        Stream.concat(question.seen().all(ResourceKind.PODS).stream().filter(it -> node.equals(it.getSpec().getNodeName())),
            Stream.of(question.seen().chosen(), question.beside(), question.seen().isSchedulers() ? known().leaving() : List.<PodInfo>of())
                .flatMap(Collection::stream).filter(it -> it.nodeName().equals(node)).map(PodInfo::pod));
    List<NaivePod> crowd = Stream.concat(placed.filter(it -> !question.gone().contains(it.getMetadata().getUid())), there.stream())
        .map(reader::read).toList();
    NaiveNode read = reader.read(question.node());
    NaivePod asking = new NaiveFit(others).asking(question.seen(), reader.read(pod), question.node());
    return new NaiveWorld(List.of(read), Map.of(node, crowd), Map.of(), true).objectionOfNode(asking, read) == null ? null : "room is held";
  }

  private static boolean usesDevices(Pod pod) {
    return !pod.getSpec().getResourceClaims().isEmpty() || NaivePod.of(pod).wants().containsKey(NodeSpec.GPU);
  }

  private KnownCluster known() {
    return requireNonNull(WorldAccess.get().known(requireNonNull(world)));
  }

  @Override
  public boolean mayHoldBack(Pod pod, String node) {
    return against(pod).findAny().isPresent();
  }

  /** A hold wakes its job and the pods that it has kept out whenever it changes. */
  @Override
  public boolean mayWake(String plugin, PodInfo pod, KnownCluster.@Nullable Told told) {
    return (told == null && now().equals(changedAt)) || plugin.equals(Backfill.NAME);
  }

  @Override
  public void placed(World here, PodInfo pod, String node, KnownCluster known) {
    if (!known.equals(WorldAccess.get().known(here))) {
      return;
    }
    if (holds.values().stream().anyMatch(hold -> endsBefore(pod.pod(), hold.start()) && !isMember(pod.pod(), hold))) {
      count("pods placed that end before a held job's start");
    }
    List<JobHold> applying = holds.values().stream().filter(hold -> surelyApplies(hold, pod)).toList();
    if (applying.size() < holds.size()) {
      unreviewedUntil = now().plus(REVIEW); // a pod that passes a hold may take its room
    }
    unchecked.add(pod.uid());
    applying.forEach(hold -> due.add(() -> checkRoom(here, hold, pod, node)));
    due.add(() -> unchecked.remove(pod.uid()));
  }

  private boolean surelyApplies(JobHold hold, PodInfo pod) {
    boolean mayBeOfHeldGang = ThemeRun.gangOf(others, pod.pod()) != null && (holds.values().stream().anyMatch(BackfillRun::isForLostMember)
        || hold.placements().stream().anyMatch(member -> ThemeRun.areSiblings(others, pod.pod(), member.pod().pod())));
    boolean mayOwn = others.stream().anyMatch(theme -> theme.mayBeOwnerAgainst(pod, membersOf(hold)));
    boolean mayEndInTime = endsBefore(pod.pod(), hold.start());
    return against(pod.pod()).anyMatch(hold::equals) && !mayEndInTime && !mayOwn && !mayBeOfHeldGang && !winners.contains(pod.uid())
        && prioritiesOf(hold).allMatch(priority -> ThemeRun.jobPriority(others, pod.pod()) <= priority) && !mayGoFirst(pod.pod(), hold);
  }

  /** At equal priority, a turn yields to a running gang that has lost a member, and to an earlier job of the same queue and size. */
  private boolean mayGoFirst(Pod pod, JobHold hold) {
    if (isBetweenPods(hold)) {
      return mayBeAheadOf(hold, pod);
    }
    if (isForLostMember(hold) || prioritiesOf(hold).allMatch(priority -> ThemeRun.jobPriority(others, pod) < priority)) {
      return false;
    }
    return others.stream().anyMatch(theme -> theme.isOfBrokenGang(pod, member -> !isVictim(member)))
        || membersOf(hold).stream().map(PodInfo::pod).anyMatch(member -> mayBeEarlier(pod, member)
            && NaivePod.of(pod).takes().equals(NaivePod.of(member).takes())
            && others.stream().noneMatch(theme -> theme.separates(pod, member)));
  }

  private boolean isVictim(Pod pod) {
    return others.stream().anyMatch(theme -> theme instanceof EvictionChecks evictions && evictions.wasVictim(pod));
  }

  private boolean mayBeEarlier(Pod pod, Pod other) {
    return pod.getMetadata().getCreationTimestamp().compareTo(other.getMetadata().getCreationTimestamp()) < 0
        || others.stream().anyMatch(theme -> theme.mayInheritAge(pod));
  }

  @Override
  public void afterEvent(World here) {
    KnownCluster known = WorldAccess.get().known(here);
    Scheduler scheduler = here.scheduler();
    if (known != null && scheduler != null) {
      due.forEach(Runnable::run);
      noteChange(known.told());
      winners = Stream.concat(here.nominations().stream(), scheduler.room().reservations().stream()
          .flatMap(request -> request.placements().stream()).map(RoomRequest.Placement::pod)).map(PodInfo::uid).collect(Collectors.toSet());
      holds.values().stream().filter(hold -> !isForLostMember(hold)).forEach(hold -> checkStart(here, known, hold));
    }
    due.clear();
    unchecked.clear();
  }

  /** Until the next review, the held room is that of before the change. */
  private void noteChange(KnownCluster.@Nullable Told told) {
    boolean ordinary = told == null || told.object() instanceof ResourceClaim || (told.object() instanceof Pod
        && (!(told.before() instanceof Pod before) || !(told.after() instanceof Pod after)
            || (NaivePod.of(before).takes().equals(NaivePod.of(after).takes())
                && before.getMetadata().getLabels().equals(after.getMetadata().getLabels()))));
    unreviewedUntil = ordinary ? unreviewedUntil : now().plus(REVIEW);
  }

  /** A placement takes held room if a member would fit without the placed pod but not with it, once the pods that end have ended. */
  private void checkRoom(World here, JobHold hold, PodInfo pod, String node) {
    Set<String> gone = new HashSet<>(unchecked);
    hold.awaited().forEach(awaited -> gone.add(awaited.uid()));
    known().pods().stream()
        .filter(it -> it.isMarkedForDeletion() || (hold.start() != null && it.getSpec().getActiveDeadlineSeconds() != null))
        .forEach(it -> gone.add(it.getMetadata().getUid()));
    gone.addAll(HoldChecks.departedConsumers(known()));
    Set<String> withoutPod = new HashSet<>(gone);
    withoutPod.add(pod.uid());
    gone.remove(pod.uid());
    count("placements compared with held room");
    for (PodInfo member : membersOf(hold)) {
      String lack = lack(hold, member, gone);
      if (lack != null && !HoldChecks.passesBounds(here, pod, lack) && lack(hold, member, withoutPod) == null) {
        here.violated("turn taken", "room is held for " + hold.job() + ", but after pod " + pod.key() + " is placed on node " + node
            + " there is none for " + member.key() + " on " + member.nodeName() + ": " + lack);
      }
    }
  }

  private @Nullable String lack(JobHold hold, PodInfo member, Set<String> gone) {
    Node node = known().node(member.nodeName());
    if (node == null) {
      return "its node is gone";
    }
    NaiveWorld seen = reader.see(known());
    for (String uid : gone) {
      seen = seen.without(uid);
    }
    var fit = new NaiveFit(others);
    Seen told = Seen.by(known());
    List<PodInfo> siblings = membersOf(hold).stream().filter(other -> !other.uid().equals(member.uid())).toList();
    String lack = seen.with(member.nodeName(), siblings.stream().filter(other -> other.nodeName().equals(member.nodeName()))
        .map(other -> fit.asking(told, reader.read(other.pod()), node)).toList())
        .lacks(fit.asking(told, reader.read(member.pod()), node), reader.read(node));
    if (lack != null || isForLostMember(hold) || now().isBefore(unreviewedUntil)
        || others.stream().anyMatch(theme -> theme.mayLoseHold(requireNonNull(world), member))) {
      return lack;
    }
    var question = new Question(told, member.pod(), node, siblings, gone, false);
    return others.stream().flatMap(theme -> Stream.ofNullable(theme.lack(question))).findFirst().orElse(null);
  }

  /** Returns how long a hold waits for a node that is away, from the review that notices it to the one that gives it up. */
  private Duration waitForAwayNode() {
    boolean savesWork = others.stream().anyMatch(theme -> theme instanceof QueuesRun queues && queues.savesWork());
    return Duration.ofMinutes(savesWork ? 2 : 1).plus(REVIEW.multipliedBy(2));
  }

  private void checkStart(World here, KnownCluster known, JobHold hold) {
    boolean awaits = hold.awaited().stream().flatMap(pod -> Stream.ofNullable(known.pod(pod.key())))
        .anyMatch(pod -> hold.awaited().stream().anyMatch(awaited -> awaited.uid().equals(pod.getMetadata().getUid())));
    if (awaits || now().isBefore(unreviewedUntil)) {
      freeSince.remove(hold.job());
      return;
    }
    Duration free = Duration.between(freeSince.computeIfAbsent(hold.job(), job -> now()), now());
    if (free.compareTo(waitForAwayNode()) > 0 || (free.compareTo(START) > 0 && !awaitsAwayNode(here, hold))) {
      here.violated("turn missed",
          "the pods that " + hold.job() + " has waited for are gone, but it does not start on " + hold.placements());
    }
  }

  /** No object shows whether a node that has lost its resources, devices or storage will have them again, as after a driver's restart. */
  private boolean awaitsAwayNode(World here, JobHold hold) {
    NaiveFit fit = new NaiveFit(others).onlyOfNodes();
    return !isOfNewNodes(hold)
        && membersOf(hold).stream().anyMatch(member -> fit.rejectsWhenEmpty(here, known(), member.pod(), member.nodeName()));
  }

  @Override
  public void atRest(World here) {
    afterEvent(here);
    Stream.ofNullable(here.scheduler()).flatMap(scheduler -> scheduler.queue().pods().stream())
        .filter(waiting -> leaderOf(waiting.pod()) != null).forEach(follower -> count("pods at rest that follow an equal pod"));
  }

  @Override
  public @Nullable PodInfo leaderOf(PodInfo pod) {
    return plugin == null ? null : SchedulerServices.of(plugin).engine.leaderOf(pod);
  }

  @Override
  public boolean awaitsFreedRoom(PodInfo pod) {
    PodWait wait = plugin == null ? null : plugin.podWait(requireNonNullElse(leaderOf(pod), pod).uid());
    return wait != null && wait.stage() == PodWait.Stage.ACTIVE;
  }

  private void count(String name) {
    counts.merge(name, 1L, Long::sum);
  }

  @Override
  public Map<String, Long> counts() {
    return counts;
  }
}
