package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.objects.internal.SetMaps;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.accounting.Vacancy;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.room.PodControllers;
import io.berth.services.internal.room.PodControllers.Replica;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The further places of a service that changes the size of its replicas. It keeps what it will need, up to what its old pods had. Sizes
 * are GPUs, or CPUs for a service without GPUs.
 *
 * <p>For example, four replicas of two GPUs become two of four. One place for each new pod would keep only four of the eight GPUs, so the
 * other two are held as well. Each new pod then fills two places.
 */
final class ReplicaSizes {
  private static final BigDecimal UNKNOWN_SIZE = BigDecimal.valueOf(Long.MAX_VALUE);
  private static final int MOST_POSITIONS_TO_LIST = 10_000;

  private final Handle handle;
  private final SchedulerQueues queues;
  private final PodControllers controllers;
  private final Usage<Replica> pods;
  private final Map<String, Tally> byService = new HashMap<>();

  /** The pods that a service wants to keep while it changes their size. */
  private static final class Tally {
    final long wanted;
    /** The demands of the pods that have or have won a node, by UID. */
    final Map<String, QueueAmounts> withRoom = new HashMap<>();
    final Map<List<PodResourceClaim>, Set<String>> uidsByClaims = new HashMap<>();
    QueueAmounts sum = QueueAmounts.ZERO;

    Tally(long wanted) {
      this.wanted = wanted;
    }
  }

  /** {@code pods} has the pods of services that are not terminating. */
  ReplicaSizes(Handle handle, SchedulerQueues queues, Usage<Replica> pods) {
    this.handle = handle;
    this.queues = queues;
    this.controllers = PodControllers.of(handle);
    this.pods = pods;
  }

  /** Notes that a pod was created or deleted, or has got or lost its room. */
  void podChanged(Replica replica, PodInfo pod) {
    Tally tally = byService.get(replica.service());
    if (tally == null) {
      return;
    }
    tally.sum = tally.sum.minus(requireNonNullElse(tally.withRoom.remove(pod.uid()), QueueAmounts.ZERO));
    SetMaps.remove(tally.uidsByClaims, claimsOf(pod), pod.uid());
    Charge<Replica> charge = pods.charge(pod.uid());
    if (charge != null && controllers.wantedIn(replica, pod) > 0) {
      count(charge.pod(), tally);
    }
  }

  /** Has the pods of a service read again when they are next needed. */
  void forget(String service) {
    byService.remove(service);
  }

  private Tally tallyBeside(Vacancy old) {
    long wanted = controllers.wantedBeside(old.replica, old.pod()).count();
    return byService.compute(old.replica.service(), (_, kept) -> kept != null && kept.wanted == wanted ? kept : newTally(old, wanted));
  }

  private Tally newTally(Vacancy old, long wanted) {
    var tally = new Tally(wanted);
    podsBeside(old, wanted).forEach(pod -> count(pod, tally));
    return tally;
  }

  private void count(PodInfo pod, Tally tally) {
    SetMaps.add(tally.uidsByClaims, claimsOf(pod), pod.uid());
    if (hasRoom(pod)) {
      QueueAmounts demand = demandOf(pod);
      tally.withRoom.put(pod.uid(), demand);
      tally.sum = tally.sum.plus(demand);
    }
  }

  /** Returns whether the tally for the service of a place has missed a change. */
  boolean isMiscounted(Vacancy old) {
    Tally kept = byService.get(old.replica.service());
    if (kept == null || controllers.nextPodOf(old.replica, old.pod()) == null) {
      return false;
    }
    Tally fresh = newTally(old, controllers.wantedBeside(old.replica, old.pod()).count());
    return kept.wanted == fresh.wanted && !(kept.sum.equals(fresh.sum) && kept.uidsByClaims.equals(fresh.uidsByClaims));
  }

  /** Returns the room that the service of a place will need beyond that of its pods, or zero if its size does not change. */
  BigDecimal neededBeside(Vacancy old) {
    PodSpec next = controllers.nextPodOf(old.replica, old.pod());
    if (next == null) {
      return BigDecimal.ZERO;
    }
    Tally tally = tallyBeside(old);
    return sizeOf(next, old, tally).multiply(BigDecimal.valueOf(tally.wanted)).subtract(tally.sum.get(old.measure()));
  }

  /** A scheduler may not read the templates of claims. Until a new pod shows their size, it may need the room of all old pods. */
  private BigDecimal sizeOf(PodSpec next, Vacancy old, Tally tally) {
    List<PodResourceClaim> claims = next.getResourceClaims();
    if (claims.isEmpty() || claims.equals(claimsOf(old.pod()))) {
      var draft = new Pod();
      draft.setSpec(next);
      return queues.accounting().amountsOf(handle.effectiveRequests().of(draft).incoming()).get(old.measure());
    }
    return tally.uidsByClaims.getOrDefault(claims, Set.of()).stream().flatMap(uid -> Stream.ofNullable(pods.charge(uid))).map(Charge::pod)
        .map(pod -> demandOf(pod).get(old.measure())).filter(size -> size.signum() > 0)
        .findFirst().orElse(UNKNOWN_SIZE);
  }

  private static List<PodResourceClaim> claimsOf(PodInfo pod) {
    return pod.pod().getSpec().getResourceClaims();
  }

  /** A service may want far more pods than exist, and then the positions that have pods are searched instead. */
  private Stream<PodInfo> podsBeside(Vacancy old, long wanted) {
    if (wanted <= MOST_POSITIONS_TO_LIST) {
      return controllers.wantedBeside(old.replica, old.pod()).distinct().flatMap(this::podsIn);
    }
    return pods.keys().stream().filter(position -> position.service().equals(old.replica.service()))
        .flatMap(position -> podsIn(position).filter(pod -> controllers.wantedIn(position, pod) > 0));
  }

  private Stream<PodInfo> podsIn(Replica position) {
    return pods.charges(position).stream().map(Charge::pod);
  }

  /** Returns whether the open places are enough for a new pod and all later ones. Without a new template, those have its size. */
  boolean hasRoomToSpareFor(PodInfo pod) {
    List<Vacancy> places = queues.vacancies().openTo(pod).toList();
    if (places.isEmpty()) {
      return false;
    }
    Vacancy old = places.get(0);
    BigDecimal size = demandOf(pod).get(old.measure());
    if (controllers.nextPodOf(old.replica, old.pod()) != null) {
      BigDecimal open = queues.vacancies().of(old.replica.service()).stream().filter(each -> each.heir() == null)
          .map(each -> each.room().get(old.measure())).reduce(BigDecimal.ZERO, BigDecimal::add);
      return open.compareTo(neededBeside(old).add(size)) >= 0;
    }
    long present = pods.charges(old.replica).stream().map(Charge::pod).filter(this::hasRoom).count();
    long missing = controllers.wantedIn(old.replica, old.pod()) - present;
    BigDecimal room = places.stream().map(each -> each.room().get(old.measure())).reduce(BigDecimal.ZERO, BigDecimal::add);
    return missing <= 0 || room.compareTo(size.multiply(BigDecimal.valueOf(missing + 1))) >= 0;
  }

  boolean hasRoom(PodInfo pod) {
    return !pod.nodeName().isEmpty() || handle.room().reservationOf(pod) != null;
  }

  QueueAmounts demandOf(PodInfo pod) {
    return queues.accounting().demand(QueuePod.of(pod), pod.nodeName());
  }
}
