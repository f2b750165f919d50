package io.berth.resize.plugins.internal.backfill;

import io.berth.framework.Handle;
import io.berth.framework.disruption.internal.PodControllers;
import io.berth.framework.disruption.internal.PodControllers.Replica;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.accounting.Vacancy;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The further places of a service that changes the size of its replicas. It keeps what it will need, up to what its old pods had. Sizes
 * are GPUs, or CPUs for a service without GPUs.
 *
 * <p>For example, four replicas of two GPUs become two of four. One place for each new pod would keep only four of the eight GPUs, so the
 * other two are held as well. Each new pod then fills two places.
 */
final class ReplicaSizes {
  private final Handle handle;
  private final SchedulerQueues queues;
  private final PodControllers controllers;
  private final Usage<Replica> pods;

  /** {@code pods} has the pods of services that are not terminating. */
  ReplicaSizes(Handle handle, SchedulerQueues queues, Usage<Replica> pods) {
    this.handle = handle;
    this.queues = queues;
    this.controllers = PodControllers.of(handle);
    this.pods = pods;
  }

  /** Returns the further places that a service needs, among those that are left after each missing pod has got one. */
  List<Vacancy> neededAmong(NavigableSet<Vacancy> unwanted) {
    if (unwanted.isEmpty()) {
      return List.of();
    }
    Vacancy first = unwanted.first();
    BigDecimal lacking = lackingBeside(first, Vacancy::isHeld);
    List<Vacancy> needed = new ArrayList<>();
    for (Vacancy place = first; place != null && lacking.signum() > 0; place = unwanted.higher(place)) {
      needed.add(place);
      lacking = lacking.subtract(place.room().get(first.measure()));
    }
    return needed;
  }

  /** Returns what the service will need, less what its pods have and the room of the places that count. */
  private BigDecimal lackingBeside(Vacancy old, Predicate<Vacancy> counts) {
    PodSpec next = controllers.nextPodOf(old.replica, old.pod);
    if (next == null) {
      return BigDecimal.ZERO;
    }
    List<Vacancy> places = queues.vacancies().of(old.replica.service());
    QueueResource measure = old.measure();
    BigDecimal size = sizeOf(next, old, places).get(measure);
    Stream<QueueAmounts> ofPods = podsBeside(old).filter(this::hasRoom).map(this::demandOf);
    QueueAmounts has = Stream.concat(ofPods, places.stream().filter(counts).map(Vacancy::room))
        .reduce(QueueAmounts.ZERO, QueueAmounts::plus);
    return size.multiply(BigDecimal.valueOf(controllers.wantedBeside(old.replica, old.pod).count())).subtract(has.get(measure));
  }

  /** A scheduler may not read the templates of claims. Until a new pod shows their size, it may need the room of all old pods. */
  private QueueAmounts sizeOf(PodSpec next, Vacancy old, List<Vacancy> places) {
    var claims = next.getResourceClaims();
    if (claims.isEmpty() || claims.equals(old.pod.pod().getSpec().getResourceClaims())) {
      var draft = new Pod();
      draft.setSpec(next);
      return queues.accounting().amountsOf(handle.effectiveRequests().of(draft).incoming());
    }
    return podsBeside(old).filter(pod -> claims.equals(pod.pod().getSpec().getResourceClaims())).map(this::demandOf)
        .filter(demand -> demand.get(old.measure()).signum() > 0).findFirst()
        .orElseGet(() -> Stream.concat(podsBeside(old).map(this::demandOf), places.stream().map(each -> each.charge))
            .reduce(QueueAmounts.ZERO, QueueAmounts::plus));
  }

  private Stream<PodInfo> podsBeside(Vacancy old) {
    return controllers.wantedBeside(old.replica, old.pod).distinct().flatMap(position -> pods.charges(position).stream()).map(Charge::pod);
  }

  /** Returns whether the open places are enough for a new pod and all later ones. Without a new template, those have its size. */
  boolean hasRoomToSpareFor(PodInfo pod) {
    List<Vacancy> places = queues.vacancies().openTo(pod).toList();
    if (places.isEmpty()) {
      return false;
    }
    Vacancy old = places.get(0);
    BigDecimal size = demandOf(pod).get(old.measure());
    if (controllers.nextPodOf(old.replica, old.pod) != null) {
      return lackingBeside(old, each -> each.heir == null).add(size).signum() <= 0;
    }
    long present = pods.charges(old.replica).stream().map(Charge::pod).filter(this::hasRoom).count();
    long missing = controllers.wantedIn(old.replica, old.pod) - present;
    BigDecimal room = places.stream().map(each -> each.room().get(old.measure())).reduce(BigDecimal.ZERO, BigDecimal::add);
    return missing <= 0 || room.compareTo(size.multiply(BigDecimal.valueOf(missing + 1))) >= 0;
  }

  private boolean hasRoom(PodInfo pod) {
    return !pod.nodeName().isEmpty() || handle.room().reservationOf(pod) != null;
  }

  Stream<Vacancy> heldFor(String service) {
    return queues.vacancies().of(service).stream().filter(each -> each.state == Vacancy.State.AWAITS_OTHER_SIZE);
  }

  QueueAmounts demandOf(PodInfo pod) {
    return queues.accounting().demand(QueuePod.of(pod), pod.nodeName());
  }
}
