package io.berth.services.internal.counted;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.PreFilterDecision;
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
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A counted resource of each node. Filter adds up the pods of the node that it is given. The scheduler shows it victims as gone, and
 * nominated pods and held room as present, so this class needs no records of them.
 */
final class NodeCount extends Count {
  private final ToLongFunction<NodeInfo> capacity;
  private final NodeChanges nodeChanges;
  private final StateKey.Immutable<Long> needKey;
  private final Status full;
  private final Status tooSmall;

  NodeCount(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs, ToLongFunction<NodeInfo> capacity) {
    super(handle, name, needs);
    this.capacity = capacity;
    this.nodeChanges = handle.nodeChanges();
    this.needKey = StateKey.ofImmutable(name);
    this.full = Status.unschedulable(insufficient(ONLY_POOL));
    this.tooSmall = Status.unresolvable(insufficient(ONLY_POOL));
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    long need = amount(needs.requested(pod));
    state.write(needKey, need);
    return need == 0 ? PreFilterDecision.skip() : PreFilterDecision.allNodes();
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    long need = state.read(needKey);
    long total = capacity.applyAsLong(node);
    if (need > total) {
      return tooSmall;
    }
    long used = 0;
    for (PodInfo other : node.pods()) {
      used += amount(needs.counted(other));
    }
    return used + need > total ? full : Status.SUCCESS;
  }

  private static long amount(Map<String, Long> needs) {
    return needs.getOrDefault(ONLY_POOL, 0L);
  }

  /** The Filter is not declared pure, so only rejections are cached. A change of capacity that is not reported then overfills no node. */
  @Override
  public Object filterSignature(CycleState state, PodInfo pod) {
    return state.read(needKey);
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
    boolean grew = before == null || after == null || capacity.applyAsLong(after) > capacity.applyAsLong(before);
    return grew ? QueueingHint.QUEUE : QueueingHint.QUEUE_SKIP;
  }
}
