package io.berth.services.internal.counted;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.Snapshot;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A counted resource of each node. Filter adds up the pods of the node that it is given. The scheduler shows it victims as gone, and
 * nominated pods and held room as present, so this class needs no records of them. It only notes the pods that a dry run has
 * removed, since their objects would be released too.
 */
final class NodeCount extends Count implements PreFilterExtensions {
  private final ToLongFunction<NodeInfo> capacity;
  private final NodeChanges nodeChanges;
  private final StateKey.Immutable<DryRun> dryRunKey;
  private final Status full;
  private final Status tooSmall;

  /** The need of a pod, and the UIDs of the pods with objects that are supposed to be gone. */
  private record DryRun(long need, Set<String> removed) {}

  NodeCount(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs, ToLongFunction<NodeInfo> capacity) {
    super(handle, name, needs);
    this.capacity = capacity;
    this.nodeChanges = handle.nodeChanges();
    this.dryRunKey = StateKey.ofImmutable(name);
    this.full = Status.unschedulable(insufficient(ONLY_POOL));
    this.tooSmall = Status.unresolvable(insufficient(ONLY_POOL));
    objects.addListener(holder -> {
      if (!handle.planning().isInTrial()) {
        nodeChanges.changed(holder.nodeName());
      }
    });
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    long need = amount(needs.requested(pod));
    state.write(dryRunKey, new DryRun(need, Set.of()));
    return need == 0 ? PreFilterDecision.skip() : PreFilterDecision.allNodes();
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    DryRun dryRun = state.read(dryRunKey);
    Long total = capacityOf(node);
    if (total == null) {
      return unreadable("node " + node.name());
    }
    if (dryRun.need > total) {
      return tooSmall;
    }
    long used = 0;
    for (PodInfo other : node.pods()) {
      used += amount(needs.counted(other));
    }
    return used + dryRun.need + heldBeyondNeeds(dryRun, pod, node) > total ? full : Status.SUCCESS;
  }

  /** A pod and its objects stand for the same units, so only what they hold beyond its need is added. */
  private long heldBeyondNeeds(DryRun dryRun, PodInfo pod, NodeInfo node) {
    List<Holder> holders = objects.onNode(node.name());
    if (holders.isEmpty() || isAboutEmptyCluster()) {
      return 0;
    }
    Map<String, Long> byPod = new HashMap<>();
    holders.forEach(holder -> holder.amounts().values().forEach(amount -> byPod.merge(holder.podUid(), amount, Long::sum)));
    byPod.keySet().removeAll(dryRun.removed);
    return byPod.entrySet().stream().mapToLong(held -> {
      PodInfo owner = held.getKey().equals(pod.uid()) ? pod : node.pod(held.getKey());
      return Math.max(0, held.getValue() - (owner == null ? 0 : amount(needs.counted(owner))));
    }).sum();
  }

  @Override
  public @Nullable PreFilterExtensions preFilterExtensions() {
    return outlastsPods() ? this : null;
  }

  @Override
  public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
    return objects.ofPod(removed.uid()).isEmpty() ? Status.SUCCESS : suppose(state, uids -> uids.add(removed.uid()));
  }

  @Override
  public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
    return suppose(state, uids -> uids.remove(added.uid()));
  }

  private Status suppose(CycleState state, Consumer<Set<String>> change) {
    DryRun before = state.read(dryRunKey);
    Set<String> removed = new HashSet<>(before.removed);
    change.accept(removed);
    state.write(dryRunKey, new DryRun(before.need, removed));
    return Status.SUCCESS;
  }

  @Override
  public boolean sharesAmountsAmongNodes() {
    return false;
  }

  private static long amount(Map<String, Long> needs) {
    return needs.getOrDefault(ONLY_POOL, 0L);
  }

  /**
   * The Filter is not declared pure, so only rejections are cached. A change of capacity that is not reported then overfills no node.
   * Nothing is cached while some objects do not count against the pod, since the node does not show that.
   */
  @Override
  public @Nullable Object filterSignature(CycleState state, PodInfo pod) {
    boolean ignoresObjects =
        outlastsPods() && (objects.hasReleasedInTrial() || isAboutEmptyCluster() || !objects.ofPod(pod.uid()).isEmpty());
    return ignoresObjects ? null : state.read(dryRunKey);
  }

  @Override
  void discardCachedResults() {
    nodeChanges.allChanged();
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    List<ClusterEventWithHint<?>> events = new ArrayList<>(super.eventsToRegister());
    events.add(ClusterEventWithHint.on(EventResource.NODE, ActionType.ADD, ActionType.UPDATE).hint(this::ifCapacityGrew));
    return List.copyOf(events);
  }

  private QueueingHint ifCapacityGrew(PodInfo pod, @Nullable NodeInfo before, @Nullable NodeInfo after) {
    boolean grew = before == null || after == null || capacityOrZero(after) > capacityOrZero(before);
    return grew ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
  }

  private long capacityOrZero(NodeInfo node) {
    return Objects.requireNonNullElse(capacityOf(node), 0L);
  }

  private @Nullable Long capacityOf(NodeInfo node) {
    return readCapacity(() -> capacity.applyAsLong(node));
  }
}
