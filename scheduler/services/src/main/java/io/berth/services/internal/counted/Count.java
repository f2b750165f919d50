package io.berth.services.internal.counted;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.PreQueueingHint;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.internal.ResourceCounter;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.CountedResource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The base of each counted resource. It knows the needs of pods, and the events after which waiting pods are retried. */
abstract sealed class Count implements CountedResource, ResourceCounter permits ClusterCount, NodeCount {
  /** The name of the one pool of a resource that has no others. */
  static final String ONLY_POOL = "";

  private static final PreQueueingHint NO_PODS = new PreQueueingHint.Only(Set.of());

  final Handle handle;
  final CountedNeeds needs;
  private final String name;
  private final ClusterEvent<String> moreMayBeFree;
  private final List<ClusterEventWithHint<?>> capacityEvents = new ArrayList<>();

  Count(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs) {
    this.handle = handle;
    this.name = Objects.requireNonNull(name, "name");
    this.needs = new CountedNeeds(handle, name, needs);
    this.moreMayBeFree = ClusterEvent.of(EventResource.published("CountedResource/" + name, String.class), ActionType.UPDATE);
    this.needs.addListener(this::retryIfNomineeChanged);
  }

  /** The update of a pending pod is no event for other pods, although less may now be held for it. */
  private void retryIfNomineeChanged(@Nullable Charge<Map<String, Long>> before, @Nullable Charge<Map<String, Long>> after) {
    if (before != null && after != null && !before.key().equals(after.key())
        && handle.nominator().nominatedNode(after.pod().uid()) != null) {
      retryWaitingPods();
    }
  }

  @Override
  public final CountedResource watching(WatchScope<?> objects) {
    handle.informer(objects).addHandler(ResourceEventHandler.onChange(object -> discardCachedResults()));
    capacityEvents.add(objects.kind().on(ActionType.ALL));
    return this;
  }

  @Override
  public final void capacityChanged() {
    discardCachedResults();
    retryWaitingPods();
  }

  /** Makes the scheduler forget the results that an earlier capacity has led to. */
  abstract void discardCachedResults();

  /** The event is published in a task of its own, since the scheduling queue may be changing now. */
  final void retryWaitingPods() {
    handle.schedulingExecutor().execute(() -> handle.publisher().publish(moreMayBeFree, null, name));
  }

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final Object needOf(PodInfo pod) {
    return needs.counted(pod);
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    List<ClusterEventWithHint<?>> events = new ArrayList<>(capacityEvents);
    events.add(new ClusterEventWithHint<>(moreMayBeFree, null, null));
    events.add(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE).hint(this::ifSamePool));
    events.add(new ClusterEventWithHint<>(ClusterEvent.of(EventResource.POD, ActionType.UPDATE), this::ifNeedChanged,
        (before, after) -> needChanged(before, after) ? PreQueueingHint.ALL_PODS : NO_PODS));
    return List.copyOf(events);
  }

  private QueueingHint ifSamePool(PodInfo pod, @Nullable PodInfo before, @Nullable PodInfo after) {
    boolean unrelated = before != null && Collections.disjoint(needs.counted(pod).keySet(), needs.counted(before).keySet());
    return unrelated ? QueueingHint.QUEUE_SKIP : QueueingHint.QUEUE;
  }

  private QueueingHint ifNeedChanged(PodInfo pod, @Nullable PodInfo before, @Nullable PodInfo after) {
    return needChanged(before, after) ? ifSamePoolOrPod(pod, before) : QueueingHint.QUEUE_SKIP;
  }

  private QueueingHint ifSamePoolOrPod(PodInfo pod, @Nullable PodInfo before) {
    return before != null && before.uid().equals(pod.uid()) ? QueueingHint.QUEUE : ifSamePool(pod, before, null);
  }

  private boolean needChanged(@Nullable PodInfo before, @Nullable PodInfo after) {
    return before == null || after == null || !needs.counted(before).equals(needs.counted(after));
  }

  /** Returns the reason of a pod for which a pool has too little. */
  final String insufficient(String pool) {
    return "Insufficient " + name + (pool.equals(ONLY_POOL) ? "" : " (" + pool + ")");
  }
}
