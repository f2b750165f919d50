package io.berth.dynamicresources;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.internal.ClaimRelease;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.ports.ShareRules;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the gate {@code DRAPreemption} while it is off, if a pod would find its devices without the pods that it may preempt or reclaim
 * from. The pod's status keeps upstream's message. For the scheduler's thread.
 */
final class GateAdvice {
  private static final Logger LOG = LoggerFactory.getLogger(GateAdvice.class);
  private static final String ADVICE = "held by pods that it could evict only with the feature gate DRAPreemption;"
      + " enable it with --feature-gates=DRAPreemption=true";
  /** Until the warning is given, pods of one kind cause at most one pass over the nodes in this time. */
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final int MOST_SEARCHES = 100;

  private final Handle handle;
  private final DeviceManager manager;
  private final ClaimFilter filter;
  private final Supplier<ShareRules> shareRules;
  private final boolean gateIsOff;
  private final Warning warning;

  /** The state that all profiles share. */
  private static final class Warning {
    final Set<Kind> tried = new HashSet<>();
    Instant pauseEnd = Instant.MIN;
    boolean given;
  }

  private record Kind(int priority, boolean mayReclaim) {}

  GateAdvice(Handle handle, Supplier<ShareRules> shareRules, DeviceManager manager, ClaimFilter filter) {
    this.handle = handle;
    this.manager = manager;
    this.filter = filter;
    this.shareRules = shareRules;
    gateIsOff = !handle.featureGates().enabled(FeatureGates.DRA_PREEMPTION);
    warning = handle.shared(Warning.class, Warning::new);
  }

  /** Logs the scheduler's one warning if the gate would help a pod that has failed, on one of the nodes that pass the test. */
  void warnOnce(PodInfo pod, Supplier<ClaimsState> claims, Predicate<NodeInfo> mayUse) {
    ClaimsState state = gateIsOff && !warning.given && mayEvict(pod) ? claims.get() : null;
    if (state == null || state.search() == null || !isDue(pod)) {
      return;
    }
    Victims victims = new Victims(pod);
    warning.given = handle.snapshot().nodes().stream().filter(node -> mayUse.test(node) && !victims.on(node).isEmpty()).limit(MOST_SEARCHES)
        .anyMatch(node -> wouldHelp(state, pod, node, victims.on(node)));
    if (warning.given) {
      LOG.warn("pod {} waits for devices that are {}", pod.key(), ADVICE);
    }
  }

  /** Returns the line for the explanation of a node, if the gate would help there. */
  List<String> explain(ClaimsState state, PodInfo pod, NodeInfo node) {
    boolean helps = gateIsOff && mayEvict(pod) && state.search() != null && wouldHelp(state, pod, node, new Victims(pod).on(node));
    return helps ? List.of("the pod's devices are " + ADVICE) : List.of();
  }

  private static boolean mayEvict(PodInfo pod) {
    return pod.pod().getSpec() == null || !"Never".equals(pod.pod().getSpec().getPreemptionPolicy());
  }

  private boolean isDue(PodInfo pod) {
    Instant now = handle.timers().now();
    if (!now.isBefore(warning.pauseEnd)) {
      warning.pauseEnd = now.plus(PAUSE);
      warning.tried.clear();
    }
    return warning.tried.add(new Kind(pod.priority(), shareRules.get().reclaimableFor(pod).isPresent()));
  }

  private boolean wouldHelp(ClaimsState state, PodInfo pod, NodeInfo node, List<PodInfo> victims) {
    ClaimRelease release = manager.release();
    Set<String> uids = victims.stream().map(PodInfo::uid).collect(Collectors.toSet());
    AllocatedState without = state.demand().allocated();
    for (ClaimInfo claim : victims.stream().flatMap(victim -> release.heldBy(victim).stream()).distinct().toList()) {
      ClaimAllocation booked = state.demand().booked().get(claim.uid());
      if (booked != null && release.isFreed(claim, booked, node.name(), uids, manager.pools())) {
        without = without.without(booked.taken());
      }
    }
    return !victims.isEmpty() && filter.findsDevices(state, pod, node, without)
        && !filter.findsDevices(state, pod, node, state.demand().allocated());
  }

  /** The pods with devices that a preemption or a reclaim could evict for one pod. */
  private final class Victims {
    private final VictimRules ofPreemption;
    private final Predicate<PodInfo> ofReclaim;
    private final int priority;

    Victims(PodInfo pod) {
      ofPreemption = handle.room().victimRules(EvictionCause.PREEMPTION, pod);
      ofReclaim = shareRules.get().reclaimableFor(pod).orElse(other -> false);
      priority = ofPreemption.rankOf(pod).priority();
    }

    List<PodInfo> on(NodeInfo node) {
      return node.pods().stream().filter(other -> manager.release().mayHoldClaims(other) && (ofReclaim.test(other)
          || (ofPreemption.rankOf(other).priority() < priority
              && ofPreemption.mayEvict(other, node) instanceof PreemptionEligibility.Eligible)))
          .toList();
    }
  }
}
