package io.berth.resize.plugins.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.disruption.internal.TrialView.Assumption;
import io.berth.framework.internal.gpus.AllowedAlternatives;
import io.berth.framework.internal.gpus.ClaimCeilings;
import io.berth.framework.model.PodInfo;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.queues.CapacityCheck;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
 * <p>The ceiling stays as it is once a pod of the claim is placed or has won room, since its queues have then admitted that charge. An
 * outdated ceiling can only delay a pod: Filter still compares the charge with the bounds.
 */
public final class ClaimAlternatives implements AllowedAlternatives.Rule {
  private final Handle handle;
  private final SchedulerQueues queues;
  private final HeldRoom held;
  private final ClaimCeilings ceilings;

  ClaimAlternatives(Handle handle, SchedulerQueues queues, HeldRoom held) {
    this.handle = handle;
    this.queues = queues;
    this.held = held;
    this.ceilings = queues.accounting().ceilings();
  }

  @Override
  public boolean allows(String claim, String alternative, String node) {
    return ceilingsOf(claim).isEmpty() || ceilings.allows(claim, alternative, node);
  }

  /** The check that a job could ever run must not depend on what its queues have left now. */
  @Override
  public List<BigDecimal> ceilingsOf(String claim) {
    return held.view().assumes(Assumption.EMPTY_CLUSTER) ? List.of() : ceilings.of(claim);
  }

  @Override
  public List<String> plugins() {
    return List.of(QueueCapacity.NAME);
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
    BigDecimal span = openClaimsOf(job.core()).stream().map(ceilings::spanOf).reduce(BigDecimal.ZERO, BigDecimal::add);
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
    return job.core().stream().flatMap(member -> Stream.ofNullable(queues.counted(member)))
        .flatMap(member -> capacity.gpusLeftFor(member).stream()).reduce(BigDecimal::min)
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

  /** Leaves the pods only the smallest alternatives of each node. */
  public void keepToSmallest(List<PodInfo> pods) {
    set(openClaimsOf(pods), ceilings::lowestOf);
  }

  /** Runs steps in which the pods have only their smallest alternatives. A pod that wins room in them is kept to those. */
  public <T> T withSmallest(List<PodInfo> pods, Supplier<T> steps) {
    return with(pods, ceilings::lowestOf, steps);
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
    QueuePod counted = queues.counted(pod);
    return (counted == null ? QueuePod.of(pod) : counted).claims().stream();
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
