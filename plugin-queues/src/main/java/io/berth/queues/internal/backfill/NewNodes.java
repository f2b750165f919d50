package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.state.StatePart.Rank;
import io.berth.queues.internal.accounting.GangOutlook;
import io.berth.queues.internal.accounting.MemberPlaces;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.emptycluster.EmptyCluster;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.queues.internal.reasons.TurnNotice;
import io.berth.queues.internal.reasons.TurnRefusals;
import io.berth.queues.internal.search.WaitingJob;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.DecisionLog;
import io.berth.services.internal.gangs.BrokenGangs;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.state.StoredState;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.Refusals;
import io.berth.services.internal.waiting.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps nodes that have just started for a gang whose other nodes are still starting. A {@link Turn} does not, since it counts only on
 * the ends of pods. The reviews of {@link Turns} run these steps, before any other job can get a new node:
 *
 * <ol>
 *   <li>In each queue, take the first job that could use a new node. Go on if it is a gang within its quota.
 *   <li>Find its {@link NewNodeRoom}: some members must fit now, and the starting nodes must be enough for the others.
 *   <li>Hold the room that exists, until the first of its new nodes is {@code newNodeHold} old. None of them counts as new after that.
 * </ol>
 *
 * <p>For example, three nodes are added for a gang, and two offer their GPUs at 12:00 and 12:03. If the third has not started by 12:05,
 * both go to other jobs.
 */
final class NewNodes {

  private static final Logger LOG = LoggerFactory.getLogger(NewNodes.class);
  private static final int SEARCHES_PER_REVIEW = 10;
  private static final int JOBS_PER_LINE = 10;
  private static final int SKIPPED_PODS_PER_LINE = 1000;

  private final Turn.Parts parts;
  private final Handle handle;
  private final HeldRoom held;
  private final StoredState storedState;
  private final Refusals refusals;
  private final BackfillQueueView queues;
  private final SchedulerQueues accounts;
  private final WaitingOrder waiting;
  private final Predicate<PodInfo> hasTurn;

  /** Until when each node counts as new. */
  private final Map<String, Instant> newUntil = new TreeMap<>();

  /** By the name of the gang. */
  private final Map<String, Kept> kept = new LinkedHashMap<>();

  /** The new nodes at the last review, or none if no node was starting or held then. A node that changes causes a review. */
  private List<NodeInfo> nodesToHold = List.of();

  /** The names of the gangs that were first in their lines at the last review, and the lines whose pods have got new nodes since. */
  private Set<String> firstGangs = Set.of();
  private final Set<String> advancedLines = new LinkedHashSet<>();
  private boolean hasHoldChanged;
  private int searchesLeft;
  private Instant nextCleanUp = Instant.MIN;

  private record Kept(WaitingJob job, Set<String> members, NewNodeRoom.Found room, JobRoom hold, Refusal notice) {}

  /** A held node in the stored state. A new leader has not seen it start. */
  record Stored(String node, Instant until) {}

  NewNodes(Turn.Parts parts, WaitingOrder waiting, Predicate<PodInfo> hasTurn) {
    this.parts = parts;
    this.handle = parts.handle();
    SchedulerServices services = parts.services();
    this.held = services.held;
    this.storedState = services.storedState;
    this.refusals = services.refusals;
    this.queues = parts.queues();
    this.accounts = SchedulerQueues.of(handle);
    this.waiting = waiting;
    this.hasTurn = hasTurn;
    Duration period = parts.args().newNodeHold();
    accounts.starting().await(node -> {
      Instant now = handle.timers().now();
      if (!now.isBefore(nextCleanUp)) { // a standby has no reviews, and a pass for each node would grow with their square
        forgetOldNodes();
        nextCleanUp = now.plus(period);
      }
      newUntil.put(node, now.plus(period));
    });
    BrokenGangs.of(handle).spareWhile((gang, overdue) -> overdue.compareTo(period) < 0 && awaitsStartingNodes(gang));
    StoredState state = services.storedState;
    state.add("newNodes", Stored.class, Rank.ROOM, this::save, entries -> {
      entries.forEach(entry -> newUntil.put(entry.node, state.atMost(period, entry.until)));
      hasHoldChanged |= !entries.isEmpty(); // the state may be read after the first review
    });
  }

  /** A broken gang keeps its survivors for the same reason for which a waiting gang keeps its first new node. */
  private boolean awaitsStartingNodes(IndexedGroup gang) {
    PodInfo missing = gang.missingCore().stream().findFirst().orElse(null);
    return missing != null && parts.memberHolds().serves(missing) && queues.standingOf(missing).isWithinOwnQuota()
        && new GangOutlook(accounts, handle, gang, handle.planning().currentSnapshot()).awaitsStartingNodes();
  }

  private List<Stored> save() {
    return kept.values().stream().flatMap(each -> newNodesOf(each.room)).map(node -> new Stored(node, requireNonNull(newUntil.get(node))))
        .toList();
  }

  /** Returns the new nodes of the room. Beside nodes with GPUs, that of a launcher does not count, since it has often started earlier. */
  private Stream<String> newNodesOf(NewNodeRoom.Found room) {
    List<String> all = room.placed().stream().map(PodInfo::nodeName).distinct().filter(newUntil::containsKey).toList();
    List<String> withGpus = all.stream().filter(node -> accounts.accounting().gpusOf(node).signum() > 0).toList();
    return (withGpus.isEmpty() ? all : withGpus).stream();
  }

  private void forgetOldNodes() {
    Instant now = handle.timers().now();
    newUntil.values().removeIf(until -> !until.isAfter(now));
  }

  /** Returns whether a review may have anything to do. */
  boolean isActive() {
    return !newUntil.isEmpty() || !kept.isEmpty();
  }

  void podChanged(PodInfo pod) {
    hasHoldChanged |= noticeFor(pod) != null || kept.values().stream().anyMatch(each -> !each.hold.arrivingOn(pod.nodeName()).isEmpty());
    if (newUntil.containsKey(pod.nodeName())) {
      advancedLines.add(queues.rankedQueueOf(pod));
    }
  }

  /** Returns whether the next cycle must wait for a review, because a hold is outdated or another gang has become first in its line. */
  boolean takeUrgentChange() {
    if (!hasHoldChanged && nodesToHold.isEmpty() && held.shortcutCheck().isOn()) {
      held.shortcutCheck().expectSame("the number of new nodes to hold", 0, () -> findNodesToHold().size());
    }
    boolean hasNewFirst = !advancedLines.isEmpty()
        && firstGangsOf(advancedLines::contains).stream().flatMap(List::stream).anyMatch(job -> !firstGangs.contains(job.name()));
    advancedLines.clear();
    return hasHoldChanged || hasNewFirst;
  }

  /** Returns the answer that a member of a gang with such a hold shows, or {@code null} for any other pod. */
  @Nullable Refusal noticeFor(PodInfo pod) {
    for (Kept each : kept.values()) {
      if (each.members.contains(pod.uid())) {
        return each.notice;
      }
    }
    return null;
  }

  /** Returns when the first hold expires, or {@link Instant#MAX}. */
  Instant nextExpiry() {
    return kept.values().stream().map(each -> each.hold.awaitsNodesUntil()).min(Comparator.naturalOrder()).orElse(Instant.MAX);
  }

  void review() {
    forgetOldNodes();
    newUntil.keySet().removeIf(node -> handle.planning().currentSnapshot().node(node) == null);
    nodesToHold = findNodesToHold();
    List<List<WaitingJob>> lines = firstGangsOf(queue -> true);
    firstGangs = lines.stream().flatMap(List::stream).map(WaitingJob::name).collect(Collectors.toSet());
    advancedLines.clear();
    hasHoldChanged = false;
    searchesLeft = SEARCHES_PER_REVIEW;
    Set<String> promised = new HashSet<>();
    for (Kept earlier : List.copyOf(kept.values())) {
      renew(earlier, lines.stream().flatMap(List::stream).filter(job -> job.name().equals(earlier.job.name())).findFirst(), promised);
    }
    for (List<WaitingJob> line : lines) {
      Iterator<WaitingJob> gangs = line.iterator();
      boolean isServed = line.stream().anyMatch(job -> kept.containsKey(job.name()));
      while (!isServed && gangs.hasNext() && searchesLeft > 0) {
        isServed = tryToHold(gangs.next(), promised);
      }
    }
  }

  private void renew(Kept earlier, Optional<WaitingJob> first, Set<String> promised) {
    if (!handle.timers().now().isBefore(earlier.hold.awaitsNodesUntil())) {
      end(earlier, "its other nodes have not started in time");
    } else if (first.isEmpty()) {
      boolean waits = waiting.jobOf(earlier.job.head()) != null;
      end(earlier, waits ? "it is no longer first in line" : "it no longer waits for room");
    } else if (!tryToHold(first.get(), promised)) {
      end(earlier, "the free and the starting nodes are too few now");
    }
  }

  private List<NodeInfo> findNodesToHold() {
    Snapshot snapshot = handle.planning().currentSnapshot();
    List<NodeInfo> nodes = newUntil.keySet().stream().flatMap(node -> Stream.ofNullable(snapshot.node(node))).toList();
    return !nodes.isEmpty() && (!kept.isEmpty() || accounts.starting().areAnyBeside(nodes)) ? nodes : List.of();
  }

  /** Returns the first gangs of these queues, or nothing if there are no nodes to hold. */
  private List<List<WaitingJob>> firstGangsOf(Predicate<String> amongQueues) {
    return nodesToHold.isEmpty() ? List.of() : waiting.lines(amongQueues).stream().map(line -> firstGangsOf(line, nodesToHold)).toList();
  }

  /**
   * Returns the gangs within their quota at the head of a line. A job does not stand in the way of later ones if it is blocked, may use
   * none of the new nodes, or would not fit even the empty cluster. A gang keeps its hold if its team's other jobs use up the quota meanwhile.
   */
  private List<WaitingJob> firstGangsOf(Iterator<PodInfo> line, List<NodeInfo> nodes) {
    List<WaitingJob> gangs = new ArrayList<>();
    Map<NodeNeeds, Boolean> mayUseNode = new HashMap<>();
    Set<PodGroupState> seen = new HashSet<>();
    int jobs = 0;
    int skipped = 0;
    while (jobs < JOBS_PER_LINE && skipped < SKIPPED_PODS_PER_LINE && line.hasNext()) {
      PodInfo pod = line.next();
      PodGroupState gang = handle.podGroups().of(pod);
      if (gang != null && seen.contains(gang)) {
        continue;
      }
      boolean competes = !queues.isBlockedAtBound(pod)
          && mayUseNode.computeIfAbsent(NodeNeeds.of(pod),
              needs -> nodes.stream().anyMatch(node -> needs.areAllowedOn(node, handle.featureGates())));
      WaitingJob job = competes ? waiting.jobOf(pod) : null;
      if (gang != null && competes) {
        seen.add(gang);
      }
      if (job == null) {
        skipped++;
        continue;
      }
      jobs++;
      if (job.core().size() > 1 && (kept.containsKey(job.name()) || queues.standingOf(job.head()).isWithinOwnQuota())) {
        gangs.add(job);
      }
      if (!EmptyCluster.of(handle).isHopeless(job.head())) {
        break;
      }
    }
    return gangs;
  }

  /** Tries the domain of each new node that has room for the gang's largest member. */
  private boolean tryToHold(WaitingJob job, Set<String> promised) {
    Snapshot snapshot = handle.planning().currentSnapshot();
    PodGroupState gang = requireNonNull(job.gang());
    PodInfo largest = job.core().get(job.core().size() - 1);
    List<String> oldestFirst = newUntil.entrySet().stream().sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey).toList();
    Deque<String> anchors = queues.nodeView().trial(handle, trial -> NewNodeRoom.fitting(largest, oldestFirst, trial));
    while (!anchors.isEmpty() && (searchesLeft > 0 || kept.containsKey(job.name()))) {
      var places = new MemberPlaces(accounts, gang, requireNonNull(snapshot.node(anchors.remove())));
      Predicate<String> isInDomain = node -> Stream.ofNullable(snapshot.node(node)).allMatch(places::isInDomain);
      anchors.removeIf(isInDomain);
      if (!gang.placed().stream().map(PodInfo::nodeName).allMatch(isInDomain)) {
        continue;
      }
      searchesLeft--;
      NewNodeRoom.Found room = new NewNodeRoom(handle, held, job, places, newUntil.keySet()).find(promised);
      if (room != null) {
        promised.addAll(room.starting());
        hold(job, room);
        return true;
      }
    }
    return false;
  }

  private void hold(WaitingJob job, NewNodeRoom.Found room) {
    Kept earlier = kept.get(job.name());
    Set<String> members = job.pods().stream().map(PodInfo::uid).collect(Collectors.toSet());
    if (earlier != null && earlier.members.equals(members) && earlier.room.isSameAs(room)) {
      held.amend(earlier.hold, earlier.hold.inQueues()); // it may admit other pods now
      return;
    }
    Stream<Instant> ends = newNodesOf(room).map(node -> requireNonNull(newUntil.get(node)));
    Instant expiry = Stream.concat(ends, Stream.ofNullable(earlier == null ? null : earlier.hold.awaitsNodesUntil()))
        .min(Comparator.naturalOrder()).orElseThrow();
    newNodesOf(room).forEach(node -> newUntil.put(node, expiry));
    var view = new JobHold("the start of " + job.name(),
        room.placed().stream().map(pod -> new RoomRequest.Placement(pod.withNodeName(""), pod.nodeName(), false)).toList(), List.of(),
        null);
    JobRoom hold = JobRoom.ofStartingNodes(PluginNames.BACKFILL, view, room.devices(), accessTo(job, members), expiry);
    Refusal notice = TurnRefusals.awaitsStartingNodes(room.starting(), expiry);
    kept.put(job.name(), new Kept(job, members, room, hold, notice));
    held.put(earlier == null ? null : earlier.hold, hold);
    if (earlier == null) {
      DecisionLog.at(Level.INFO, LOG, handle.timers()).log("{}: {}", view.job(), TurnNotice.of(view));
    }
    storedState.changed();
    notify(job, pod -> refusals.record(pod, Remedy.BACKFILL, notice));
  }

  /** Higher priorities and the replacements of lost pods pass if they fit nowhere else. Borrowers never do: the gang would reclaim. */
  private Function<PodInfo, JobRoom.Access> accessTo(WaitingJob job, Set<String> members) {
    int priority = job.core().stream().mapToInt(queues::priority).min().orElseThrow();
    QuotaStanding standing = queues.standingOf(job.head());
    return pod -> {
      if (members.contains(pod.uid())) {
        return JobRoom.Access.OPEN;
      }
      if (queues.isOwnerAgainst(pod, () -> queues.standingOf(job.head()))) { // its team has used up the quota since
        return JobRoom.Access.LAST_RESORT;
      }
      boolean goesFirst = queues.priority(pod) > priority || parts.memberHolds().isReplacement(pod) || parts.laterPods().isFor(pod);
      return goesFirst && !standing.isOwnerAgainst(queues.standingOf(pod)) ? JobRoom.Access.LAST_RESORT : JobRoom.Access.CLOSED;
    };
  }

  private void end(Kept over, String reason) {
    kept.remove(over.job.name());
    held.end(over.hold, reason);
    parts.obstacles().allChanged();
    storedState.changed();
    notify(over.job, pod -> refusals.withdraw(pod, Remedy.BACKFILL));
    DecisionLog.at(Level.INFO, LOG, handle.timers()).log("{}: room is no longer held, because {}", over.hold.view().job(), reason);
  }

  /** Changes the gang's notice, and retries it. The notice of its turn stays, since a new leader reads it. */
  private void notify(WaitingJob job, Consumer<PodInfo> change) {
    if (!hasTurn.test(job.head())) {
      job.pods().forEach(change);
    }
    queues.admissionChanged(job.pods());
    handle.activator().activate(job.pods());
  }
}
