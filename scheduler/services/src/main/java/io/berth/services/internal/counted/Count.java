package io.berth.services.internal.counted;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.PreQueueingHint;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.internal.ResourceCounter;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import io.berth.framework.usage.CountedResource;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.TrialView;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The base of each counted resource. It knows the needs of pods, their objects, and the events after which waiting pods are retried. */
abstract sealed class Count implements CountedResource, ResourceCounter, VictimExtensions, TrialExtensions permits NodeCount, SharedCount {
  /** The name of the one pool of a resource that has no others. */
  static final String ONLY_POOL = "";

  private static final PreQueueingHint NO_PODS = new PreQueueingHint.Only(Set.of());

  final Handle handle;
  final CountedNeeds needs;
  final HoldingObjects objects;
  private final String name;
  private final HeldRoom held;
  private final ClusterEvent<String> moreMayBeFree;
  private final List<ClusterEventWithHint<?>> objectEvents = new ArrayList<>();

  Count(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs) {
    this.handle = handle;
    this.name = Objects.requireNonNull(name, "name");
    this.needs = new CountedNeeds(handle, name, needs);
    this.objects = new HoldingObjects(handle, name, this.needs);
    this.held = SchedulerServices.of(handle).held;
    this.moreMayBeFree = ClusterEvent.of(EventResource.published("CountedResource/" + name, String.class), ActionType.UPDATE);
    this.needs.onChangedNeeds(this::retryIfNominated);
  }

  /** The update of a pending pod is no event for other pods, although less may now be held for it. */
  private void retryIfNominated(String uid) {
    if (handle.nominator().nominatedNode(uid) != null) {
      retryWaitingPods();
    }
  }

  @Override
  public final CountedResource watching(WatchScope<?> scope) {
    handle.informer(scope).addHandler(ResourceEventHandler.onChange(object -> discardCachedResults()));
    objectEvents.add(scope.kind().on(ActionType.ALL));
    return this;
  }

  @Override
  public final <T extends HasMetadata> CountedResource heldBy(WatchScope<T> scope, Function<T, @Nullable Holder> holderOf) {
    objectEvents.add(objects.watch(scope, object -> {
      Holder holder = holderOf.apply(object);
      if (holder != null) {
        check(holder);
      }
      return holder;
    }));
    return this;
  }

  /** Throws if the holder does not suit this kind of resource. */
  void check(Holder holder) {}

  @Override
  public final boolean outlastsPods() {
    return objects.isWatching();
  }

  @Override
  public final List<String> unreleased(PodInfo victim) {
    return objects.namesOf(victim.uid());
  }

  @Override
  public final List<PodInfo> departedPods(Set<String> nodeNames) {
    return objects.departedFrom(nodeNames);
  }

  @Override
  public final PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
    return PreemptionEligibility.ELIGIBLE;
  }

  @Override
  public final void removedInTrial(PodInfo pod) {
    objects.releaseInTrial(pod.uid());
  }

  @Override
  public final void placedInTrial(CycleState state, PodInfo pod) {
    // The usage books show it.
  }

  @Override
  public final void trialEnded() {
    objects.trialEnded();
  }

  /** Returns whether the present trial asks if a job could ever run. Nothing is held then, by objects or for other pods. */
  final boolean isAboutEmptyCluster() {
    return held.view().assumes(TrialView.Assumption.EMPTY_CLUSTER);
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
  public final boolean isNeededBy(PodInfo pod) {
    return !needs.counted(pod).isEmpty();
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    List<ClusterEventWithHint<?>> events = new ArrayList<>(objectEvents);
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

  /** Returns the capacity of a node or domain, or {@code null} if the user's function throws. The exception is reported. */
  final @Nullable Long readCapacity(Supplier<@Nullable Long> capacity) {
    return PluginExceptions.getOrNull(name, "the function for a capacity", capacity);
  }

  /** Returns the answer for a place whose capacity cannot be read. */
  final Status unreadable(String place) {
    return Status.unresolvable("the capacity of " + name + " cannot be read for " + place);
  }

  /** Returns the reason of a pod for which a pool has too little. */
  final String insufficient(String pool) {
    return "Insufficient " + name + (pool.equals(ONLY_POOL) ? "" : " (" + pool + ")");
  }
}
