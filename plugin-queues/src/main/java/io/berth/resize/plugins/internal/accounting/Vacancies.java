package io.berth.resize.plugins.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.disruption.internal.JobRoom;
import io.berth.framework.disruption.internal.PodControllers.Replica;
import io.berth.framework.disruption.internal.RoomTracker;
import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.fairshare.internal.QuotaStanding;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueTree;
import io.berth.resize.queues.QueueUsage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain Vacancy vacancies} of services, and their part in the sums of queues. A replica that is being replaced counts once:
 * neither twice while both pods exist, nor not at all while none does. Only limits count both pods. Backfill keeps the entries.
 *
 * <p>For example, four non-preemptible replicas fill a quota of four GPUs, and one terminates. Its replacement passes that quota at once,
 * and a notebook does not. Nor may the team's training job reclaim a GPU as if the queue used three.
 */
public final class Vacancies {
  private final Handle handle;
  private final SchedulerQueues queues;
  private final Map<String, Vacancy> byUid = new LinkedHashMap<>();
  private final Map<String, List<Vacancy>> byService = new LinkedHashMap<>();
  private final Map<String, Set<Vacancy>> byQueue = new LinkedHashMap<>();
  private Function<PodInfo, @Nullable Replica> identity = pod -> null;

  Vacancies(Handle handle, SchedulerQueues queues) {
    this.handle = handle;
    this.queues = queues;
  }

  /** Sets the function for the identity of a pod. Its watches would otherwise count for each plugin that uses queues. */
  public void identifyWith(Function<PodInfo, @Nullable Replica> function) {
    identity = function;
  }

  /** Adds a vacancy, unless its pod has one. */
  public void add(Vacancy vacancy) {
    if (byUid.putIfAbsent(vacancy.pod.uid(), vacancy) == null) {
      queues.outdateAnswers();
      vacancy.predecessors = of(vacancy.replica.service()).stream().filter(earlier -> earlier.hasHeir(vacancy.pod))
          .flatMap(earlier -> Stream.concat(earlier.predecessors.stream(), Stream.of(earlier.pod.uid())))
          .filter(byUid::containsKey).toList();
      byQueue.computeIfAbsent(vacancy.membership.queue(), unused -> new LinkedHashSet<>()).add(vacancy);
      byService.computeIfAbsent(vacancy.replica.service(), unused -> new CopyOnWriteArrayList<>()).add(vacancy);
    }
  }

  public void remove(Vacancy vacancy) {
    queues.outdateAnswers();
    byUid.remove(vacancy.pod.uid());
    byQueue.computeIfPresent(vacancy.membership.queue(), (unused, all) -> all.remove(vacancy) && all.isEmpty() ? null : all);
    byService.computeIfPresent(vacancy.replica.service(), (unused, all) -> all.remove(vacancy) && all.isEmpty() ? null : all);
  }

  /** Lets a new pod take over the room, up to these amounts. If it needs nothing of the place's measure, no later pod will either. */
  public void fill(Vacancy vacancy, PodInfo heir, QueueAmounts needed) {
    QueueAmounts part = PartialRoom.min(vacancy.room(), needed);
    vacancy.parts.put(heir.uid(), part);
    boolean leavesRest = part.get(vacancy.measure()).signum() > 0 && vacancy.room().get(vacancy.measure()).signum() > 0;
    setHeir(vacancy, leavesRest ? null : heir);
  }

  public void reopen(Vacancy vacancy, PodInfo formerHeir) {
    vacancy.parts.remove(formerHeir.uid());
    setHeir(vacancy, null);
  }

  private void setHeir(Vacancy vacancy, @Nullable PodInfo heir) {
    queues.outdateAnswers();
    vacancy.heir = heir;
    vacancy.rest = vacancy.isPartlyFilled() ? PartialRoom.standInFor(vacancy, handle.effectiveRequests()) : null;
  }

  public boolean isGone(Vacancy vacancy) {
    return RoomTracker.latest(handle, vacancy.pod) == null;
  }

  public boolean isEmpty() {
    return byUid.isEmpty();
  }

  public Stream<Vacancy> all() {
    return byUid.values().stream();
  }

  public List<String> services() {
    return List.copyOf(byService.keySet());
  }

  /** Returns the vacancies of a service, oldest first. */
  public List<Vacancy> of(String service) {
    return byService.getOrDefault(service, List.of());
  }

  public @Nullable Vacancy leftBy(PodInfo pod) {
    return byUid.get(pod.uid());
  }

  /** Returns the vacancies that the pod has filled or may fill. */
  public Stream<Vacancy> openTo(PodInfo pod) {
    Replica replica = byUid.isEmpty() ? null : identity.apply(pod);
    return replica == null ? Stream.empty() : of(replica.service()).stream()
        .filter(each -> each.hasHeir(pod) || (each.heir == null && each.replica.equals(replica)))
        .filter(each -> each.membership.queue().equals(queues.job(pod).membership().queue()));
  }

  public boolean isReplacement(PodInfo pod) {
    return !byUid.isEmpty() && openTo(pod).findAny().isPresent();
  }

  /**
   * Returns whether the pod only has to wait for the room of its predecessor. It then makes no request, since the winners on a node share
   * whichever room comes free first: a service that stops slowly would take the room of one that stops fast.
   */
  public boolean awaitsPredecessor(PodInfo pod) {
    return !byUid.isEmpty() && openTo(pod).anyMatch(each -> each.claimant != null && each.claimant.uid().equals(pod.uid()));
  }

  /**
   * Returns a test for the places that a replacement may use: those of its service, and those of its PodGroup, which starts as a whole. Any
   * pod of a StatefulSet may use that set's places, or a place could wait for the very ordinal that it keeps out.
   */
  public Predicate<Vacancy> usableBy(PodInfo pod) {
    Vacancy own = openTo(pod).findFirst().orElse(null);
    if (own == null) {
      Replica replica = byUid.isEmpty() ? null : identity.apply(pod);
      return other -> replica != null && replica.sharesStatefulSetWith(other.replica)
          && other.membership.queue().equals(queues.job(pod).membership().queue());
    }
    String group = own.membership.podGroup();
    return other -> other.replica.service().equals(own.replica.service())
        || (!group.isEmpty() && group.equals(other.membership.podGroup()) && pod.namespace().equals(other.pod.namespace()));
  }

  /** Returns {@link #accessOf} for a hold. The places of a service mostly have the same rules, so one stands for its equals. */
  public Function<PodInfo, JobRoom.Access> accessTo(List<Vacancy> ofOneService) {
    Set<List<?>> rules = new HashSet<>();
    List<Vacancy> samples = ofOneService.stream().filter(each -> rules.add(List.of(each.membership, each.priority))).toList();
    return pod -> accessOf(pod, samples);
  }

  /** Returns a pod's access to held places. A pod that could preempt the replicas if they ran may take their room. */
  public JobRoom.Access accessOf(PodInfo pod, List<Vacancy> held) {
    if (held.stream().anyMatch(usableBy(pod))) {
      return JobRoom.Access.OPEN;
    }
    boolean couldPreempt = held.stream().allMatch(each -> each.membership.preemptible() && queues.priority(pod) > each.priority
        && queues.job(pod).membership().queue().equals(each.membership.queue()));
    return couldPreempt ? JobRoom.Access.LAST_RESORT : JobRoom.Access.CLOSED;
  }

  /**
   * Returns the part of a non-preemptible quota that does not count for a pod: that of the terminating pods which it may replace, and that
   * which others have inherited. A replica that is not wanted passes nothing on.
   */
  QueueUsage passedOnTo(QueuePod counted, String queue) {
    if (byUid.isEmpty()) {
      return QueueUsage.ZERO;
    }
    PodInfo pod = handle.pod(counted.key());
    Predicate<Vacancy> isWanted = each -> each.heir == null && each.isHeld() && each.state != Vacancy.State.AWAITS_OTHER_SIZE;
    return passedOnIn(queue, pod != null && isReplacement(pod) ? isWanted.and(usableBy(pod)) : each -> false);
  }

  /** Returns whether the pod replaces a replica whose quota is held for it, and whose node it cannot use. */
  public boolean needsOtherNode(PodInfo pod) {
    return !byUid.isEmpty() && openTo(pod).anyMatch(Vacancies::awaitsOtherNode);
  }

  private static boolean awaitsOtherNode(Vacancy vacancy) {
    return vacancy.isNodeGivenUp && vacancy.state == Vacancy.State.AWAITS_START;
  }

  /** Returns the non-preemptible quota that terminating pods have passed on, or pass on to replacements that need other nodes. */
  public QueueUsage passedOnElsewhere(String queue) {
    return passedOnIn(queue, Vacancies::awaitsOtherNode);
  }

  /** Returns the usage that a queue counts twice: the part of terminating pods that their heirs are charged for too. */
  QueueUsage countedTwiceIn(String queue) {
    QueueAmounts nonPreemptible = passedOnIn(queue, each -> false).allocatedNonPreemptible();
    QueueAmounts all = in(queue).filter(each -> each.membership.preemptible() && !isGone(each)).map(Vacancy::filled)
        .reduce(nonPreemptible, QueueAmounts::plus);
    return new QueueUsage(all, nonPreemptible, QueueAmounts.ZERO);
  }

  /** The other old pods pass on only as much as their heirs have, so a replica counts with the larger of its two pods. */
  private QueueUsage passedOnIn(String queue, Predicate<Vacancy> passesOnAll) {
    QueueAmounts sum = in(queue).filter(each -> !each.parts.isEmpty() || passesOnAll.test(each)).filter(this::isOldestOfItsReplica)
        .map(each -> passesOnAll.test(each) ? quotaStillUsedBy(each) : PartialRoom.min(quotaStillUsedBy(each), each.filled()))
        .reduce(QueueAmounts.ZERO, QueueAmounts::plus);
    return new QueueUsage(QueueAmounts.ZERO, sum, QueueAmounts.ZERO);
  }

  /** Only one old pod of a replica passes its quota on at a time. Otherwise each quick rollout would add a pod above the quota. */
  private boolean isOldestOfItsReplica(Vacancy vacancy) {
    return vacancy.predecessors.stream().flatMap(uid -> Stream.ofNullable(byUid.get(uid)))
        .allMatch(earlier -> quotaStillUsedBy(earlier).equals(QueueAmounts.ZERO));
  }

  /** A claim that the pod names may stay in use by other pods. */
  private QueueAmounts quotaStillUsedBy(Vacancy vacancy) {
    QueuePod old = queues.counted(vacancy.pod);
    Membership now = old == null || !old.placed() ? null : queues.accounting().membership(old);
    if (old == null || now == null || now.preemptible() || !now.queue().equals(vacancy.membership.queue())) {
      return QueueAmounts.ZERO;
    }
    return NodeNeeds.namedClaims(vacancy.pod).findAny().isPresent() ? old.requests() : queues.accounting().demand(old, old.node());
  }

  /** Returns a planned usage by queue, with the held replicas that this pod does not replace. */
  public Function<String, QueueUsage> addedFor(PodInfo pod, Function<String, QueueUsage> usage) {
    return byUid.isEmpty() ? usage : queue -> usage.apply(queue).plus(sumIn(queue, usableBy(pod).negate().and(Vacancy::isHeld)));
  }

  /** Returns the requests of the replacements that do not exist yet. They keep their queue its fair share. */
  public QueueUsage requestedIn(String queue) {
    return byUid.isEmpty() ? QueueUsage.ZERO
        : new QueueUsage(QueueAmounts.ZERO, QueueAmounts.ZERO,
            sumIn(queue, each -> each.isHeld() && each.state != Vacancy.State.AWAITS_START).requested());
  }

  /** Gives up the held replicas that are above the quota of their queue, oldest first. */
  public void giveUpAboveQuota() {
    byQueue.forEach((queue, all) -> giveUpAboveQuota(queue, all.stream().filter(Vacancy::isHeld).toList()));
  }

  /** The pods that a reclaim would take before a replica do not count for it. */
  private void giveUpAboveQuota(String name, List<Vacancy> held) {
    QueueInfo queue = queues.accounting().tree().queue(name);
    QueueUsage usage = held.stream().map(Vacancy::usage).reduce(queues.planned().of(name), QueueUsage::plus);
    Map<Integer, QueueAmounts> below = new HashMap<>();
    for (Vacancy each : held) {
      QueueAmounts used = each.membership.preemptible()
          ? usage.allocated().minus(below.computeIfAbsent(each.priority, priority -> queues.placed().chargesBelow(name, priority)))
          : usage.allocatedNonPreemptible();
      if (queue == null || QuotaStanding.borrowedBy(queue, ShareAmounts.of(used), ShareAmounts.of(each.room())) != null) {
        each.state = Vacancy.State.GIVEN_UP;
        usage = usage.minus(each.usage());
      }
    }
  }

  private QueueUsage sumIn(String queue, Predicate<Vacancy> counts) {
    return in(queue).filter(counts).map(Vacancy::usage).reduce(QueueUsage.ZERO, QueueUsage::plus);
  }

  private Stream<Vacancy> in(String queue) {
    QueueTree tree = queues.accounting().tree();
    return byQueue.entrySet().stream().filter(leaf -> tree.path(leaf.getKey()).stream().anyMatch(level -> level.name().equals(queue)))
        .flatMap(leaf -> leaf.getValue().stream());
  }
}
