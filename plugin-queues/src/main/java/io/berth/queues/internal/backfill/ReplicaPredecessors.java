package io.berth.queues.internal.backfill;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.Usage;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.queues.internal.accounting.Predecessor;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.accounting.Vacancy;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.PodControllers;
import io.berth.services.internal.room.PodControllers.Replica;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link Predecessor} of a pending replica: the old pod of the place that it is matched with, or for a surge pod one that still
 * runs.
 */
final class ReplicaPredecessors {
  private final Handle handle;
  private final HeldRoom held;
  private final SchedulerQueues queues;
  private final PodControllers controllers;
  private final Usage<Replica> pods;
  private final VacancyMatcher matcher;
  private final ReplicaSizes sizes;

  private record OldPod(BigDecimal gpus, Supplier<List<AllocationResult>> devices) {}

  /** {@code pods} has the pods of services that are not terminating. */
  ReplicaPredecessors(Handle handle, HeldRoom held, SchedulerQueues queues, Usage<Replica> pods, VacancyMatcher matcher,
      ReplicaSizes sizes) {
    this.handle = handle;
    this.held = held;
    this.queues = queues;
    this.controllers = PodControllers.of(handle);
    this.pods = pods;
    this.matcher = matcher;
    this.sizes = sizes;
  }

  @Nullable Predecessor of(PodInfo pod) {
    Replica replica = controllers.replicaOf(pod);
    if (replica == null) {
      return null;
    }
    Vacancy place = matcher.placeOf(pod, replica);
    if (place != null) {
      return Predecessor.haveSameClaims(pod, place.pod()) ? inPlace(place) : null;
    }
    Predecessor borrower = ofBorrower(pod);
    return borrower != null || !controllers.isNewInRollout(pod) ? borrower : ofSurgePod(pod, replica);
  }

  /** A drained replica has lost its place, but its queue's limit counts it until it has stopped. */
  private Predecessor inPlace(Vacancy place) {
    boolean hasSiblings = !queues.vacancies().heldBeside(place).equals(place.room());
    return new Predecessor(place.devices(), place.holdsNode() || isStopping(place), hasSiblings);
  }

  private boolean isStopping(Vacancy place) {
    return queues.vacancies().isGone(place) ? queues.ended().deadlineOf(place.pod()).isAfter(handle.timers().now())
        : !queues.lost().isOnUnreachableNode(place.pod());
  }

  /** No place is held for a replica above its quota. */
  private @Nullable Predecessor ofBorrower(PodInfo pod) {
    return queues.vacancies().openTo(pod).filter(place -> place.state() == Vacancy.State.GIVEN_UP && isStopping(place))
        .filter(place -> Predecessor.haveSameClaims(pod, place.pod())).findFirst()
        .map(place -> new Predecessor(place.devices(), true, false)).orElse(null);
  }

  /**
   * A pod also counts as a surge pod in the moment before the controller deletes an old one. It will delete any of them, so the
   * largest counts. If their sizes differ, the latest new pods stand for some of them. For example, old pods have eight GPUs and two. The
   * first new pod needs eight, and the second two.
   */
  private @Nullable Predecessor ofSurgePod(PodInfo pod, Replica replica) {
    Map<Boolean, List<PodInfo>> byRevision = pods.charges(replica).stream().filter(Charge::allocated).map(Charge::pod)
        .filter(other -> Predecessor.haveSameClaims(pod, other))
        .collect(Collectors.partitioningBy(other -> ControllerRef.keyOrPod(other).equals(ControllerRef.keyOrPod(pod))));
    List<PodInfo> running = requireNonNull(byRevision.get(false));
    if (running.isEmpty()) {
      return null;
    }
    List<OldPod> old = Stream.concat(
        running.stream().map(each -> new OldPod(gpusOf(each), () -> held.devicesOf(each))),
        queues.vacancies().of(replica.service()).stream().filter(place -> !place.isHeld() && Predecessor.haveSameClaims(pod, place.pod()))
            .map(place -> new OldPod(place.charge.get(QueueResource.GPU), place::devices)))
        .sorted(Comparator.comparing(OldPod::gpus).reversed()).toList();

    List<PodInfo> added = requireNonNull(byRevision.get(true));
    int surplus = Math.max(0, old.size() + added.size() - controllers.wantedIn(replica, pod));
    int matched = 0;
    for (BigDecimal gpus : sizesOfLatest(surplus, added)) {
      matched += gpus.compareTo(old.get(Math.min(matched, old.size() - 1)).gpus) >= 0 ? 1 : 0;
    }
    return new Predecessor(old.get(Math.min(matched, old.size() - 1)).devices.get(), true, false);
  }

  /** Returns the sizes of so many of the youngest pods, largest first. */
  private List<BigDecimal> sizesOfLatest(int count, List<PodInfo> added) {
    return added.stream().sorted(Comparator.comparing((PodInfo each) -> ObjectTimes.creationOf(each.pod()).orElse(Instant.MIN)).reversed())
        .limit(count).map(this::gpusOf).sorted(Comparator.reverseOrder()).toList();
  }

  private BigDecimal gpusOf(PodInfo placed) {
    return sizes.demandOf(placed).get(QueueResource.GPU);
  }
}
