package io.berth.resize.queues;

import io.berth.objects.internal.gpus.ClaimCeilings;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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

  @Override
  public void lowerTo(String claim, Set<String> alternatives, String node) {
    if (spanOf(claim).signum() > 0) {
      set(claim, gpus.requestsOf(claim).stream().map(request -> request.costOf(alternatives, node)).toList());
      accounting.rechargeUsersOf(claim);
    }
  }

  @Override
  public boolean keepTo(String claim, @Nullable Size size) {
    boolean isChanged = gpus.setSize(claim, size);
    if (isChanged) {
      accounting.rechargeUsersOf(claim);
    }
    return isChanged;
  }

  @Override
  public @Nullable Size sizeOf(String claim) {
    return gpus.sizeOf(claim);
  }

  @Override
  public boolean isLater(String claim, Set<String> alternatives, Set<String> others) {
    return gpus.listedBy(claim).stream().anyMatch(
        options -> GpuClaim.lastAmong(options, others) >= 0
            && GpuClaim.lastAmong(options, alternatives) > GpuClaim.lastAmong(options, others));
  }

  /** An alternative that {@link GpuClaim} has left out is ruled out too. The allocator would otherwise take it for a skipped one. */
  @Override
  public boolean allows(String claim, String alternative, String node) {
    return (of(claim).isEmpty() && sizeOf(claim) == null) || gpus.requestsOf(claim).stream()
        .anyMatch(
            request -> request.options().stream().anyMatch(option -> option.name().equals(alternative) && request.allows(option, node)));
  }
}
