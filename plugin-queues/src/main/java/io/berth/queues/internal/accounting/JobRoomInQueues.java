package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.SetMaps;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.room.HoldSamples;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.ShortcutCheck;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The room that the holds of jobs keep under the bounds of queues: a job's demand, less what the pods use that are gone at its start anyway.
 *
 * <p>For example, a queue is at its limit of 16 GPUs. A gang needs 8, and waits for a node on which the queue uses 6. Two GPUs are kept at
 * first, and all eight once that node is empty. Room that other pods of the queue release thus goes to the gang first.
 *
 * <p>Holds without a node are not in the {@code HeldRoom}, and get here through {@code SchedulerQueues.holdInQueues}. Quota that is a last
 * resort counts as open, and every winner passes it.
 */
public final class JobRoomInQueues {
  private final Handle handle;
  private final RoomPrecedence precedence;
  private final Supplier<QueueRules> queueRules;
  private final QueueAccounting accounting;
  private final Vacancies vacancies;
  private final ShortcutCheck check;
  private final Map<JobRoom, Sums> byHold = new LinkedHashMap<>();
  private final Map<String, Set<JobRoom>> byMemberUid = new HashMap<>();
  private final Map<String, Set<JobRoom>> byGoneKey = new HashMap<>();
  /** The holds with a demand in each queue. */
  private final Map<String, HoldSamples> byQueue = new HashMap<>();
  /** The same, for the holds of the lost pods of jobs. */
  private final Map<String, Set<JobRoom>> ofLostPods = new HashMap<>();
  /** The pods that evict nothing while a hold lasts, by UID. */
  private final Map<JobRoom, Map<String, PodInfo>> behind = new HashMap<>();
  private final UsageSums<JobRoom, Alike> kept = new UsageSums<>(this::keptBy);
  private Function<PodInfo, Optional<JobRoom>> lostMembersOf = pod -> Optional.empty();

  /** The holds in a queue that share an audience, or only its rules. */
  private record Alike(String queue, Object trait) {}

  /** The amounts of one hold by queue, with the keys of the pods that are gone at its start. */
  private record Sums(Map<String, QueueUsage> demand, Set<String> gone) {}

  JobRoomInQueues(Handle handle, ShortcutCheck check, RoomPrecedence precedence, Supplier<QueueRules> queueRules,
      QueueAccounting accounting, Vacancies vacancies) {
    this.handle = handle;
    this.precedence = precedence;
    this.queueRules = queueRules;
    this.accounting = accounting;
    this.vacancies = vacancies;
    this.check = check;
  }

  /** Sets the function that returns the hold for the lost members of a pending pod's gang. */
  public void findLostMembersWith(Function<PodInfo, Optional<JobRoom>> function) {
    lostMembersOf = function;
  }

  /** Returns the hold for the lost members of a pending pod's gang. */
  public Optional<JobRoom> lostMembersOf(PodInfo pod) {
    return lostMembersOf.apply(pod);
  }

  /** Follows the store, and returns the queues in which another amount may be kept now. */
  List<String> holdChanged(JobRoom hold, boolean inForce) {
    Sums after = inForce ? read(hold) : null;
    Sums before = after == null ? byHold.remove(hold) : byHold.put(hold, after);
    if (before != null) {
      unindex(hold, before);
    }
    if (after != null) {
      index(hold, after);
    } else {
      Optional.ofNullable(behind.remove(hold)).ifPresent(pods -> handle.schedulingExecutor().execute(() -> startOver(pods.values())));
    }
    boolean same = before != null && after != null && before.demand.equals(after.demand) && before.gone.equals(after.gone);
    return same ? List.of()
        : Stream.of(before, after).filter(Objects::nonNull).flatMap(sums -> sums.demand.keySet().stream()).distinct().toList();
  }

  private void index(JobRoom hold, Sums sums) {
    hold.arriving().forEach(member -> SetMaps.add(byMemberUid, member.pod().uid(), hold));
    sums.gone.forEach(key -> SetMaps.add(byGoneKey, key, hold));
    sums.demand.keySet().forEach(queue -> byQueue.computeIfAbsent(queue, _ -> new HoldSamples()).add(hold));
    if (keepsPlaceInLine(hold)) {
      sums.demand.keySet().forEach(queue -> SetMaps.add(ofLostPods, queue, hold));
    }
    kept.put(hold);
  }

  /** Returns whether the hold's pods count in their team's usage against the jobs behind them. Those of a service do not. */
  private static boolean keepsPlaceInLine(JobRoom hold) {
    return switch (hold.reason()) {
      case LOST_MEMBERS, LOST_JOB, LATER_PODS -> !LongRunning.restartsAlways(hold.arriving().get(0).pod());
      case TURN, TURN_AT_LIMIT, STARTING_NODES, REPLICAS, KEPT_PLACES -> false;
    };
  }

  private void unindex(JobRoom hold, Sums sums) {
    hold.arriving().forEach(member -> SetMaps.remove(byMemberUid, member.pod().uid(), hold));
    sums.gone.forEach(key -> SetMaps.remove(byGoneKey, key, hold));
    sums.demand.keySet().forEach(queue -> requireNonNull(byQueue.get(queue)).remove(hold));
    sums.demand.keySet().forEach(queue -> SetMaps.remove(ofLostPods, queue, hold));
    kept.remove(hold);
  }

  private Sums read(JobRoom hold) {
    Map<String, QueueUsage> demand = new TreeMap<>();
    Set<String> gone = hold.inQueues().gone().stream().map(PodInfo::key).collect(Collectors.toCollection(HashSet::new));
    QueueAmounts toCome = accounting.amountsOf(hold.inQueues().toCome());
    for (RoomRequest.Placement member : isBesideOwnTurn(hold) ? List.<RoomRequest.Placement>of() : hold.arriving()) {
      Vacancy vacancy = vacancies.leftBy(member.pod());
      if (vacancy != null && hasPassedOnQuota(hold, vacancy)) {
        gone.remove(member.pod().key());
      } else if (vacancy != null) {
        add(demand, vacancy.membership, vacancy.room());
      } else if (accounting.rules().reads(member.pod().pod()) && !hasQuotaOfReplica(member)) {
        PodInfo latest = member.standIn() ? null : LivePods.latest(handle, member.pod()); // its label may name another queue by now
        QueuePod pod = QueuePod.of(latest == null ? member.pod() : latest.withNodeName(member.pod().nodeName()));
        add(demand, accounting.membership(pod), accounting.demand(pod, member.node()).plus(toCome));
        toCome = QueueAmounts.ZERO;
      }
    }
    addGpusOfDeletedClaims(hold, demand);
    return new Sums(demand, gone);
  }

  /** The claims of lost pods are deleted with them, so only the hold's devices still show their GPUs. A vacancy has its own charge. */
  private void addGpusOfDeletedClaims(JobRoom hold, Map<String, QueueUsage> demand) {
    PodInfo first = hold.arriving().get(0).pod();
    if (hold.devices().isEmpty() || demand.isEmpty() || !hold.reason().hasOnlyStandIns()
        || hold.arriving().stream().anyMatch(member -> vacancies.leftBy(member.pod()) != null)) {
      return;
    }
    Membership member = accounting.membership(QueuePod.of(first));
    BigDecimal counted = demand.getOrDefault(member.queue(), QueueUsage.ZERO).allocated().get(QueueResource.GPU);
    BigDecimal held = accounting.gpusIn(hold.devices().values().stream().flatMap(List::stream).toList());
    add(demand, member, QueueAmounts.ZERO.plusGpus(held.subtract(counted).max(BigDecimal.ZERO)));
  }

  /** The hold of a gang keeps no quota that the replica's service keeps or that its heir has. */
  private static boolean hasPassedOnQuota(JobRoom hold, Vacancy vacancy) {
    return switch (hold.reason()) {
      case REPLICAS -> false;
      case TURN, TURN_AT_LIMIT, STARTING_NODES, LOST_MEMBERS, LOST_JOB, LATER_PODS, KEPT_PLACES ->
          vacancy.holdsOnlyQuota() || vacancy.heir() != null;
    };
  }

  /** The turn of a gang keeps room in its queues for all members, also for those that it holds new nodes for. */
  private boolean isBesideOwnTurn(JobRoom hold) {
    return leavesQuotaToTurn(hold) && holdFor(hold.arriving().get(0).pod()).isPresent();
  }

  private static boolean leavesQuotaToTurn(JobRoom hold) {
    return switch (hold.reason()) {
      case STARTING_NODES -> true;
      case TURN, TURN_AT_LIMIT, LOST_MEMBERS, LOST_JOB, REPLICAS, LATER_PODS, KEPT_PLACES -> false;
    };
  }

  /** A replacement that has its turn must not keep its quota a second time. */
  private boolean hasQuotaOfReplica(RoomRequest.Placement member) {
    return !member.standIn() && vacancies.needsOtherNode(member.pod());
  }

  private void add(Map<String, QueueUsage> sums, Membership member, QueueAmounts amounts) {
    QueueUsage usage = QueueUsage.placed(amounts, member.preemptible());
    accounting.tree().path(member.queue()).forEach(queue -> sums.merge(queue.name(), usage, QueueUsage::plus));
  }

  void podChanged(String key) {
    byGoneKey.getOrDefault(key, Set.of()).forEach(kept::put);
  }

  /** Counts all holds again, since the queues of their pods may have other ancestors now. */
  void queuesEdited() {
    byHold.replaceAll((hold, sums) -> read(hold));
    byQueue.clear();
    ofLostPods.clear();
    byHold.forEach(this::index);
  }

  /** Returns the room that is kept from a pod in a queue, less the quota that the pod inherits as a replacement. */
  public QueueUsage keptFrom(QueuePod counted, String queue) {
    PodInfo pod = byHold.isEmpty() ? null : handle.pod(counted.key());
    QueueUsage sum = pod == null ? QueueUsage.ZERO : sumAgainst(pod, queue);
    if (pod != null && check.isOn()) {
      check.expectSame("the room that holds keep from pod " + pod.key() + " in queue " + queue, sum, () -> against(pod, queue)
          .map(hold -> keptBy(hold, queue)).reduce(QueueUsage.ZERO, QueueUsage::plus));
    }
    QueueUsage inherited = vacancies.passedOnTo(counted, queue);
    return inherited.equals(QueueUsage.ZERO) ? sum : sum.minus(inherited);
  }

  /** Takes the sums for all rules that keep the pod out, and corrects them for the holds of its own service. */
  private QueueUsage sumAgainst(PodInfo pod, String queue) {
    HoldSamples holds = byQueue.get(queue);
    if (holds == null) {
      return QueueUsage.ZERO;
    }
    HoldSamples.Samples samples = holds.of(vacancies.ownersOf(pod));
    List<Object> closedRules =
        samples.foreign().stream().filter(hold -> isAgainst(hold, pod)).map(hold -> hold.audience().rules()).toList();
    QueueUsage sum = QueueUsage.ZERO;
    for (Object rules : closedRules) {
      sum = sum.plus(kept.get(new Alike(queue, rules)));
    }
    for (JobRoom own : samples.own()) {
      boolean isCounted = closedRules.contains(own.audience().rules());
      if (isCounted != isAgainst(own, pod)) {
        QueueUsage part = kept.get(new Alike(queue, own.audience()));
        sum = isCounted ? sum.minus(part) : sum.plus(part);
      }
    }
    return sum;
  }

  /** Returns the holds in a queue that apply to the pod. A pod that has won room by a request passes them. */
  public Stream<JobRoom> against(PodInfo pod, String queue) {
    return List.copyOf(byHold.keySet()).stream().filter(hold -> queuesOf(hold).contains(queue) && isAgainst(hold, pod));
  }

  private boolean isAgainst(JobRoom hold, PodInfo pod) {
    return isClosed(hold, pod) && handle.room().reservationOf(pod) == null && !repeatsLostMembers(hold, pod);
  }

  private boolean isClosed(JobRoom hold, PodInfo pod) {
    return precedence.accessTo(hold, pod) == JobRoom.Access.CLOSED;
  }

  /** Returns whether this is a turn of replacements, whose amounts the hold for the lost members keeps from the pod already. */
  private boolean repeatsLostMembers(JobRoom hold, PodInfo pod) {
    return !hold.reason().hasOnlyStandIns()
        && lostMembersOf.apply(hold.arriving().get(0).pod()).filter(lost -> covers(lost, hold) && isClosed(lost, pod)).isPresent();
  }

  private boolean covers(JobRoom hold, JobRoom other) {
    return queuesOf(other).stream()
        .allMatch(queue -> positivePart(demandOf(other, queue).minus(demandOf(hold, queue))).equals(QueueAmounts.ZERO));
  }

  /** Returns the demand of a hold's pods in a queue, as it was when the hold or a queue last changed. */
  public QueueAmounts demandOf(JobRoom hold, String queue) {
    Sums sums = byHold.get(hold);
    return sums == null ? QueueAmounts.ZERO : sums.demand.getOrDefault(queue, QueueUsage.ZERO).allocated();
  }

  private Set<String> queuesOf(JobRoom hold) {
    Sums sums = byHold.get(hold);
    return sums == null ? Set.of() : sums.demand.keySet();
  }

  /** Returns the hold that keeps room for this pod, other than one that awaits starting nodes. */
  public Optional<JobRoom> holdFor(PodInfo pod) {
    return byMemberUid.getOrDefault(pod.uid(), Set.of()).stream().filter(hold -> !leavesQuotaToTurn(hold)).findFirst();
  }

  /** Returns the holds for the lost pods of the pod's own team that apply to it. */
  public List<JobRoom> lostPodsAhead(PodInfo pod, String team) {
    return ofLostPods.getOrDefault(team, Set.of()).stream().filter(hold -> isAgainst(hold, pod)).toList();
  }

  /** Returns a planned usage by queue, with the lost pods of the pod's own team whose places are kept from it. */
  public Function<String, QueueUsage> withLostPodsAhead(PodInfo pod, String team, Function<String, QueueUsage> usage) {
    List<Sums> ahead = lostPodsAhead(pod, team).stream().map(byHold::get).toList();
    return ahead.isEmpty() ? usage : queue -> ahead.stream().map(sums -> sums.demand.getOrDefault(queue, QueueUsage.ZERO))
        .reduce(usage.apply(queue), QueueUsage::plus);
  }

  /** Returns the hold of an equal job ahead of the pod in its team's line, whose pods do not exist yet. */
  public Optional<JobRoom> equalJobAhead(PodInfo pod, String team) {
    return ofLostPods.getOrDefault(team, Set.of()).stream().filter(JobRoomInQueues::awaitsCreation)
        .filter(hold -> hold.arriving().get(0).pod().resources().onNode().equals(pod.resources().onNode()))
        .filter(hold -> isAgainst(hold, pod)).findFirst();
  }

  /** Lets the pod try all remedies again when this hold ends. */
  public void startOverAfter(JobRoom hold, PodInfo pod) {
    behind.computeIfAbsent(hold, _ -> new LinkedHashMap<>()).put(pod.uid(), pod);
  }

  private void startOver(Collection<PodInfo> pods) {
    for (PodInfo pod : pods) {
      if (LivePods.isPending(handle, pod)) {
        queueRules.get().startOver(pod);
        handle.activate(pod);
      }
    }
  }

  /** Returns whether the hold speaks for a job whose pods do not exist yet, and ends as soon as they do. */
  private static boolean awaitsCreation(JobRoom hold) {
    return switch (hold.reason()) {
      case LOST_JOB -> true;
      case TURN, TURN_AT_LIMIT, STARTING_NODES, LOST_MEMBERS, REPLICAS, LATER_PODS, KEPT_PLACES -> false;
    };
  }

  /** Returns the requests of the pods that await their creation. They keep their queue its fair share. */
  public QueueUsage requestedByLostPodsIn(String queue) {
    QueueAmounts sum = ofLostPods.getOrDefault(queue, Set.of()).stream().filter(JobRoomInQueues::awaitsCreation)
        .map(hold -> demandOf(hold, queue)).reduce(QueueAmounts.ZERO, QueueAmounts::plus);
    return new QueueUsage(QueueAmounts.ZERO, QueueAmounts.ZERO, sum);
  }

  /** Returns the room that one hold keeps in a queue. */
  public QueueUsage keptBy(JobRoom hold, String queue) {
    return demandLessGone(hold).getOrDefault(queue, QueueUsage.ZERO);
  }

  private Map<Alike, QueueUsage> keptBy(JobRoom hold) {
    Map<Alike, QueueUsage> parts = new HashMap<>();
    demandLessGone(hold).forEach((queue, usage) -> {
      parts.put(new Alike(queue, hold.audience()), usage);
      parts.put(new Alike(queue, hold.audience().rules()), usage);
    });
    return parts;
  }

  private Map<String, QueueUsage> demandLessGone(JobRoom hold) {
    Sums sums = requireNonNull(byHold.get(hold));
    Map<String, QueueUsage> rests = new HashMap<>(sums.demand);
    for (PodInfo pod : hold.inQueues().gone()) {
      QueuePod counted = accounting.pod(pod.key());
      if (counted != null && counted.placed() && counted.uid().equals(pod.uid()) && sums.gone.contains(pod.key())) {
        add(rests, accounting.membership(counted), QueueAmounts.ZERO.minus(accounting.demand(counted, counted.node())));
      }
    }
    rests.replaceAll(
        (name, rest) -> new QueueUsage(positivePart(rest.allocated()), positivePart(rest.allocatedNonPreemptible()), QueueAmounts.ZERO));
    return rests;
  }

  private static QueueAmounts positivePart(QueueAmounts amounts) {
    Function<QueueResource, BigDecimal> part = resource -> amounts.get(resource).max(BigDecimal.ZERO);
    return QueueAmounts.of(part.apply(QueueResource.CPU).longValue(), part.apply(QueueResource.MEMORY).longValue())
        .plusGpus(part.apply(QueueResource.GPU));
  }
}
