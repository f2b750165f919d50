package io.berth.dynamicresources.internal.nomination;

import io.berth.dynamicresources.allocator.TakenDevices;
import io.berth.dynamicresources.internal.DeviceState;
import io.berth.dynamicresources.internal.WideHold;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.framework.Handle;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.RoomControl;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The holds of network-attached and multi-host devices. Filter adds a nominated pod only to its own node, so these count as allocated from
 * PreFilter on. Otherwise a victim's replacement would take the device from another node, and be evicted again.
 */
final class WideHolds {
  private final Handle handle;
  private final RoomControl room;
  private final DeviceState devices;
  private final Map<String, WideHold> byHolder = new LinkedHashMap<>();
  /** The members of a gang are nominated in a row, and share this result. */
  private @Nullable Reservation lastRequest;
  private List<PodInfo> lastVictims = List.of();

  WideHolds(Handle handle, RoomControl room, DeviceState devices, NominatedDevices holds) {
    this.handle = handle;
    this.room = room;
    this.devices = devices;
    holds.addListener((before, after, reason) -> Optional.ofNullable(before).ifPresent(hold -> byHolder.remove(hold.pod().uid())));
  }

  /** Notes a hold that was just added, with the UIDs of the claims that it counts as released. */
  void add(ClaimNomination hold, Set<String> released) {
    Map<String, TakenDevices> wide = new LinkedHashMap<>();
    for (int i = 0; i < hold.taken().size(); i++) {
      if (WideHold.isWide(hold.taken().get(i), devices.pools())) {
        wide.put(hold.claims().get(i).uid(), hold.taken().get(i));
      }
    }
    if (!wide.isEmpty()) {
      Set<String> awaited = released.stream().filter(claim -> isWide(claim) && !wide.containsKey(claim)).collect(Collectors.toSet());
      byHolder.put(hold.pod().uid(), new WideHold(hold.pod(), wide, awaited));
    }
  }

  private boolean isWide(String claimUid) {
    ClaimAllocation booked = devices.claims().booked(claimUid);
    return booked != null && WideHold.isWide(booked.taken(), devices.pools());
  }

  /** Returns the holds that the pod must leave alone. The winners of one request share their devices out in their cycle. */
  List<WideHold> against(PodInfo pod) {
    return byHolder.isEmpty() ? List.of() : byHolder.values().stream()
        .filter(hold -> handle.room().isHeldAgainst(hold.holder(), pod) && !areSiblings(hold.holder(), pod)).toList();
  }

  /** Returns the devices that are held for the other winners of the pod's request. */
  List<TakenDevices> ofSiblings(PodInfo pod) {
    return byHolder.values().stream().filter(hold -> areSiblings(hold.holder(), pod)).flatMap(hold -> hold.devices().values().stream())
        .toList();
  }

  boolean areSiblings(PodInfo one, PodInfo other) {
    Reservation request = handle.room().reservationOf(one);
    return request != null && !one.uid().equals(other.uid()) && request.equals(handle.room().reservationOf(other));
  }

  /** Returns the pods on any node that give up such devices for the pod's request. A preemptor in its cycle has no request yet. */
  List<PodInfo> victimsOf(PodInfo pod) {
    Reservation request = room.reservationOf(pod);
    if (request == null || !room.isManaged(pod)) {
      return List.of();
    }
    if (!request.equals(lastRequest)) {
      lastRequest = request;
      lastVictims = room.leavingFor(request).stream()
          .filter(victim -> devices.release().heldBy(victim).stream().map(ClaimInfo::uid).anyMatch(this::isWide)).toList();
    }
    return lastVictims;
  }
}
