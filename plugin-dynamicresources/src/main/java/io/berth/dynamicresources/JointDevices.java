package io.berth.dynamicresources;

import io.berth.dynamicresources.allocator.Allocated;
import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.internal.allocator.ClaimDevices;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.framework.CycleState;
import io.berth.framework.StateKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The two entries of a cycle state by which the members of a gang get their devices together. In a trial, one makes a member {@linkplain
 * io.berth.services.internal.base.JointAllocator join} a node. The other carries the trial's devices into the cycle that reserves them,
 * where a search for the first member alone would take devices that the later ones need.
 */
final class JointDevices {
  private static final StateKey.Immutable<String> NODE = StateKey.ofImmutable("DynamicResources/nodeToJoin");
  private static final StateKey.Immutable<Map<String, ClaimDevices>> FOUND = StateKey.ofImmutable("DynamicResources/foundTogether");

  private JointDevices() {}

  static CycleState stateToJoin(String node) {
    var state = new CycleState();
    state.write(NODE, node);
    return state;
  }

  static @Nullable String nodeToJoin(CycleState state) {
    return state.find(NODE);
  }

  /** Records the devices that a trial has found, by the UID of their claim. */
  static void keep(CycleState state, Map<String, ClaimDevices> found) {
    state.write(FOUND, found);
  }

  /** Returns the devices that were kept for these claims, or {@code null} unless each of them has some. */
  static @Nullable Allocated keptFor(CycleState state, List<ClaimToAllocate> claims) {
    Map<String, ClaimDevices> found = state.find(FOUND);
    if (found == null || claims.isEmpty()) {
      return null;
    }
    List<ClaimDevices> kept = claims.stream().flatMap(claim -> Stream.ofNullable(found.get(ClaimInfo.of(claim.claim()).uid()))).toList();
    return kept.size() == claims.size() ? ClaimDevices.combine(kept) : null;
  }
}
