package io.berth.dynamicresources;

import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.framework.CycleState;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.LeftoverClaims;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The choices of {@link ClaimPostFilter}, made for the claims of a trial and without a write. */
final class TrialLeftovers implements LeftoverClaims {
  private final DeviceManager manager;
  private final TrialClaims trial;

  TrialLeftovers(DeviceManager manager, TrialClaims trial) {
    this.manager = manager;
    this.trial = trial;
  }

  @Override
  public List<String> of(List<PodInfo> pods) {
    Set<String> uids = pods.stream().map(PodInfo::uid).collect(Collectors.toSet());
    return pods.stream().flatMap(manager.release()::namedBy)
        .filter(claim -> manager.release().isLeftOver(claim, uids) && trial.isBookedButUnused(claim))
        .map(ClaimInfo::uid).distinct().toList();
  }

  @Override
  public Optional<String> firstInTheWay(CycleState failedSearch, PodInfo pod) {
    ClaimsState state = failedSearch.find(ClaimsState.KEY);
    if (state == null) {
      return Optional.empty();
    }
    List<String> leftovers = of(List.of(pod));
    return state.unavailable().stream().filter(index -> index < state.userClaims()).mapToObj(index -> state.claim(index).uid())
        .filter(leftovers::contains).findFirst();
  }

  @Override
  public void giveUpInTrial(List<String> claims) {
    claims.stream().flatMap(uid -> Stream.ofNullable(manager.claims().byUid(uid))).filter(trial::isBookedButUnused)
        .forEach(trial::deallocate);
  }
}
