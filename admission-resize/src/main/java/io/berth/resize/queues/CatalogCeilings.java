package io.berth.resize.queues;

import io.berth.framework.internal.gpus.ClaimCeilings;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/** The ceilings of a {@link GpuCatalog}. */
final class CatalogCeilings implements ClaimCeilings {
  private static final int DECIMALS_OF_CHARGES = 6;

  private final QueueAccounting accounting;
  private final GpuCatalog gpus;

  CatalogCeilings(QueueAccounting accounting) {
    this.accounting = accounting;
    this.gpus = accounting.gpus();
  }

  @Override
  public boolean mayBeNeeded() {
    return gpus.hasAlternatives();
  }

  @Override
  public boolean canChange(String claim) {
    return spanOf(claim).signum() > 0 && !accounting.hasPlacedUser(claim);
  }

  @Override
  public BigDecimal spanOf(String claim) {
    return gpus.requestsOf(claim).stream().map(RequestCosts::span).reduce(BigDecimal.ZERO, BigDecimal::add);
  }

  @Override
  public List<BigDecimal> dividing(BigDecimal spare, BigDecimal spanOfJob, String claim) {
    return gpus.requestsOf(claim).stream()
        .map(request -> request.least().add(request.span().multiply(spare).divide(spanOfJob, DECIMALS_OF_CHARGES, RoundingMode.DOWN)))
        .toList();
  }

  @Override
  public List<BigDecimal> lowestOf(String claim) {
    return dividing(BigDecimal.ZERO, BigDecimal.ONE, claim);
  }

  @Override
  public List<BigDecimal> of(String claim) {
    return gpus.ceilingsOf(claim);
  }

  @Override
  public void set(String claim, List<BigDecimal> ceilings) {
    gpus.setCeilings(claim, ceilings);
  }

  /** An alternative that {@link GpuClaim} has left out is ruled out too. The allocator would otherwise take it for a skipped one. */
  @Override
  public boolean allows(String claim, String alternative, String node) {
    return of(claim).isEmpty() || gpus.requestsOf(claim).stream()
        .anyMatch(
            request -> request.options().stream().anyMatch(option -> option.name().equals(alternative) && request.allows(option, node)));
  }
}
