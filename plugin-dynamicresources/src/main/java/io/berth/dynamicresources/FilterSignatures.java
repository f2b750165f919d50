package io.berth.dynamicresources;

import io.berth.dynamicresources.internal.DeviceSearch;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.framework.CycleState;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.TwoPartSignature;
import io.berth.services.internal.ports.QueueRules;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Cache keys for the Filter results of pods whose claims are all unallocated: the claims' specs, their classes, and the published devices.
 * Everything else that Filter reads is part of the node, or is reported as a change of the node.
 *
 * <p>For the scheduler's own thread.
 */
final class FilterSignatures {
  private static final String ALL = "All";
  private static final Object NO_CLASS = new Object();

  private final DeviceManager manager;
  private final TrialClaims trial;
  private final ExtendedResources extendedResources;
  private final Supplier<QueueRules> queueRules;

  FilterSignatures(DeviceManager manager, TrialClaims trial, ExtendedResources extendedResources, Supplier<QueueRules> queueRules) {
    this.queueRules = queueRules;
    this.manager = manager;
    this.trial = trial;
    this.extendedResources = extendedResources;
  }

  /** What answers depend on beside the node; {@code null} where that is too much to be told. */
  @Nullable Object of(CycleState cycle, ClaimsState state, PodInfo pod) {
    DeviceSearch search = state.search();
    if (search == null || state.wanting().size() != state.userClaims() || !isUpToDate(cycle, state, search)) {
      return null;
    }
    List<Object> parts = new ArrayList<>();
    parts.add(manager.release().takesPart(pod));
    if (state.specialIndex() >= 0) {
      Object special = extendedResources.signature(state.claim(state.specialIndex()));
      if (special == null) {
        return null;
      }
      parts.add(special);
    }
    for (int i = 0; i < state.userClaims(); i++) {
      ClaimInfo claim = state.claim(i);
      ResourceClaimSpec spec = claim.claim().getSpec();
      if (spec == null || spec.getDevices() == null) {
        return null;
      }
      parts.add(spec);
      parts.addAll(queueRules.get().alternatives().restrictionsOf(claim.key()));
      for (DeviceRequest request : spec.getDevices().getRequests()) {
        addClasses(request, parts);
        if (search.pools().mayHaveUnusablePool() && asksForAll(request)) {
          parts.add(claim.key()); // the rejection for such a pool names the claim
        }
      }
    }
    return parts.contains(NO_CLASS) ? null : new TwoPartSignature(List.copyOf(parts), List.of(search.pools().version(), state.kept()));
  }

  private boolean isUpToDate(CycleState cycle, ClaimsState state, DeviceSearch search) {
    return search.pools() == manager.pools() && trial.differsOnlyOnChangedNodes()
        && manager.preemption().allocated(cycle, state.demand()) == state.demand().allocated()
        && (state.demand().allocated() == trial.allocated() || !state.kept().equals(KeptDevices.NONE))
        && state.demand().booked() == trial.booked();
  }

  private static boolean asksForAll(DeviceRequest request) {
    return (request.getExactly() != null && ALL.equals(request.getExactly().getAllocationMode()))
        || request.getFirstAvailable().stream().anyMatch(alternative -> ALL.equals(alternative.getAllocationMode()));
  }

  private void addClasses(DeviceRequest request, List<Object> parts) {
    if (request.getExactly() != null) {
      parts.add(deviceClass(request.getExactly().getDeviceClassName()));
    }
    for (DeviceSubRequest alternative : request.getFirstAvailable()) {
      parts.add(deviceClass(alternative.getDeviceClassName()));
    }
  }

  private Object deviceClass(@Nullable String name) {
    Object found = name == null ? null : manager.deviceClass(name);
    return found == null ? NO_CLASS : found;
  }
}
