package io.berth.dynamicresources;

import io.berth.dynamicresources.internal.ClaimCopies;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimTracker;
import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.gangs.PodGroupIndex;
import io.berth.services.internal.ports.ProfileRule;
import io.berth.services.internal.ports.SchedulingRules;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the release of a claim until the scheduler has seen the end of the gang member that used it. Claims and pods have separate
 * watches, so a release can arrive first.
 *
 * <p>For example, a member crashes, and the claim controller frees its GPUs at once. If the watch of pods lags, the gang has lost nothing
 * yet, so no room is held for it. A waiting job would take those GPUs, and the replacement would find none.
 */
final class EarlyReleases implements ResourceEventHandler<ResourceClaim> {
  /** A claim can also be released by hand while its pod runs on. */
  private static final Duration LONGEST_LAG = Duration.ofSeconds(5);

  private final Handle handle;
  private final Supplier<SchedulingRules> rules;
  private final ClaimTracker claims;
  private final ClaimFeed feed;
  private final Alarm alarm;
  private final Map<String, Release> byClaimKey = new LinkedHashMap<>();

  /** A claim as it was before its release, and all events of its name since. */
  private record Release(ClaimInfo claim, PodInfo member, Instant deadline, List<Runnable> events) {}

  EarlyReleases(Handle handle, Supplier<SchedulingRules> rules, ClaimTracker claims, ClaimFeed feed) {
    this.handle = handle;
    this.rules = rules;
    this.claims = claims;
    this.feed = feed;
    alarm = new Alarm(handle, this::passOnDue);
    // The task comes after the pod's own listeners, which read the devices that it had.
    handle.informer(ResourceKind.PODS).addHandler(ResourceEventHandler.onChange(pod -> {
      if (!byClaimKey.isEmpty()) {
        alarm.ringBy(handle.timers().now());
      }
    }));
  }

  @Override
  public void onAdd(ResourceClaim claim) {
    receive(claim, false, () -> feed.onAdd(claim));
  }

  @Override
  public void onUpdate(ResourceClaim before, ResourceClaim after) {
    receive(after, ClaimCopies.allocation(before) != null && ClaimCopies.allocation(after) == null, () -> feed.onUpdate(before, after));
  }

  @Override
  public void onDelete(ResourceClaim claim, boolean finalStateUnknown) {
    receive(claim, ClaimCopies.allocation(claim) != null, () -> feed.onDelete(claim, finalStateUnknown));
  }

  private void receive(ResourceClaim claim, boolean isRelease, Runnable event) {
    if (isRelease) {
      PodGroupIndex.of(handle).resolveMarked(); // a member that has just ended is lost while it still has its devices
    }
    Release release = isRelease || !byClaimKey.isEmpty() ? releaseOf(claim, isRelease) : null;
    if (release == null) {
      event.run();
    } else {
      release.events.add(event);
    }
  }

  private @Nullable Release releaseOf(ResourceClaim changed, boolean isRelease) {
    ClaimInfo known = claims.get(ClaimFeed.namespaceOf(changed), changed.getMetadata().getName());
    if (known == null) {
      return null;
    }
    if (isRelease && !byClaimKey.containsKey(known.key())) {
      runningMemberWith(known).ifPresent(member -> {
        Instant deadline = handle.timers().now().plus(LONGEST_LAG);
        byClaimKey.put(known.key(), new Release(known, member, deadline, new ArrayList<>()));
        alarm.ringBy(deadline);
      });
    }
    return byClaimKey.get(known.key());
  }

  /** Only profiles with queues, backfill or plans hold room for a gang. The others free the devices at once, as upstream does. */
  private Optional<PodInfo> runningMemberWith(ClaimInfo claim) {
    return claim.reservedFor().stream().filter(ClaimInfo::isPod)
        .flatMap(consumer -> Stream.ofNullable(handle.pod(claim.namespace() + "/" + consumer.getName())))
        .filter(pod -> claim.isReservedFor(pod.uid()) && !pod.nodeName().isEmpty() && !pod.terminating())
        .filter(pod -> rules.get().has(ProfileRule.KEEPS_DEVICES_UNTIL_MEMBER_ENDS, pod) && handle.podGroups().of(pod) != null).findFirst();
  }

  private void passOnDue() {
    Instant now = handle.timers().now();
    for (Release release : List.copyOf(byClaimKey.values())) {
      if (LivePods.isGoing(handle, release.member) || !now.isBefore(release.deadline)) {
        passOn(release);
      } else {
        alarm.ringBy(release.deadline);
      }
    }
  }

  /** The waiting pods have had the claim's own event too early, so they get another. */
  private void passOn(Release release) {
    byClaimKey.remove(release.claim.key());
    release.events.forEach(Runnable::run);
    AllocationResult devices = ClaimCopies.allocation(release.claim.claim());
    if (devices != null) {
      ClaimFeed.freed(handle.publisher(), release.claim.claim(), devices);
    }
  }
}
