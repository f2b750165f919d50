package io.berth.scheduler.internal.runtime;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.CycleState;
import io.berth.framework.Snapshot;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.HeldDomains;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.RoomHold;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Filter's view of the room that is held for other pods: by nominations, and beyond them in the {@link HeldRoom}. */
public final class RoomFilter {
  private static final StateKey.Immutable<HeldDomains> DOMAINS = StateKey.ofImmutable("ReservedDomains");

  private final HeldRoom held;
  private final RoomPrecedence precedence;
  private final Supplier<Snapshot> snapshot;
  private final @Nullable Set<String> changedInTrial;
  private final boolean retries;

  /** Creates the view of scheduling cycles. */
  public RoomFilter(HeldRoom held, RoomPrecedence precedence, Supplier<Snapshot> snapshot) {
    this(held, precedence, snapshot, null, true);
  }

  private RoomFilter(HeldRoom held, RoomPrecedence precedence, Supplier<Snapshot> snapshot, @Nullable Set<String> changedInTrial,
      boolean retries) {
    this.held = held;
    this.precedence = precedence;
    this.snapshot = snapshot;
    this.changedInTrial = changedInTrial;
    this.retries = retries;
  }

  /** Returns a view whose rejections leave no trace. */
  public RoomFilter quiet() {
    return new RoomFilter(held, precedence, snapshot, null, false);
  }

  /** Returns the view of a trial, which ignores the room of the pods with these UIDs. The set is read live. */
  public RoomFilter inTrial(Set<String> changedUids) {
    return new RoomFilter(held, precedence, snapshot, changedUids, false);
  }

  /** Returns the view of a group cycle: that of any cycle, without the room of the pods with these UIDs. The set is read live. */
  public RoomFilter ignoring(Set<String> uids) {
    return new RoomFilter(held, precedence, snapshot, uids, true);
  }

  /** Returns whether this is the trial of a search for victims, which leaves more room alone than a cycle. */
  private boolean isSearching() {
    return changedInTrial != null && !retries;
  }

  /** Returns whether Filter's answers may depend on more than nominations, so that they must not be cached. */
  boolean isActive(PodInfo pod) {
    return changedInTrial != null || held.exceedsNominations(pod);
  }

  /** Returns whether any request may hold more against the pod than its nominations do. */
  boolean isAnyHeld(PodInfo pod) {
    return held.exceedsNominations(pod) || precedence.mayCloseDomainsTo(pod);
  }

  /** Returns the holds on the node, except those of the pods that the pod's priority makes it count anyway. */
  List<RoomHold> beyond(List<PodInfo> counted, PodInfo pod, NodeInfo node) {
    List<RoomHold> holds = isActive(pod) ? precedence.requestsOn(node.name(), pod, isSearching()) : List.of();
    if (holds.isEmpty() || (counted.isEmpty() && changedInTrial == null)) {
      return holds;
    }
    List<RoomHold> further = new ArrayList<>(holds);
    further.removeIf(hold -> isIgnored(winnerOf(hold).uid()));
    counted.forEach(other -> further.removeIf(hold -> other.uid().equals(winnerOf(hold).uid())));
    return further;
  }

  /** Returns whether the pod's cycle may ignore a nomination. */
  boolean passes(PodInfo nominated, PodInfo pod, NodeInfo node) {
    return !isSearching() && precedence.passes(pod, nominated, node.name());
  }

  /** Returns the nominees of which the pod's cycle counts only the devices. */
  List<PodInfo> laterNominees(PodInfo pod, NodeInfo node) {
    return held.isEmpty() || isSearching() ? List.of() : precedence.passedBy(pod, node.name());
  }

  /** Adds the devices of the {@link #laterNominees} to the state, unless they are among the winners that count in full. */
  void countDevicesOfLaterNominees(List<PodInfo> winners, CycleState state, PodInfo pod, NodeInfo node) {
    for (PodInfo later : laterNominees(pod, node)) {
      if (!isIgnored(later.uid()) && winners.stream().noneMatch(winner -> winner.uid().equals(later.uid()))) {
        precedence.nomineeOrder().countDevicesOf(later, state, pod, node);
      }
    }
  }

  /** Returns the pods of the node that the pod's cycle need not count together with these winners. */
  List<PodInfo> goneAtLastStart(List<PodInfo> winners, PodInfo pod, NodeInfo node) {
    return isSearching() ? List.of() : precedence.nomineeOrder().goneAtLastStart(winners, pod, node);
  }

  static PodInfo winnerOf(RoomHold request) {
    return request.arriving().get(0).pod();
  }

  HeldRoom held() {
    return held;
  }

  RoomPrecedence precedence() {
    return precedence;
  }

  boolean isIgnored(String uid) {
    return changedInTrial != null && changedInTrial.contains(uid);
  }

  /** Returns the hold of a topology domain that the node is in, or {@code null}. */
  @Nullable RoomHold domainHold(CycleState state, PodInfo pod, NodeInfo node) {
    if (!precedence.mayCloseDomainsTo(pod)) {
      return null;
    }
    HeldDomains domains = state.find(DOMAINS);
    if (domains == null) {
      domains = new HeldDomains(held, pod, snapshot.get(), this::isIgnored);
      state.write(DOMAINS, domains);
    }
    return domains.holdOf(node);
  }

  Status domainRejection(RoomHold hold, PodInfo pod) {
    retryLater(List.of(hold), pod);
    boolean isVolume = hold.rank() == RoomHold.Rank.REQUEST && held.rivalsForVolumesOf(pod).test(winnerOf(hold));
    String subject = isVolume ? "the pod's ReadWriteOncePod volume " : "their topology domain ";
    return Status.unresolvable("node(s) had " + subject + hold.purpose()).withPlugin(hold.plugin());
  }

  /** The status names the plugin whose events may make room beside the holds. */
  Status roomRejection(List<? extends RoomHold> holds, PodInfo pod, Status beside) {
    retryLater(holds, pod);
    Status status = Status.unschedulable("node(s) had their room " + holds.get(0).purpose());
    return status.withPlugin(requireNonNullElse(beside.plugin(), holds.get(0).plugin()));
  }

  private void retryLater(List<? extends RoomHold> holds, PodInfo pod) {
    if (!held.view().assumes(Assumption.ONLY_A_CHECK)) {
      // A job's hold lasts long, and may be all that stands in the way of a search for victims.
      boolean all = retries || held.view().assumes(Assumption.LOWER_PREEMPTORS_YIELD);
      holds.stream().filter(hold -> all || hold instanceof JobRoom).forEach(hold -> hold.retryLater(pod));
    }
  }
}
