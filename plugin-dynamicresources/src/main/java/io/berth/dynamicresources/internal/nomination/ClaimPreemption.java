package io.berth.dynamicresources.internal.nomination;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.internal.DevicePreemption;
import io.berth.dynamicresources.internal.DeviceSearch;
import io.berth.dynamicresources.internal.DeviceState;
import io.berth.dynamicresources.internal.PluginName;
import io.berth.dynamicresources.internal.PodDemand;
import io.berth.dynamicresources.internal.WideHold;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.framework.CycleState;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.Status;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The part of claim nomination that runs in scheduling and binding cycles. */
final class ClaimPreemption implements DevicePreemption {

  private final DeviceState devices;
  private final NominationLifecycle lifecycle;
  private final WideHolds wide;
  private final DeviceSimulator simulator;
  private final PendingReleases releases;
  private final WakeUps wakeUps;

  ClaimPreemption(
      DeviceState devices, NominationLifecycle lifecycle, WideHolds wide, DeviceSimulator simulator, PendingReleases releases,
      WakeUps wakeUps) {
    this.devices = devices;
    this.lifecycle = lifecycle;
    this.wide = wide;
    this.simulator = simulator;
    this.releases = releases;
    this.wakeUps = wakeUps;
  }

  @Override
  public List<WideHold> wideHoldsAgainst(PodInfo pod) {
    return wide.against(pod);
  }

  @Override
  public boolean awaitsNominatedPod(PodInfo pod, ClaimInfo claim) {
    return lifecycle.isHeldAnew(claim, pod)
        || (claim.isAllocated() && wide.against(pod).stream().anyMatch(hold -> hold.awaitedClaims().contains(claim.uid())));
  }

  @Override
  public void preFilter(CycleState cycle, PodDemand demand) {
    cycle.write(Simulation.KEY, new Simulation(demand));
  }

  @Override
  public PreFilterExtensions preFilterExtensions() {
    return simulator;
  }

  @Override
  public DeviceSearch.Result allocate(CycleState cycle, PodDemand demand, PodInfo pod, NodeInfo node, List<ClaimToAllocate> claims) {
    return simulator.allocate(cycle.read(Simulation.KEY), pod, node, claims);
  }

  @Override
  public boolean mightHelp(PodDemand demand, PodInfo pod, NodeInfo node, List<ClaimToAllocate> claims) {
    return simulator.mightHelp(demand, pod, node, claims);
  }

  @Override
  public boolean isPreempted(CycleState cycle, ClaimInfo claim) {
    return cycle.read(Simulation.KEY).isPreempted(claim.uid());
  }

  @Override
  public AllocatedState allocated(CycleState cycle, PodDemand demand) {
    Simulation simulation = cycle.find(Simulation.KEY);
    return simulation == null ? demand.allocated() : simulation.allocated();
  }

  @Override
  public void claimsGivenUp(PodInfo pod, Supplier<PodDemand> demand) {
    lifecycle.renewHold(pod, demand);
  }

  @Override
  public PostFilterResult afterClaimFreed(String reason) {
    return skipPreemption(reason);
  }

  @Override
  public PostFilterResult afterNoClaimFreed(PodInfo pod) {
    for (ClaimInfo claim : devices.release().namedBy(pod).toList()) {
      if (claim.isAllocated() && awaitsNominatedPod(pod, claim)) {
        return skipPreemption("ResourceClaim " + claim.key() + " is being reallocated for a nominated pod");
      }
      if (!claim.isAllocated() && (devices.claims().pending(claim.uid()) != null || lifecycle.isHeldAnew(claim, pod))) {
        return skipPreemption("ResourceClaim is being allocated for another pod");
      }
    }
    return PostFilterResult.unschedulable();
  }

  /** Ends PostFilter and keeps the nomination: the pod's claim is changing, so this cycle's Filter results are out of date. */
  private static PostFilterResult skipPreemption(String reason) {
    return new PostFilterResult(Status.unresolvable(reason), NominatingInfo.NOOP, Set.of(PluginName.DYNAMIC_RESOURCES));
  }

  @Override
  public void reserved(PodInfo pod, PodDemand demand) {
    lifecycle.reserveEnded(pod, demand.claims());
  }

  @Override
  public boolean unreserveClaim(PodInfo pod, String nodeName, ClaimInfo claim, boolean bindingFailed, boolean cancelled) {
    if (releases.scheduleIfSettling(pod, nodeName, claim.uid(), cancelled)) {
      return true;
    }
    ClaimInfo newest = devices.reservations().newest(claim);
    if (bindingFailed && !devices.release().isBound(pod) && newest.isReservedFor(pod.uid())) {
      devices.reservations().release(newest.claim(), pod.uid(), true);
      return true;
    }
    return false;
  }

  @Override
  public void unreserved(PodInfo pod) {
    lifecycle.reserveEnded(pod, List.of());
  }

  @Override
  public List<ClusterEventWithHint<?>> events(ClusterEventWithHint<ResourceClaim> claimEvents) {
    return wakeUps.events(claimEvents);
  }

  @Override
  public Optional<Lifecycle> lifecycle() {
    return Optional.of(lifecycle);
  }
}
