package io.berth.scheduler.internal.runtime;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.CycleState;
import io.berth.framework.Snapshot;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.disruption.internal.JobHolds;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Filter's view of the room that is held for other pods: by nominations, and beyond them by reclaims and plans. */
public final class RoomFilter {
  private static final StateKey.Immutable<Map<String, Map<String, HeldRoom.Hold>>> DOMAINS = StateKey.ofImmutable("ReservedDomains");

  private final HeldRoom held;
  private final Supplier<Snapshot> snapshot;
  private final @Nullable Set<String> changedInTrial;
  private final boolean retries;

  /** Creates the view of scheduling cycles. */
  public RoomFilter(HeldRoom held, Supplier<Snapshot> snapshot) {
    this(held, snapshot, null, true);
  }

  private RoomFilter(HeldRoom held, Supplier<Snapshot> snapshot, @Nullable Set<String> changedInTrial, boolean retries) {
    this.held = held;
    this.snapshot = snapshot;
    this.changedInTrial = changedInTrial;
    this.retries = retries;
  }

  /** Returns a view whose rejections leave no trace. */
  public RoomFilter quiet() {
    return new RoomFilter(held, snapshot, null, false);
  }

  /** Returns the view of a trial, which ignores the room of the pods with these UIDs. The set is read live. */
  public RoomFilter inTrial(Set<String> changedUids) {
    return new RoomFilter(held, snapshot, changedUids, false);
  }

  /** Returns the view of a group cycle: that of any cycle, without the room of the pods with these UIDs. The set is read live. */
  public RoomFilter ignoring(Set<String> uids) {
    return new RoomFilter(held, snapshot, uids, true);
  }

  /** Returns whether this is the trial of a search for victims, which leaves more room alone than a cycle. */
  private boolean isSearching() {
    return changedInTrial != null && !retries;
  }

  /** Returns whether Filter's answers may depend on more than nominations, so that they must not be cached. */
  boolean isActive() {
    return changedInTrial != null || !held.isEmpty();
  }

  /** Returns whether any reclaim or plan holds room. */
  boolean isAnyHeld() {
    return !held.isEmpty();
  }

  /** Returns the holds on the node, except those of the pods that the pod's priority makes it count anyway. */
  List<HeldRoom.Hold> beyond(List<PodInfo> counted, PodInfo pod, NodeInfo node) {
    List<HeldRoom.Hold> holds = isActive() ? held.on(node.name(), pod, isSearching()) : List.of();
    return holds.isEmpty() ? holds : holds.stream()
        .filter(hold -> !isIgnored(hold.winner().uid()) && counted.stream().noneMatch(other -> other.uid().equals(hold.winner().uid())))
        .toList();
  }

  JobHolds jobs() {
    return held.jobs();
  }

  Snapshot snapshot() {
    return snapshot.get();
  }

  boolean isIgnored(String uid) {
    return changedInTrial != null && changedInTrial.contains(uid);
  }

  /** Returns the hold of a topology domain that the node is in, or {@code null}. */
  HeldRoom.@Nullable Hold domainHold(CycleState state, PodInfo pod, NodeInfo node) {
    if (held.isEmpty()) {
      return null;
    }
    Map<String, Map<String, HeldRoom.Hold>> domains = state.find(DOMAINS);
    if (domains == null) {
      domains = held.domains(pod, snapshot.get(), isSearching(), this::isIgnored);
      state.write(DOMAINS, domains);
    }
    for (Map.Entry<String, Map<String, HeldRoom.Hold>> byKey : domains.entrySet()) {
      HeldRoom.Hold hold = byKey.getValue().get(node.labels().get(byKey.getKey()));
      if (hold != null) {
        return hold;
      }
    }
    return null;
  }

  Status domainRejection(HeldRoom.Hold hold, PodInfo pod) {
    retryLater(List.of(hold), pod);
    return Status.unresolvable("node(s) had their topology domain reserved for " + purpose(hold)).withPlugin(hold.request().plugin());
  }

  /** The status names the plugin whose events may make room beside the holds. */
  Status roomRejection(List<HeldRoom.Hold> holds, PodInfo pod, Status beside) {
    retryLater(holds, pod);
    RoomRequest request = holds.get(0).request();
    Status status = Status.unschedulable("node(s) had their room reserved for " + purpose(holds.get(0)));
    return status.withPlugin(requireNonNullElse(beside.plugin(), request.plugin()));
  }

  private void retryLater(List<HeldRoom.Hold> holds, PodInfo pod) {
    if (retries) {
      holds.forEach(hold -> hold.retryLater(pod));
    }
  }

  private static String purpose(HeldRoom.Hold hold) {
    return hold.request().cause().isPlan() ? "a placement plan" : "a " + hold.request().cause();
  }
}
