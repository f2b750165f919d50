package io.berth.dynamicresources;

import static java.util.Objects.requireNonNull;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.allocator.TakenDevices;
import io.berth.dynamicresources.internal.ClaimRelease;
import io.berth.dynamicresources.internal.DeviceOrder;
import io.berth.dynamicresources.internal.DeviceSearch;
import io.berth.dynamicresources.internal.PersistentMap;
import io.berth.dynamicresources.internal.PluginName;
import io.berth.dynamicresources.internal.PodDemand;
import io.berth.dynamicresources.internal.SlowSearches;
import io.berth.dynamicresources.internal.WideHold;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.PendingAllocation;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.podgroup.PodGroups;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.RoomRetries;
import io.berth.services.internal.room.TrialView.Assumption;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks at a pod's claims at the start of a cycle.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go (PreFilter, validateDeviceClass), v1.38.0-rc.0.
 */
final class ClaimPreFilter {
  private static final String DEVICE_CLASS = ": device class ";
  private static final String DOES_NOT_EXIST = " does not exist";
  private final DeviceManager manager;
  private final PodClaims podClaims;
  private final TrialClaims trial;
  private final PackingLink link;
  private final Timers timers;
  private final PodGroups groups;
  private final HeldRoom jobHolds;
  private final RoomPrecedence precedence;
  private final RoomRetries retries;
  private final HeldDeviceSum heldDevices = new HeldDeviceSum();
  private final Options options;
  private final SlowSearches slowSearches;

  /**
   * What the plugin's arguments and gates say.
   *
   * @param searchLimit how long the searches of one attempt may take; zero for no limit
   * @param prioritizedList whether requests may have alternatives
   * @param conditions whether devices are ready; {@code null} while binding conditions are off
   */
  record Options(Duration searchLimit, boolean prioritizedList, @Nullable BindingConditions conditions) {}

  /** What came of it: a state, or why the pod is rejected. */
  record Outcome(ClaimsState state, @Nullable Status rejection) {
    static Outcome rejected(Status status) {
      return new Outcome(ClaimsState.EMPTY, status.withPlugin(PluginName.DYNAMIC_RESOURCES));
    }
  }

  ClaimPreFilter(DeviceManager manager, PodClaims podClaims, TrialClaims trial, Handle handle, HeldRoom jobHolds, RoomPrecedence precedence,
      RoomRetries retries, Options options) {
    this.manager = manager;
    this.podClaims = podClaims;
    this.trial = trial;
    this.link = manager.linkOf(handle.profileName());
    this.timers = handle.timers();
    this.groups = handle.podGroups();
    this.jobHolds = jobHolds;
    this.precedence = precedence;
    this.retries = retries;
    this.options = options;
    this.slowSearches = new SlowSearches(timers, options.searchLimit(), manager::deviceClass);
  }

  Outcome look(PodInfo pod) {
    return look(pod, List.of());
  }

  /** Looks at a pod that allocates these claims of other members anew, together with its own. */
  Outcome look(PodInfo pod, List<ClaimInfo> joined) {
    PodClaims.Lookup lookup = podClaims.of(pod.pod());
    if (lookup instanceof PodClaims.Lookup.Missing missing) {
      return Outcome.rejected(Status.unresolvable(missing.reason()));
    }
    List<ClaimInfo> claims = withAllocationsOfSiblings(pod, trial.current(((PodClaims.Lookup.Found) lookup).claims()));
    ClaimInfo special = trial.specialClaim(pod);
    if (claims.isEmpty() && special == null) {
      return new Outcome(ClaimsState.EMPTY, null);
    }
    boolean isEmptyCluster = jobHolds.view().assumes(Assumption.EMPTY_CLUSTER);
    List<WideHold> wide = isEmptyCluster ? List.of()
        : manager.preemption().wideHoldsAgainst(pod).stream().filter(hold -> !trial.hasPlaced(hold.holder())).toList();
    // The end of a hold wakes the lower priorities by itself.
    wide.stream().map(WideHold::holder).filter(holder -> holder.priority() < pod.priority())
        .forEach(holder -> retries.retryAfter(holder, pod));
    for (ClaimInfo claim : claims) {
      if (manager.preemption().awaitsNominatedPod(pod, claim)) {
        return Outcome.rejected(claim.isAllocated() ? ClaimFilter.PREEMPTED
            : Status.unresolvable("resource claim " + claim.key() + " is about to be allocated for a nominated pod"));
      }
    }
    BitSet blocked = new BitSet();
    List<ClaimToAllocate> wanting = new ArrayList<>(joined.size() + claims.size());
    AllocatedState allocated = trial.allocated();
    PersistentMap<String, ClaimAllocation> booked = trial.booked();
    for (ClaimInfo claim : joined) {
      wanting.add(trial.asSearched(claim));
      allocated = allocated.without(requireNonNull(claim.allocation()).taken());
      booked = booked.without(claim.uid());
    }
    for (int i = 0; i < claims.size(); i++) {
      ClaimInfo claim = claims.get(i);
      Status rejection = claim.isAllocated() ? unusable(claim) : unallocatable(claim);
      if (rejection != null) {
        return Outcome.rejected(rejection);
      }
      if (!claim.isAllocated()) {
        wanting.add(claim.toAllocate(manager.allocator()));
      } else if (isBlocked(claim)) {
        blocked.set(i);
      } else if (isEmptyCluster && booked.get(claim.uid()) == null) { // its devices are not free for the pod's other claims
        allocated = allocated.with(requireNonNull(claim.allocation()).taken());
      }
    }
    boolean specialWants = special != null && !special.isAllocated();
    if (special != null && special.isAllocated() && isBlocked(special)) {
      blocked.set(claims.size());
    }
    DeviceSearch search = wanting.isEmpty() && !specialWants ? null : searchFor(pod);
    KeptDevices kept = search == null ? KeptDevices.NONE
        : KeptDevices.from(pod, jobHolds, precedence, retries, heldForOtherClaims(wide, claims));
    var demand = new PodDemand(claims, special, node -> trial.specialClaimOn(special, !claims.isEmpty(), pod, node), wanting, search,
        kept.addTo(allocated, heldDevices), booked);
    return new Outcome(new ClaimsState(demand, blocked, kept, joined), null);
  }

  private static List<TakenDevices> heldForOtherClaims(List<WideHold> holds, List<ClaimInfo> own) {
    Map<String, TakenDevices> byClaim = new LinkedHashMap<>();
    holds.forEach(hold -> byClaim.putAll(hold.devices()));
    own.forEach(claim -> byClaim.remove(claim.uid()));
    return List.copyOf(byClaim.values());
  }

  private DeviceSearch searchFor(PodInfo pod) {
    PodGroupState group = groups.of(pod);
    String job = group == null ? pod.uid() : pod.namespace() + "/" + group.root().name();
    DeviceOrder order = link.orderFor(pod);
    return new DeviceSearch(manager.allocator(), manager.pools(), slowSearches, job,
        jobHolds.view().assumes(Assumption.BUSY_DEVICES_FIRST) ? DeviceOrder.busyFirst(manager.allocated(), order) : order);
  }

  /**
   * Returns the demand that a nomination must provide for: that of the pod once these claims are deallocated, and once a claim that an
   * earlier attempt made for its extended resources is deleted.
   */
  PodDemand afterGivingUp(PodInfo pod, PodDemand now, List<ClaimInfo> deallocated) {
    ClaimInfo earlier = now.extendedResourceClaim();
    boolean isLeftOver = earlier != null && !ClaimRelease.isUnwritten(earlier);
    if (deallocated.isEmpty() && !isLeftOver) {
      return now;
    }
    Set<String> givenUp = Stream.concat(deallocated.stream(), Stream.ofNullable(isLeftOver ? earlier : null)).map(ClaimInfo::uid)
        .collect(Collectors.toCollection(LinkedHashSet::new));
    AllocatedState allocated = now.allocated();
    PersistentMap<String, ClaimAllocation> booked = now.booked();
    for (String uid : givenUp) {
      ClaimAllocation allocation = booked.get(uid);
      if (allocation != null) {
        allocated = allocated.without(allocation.taken());
        booked = booked.without(uid);
      }
    }
    List<ClaimInfo> claims =
        now.claims().stream().map(claim -> givenUp.contains(claim.uid()) ? TrialClaims.withAllocation(claim, null) : claim).toList();
    List<ClaimToAllocate> wanting =
        claims.stream().filter(claim -> !claim.isAllocated()).map(claim -> claim.toAllocate(manager.allocator())).toList();
    ClaimInfo special = isLeftOver ? trial.newSpecialClaim(pod) : earlier;
    return new PodDemand(
        claims, special, node -> trial.specialClaimOn(special, !claims.isEmpty(), pod, node), wanting, searchFor(pod), allocated, booked);
  }

  /** Returns the outcome for the replacement of a placed pod. A claim that other pods use too keeps its devices. */
  Outcome withOwnClaimsReleased(PodInfo pod, ClaimsState now) {
    List<ClaimInfo> own = new ArrayList<>();
    BitSet blocked = new BitSet();
    for (int i = 0; i < now.userClaims(); i++) {
      ClaimInfo claim = now.claim(i);
      if (claim.reservedFor().size() == 1 && claim.isReservedFor(pod.uid())) {
        own.add(claim);
      } else {
        blocked.set(i, now.isBlocked(i));
      }
    }
    return new Outcome(new ClaimsState(afterGivingUp(pod, now.demand(), own), blocked, now.kept(), List.of()), null);
  }

  /** The members of a pod group are reserved together, so they share an allocation that is not written yet. */
  private List<ClaimInfo> withAllocationsOfSiblings(PodInfo pod, List<ClaimInfo> claims) {
    PodGroupState group = claims.isEmpty() ? null : groups.of(pod);
    return group == null ? claims : claims.stream().map(claim -> {
      PendingAllocation inFlight = claim.isAllocated() ? null : manager.claims().pending(claim.uid());
      return inFlight != null && group.placed().stream().map(PodInfo::uid).anyMatch(inFlight.podUids()::contains)
          ? TrialClaims.withAllocation(claim, inFlight.allocation().result())
          : claim;
    }).toList();
  }

  /** Whether an allocated claim helps on no node: its devices failed, or it takes too long until they are ready. */
  private boolean isBlocked(ClaimInfo claim) {
    BindingConditions conditions = options.conditions();
    if (conditions == null) {
      return false;
    }
    BindingConditions.Readiness readiness = conditions.readiness(claim);
    Instant now = timers.now();
    return readiness instanceof BindingConditions.Readiness.Failed
        || readiness instanceof BindingConditions.Readiness.NotYet && conditions.isTimedOut(claim, now);
  }

  private static @Nullable Status unusable(ClaimInfo claim) {
    var allocation = claim.allocation();
    String problem = allocation == null || allocation.nodes() == null ? null : allocation.nodes().parseError();
    return problem == null ? null : Status.error(problem);
  }

  private @Nullable Status unallocatable(ClaimInfo claim) {
    if (manager.claims().pending(claim.uid()) != null) {
      return Status.unresolvable("resource claim " + claim.key() + " is in the process of being allocated");
    }
    var spec = claim.claim().getSpec();
    if (spec == null || spec.getDevices() == null || spec.getDevices().getRequests() == null) {
      return null;
    }
    for (DeviceRequest request : spec.getDevices().getRequests()) {
      Status problem = problem(claim, request);
      if (problem != null) {
        return problem;
      }
    }
    return null;
  }

  private @Nullable Status problem(ClaimInfo claim, DeviceRequest request) {
    if (request.getExactly() != null) {
      return classProblem(request.getExactly().getDeviceClassName(), request.getName());
    }
    String where = "resource claim " + claim.key() + ", request " + request.getName() + ": ";
    if (request.getFirstAvailable() == null || request.getFirstAvailable().isEmpty()) {
      return Status.unresolvable(where + "unknown request type");
    }
    if (!options.prioritizedList()) {
      return Status.unresolvable(where + "has subrequests, but the DRAPrioritizedList feature is disabled");
    }
    for (DeviceSubRequest alternative : request.getFirstAvailable()) {
      Status problem =
          classProblem(alternative.getDeviceClassName(), request.getName() + "/" + alternative.getName());
      if (problem != null) {
        return problem;
      }
    }
    return null;
  }

  private @Nullable Status classProblem(@Nullable String className, String request) {
    if (className == null || className.isEmpty()) {
      return Status.error("request " + request + ": unsupported request type");
    }
    return manager.deviceClass(className) == null
        ? Status.unresolvable("request " + request + DEVICE_CLASS + className + DOES_NOT_EXIST)
        : null;
  }

  /** Returns the device class that a status of {@link #classProblem} names. */
  static Optional<String> missingClassIn(Status status) {
    String message = status.message();
    int start = message.indexOf(DEVICE_CLASS);
    return start < 0 || !message.endsWith(DOES_NOT_EXIST) ? Optional.empty()
        : Optional.of(message.substring(start + DEVICE_CLASS.length(), message.length() - DOES_NOT_EXIST.length()));
  }
}
