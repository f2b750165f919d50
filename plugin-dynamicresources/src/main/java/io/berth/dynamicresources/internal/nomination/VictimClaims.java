package io.berth.dynamicresources.internal.nomination;

import io.berth.dynamicresources.internal.ClaimRelease;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimListener;
import io.berth.framework.NodeChanges;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The claims of preempted pods, from the decision to evict until the claim is deallocated or turns out to stay in use. Such a claim is
 * <em>settling</em>. Changed on the scheduler's thread; Filter may read it from other threads while that thread waits.
 */
final class VictimClaims implements ClaimListener {

  /** Decides whether a claim still has devices, and loses them once the given pods have left the node. */
  interface Rule {
    boolean isSettling(String claimUid, String node, Set<String> leavingPods);
  }

  /** A listener for claims that are no longer settling. */
  interface RemovalListener {
    /** The preemptor is the pod that called the eviction off, if one did. */
    void removed(String claimUid, String node, @Nullable String preemptorUid);
  }

  /** A settling claim. Of the leaving pods, the unbound ones are not deleted, so the scheduler deallocates the claim for them. */
  private record Entry(String node, Set<String> leavingPods, Set<String> unboundPods, Set<String> preemptors) {}

  private final Map<String, Entry> byClaim = new HashMap<>();
  private final Map<String, Set<String>> claimsByNode = new LinkedHashMap<>();
  private final List<RemovalListener> listeners = new ArrayList<>();
  private final Rule rule;
  private final NodeChanges changes;

  VictimClaims(Rule rule, NodeChanges changes) {
    this.rule = rule;
    this.changes = changes;
  }

  void onRemoval(RemovalListener listener) {
    listeners.add(listener);
  }

  /** Records that the claim is deallocated for the preemptor once these pods have left the node. */
  void add(String node, String claimUid, Set<String> leavingPods, String preemptorUid) {
    if (entry(node, claimUid) == null) {
      remove(claimUid, null); // its devices may have been republished for another node
    }
    Entry entry = byClaim.computeIfAbsent(claimUid, uid -> new Entry(node, new HashSet<>(), new HashSet<>(), new HashSet<>()));
    entry.leavingPods.addAll(leavingPods);
    entry.unboundPods.removeAll(leavingPods);
    entry.preemptors.add(preemptorUid);
    claimsByNode.computeIfAbsent(node, name -> new LinkedHashSet<>()).add(claimUid);
    changes.changed(node);
  }

  /** Undoes {@link #add} for one preemptor. */
  void cancel(String node, String claimUid, String preemptorUid) {
    Entry entry = entry(node, claimUid);
    if (entry != null && entry.preemptors.remove(preemptorUid) && entry.preemptors.isEmpty()) {
      remove(claimUid, preemptorUid);
    }
  }

  /** Records that a consumer has left the node without being bound. */
  void addUnboundPod(String node, String claimUid, String podUid) {
    Entry entry = entry(node, claimUid);
    if (entry != null) {
      entry.leavingPods.add(podUid);
      entry.unboundPods.add(podUid);
    }
  }

  boolean hasUnboundPod(String node, String claimUid, String podUid) {
    Entry entry = entry(node, claimUid);
    return entry != null && entry.unboundPods.contains(podUid) && isSettling(node, claimUid);
  }

  /** Records that a former victim has been placed again, and uses the claim. */
  void podReturned(String claimUid, String podUid) {
    Entry entry = byClaim.get(claimUid);
    if (entry != null && entry.leavingPods.remove(podUid)) {
      entry.unboundPods.remove(podUid);
      changes.changed(entry.node);
      recheck(claimUid);
    }
  }

  boolean isSettling(String node, String claimUid) {
    Entry entry = entry(node, claimUid);
    return entry != null && rule.isSettling(claimUid, node, entry.leavingPods);
  }

  /** Returns the UIDs of the node's settling claims, oldest first. */
  List<String> settling(String node) {
    Set<String> claims = claimsByNode.get(node);
    return claims == null ? List.of() : claims.stream().filter(uid -> isSettling(node, uid)).toList();
  }

  /** Returns the UIDs of the settling claims that one victim has used. */
  List<String> settlingOf(String node, String podUid) {
    return settling(node).stream().filter(uid -> Objects.requireNonNull(byClaim.get(uid)).leavingPods.contains(podUid)).toList();
  }

  /** Returns a copy of the recorded claim UIDs by node. */
  Map<String, Set<String>> recorded() {
    Map<String, Set<String>> copy = new LinkedHashMap<>();
    claimsByNode.forEach((node, claims) -> copy.put(node, new LinkedHashSet<>(claims)));
    return copy;
  }

  @Override
  public void changed(@Nullable ClaimInfo before, @Nullable ClaimInfo after) {
    recheck(Objects.requireNonNull(after != null ? after : before).uid());
    if (after != null && !byClaim.isEmpty()) {
      followWrite(after);
    }
  }

  /** A victim that is being bound may still write its claim for extended resources. That claim settles as the one in flight does. */
  private void followWrite(ClaimInfo claim) {
    OwnerReference owner = OwnerReferences.controllerOf(claim.claim());
    Entry inFlight = owner == null ? null : byClaim.get(owner.getUid() + ClaimRelease.UNWRITTEN);
    if (inFlight != null && !byClaim.containsKey(claim.uid()) && ClaimRelease.isForExtendedResources(claim)
        && rule.isSettling(claim.uid(), inFlight.node, inFlight.leavingPods)) {
      inFlight.preemptors.forEach(preemptor -> add(inFlight.node, claim.uid(), inFlight.leavingPods, preemptor));
    }
  }

  @Override
  public void givenUp(String claimUid) {
    recheck(claimUid);
  }

  private @Nullable Entry entry(String node, String claimUid) {
    Entry entry = byClaim.get(claimUid);
    return entry != null && entry.node.equals(node) ? entry : null;
  }

  private void recheck(String claimUid) {
    Entry entry = byClaim.get(claimUid);
    if (entry != null && !isSettling(entry.node, claimUid)) {
      remove(claimUid, null);
    }
  }

  private void remove(String claimUid, @Nullable String preemptorUid) {
    Entry entry = byClaim.remove(claimUid);
    if (entry != null) {
      claimsByNode.computeIfPresent(entry.node, (node, claims) -> claims.remove(claimUid) && claims.isEmpty() ? null : claims);
      changes.changed(entry.node);
      listeners.forEach(listener -> listener.removed(claimUid, entry.node, preemptorUid));
    }
  }
}
