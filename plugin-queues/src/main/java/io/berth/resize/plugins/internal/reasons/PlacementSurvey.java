package io.berth.resize.plugins.internal.reasons;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.Snapshot;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.internal.HeldRoom;
import io.berth.framework.disruption.internal.RoomHold;
import io.berth.framework.internal.NodeConfinement;
import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.internal.refusals.RefusalKind;
import io.berth.framework.internal.refusals.Refusals;
import io.berth.framework.internal.refusals.Remedy;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.internal.accounting.NodeNeeds;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.Hold;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why a cycle has found no node. Upstream's "Insufficient nvidia.com/gpu" is the same for a pod that is too large, for a full
 * cluster, and for GPUs that are scattered or held. The survey tells these apart by counting {@link FreeRoom}, and runs no trial.
 *
 * <ol>
 *   <li>Would the job fit if the nodes were empty?
 *   <li>Have only plugins rejected it that do not count room?
 *   <li>If too little is free: is that so in all, or only on single nodes, or only for another resource?
 *   <li>If enough is free: is it held for another job?
 * </ol>
 *
 * <p>Of a gang with unequal members, the largest ones are counted.
 */
public final class PlacementSurvey implements Refusals.Survey {
  private static final int LARGE_CLUSTER = 100;
  private static final String PLANS = "OPSche";
  private static final Set<String> COUNTING_ROOM = Set.of("NodeResourcesFit", "DynamicResources");
  /** The other plugins whose rejections the survey explains, or which reject only victims. */
  private static final Set<String> EXPLAINED = Set.of("NodeAffinity", "NodeUnschedulable", "TaintToleration", "DefaultPreemption",
      QueueCapacity.NAME, FairShare.NAME, Backfill.NAME, PLANS, PodGroupSource.GANG_SCHEDULING);

  private final Handle handle;
  private final Map<FreeRoom.Job, Finding> findings = new HashMap<>();
  /** By the identity of a gang's core, since its members fail in a row. */
  private final IdentityHashMap<List<PodInfo>, FreeRoom.Job> gangs = new IdentityHashMap<>();
  private final IdentityHashMap<List<PodInfo>, Optional<Refusal>> heldAgainstGangs = new IdentityHashMap<>();
  private long snapshotVersion = -1;
  private Instant surveyedAt = Instant.MIN;
  private NodeAmounts amounts = new NodeAmounts(null);
  private @Nullable SchedulerQueues queues;
  private Function<PodInfo, @Nullable Hold> holdInQueue = pod -> null;

  /** The part of a survey that equal jobs share: why they can never run, or else why too little is free. */
  private record Finding(FreeRoom room, @Nullable Refusal never, @Nullable Refusal shortage) {
    boolean isFull() {
      return shortage != null && shortage.kind() == RefusalKind.CLUSTER_FULL;
    }
  }

  private PlacementSurvey(Handle handle) {
    this.handle = handle;
    Refusals.of(handle).setSurvey(this);
    HeldRoom.of(handle).onChange(this::holdChanged);
  }

  /** Has the waits of the profile's pods explained, and returns the survey of its scheduler. */
  public static PlacementSurvey enableFor(Handle profile) {
    Refusals.of(profile).enableFor(profile.profileName());
    return profile.shared(PlacementSurvey.class, () -> new PlacementSurvey(profile));
  }

  public void use(SchedulerQueues all, Function<PodInfo, @Nullable Hold> holds) {
    queues = all;
    amounts = new NodeAmounts(all);
    holdInQueue = holds;
  }

  private void holdChanged(RoomHold hold, boolean inForce) {
    heldAgainstGangs.clear();
    if (hold.kind() != RoomHold.Kind.REQUEST) {
      return;
    }
    PodInfo winner = hold.arriving().get(0).pod();
    Reservation reservation = inForce ? handle.room().reservationOf(winner) : null;
    if (reservation == null) {
      Refusals.of(handle).withdraw(winner, Remedy.EVICTION);
    } else {
      Refusals.of(handle).record(winner, Remedy.EVICTION, HeldRoomRefusals.comingFree(reservation.request()));
    }
  }

  @Override
  public String queueOf(PodInfo pod) {
    return queues == null || queues.counted(pod) == null ? "" : queues.job(pod).membership().queue();
  }

  @Override
  public @Nullable Refusal ofAdmission(PodWait wait) {
    String text = wait.holds().get(QueueCapacity.NAME);
    Hold hold = text == null ? null : holdInQueue.apply(wait.pod());
    return text == null || hold == null
        ? null
        : Refusal.of(hold.isOverBound() ? RefusalKind.QUEUE_LIMIT : RefusalKind.INVALID_QUEUE, hold.queue(), text);
  }

  @Override
  public Refusal ofPlacement(PodInfo pod, Set<String> rejectedBy, Snapshot snapshot) {
    if (pod.resizeDeferred()) {
      return PlacementRefusals.ofResize(pod, snapshot.node(pod.nodeName()));
    }
    Finding finding = find(pod, snapshot);
    if (finding.never != null) {
      return finding.never;
    }
    List<String> others = rejectedBy.stream().filter(name -> !COUNTING_ROOM.contains(name) && !EXPLAINED.contains(name)).sorted().toList();
    boolean lacksRoom = !Collections.disjoint(rejectedBy, COUNTING_ROOM);
    if (!others.isEmpty() && !lacksRoom) {
      return PlacementRefusals.filtered(others);
    }
    Refusal ofRoom = finding.shortage != null ? finding.shortage : heldAgainstJob(pod, finding.room);
    if (ofRoom != null) {
      return ofRoom;
    }
    if (rejectedBy.contains(PLANS)) {
      return HeldRoomRefusals.FOR_PLAN;
    }
    if (!others.isEmpty()) {
      return PlacementRefusals.filtered(others);
    }
    return lacksRoom ? PlacementRefusals.lacksSomethingElse(finding.room.job()) : Refusal.NOT_NEEDED;
  }

  /**
   * Findings last until the next snapshot, and for a second at most, since devices may change without one. That a large cluster is full is
   * kept for the whole second. Otherwise each pod that ends there would cost a pass over all nodes for each shape of job.
   */
  private void dropOutdated(Snapshot snapshot) {
    Instant now = handle.timers().now();
    boolean expired = !now.isBefore(surveyedAt.plusSeconds(1));
    if (expired || snapshot.version() != snapshotVersion) {
      findings.values().removeIf(finding -> expired || !finding.isFull() || snapshot.nodes().size() < LARGE_CLUSTER);
      gangs.clear();
      heldAgainstGangs.clear();
      snapshotVersion = snapshot.version();
      surveyedAt = expired ? now : surveyedAt;
    }
  }

  private Finding find(PodInfo pod, Snapshot snapshot) {
    dropOutdated(snapshot);
    PodGroupState gang = handle.podGroups().canBePlacedAlone(pod) ? null : handle.podGroups().of(pod);
    FreeRoom.Job job = gang == null || gang.missingCore().isEmpty()
        ? jobOf(List.of(pod), List.of())
        : gangs.computeIfAbsent(gang.missingCore(), core -> jobOf(core, gang.root().requiredKeys()));
    return findings.computeIfAbsent(job, unused -> {
      var room = new FreeRoom(job, snapshot, amounts);
      Refusal never = PlacementRefusals.never(room, snapshot.nodes());
      return new Finding(room, never, never == null ? PlacementRefusals.shortage(room) : null);
    });
  }

  private FreeRoom.Job jobOf(List<PodInfo> pods, List<String> topology) {
    PodInfo largest = Collections.max(pods, Comparator.comparing(amounts::of,
        Comparator.comparing((QueueAmounts each) -> each.get(QueueResource.GPU)).thenComparing(each -> each.get(QueueResource.CPU))));
    QueueAmounts each = amounts.of(largest);
    NodeNeeds needs = NodeNeeds.of(largest);
    List<PodInfo> equal = pods.stream().filter(pod -> amounts.of(pod).equals(each) && NodeNeeds.of(pod).affinity().equals(needs.affinity()))
        .toList();
    BigDecimal gpus = each.get(QueueResource.GPU);
    boolean shareClaim = queues != null && equal.size() > 1 && gpus.signum() > 0
        && queues.demandOf(equal).get(QueueResource.GPU).compareTo(gpus) == 0;
    return new FreeRoom.Job(needs, NodeConfinement.of(handle).ruleFor(largest), each, shareClaim ? 1 : equal.size(), topology);
  }

  private @Nullable Refusal heldAgainstJob(PodInfo pod, FreeRoom room) {
    PodGroupState gang = handle.podGroups().of(pod);
    return gang == null || gang.missingCore().isEmpty()
        ? heldAgainst(pod, room)
        : heldAgainstGangs.computeIfAbsent(gang.missingCore(), core -> Optional.ofNullable(heldAgainst(pod, room))).orElse(null);
  }

  /** Returns the refusal of the first hold, if the nodes without a hold have too little room. */
  private @Nullable Refusal heldAgainst(PodInfo pod, FreeRoom room) {
    Map<String, Refusal> byNode = new TreeMap<>();
    room.nodes().stream().filter(node -> room.slots(node.free()) > 0).map(node -> node.info().name())
        .forEach(node -> holdOn(node, pod).ifPresent(refusal -> byNode.put(node, refusal)));
    int open = room.inBestDomain(node -> byNode.containsKey(node.info().name()) ? 0 : room.slots(node.free()));
    return open < room.job().pods() ? byNode.values().iterator().next() : null;
  }

  private Optional<Refusal> holdOn(String node, PodInfo pod) {
    HeldRoom held = HeldRoom.of(handle);
    Stream<PodInfo> nominated = handle.nominator().nominatedPodsForNode(node).stream()
        .filter(other -> other.priority() >= pod.priority() && !other.uid().equals(pod.uid()));
    return Stream.concat(held.requestsOn(node, pod, false).stream(), held.jobsOn(node, pod).stream()).findFirst()
        .map(hold -> hold.plugin().equals(PLANS) ? HeldRoomRefusals.FOR_PLAN : HeldRoomRefusals.of(hold, pod))
        .or(() -> nominated.findFirst().map(winner -> HeldRoomRefusals.forWinner(winner, pod)));
  }
}
