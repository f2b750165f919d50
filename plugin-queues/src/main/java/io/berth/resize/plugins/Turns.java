package io.berth.resize.plugins;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.Timers;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.internal.JobHolds;
import io.berth.framework.internal.DecisionLog;
import io.berth.framework.internal.OwnerReferences;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The turn of the first waiting job, shared by all profiles. One job has its turn at a time.
 *
 * <pre>
 *  waiting --first in order, and room can come free--&gt; its turn --placed, deleted, or wins room by evictions--&gt; over
 *     ^                                                  |  ^
 *     |                                                  '--' a pod ends: sooner room replaces the held room
 *     '--a job of higher priority, no progress, or no room can come free any more--'
 * </pre>
 *
 * <p>A review chooses the job and its room. It runs in a task of its own, at once when a turn ends, and otherwise after a pause that
 * grows with the cluster, up to ten seconds. No pod can harm a job between two reviews, because the held room stays as it is.
 */
final class Turns {
  private static final Logger LOG = LoggerFactory.getLogger(Backfill.class);
  private static final Duration PAUSE_PER_NODE = Duration.ofMillis(2);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);
  /** How long devices and volumes may stay in use after their pod has ended, and how long any other obstacle is sat out. */
  private static final Duration RELEASE_TIME = Duration.ofSeconds(30);
  /** How long a job may take to start in room that is free. */
  private static final Duration START_TIME = Duration.ofMinutes(5);
  /** How long a turn lasts before all pods that the job's queues hold are told of it. Each of them costs a write. */
  private static final Duration ANNOUNCED_AFTER = Duration.ofMinutes(1);
  private static final int SEARCHES_PER_REVIEW = 10;
  private static final int NAMED_NODES = 8;
  /** A new leader recognises the job whose turn it was by these words in its condition. */
  private static final String HELD_ON = "room is held for this job on ";

  private final Handle handle;
  private final BackfillArgs args;
  private final Set<String> profiles = new HashSet<>();
  private final JobHolds holds;
  private final QueueHolds queues;
  private final PodEnds ends;
  private final WaitingOrder waiting;
  private final LostMembers lostMembers;
  private final Usage<PodState> pods;
  private @Nullable Turn turn;
  private boolean leading;
  private Instant reviewedAt = Instant.MIN;
  private Duration pause = Duration.ZERO;
  private Instant nextReview = Instant.MAX;
  private Timers.@Nullable Timer alarm;

  /** The key of a pod in the usage books, which report each change of it. The controller is named by its UID. */
  private record PodState(boolean terminating, String controller) {
    static PodState of(PodInfo pod) {
      OwnerReference owner = OwnerReferences.controllerOf(pod.pod());
      return new PodState(pod.terminating(), owner == null ? "" : String.valueOf(owner.getUid()));
    }
  }

  /** The room for a job on nodes and in queues. */
  private record Choice(SoonestRoom.Room nodes, QueueHolds.Room bounds) {
    List<PodInfo> awaited() {
      return Stream.concat(nodes.picture().vacating().stream(), bounds.awaited().stream()).distinct().toList();
    }
  }

  /** The job whose turn it is. It makes progress when a pod ends that it awaited from the beginning, or when it awaits fewer than ever. */
  private static final class Turn {
    final Set<String> firstAwaited;
    /** The pods that are awaited and still there, by UID. */
    final Map<String, PodInfo> awaited = new LinkedHashMap<>();
    Set<String> members = Set.of();
    Choice choice;
    JobHolds.@Nullable Entry entry;
    int fewestAwaited = Integer.MAX_VALUE;
    Instant progressAt;
    Instant lastEndAt = Instant.MIN;
    /** When the turn is given up, if the last review has found no room. */
    Instant hopelessAt = Instant.MAX;
    /** When the pods that the job's queues hold are told of the turn, unless they have been. */
    Instant announceAt;

    Turn(Choice choice, Instant now) {
      this.choice = choice;
      this.firstAwaited = choice.awaited().stream().map(PodInfo::uid).collect(Collectors.toSet());
      this.progressAt = now;
      this.announceAt = now.plus(ANNOUNCED_AFTER);
    }

    JobHold hold() {
      return requireNonNull(entry).hold();
    }
  }

  Turns(Handle handle, BackfillArgs args) {
    this.handle = handle;
    this.args = args;
    holds = JobHolds.of(handle);
    queues = QueueHolds.of(handle);
    ends = new PodEnds(handle, args.progressDeadline(), this::deadlineChanged);
    waiting = new WaitingOrder(handle, queues, args.holdAfter());
    lostMembers = new LostMembers(handle, queues, args.lostMemberHold(), pod -> leading && profiles.contains(pod.schedulerName()),
        this::clusterChanged);
    holds.onTakeover(this::takeOver);
    pods = handle.usage(PodState::of);
    pods.addListener(this::charged);
    queues.onBoundsChange(this::clusterChanged);
    handle.nodeChanges().addListener(new NodeChanges.Listener() {
      @Override
      public void changed(String node) {
        clusterChanged();
      }

      @Override
      public void allChanged() {
        clusterChanged();
      }
    });
    handle.informer(ResourceKind.NODES).addHandler(new ResourceEventHandler<>() {
      @Override
      public void onAdd(Node node) {
        clusterChanged();
      }

      @Override
      public void onUpdate(Node before, Node after) {
        if (NodeUpdates.affectsScheduling(before, after)) {
          clusterChanged();
        }
      }

      @Override
      public void onDelete(Node node, boolean finalStateUnknown) {
        clusterChanged();
      }
    });
    handle.room().addListener(new RoomListener() {
      @Override
      public void held(Reservation reservation, RoomRequest.Placement placement) {
        reviewIfMember(placement.pod());
      }
    });
  }

  void addProfile(String name, BackfillArgs own) {
    if (!own.equals(args)) {
      throw new IllegalArgumentException("all profiles share the held room, so give " + Backfill.NAME + " the same arguments in each");
    }
    profiles.add(name);
  }

  private void charged(@Nullable Charge<PodState> before, @Nullable Charge<PodState> after) {
    PodInfo pod = requireNonNull(after == null ? before : after).pod();
    if (handle.planning().isInTrial()) {
      return;
    }
    if (before == null) {
      ends.podAdded(pod);
    }
    if (after != null && !after.allocated() && !pod.terminating() && profiles.contains(pod.schedulerName())) {
      waiting.put(pod);
      reviewAfterPause(waiting.dueAt(pod));
    } else {
      waiting.remove(pod);
    }
    reviewIfMember(pod);
    if (turn != null && turn.hold().placements().stream().anyMatch(member -> member.node().equals(pod.nodeName()))) {
      clusterChanged();
    }
    if (before != null && before.allocated() && (after == null || !after.allocated())) {
      left(pod);
    }
    lostMembers.reviewLater();
  }

  private void clusterChanged() {
    if (turn != null && !handle.planning().isInTrial()) {
      reviewAfterPause(handle.timers().now());
    }
  }

  /** A Job gets its start time after its pods exist, so they may have been kept out for lack of a deadline. */
  private void deadlineChanged(String jobUid) {
    if (turn != null) {
      handle.activator().activate(
          pods.charges(new PodState(false, jobUid)).stream().filter(charge -> !charge.allocated()).map(Charge::pod).toList());
      clusterChanged();
    }
  }

  private void reviewIfMember(PodInfo pod) {
    if (turn != null && turn.members.contains(pod.uid())) {
      reviewAt(handle.timers().now());
    }
  }

  private void left(PodInfo pod) {
    Instant now = handle.timers().now();
    ends.podGone(pod);
    if (turn != null) {
      if (turn.awaited.remove(pod.uid()) != null) {
        turn.lastEndAt = now;
      }
      if (turn.firstAwaited.remove(pod.uid())) {
        turn.progressAt = now;
      }
      reviewAfterPause(now);
    }
  }

  /** Continues the turn of the job that an earlier scheduler has told so, before any other pod can take its room. */
  private void takeOver() {
    leading = true;
    queues.onJobChange(pod -> {
      if (pod.nodeName().isEmpty() && profiles.contains(pod.schedulerName())) {
        waiting.put(pod);
        reviewAfterPause(waiting.dueAt(pod));
      }
      clusterChanged();
    });
    waiting.refresh();
    waiting.all().flatMap(this::latest).filter(Turns::isToldOfHold).flatMap(pod -> Stream.ofNullable(WaitingJob.of(pod, handle)))
        .findFirst()
        .ifPresent(this::begin);
    review();
  }

  private static boolean isToldOfHold(PodInfo pod) {
    PodStatus status = pod.pod().getStatus();
    return status != null && status.getConditions() != null && status.getConditions().stream()
        .anyMatch(condition -> "PodScheduled".equals(condition.getType()) && String.valueOf(condition.getMessage()).contains(HELD_ON));
  }

  private void reviewAfterPause(Instant time) {
    reviewAt(Collections.max(List.of(time, reviewedAt.plus(pause))));
  }

  /** Only the earliest time is kept, and each review requests the later ones again. */
  private void reviewAt(Instant time) {
    if (!leading || !time.isBefore(nextReview)) {
      return;
    }
    cancelAlarm();
    nextReview = time;
    Runnable post = () -> handle.schedulingExecutor().execute(() -> {
      if (nextReview.equals(time)) {
        review();
      }
    });
    Instant now = handle.timers().now();
    if (time.isAfter(now)) {
      alarm = handle.timers().schedule(Duration.between(now, time), post);
    } else {
      post.run();
    }
  }

  private void cancelAlarm() {
    if (alarm != null) {
      alarm.cancel();
      alarm = null;
    }
  }

  private void review() {
    cancelAlarm();
    nextReview = Instant.MAX;
    reviewedAt = handle.timers().now();
    if (handle.planning().isClosed()) {
      return;
    }
    if (!handle.planning().isRunning()) {
      reviewAt(reviewedAt.plus(LONGEST_PAUSE));
      return;
    }
    pause = Collections.min(List.of(LONGEST_PAUSE, PAUSE_PER_NODE.multipliedBy(1 + handle.planning().currentSnapshot().nodes().size())));
    waiting.refresh();
    WaitingJob holder = turn == null ? null : renew(turn);
    if (!chooseJob(holder)) {
      reviewAfterPause(reviewedAt.plusSeconds(1));
    }
    reviewAfterPause(waiting.nextChange());
    if (turn != null) {
      reviewAfterPause(nextCheckOf(turn));
    }
  }

  /** Gives the turn to the first job for which room can come free. Returns false if it has stopped before the end of the order. */
  private boolean chooseJob(@Nullable WaitingJob holder) {
    for (int i = 0; i < SEARCHES_PER_REVIEW; i++) {
      WaitingJob first = waiting.first();
      if (first == null || (holder != null && !displaces(first.head(), holder.head())) || begin(first)) {
        return true;
      }
      waiting.passOver(first);
    }
    return false;
  }

  /** The order of queues changes with every pod, so it alone ends no turn. */
  private boolean displaces(PodInfo other, PodInfo holder) {
    return queues.priority(other) > queues.priority(holder) && waiting.compareRanks(other, holder) < 0;
  }

  private boolean begin(WaitingJob job) {
    var search = new SoonestRoom(handle, ends, queues, job);
    Choice choice = isAdmissible(job, search) ? withBounds(job, search, search.find()) : null;
    if (choice == null) {
      return false;
    }
    if (turn != null) {
      end(turn, job.name() + " has a higher priority");
    }
    turn = new Turn(choice, handle.timers().now());
    hold(turn, job, choice);
    DecisionLog.at(Level.INFO, LOG, handle.timers()).log("{}: {}", job.name(), describe(turn.hold()));
    return true;
  }

  /** This takes no trial, so it comes before the search for nodes. */
  private boolean isAdmissible(WaitingJob job, SoonestRoom search) {
    return queues.leavesOthersTheirShares(job) && queues.find(job, List::of, search::order) != null;
  }

  private @Nullable Choice withBounds(WaitingJob job, SoonestRoom search, SoonestRoom.@Nullable Room nodes) {
    QueueHolds.Room bounds = nodes == null ? null : queues.find(job, () -> goneWith(nodes.picture().vacating(), search), search::order);
    return nodes == null || bounds == null ? null : new Choice(nodes, bounds);
  }

  /** Returns the pods that are certain to be gone when these are. */
  private List<PodInfo> goneWith(List<PodInfo> vacating, SoonestRoom search) {
    Instant free = ends.ofAll(vacating);
    return vacating.isEmpty() || free.equals(PodEnds.UNKNOWN)
        ? vacating
        : search.order().stream().takeWhile(pod -> !requireNonNullElse(ends.of(pod), PodEnds.UNKNOWN).isAfter(free)).toList();
  }

  /** Ends the turn, or chooses its room anew. Returns its job if it goes on. */
  private @Nullable WaitingJob renew(Turn current) {
    WaitingJob job = current.hold().placements().stream().map(RoomRequest.Placement::pod).flatMap(this::latest)
        .flatMap(pod -> Stream.ofNullable(WaitingJob.of(pod, handle))).filter(it -> it.name().equals(current.hold().job())).findFirst()
        .orElse(null);
    if (job == null) {
      end(current, "it no longer waits for room");
      return null;
    }
    if (!handle.timers().now().isBefore(expiryOf(current))) {
      ends.giveUpOn(current.awaited.values());
      return giveUp(current, job, current.awaited.isEmpty() ? "it has not started in its room" : "no awaited pod has ended in time");
    }
    var search = new SoonestRoom(handle, ends, queues, job);
    Choice choice = queues.leavesOthersTheirShares(job) ? withBounds(job, search, bestNodes(current, job, search)) : null;
    if (choice != null) {
      current.hopelessAt = Instant.MAX;
      hold(current, job, choice);
    } else if (current.hopelessAt.equals(Instant.MAX)) { // an awaited gang that ends member by member keeps their room for a while
      current.hopelessAt = reviewedAt.plus(RELEASE_TIME).plus(args.lostMemberHold());
    } else if (!reviewedAt.isBefore(current.hopelessAt)) {
      return giveUp(current, job, "its room cannot come free any more");
    }
    if (!reviewedAt.isBefore(current.announceAt)) {
      current.announceAt = Instant.MAX;
      queues.tellHeldPods(requireNonNull(current.entry));
    }
    return job;
  }

  /** The held nodes stay while they will do, unless others are better. Otherwise room that has been kept for hours could be lost. */
  private SoonestRoom.@Nullable Room bestNodes(Turn current, WaitingJob job, SoonestRoom search) {
    SoonestRoom.Room held = current.choice.nodes;
    List<PodInfo> remaining = held.picture().vacating().stream().filter(pod -> current.awaited.containsKey(pod.uid())).flatMap(this::latest)
        .toList();
    List<PodInfo> placed = held.placed().stream().flatMap(this::latest).toList();
    SoonestRoom.Room found = search.find();
    boolean outdated = !uids(job.pods()).containsAll(uids(held.placed())) || job.core().size() > held.placed().size()
        || remaining.stream().anyMatch(pod -> ends.of(pod) == null);
    var rest = new SoonestRoom.Room(placed, new JobHolds.Picture(remaining, held.picture().devices()));
    if (outdated || (found != null && search.isSooner(found, rest))) {
      return found;
    }
    SoonestRoom.Room confirmed = search.confirm(placed, remaining);
    if (confirmed == null && handle.timers().now().isBefore(current.lastEndAt.plus(RELEASE_TIME)) && releasesLate(held)) {
      return rest;
    }
    return confirmed == null ? found : confirmed;
  }

  private static boolean releasesLate(SoonestRoom.Room room) {
    return !room.picture().devices().isEmpty() || room.placed().stream()
        .flatMap(pod -> Stream.ofNullable(pod.pod().getSpec().getVolumes())).flatMap(List::stream)
        .anyMatch(volume -> volume.getPersistentVolumeClaim() != null || volume.getEphemeral() != null);
  }

  private Stream<PodInfo> latest(PodInfo pod) {
    return Stream.ofNullable(handle.pod(pod.key())).filter(known -> known.uid().equals(pod.uid()))
        .map(known -> known.withNodeName(pod.nodeName()));
  }

  private static Set<String> uids(Collection<PodInfo> pods) {
    return pods.stream().map(PodInfo::uid).collect(Collectors.toSet());
  }

  /** Puts the choice in force, unless it holds just what is held. */
  private void hold(Turn current, WaitingJob job, Choice choice) {
    List<PodInfo> awaited = choice.awaited();
    Instant start = ends.ofAll(awaited);
    var hold = new JobHold(job.name(),
        choice.nodes.placed().stream().map(pod -> new RoomRequest.Placement(pod.withNodeName(""), pod.nodeName(), false)).toList(), awaited,
        start.equals(PodEnds.UNKNOWN) || awaited.isEmpty() ? null : start);
    JobHolds.Entry earlier = current.entry;
    boolean sameText = earlier != null && describe(earlier.hold()).equals(describe(hold));
    boolean same = sameText && uids(awaited).equals(current.awaited.keySet()) && uids(job.pods()).equals(current.members)
        && seatsOf(choice).equals(seatsOf(current.choice))
        && choice.nodes.picture().devices().equals(current.choice.nodes.picture().devices());
    if (awaited.size() < current.fewestAwaited || (awaited.isEmpty() && !current.awaited.isEmpty())) {
      current.fewestAwaited = awaited.size();
      current.progressAt = handle.timers().now();
    }
    if (same && earlier != null) {
      queues.put(earlier, earlier, choice.bounds.credited()); // the job may have moved to other queues
      return;
    }
    current.choice = choice;
    current.members = uids(job.pods());
    current.awaited.clear();
    awaited.forEach(pod -> current.awaited.put(pod.uid(), pod));
    var entry = new JobHolds.Entry(Backfill.NAME, hold, choice.nodes.picture(), admissionTo(hold, job));
    current.entry = entry;
    holds.put(earlier, entry);
    queues.put(earlier, entry, choice.bounds.credited());
    if (!sameText || awaited.isEmpty()) {
      handle.activator().activate(job.pods()); // the cycle starts the job, or renews its condition
    }
  }

  private static Map<String, List<Object>> seatsOf(Choice choice) {
    return choice.nodes.placed().stream()
        .collect(Collectors.toMap(PodInfo::uid, pod -> List.of(pod.nodeName(), pod.resources().onNode(), pod.labels())));
  }

  /** Returns the test for the pods that may use the held room. */
  private Predicate<PodInfo> admissionTo(JobHold hold, WaitingJob job) {
    Set<String> members = uids(job.pods());
    PodInfo head = job.head();
    Instant start = hold.start();
    return pod -> members.contains(pod.uid()) || queues.priority(pod) > queues.priority(head) || lostMembers.isReplacement(pod)
        || (start != null && requireNonNullElse(ends.of(pod), PodEnds.UNKNOWN).isBefore(start));
  }

  /** A hold without progress is still worth keeping if the start is certain within one more period. */
  private Instant expiryOf(Turn current) {
    if (current.awaited.isEmpty()) {
      return Collections.max(List.of(current.progressAt, current.lastEndAt)).plus(START_TIME);
    }
    Instant expiry = current.progressAt.plus(args.progressDeadline());
    Instant start = current.hold().start();
    return start != null && start.isBefore(expiry.plus(args.progressDeadline())) ? expiry.plus(args.progressDeadline()) : expiry;
  }

  /** Returns when the turn expires, an awaited pod is overdue, or the devices of a pod that has ended must be free. */
  private Instant nextCheckOf(Turn current) {
    Stream<Instant> overdue = current.awaited.values().stream().flatMap(pod -> Stream.ofNullable(ends.of(pod)))
        .filter(end -> !end.equals(PodEnds.UNKNOWN)).map(end -> end.plus(PodEnds.OVERDUE));
    return Stream.concat(overdue,
        Stream.of(expiryOf(current), current.lastEndAt.plus(RELEASE_TIME), current.hopelessAt, current.announceAt))
        .filter(reviewedAt::isBefore)
        .min(Comparator.naturalOrder()).orElse(reviewedAt.plus(LONGEST_PAUSE));
  }

  private @Nullable WaitingJob giveUp(Turn current, WaitingJob job, String reason) {
    end(current, reason);
    waiting.passOver(job);
    return null;
  }

  private void end(Turn current, String reason) {
    turn = null;
    JobHolds.Entry entry = requireNonNull(current.entry);
    holds.remove(entry, reason);
    if (current.announceAt.equals(Instant.MAX)) {
      queues.tellHeldPods(entry);
    }
    queues.remove(entry);
    handle.activator().activate(entry.hold().placements().stream().map(RoomRequest.Placement::pod).toList());
    DecisionLog.at(Level.INFO, LOG, handle.timers()).log("{}: room is no longer held, because {}", entry.hold().job(), reason);
  }

  /** Returns where room is held for the pod's job, or the empty string. */
  String noteFor(PodInfo pod) {
    return turn != null && turn.members.contains(pod.uid()) ? describe(turn.hold()) : "";
  }

  /** Returns text such as {@code room is held for this job on nodes a, b; it can start by 2026-05-01T12:30:00Z}. */
  static String describe(JobHold hold) {
    List<String> nodes = hold.placements().stream().map(RoomRequest.Placement::node).distinct().sorted().toList();
    String named = String.join(", ", nodes.subList(0, Math.min(NAMED_NODES, nodes.size())));
    Instant start = hold.start();
    return HELD_ON + (nodes.size() == 1 ? "node " : "nodes ") + named
        + (nodes.size() > NAMED_NODES ? " and " + (nodes.size() - NAMED_NODES) + " more" : "")
        + (start == null ? "" : "; it can start by " + start.truncatedTo(ChronoUnit.SECONDS));
  }
}
