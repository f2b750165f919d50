package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.gpus.ClaimCeilings;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.CapacityCheck;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import io.berth.resize.queues.internal.AccountingAccess;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.ports.AlternativeRules;
import io.berth.services.internal.room.EnginePlanning;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the claims of a waiting job to the alternatives that its queues can afford.
 *
 * <p>A pod is charged before its devices are known, with the largest alternative that it can get on its node. So "half a GPU, or else a
 * whole one" would never pass a limit with half a GPU left. The claim therefore gets a {@linkplain ClaimCeilings ceiling} before each
 * attempt. The allocator skips the alternatives above it, and the charge leaves them out. The searches for victims read that charge, and
 * their trials run that allocator.
 *
 * <p>Once a cycle or the trial of a request has decided on devices, the ceiling falls to their cost. So the pod is charged what it gets, and
 * gets no more. A winner's ceiling falls further if its bounds no longer cover it. An outdated ceiling can only delay a pod: Filter still
 * compares the charge with the bounds.
 */
public final class ClaimAlternatives implements AlternativeRules {
  private static final int DECIMALS_OF_CHARGES = 6;

  private final Handle handle;
  private final SchedulerQueues queues;
  private final HeldRoom held;
  private final ClaimCeilings ceilings;

  ClaimAlternatives(Handle handle, SchedulerQueues queues, HeldRoom held) {
    this.handle = handle;
    this.queues = queues;
    this.held = held;
    this.ceilings = AccountingAccess.get().ceilings(queues.accounting());
  }

  @Override
  public boolean allows(String claim, String alternative, String node) {
    return restrictionsOf(claim).isEmpty() || ceilings.allows(claim, alternative, node);
  }

  /** The check that a job could ever run must not depend on what its queues have left now. */
  @Override
  public List<?> restrictionsOf(String claim) {
    if (held.view().assumes(Assumption.EMPTY_CLUSTER)) {
      return List.of();
    }
    ClaimCeilings.Size size = ceilings.sizeOf(claim);
    return size == null ? ceilings.of(claim) : List.of(ceilings.of(claim), size);
  }

  @Override
  public void decided(PodInfo pod, String claim, AllocationResult devices, String node) {
    if (ceilings.mayBeNeeded()) {
      Set<String> alternatives = Predecessor.alternativesAt(0, List.of(devices));
      queues.sizes().decided(pod, claim, alternatives);
      ceilings.lowerTo(claim, alternatives, node);
      queues.outdateAnswers();
    }
  }

  /**
   * Keeps the winners of a request to the alternatives that they get once the leaving pods have gone. Otherwise a pod that evicts for one
   * GPU would be charged the eight of its largest alternative, and its siblings would have to wait for its start.
   *
   * @param winner the request's first winner stands for all, and any other is ignored
   */
  public void keepToWonRoom(PodInfo winner) {
    Reservation request = ceilings.mayBeNeeded() ? handle.room().reservationOf(winner) : null;
    Handle profile = queues.profileOf(winner);
    if (request == null || profile == null || request.request().cause().isPlan() || !EnginePlanning.canBeginTrial(handle)
        || !request.request().placements().get(0).pod().uid().equals(winner.uid())) {
      return;
    }
    List<PodInfo> winners = request.placements().stream().filter(place -> LivePods.isPending(handle, place.pod()))
        .map(place -> place.pod().withNodeName(place.node())).toList();
    if (winners.stream().flatMap(this::claimsOf).anyMatch(ceilings::canChange)) {
      devicesOf(winners, List.of(), profile).forEach(this::lowerTo);
      recountWinnersWith(winners.stream().flatMap(this::claimsOf).toList());
    }
  }

  private void lowerTo(PodInfo winner, List<AllocationResult> devices) {
    List<String> claims = claimsOf(winner).toList();
    for (int i = 0; i < claims.size() && devices.size() >= claims.size(); i++) {
      if (ceilings.canChange(claims.get(i))) {
        ceilings.lowerTo(claims.get(i), Predecessor.alternativesAt(i, devices), winner.nodeName());
      }
    }
  }

  /** Returns the alternatives that each claim of a pod gets on the node that it names, once these victims and the leaving pods have gone. */
  public List<Set<String>> alternativesOf(PodInfo placed, List<PodInfo> victims, Handle profile) {
    List<AllocationResult> devices = devicesOf(List.of(placed), victims, profile).getOrDefault(placed, List.of());
    return IntStream.range(0, devices.size()).mapToObj(i -> Predecessor.alternativesAt(i, devices)).toList();
  }

  /** Returns the allocation of each claim of each winner, or nothing unless all winners fit. */
  private Map<PodInfo, List<AllocationResult>> devicesOf(List<PodInfo> winners, List<PodInfo> victims, Handle profile) {
    TrialView view = queues.questions().nodeView().assuming(Assumption.ONLY_A_CHECK).without(queues.planned().leaving()).without(victims);
    return view.trial(profile, trial -> {
      Map<PodInfo, List<AllocationResult>> devices = new LinkedHashMap<>();
      if (winners.stream().allMatch(pod -> trial.place(pod.withNodeName(""), pod.nodeName()).isSuccess())) {
        winners.forEach(pod -> devices.put(pod, held.devicesOf(pod)));
      }
      return devices;
    });
  }

  @Override
  public List<String> plugins() {
    return List.of(PluginNames.QUEUE_CAPACITY);
  }

  /** Each replacement may take the GPUs of its predecessor, and an equal part of the spare ones. More could leave another without any. */
  @Override
  public Map<String, BigDecimal> gpusForReplacements(List<PodInfo> moved, List<PodInfo> placed) {
    CapacityCheck capacity = queues.planned().newCapacityCheckWith(usageByQueue(placed));
    Map<String, BigDecimal> gpus = new HashMap<>();
    List<PodInfo> choosing = moved.stream().filter(pod -> claimsWithAlternativesOf(pod).findAny().isPresent()).toList();
    Map<String, Long> sharersByQueue =
        counted(choosing).flatMap(this::boundingQueuesOf).collect(Collectors.groupingBy(queue -> queue, Collectors.counting()));
    for (QueuePod pod : counted(moved).filter(QueuePod::hasClaims).toList()) {
      long sharers = boundingQueuesOf(pod).mapToLong(queue -> sharersByQueue.getOrDefault(queue, 1L)).max().orElse(1);
      capacity.gpusLeftFor(pod).ifPresent(left -> {
        BigDecimal part = left.max(BigDecimal.ZERO).divide(BigDecimal.valueOf(sharers), DECIMALS_OF_CHARGES, RoundingMode.DOWN);
        gpus.put(pod.uid(), queues.accounting().claimedGpus(List.of(pod)).add(part));
      });
    }
    return gpus;
  }

  private Stream<String> boundingQueuesOf(QueuePod pod) {
    Membership member = queues.accounting().membership(pod);
    List<Bound> bounds = Stream.of(Bound.values()).filter(bound -> bound.appliesTo(member.preemptible())).toList();
    return queues.boundsOf(member).stream()
        .filter(queue -> bounds.stream().anyMatch(bound -> queue.bound(bound, QueueResource.GPU) != null)).map(QueueInfo::name);
  }

  private Stream<ResourceClaim> claimsWithAlternativesOf(PodInfo pod) {
    return claimsOf(pod).flatMap(key -> Stream.ofNullable(queues.gpus().claim(key))).filter(ClaimAlternatives::hasAlternatives);
  }

  private Map<String, QueueUsage> usageByQueue(List<PodInfo> placed) {
    Map<String, QueueUsage> sums = new HashMap<>();
    for (PodInfo pod : placed) {
      QueueUsage usage = QueueUsage.placed(queues.demandOf(List.of(pod)), queues.job(pod).membership().preemptible());
      queues.pathOf(pod).forEach(queue -> sums.merge(queue, usage, QueueUsage::plus));
    }
    return sums;
  }

  /** A winner whose claims all have their ceilings keeps them, since {@link #fitWinnerToBounds} may have lowered them. */
  @Override
  public void keepTo(PodInfo replacement, BigDecimal gpus) {
    if (claimsOf(replacement).filter(ceilings::canChange).noneMatch(claim -> isOpen(claim) || ceilings.of(claim).isEmpty())) {
      return;
    }
    BigDecimal least = queues.accounting().claimedGpus(List.of(entryOf(replacement).withNode("")));
    divide(gpus.subtract(least).max(BigDecimal.ZERO), List.of(replacement));
  }

  @Override
  public <T> T withNewClaims(List<PodInfo> removed, Supplier<T> steps) {
    List<ResourceClaim> old = removed.stream().filter(this::hasOnlyPublishedGpus).flatMap(this::claimsWithAlternativesOf).toList();
    old.forEach(claim -> queues.assumeClaim(claim.edit().withStatus(null).build()));
    try {
      return steps.get();
    } finally {
      old.forEach(queues::assumeClaim);
    }
  }

  /** A device whose slice is gone keeps its last charge, which could not be restored after the trial. */
  private boolean hasOnlyPublishedGpus(PodInfo pod) {
    return claimsOf(pod).allMatch(claim -> AccountingAccess.get().hasOnlyPublishedGpus(queues.accounting(), claim));
  }

  /** Returns whether a claim of the pod has alternatives, of any sizes. */
  public boolean areListedBy(QueuePod pod) {
    return pod.claims().stream().flatMap(key -> Stream.ofNullable(queues.gpus().claim(key))).anyMatch(ClaimAlternatives::hasAlternatives);
  }

  private static boolean hasAlternatives(ResourceClaim claim) {
    return claim.getSpec() != null && claim.getSpec().getDevices() != null
        && claim.getSpec().getDevices().getRequests().stream().anyMatch(request -> request.getExactly() == null);
  }

  /** Lowers the ceilings of a job that has won more GPUs than its bounds will leave it, as after the edit of a limit. */
  public void fitWinnerToBounds(PodInfo pod) {
    PendingJob job = ceilings.mayBeNeeded() && !held.ownNode(pod).isEmpty() ? queues.pending().of(pod) : null;
    if (job == null || !job.mayTakeMore() || job.members().stream().flatMap(this::claimsOf).noneMatch(ceilings::canChange)) {
      return;
    }
    List<PodInfo> winners = job.members().stream().filter(member -> !held.ownNode(member).isEmpty()).toList();
    BigDecimal least = queues.demandOf(winners).get(QueueResource.GPU);
    BigDecimal won = queues.demandOf(winners.stream().map(each -> each.withNodeName(held.ownNode(each))).toList())
        .get(QueueResource.GPU);
    CapacityCheck later = queues.planned().newCapacityCheckAfterLeaving();
    // The first winner has the most left, since no other member counts against it.
    BigDecimal left = counted(winners).flatMap(each -> later.gpusLeftFor(each).stream()).reduce(BigDecimal::max).orElse(won);
    if (left.compareTo(won) < 0 && left.compareTo(least) >= 0) {
      divide(left.subtract(least), winners);
    }
  }

  /** Divides spare GPUs among the claims of pods that may have won room, and gives back the rest of their reservations. */
  private void divide(BigDecimal spare, List<PodInfo> pods) {
    List<String> claims = pods.stream().flatMap(this::claimsOf).distinct().filter(ceilings::canChange).toList();
    Function<String, List<BigDecimal>> evenly = evenly(spare, claims);
    List<String> changed = claims.stream().filter(claim -> !ceilings.of(claim).equals(evenly.apply(claim))).toList();
    set(changed, evenly);
    recountWinnersWith(changed);
  }

  private void recountWinnersWith(List<String> changed) {
    for (String winner : queues.planned().winnersWithAnyOf(changed).distinct().toList()) {
      queues.podChanged(winner);
      Stream.ofNullable(handle.pod(winner)).flatMap(queues::pathOf).forEach(queue -> queues.usageChanged(queue, true));
    }
  }

  private Function<String, List<BigDecimal>> evenly(BigDecimal spare, List<String> claims) {
    BigDecimal span = spanOf(claims);
    return claim -> ceilings.dividing(spare, span, claim);
  }

  private BigDecimal spanOf(List<String> claims) {
    return claims.stream().map(ceilings::spanOf).reduce(BigDecimal.ZERO, BigDecimal::add);
  }

  private Stream<QueuePod> counted(List<PodInfo> pods) {
    return pods.stream().flatMap(pod -> Stream.ofNullable(queues.counted(pod)));
  }

  /**
   * Returns, by queue, the GPUs that waiting pods would take beyond their least demand, as far as the quotas of their own queues cover them.
   * A share without these would let only a few of many equal pods reclaim at a time.
   */
  public Map<String, QueueAmounts> furtherGpusWithinQuotas(Predicate<PodInfo> counts) {
    Map<String, QueueAmounts> further = new HashMap<>();
    Map<String, BigDecimal> unused = new HashMap<>();
    for (String key : ceilings.mayBeNeeded() ? queues.pending().podKeys() : Set.<String>of()) {
      QueuePod pod = requireNonNull(queues.accounting().pod(key));
      String leaf = queues.accounting().membership(pod).queue();
      BigDecimal left = pod.hasClaims() ? unused.computeIfAbsent(leaf, this::unrequestedQuotaOf) : BigDecimal.ZERO;
      if (left.signum() > 0 && !queues.planned().isReserved(pod) && counts.test(queues.info(pod))) {
        BigDecimal more = spanOf(pod.claims().stream().filter(ceilings::canChange).toList()).min(left);
        unused.put(leaf, left.subtract(more));
        queues.pathOf(queues.info(pod)).forEach(queue -> further.merge(queue, QueueAmounts.ZERO.plusGpus(more), QueueAmounts::plus));
      }
    }
    return further;
  }

  private BigDecimal unrequestedQuotaOf(String leaf) {
    QueueInfo queue = queues.accounting().tree().queue(leaf);
    BigDecimal quota = queue == null ? null : queue.bound(Bound.QUOTA, QueueResource.GPU);
    return quota == null ? BigDecimal.ZERO : quota.subtract(queues.planned().of(leaf).requested().get(QueueResource.GPU));
  }

  /** Returns whether one of these pending pods still has a choice of sizes. */
  public boolean haveChoice(List<PodInfo> pods) {
    return !openClaimsOf(pods).isEmpty();
  }

  /** Returns the ceilings of these pending pods that can still change. */
  public List<BigDecimal> openCeilingsOf(List<PodInfo> pods) {
    return openClaimsOf(pods).stream().flatMap(claim -> ceilings.of(claim).stream()).toList();
  }

  /** Returns the pod's job if it has ceilings that can still change, or else {@code null}. */
  public @Nullable PendingJob restrictedJobOf(PodInfo pod) {
    PendingJob job = ceilings.mayBeNeeded() ? queues.pending().of(pod) : null;
    return job == null || openCeilingsOf(job.core()).isEmpty() ? null : job;
  }

  /**
   * Divides the GPUs that the bounds leave beyond the least demand of the pod's job among its requests.
   *
   * @param fitsFreely tests whether the job can start with its present ceilings. One claim may exceed its part if others need less
   */
  public void fitToBounds(PodInfo pod, Predicate<PendingJob> fitsFreely) {
    if (!ceilings.mayBeNeeded()) {
      return;
    }
    PendingJob job = queues.pending().of(pod);
    List<String> claims = openClaimsOf(job == null ? List.of(pod) : job.members());
    set(claims, claim -> List.of());
    if (job == null || claims.isEmpty()) {
      return;
    }
    BigDecimal span = spanOf(openClaimsOf(job.core()));
    BigDecimal spare = spareGpusOf(job).orElse(span);
    if (spare.compareTo(span) >= 0 || (spare.signum() > 0 && job.core().size() > 1 && fitsFreely.test(job))) {
      return;
    }
    Function<String, List<BigDecimal>> evenly = claim -> ceilings.dividing(spare, span, claim);
    set(claims, evenly);
    boolean hasOtherDivisions = spare.signum() > 0 && job.members().size() == 1 && claims.size() > 1;
    if (hasOtherDivisions && !fitsFreely.test(job) && !giveAllToOne(claims, spare, () -> fitsFreely.test(job))) {
      set(claims, evenly);
    }
  }

  /** Gives the spare GPUs to each claim of a pod in turn, until the pod fits. Returns whether it does. */
  private boolean giveAllToOne(List<String> claims, BigDecimal spare, BooleanSupplier fits) {
    for (String chosen : claims) {
      set(claims, claim -> claim.equals(chosen) ? ceilings.dividing(spare, ceilings.spanOf(claim), claim) : ceilings.lowestOf(claim));
      if (fits.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }

  private Optional<BigDecimal> spareGpusOf(PendingJob job) {
    CapacityCheck capacity = queues.planned().newCapacityCheck();
    nomineesResumedAfter(job).forEach(capacity::assume);
    return counted(job.core()).flatMap(member -> capacity.gpusLeftFor(member).stream()).reduce(BigDecimal::min)
        .map(left -> left.subtract(job.demand().get(QueueResource.GPU)).max(BigDecimal.ZERO));
  }

  /** After a restart, the queues reserve room for one nominated job at a time. It must leave the later ones their least demand. */
  private Stream<QueuePod> nomineesResumedAfter(PendingJob job) {
    if (job.core().stream().noneMatch(member -> isNominated(member.uid()))) {
      return Stream.empty();
    }
    return queues.pending().podKeys().stream().flatMap(key -> Stream.ofNullable(queues.accounting().pod(key)))
        .filter(other -> isNominated(other.uid()) && !queues.planned().isReserved(other) && !job.isInCore(queues.info(other)));
  }

  private boolean isNominated(String uid) {
    return handle.nominator().nominatedNode(uid) != null;
  }

  /** Returns the spare GPUs to try in turn if a job may not reclaim all that its bounds leave: those within its quota, and then none. */
  public List<BigDecimal> smallerSparesOf(List<PodInfo> pods) {
    PendingJob job = haveChoice(pods) ? queues.pending().of(pods.get(0)) : null;
    QueueInfo queue = job == null ? null : queues.accounting().tree().queue(job.membership().queue());
    BigDecimal quota = queue == null ? null : queue.bound(Bound.QUOTA, QueueResource.GPU);
    if (job == null || quota == null) {
      return List.of(BigDecimal.ZERO);
    }
    QueueAmounts used = queues.planned().of(job.membership().queue()).allocated().plus(queues.demandOf(pods));
    BigDecimal spare = quota.subtract(used.get(QueueResource.GPU));
    BigDecimal span = spanOf(openClaimsOf(pods));
    boolean isBetween = spare.signum() > 0 && spare.compareTo(spareGpusOf(job).orElse(span).min(span)) < 0;
    return isBetween ? List.of(spare, BigDecimal.ZERO) : List.of(BigDecimal.ZERO);
  }

  /** Leaves the pods only the smallest alternatives of each node. */
  public void keepToSmallest(List<PodInfo> pods) {
    keepToSpare(BigDecimal.ZERO, pods);
  }

  /** Leaves the pods so many GPUs beyond their least demand. */
  public void keepToSpare(BigDecimal spare, List<PodInfo> pods) {
    List<String> claims = openClaimsOf(pods);
    set(claims, evenly(spare, claims));
  }

  /** Runs steps in which the pods have so many GPUs beyond their least demand. A pod that wins room in them is kept to those. */
  public <T> T withSpare(BigDecimal spare, List<PodInfo> pods, Supplier<T> steps) {
    return with(pods, evenly(spare, openClaimsOf(pods)), steps);
  }

  /** Runs steps in which the pods' claims have no ceilings. A pod that wins room in them stays without. */
  public <T> T withAll(List<PodInfo> pods, Supplier<T> steps) {
    return with(pods, claim -> List.of(), steps);
  }

  private <T> T with(List<PodInfo> pods, Function<String, List<BigDecimal>> meanwhile, Supplier<T> steps) {
    List<String> claims = openClaimsOf(pods);
    Map<String, List<BigDecimal>> before = new HashMap<>();
    claims.forEach(claim -> before.put(claim, ceilings.of(claim)));
    set(claims, meanwhile);
    try {
      return steps.get();
    } finally {
      set(claims.stream().filter(this::isOpen).toList(), claim -> before.getOrDefault(claim, List.of()));
    }
  }

  private List<String> openClaimsOf(List<PodInfo> pods) {
    return !ceilings.mayBeNeeded() ? List.of() : pods.stream().flatMap(this::claimsOf).distinct().filter(this::isOpen).toList();
  }

  /** A pod without a queue may share a claim with one that has set its ceilings. */
  private Stream<String> claimsOf(PodInfo pod) {
    return entryOf(pod).claims().stream();
  }

  private QueuePod entryOf(PodInfo pod) {
    QueuePod counted = queues.counted(pod);
    return counted == null ? QueuePod.of(pod) : counted;
  }

  private boolean isOpen(String claim) {
    return ceilings.canChange(claim) && !queues.planned().hasWinnerWith(claim);
  }

  private void set(List<String> claims, Function<String, List<BigDecimal>> values) {
    for (String claim : claims) {
      ceilings.set(claim, values.apply(claim));
      queues.outdateAnswers();
    }
  }
}
