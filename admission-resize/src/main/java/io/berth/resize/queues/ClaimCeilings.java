package io.berth.resize.queues;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/**
 * The scheduler's access to the ceilings of {@link RequestCosts}. A ceiling does not change the least demand of a claim, so pending pods
 * keep their charges. Claims are given as {@code namespace/name}.
 *
 * @hidden not API
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the standard tag @hidden
public final class ClaimCeilings {
  private static final int DECIMALS_OF_CHARGES = 6;

  private final QueueAccounting accounting;
  private final GpuCatalog gpus;

  public ClaimCeilings(QueueAccounting accounting) {
    this.accounting = accounting;
    this.gpus = accounting.gpus();
  }

  /** Returns whether any unallocated claim has alternatives. */
  public boolean mayBeNeeded() {
    return gpus.hasAlternatives();
  }

  /** Returns false for a claim without a choice of sizes. Also for that of a placed pod, which is charged under the present ceilings. */
  public boolean canChange(String claim) {
    return spanOf(claim).signum() > 0 && !accounting.hasPlacedUser(claim);
  }

  /** Returns how many more GPUs the claim's largest alternatives take than its smallest. */
  public BigDecimal spanOf(String claim) {
    return gpus.requestsOf(claim).stream().map(RequestCosts::span).reduce(BigDecimal.ZERO, BigDecimal::add);
  }

  /** Returns the ceilings that give each request its part of the spare GPUs, in proportion to its part of a job's span. */
  public List<BigDecimal> dividing(BigDecimal spare, BigDecimal spanOfJob, String claim) {
    return gpus.requestsOf(claim).stream()
        .map(request -> request.least().add(request.span().multiply(spare).divide(spanOfJob, DECIMALS_OF_CHARGES, RoundingMode.DOWN)))
        .toList();
  }

  /** Returns the ceilings that leave only the smallest alternatives of each node. */
  public List<BigDecimal> lowestOf(String claim) {
    return dividing(BigDecimal.ZERO, BigDecimal.ONE, claim);
  }

  /** Returns the ceiling of each request, or nothing if the claim has none. */
  public List<BigDecimal> of(String claim) {
    return gpus.ceilingsOf(claim);
  }

  /** Sets the ceilings of a claim that {@link #canChange}. They last until it is allocated, or has no pod any more. */
  public void set(String claim, List<BigDecimal> ceilings) {
    gpus.setCeilings(claim, ceilings);
  }

  /** An alternative that {@link GpuClaim} has left out is ruled out too. The allocator would otherwise take it for a skipped one. */
  public boolean allows(String claim, String alternative, String node) {
    return of(claim).isEmpty() || gpus.requestsOf(claim).stream()
        .anyMatch(
            request -> request.options().stream().anyMatch(option -> option.name().equals(alternative) && request.allows(option, node)));
  }
}
