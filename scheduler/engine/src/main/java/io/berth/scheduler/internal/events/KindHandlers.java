package io.berth.scheduler.internal.events;

import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.scheduler.internal.queue.SchedulingQueue;
import io.berth.services.internal.room.UnreleasedPods;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.function.Supplier;

/**
 * Keeps the stores of all kinds but pods and nodes, and tells the queue.
 *
 * <p>Source: pkg/scheduler/eventhandlers.go (addAllEventHandlers), v1.38.0-rc.0.
 */
public final class KindHandlers {
  private final SchedulingQueue queue;
  private final EventMeter meter;
  private final UnreleasedPods unreleased;

  /** Tells this queue. */
  public KindHandlers(SchedulingQueue queue, EventMeter meter, UnreleasedPods unreleased) {
    this.unreleased = unreleased;
    this.queue = queue;
    this.meter = meter;
  }

  <T extends HasMetadata> Feed.ObjectHandler<T> of(ObjectStore<T> store) {
    return new KindHandler<>(store);
  }

  private static boolean holdsDevices(HasMetadata object) {
    return object instanceof ResourceClaim claim && claim.getStatus() != null && claim.getStatus().getAllocation() != null;
  }

  private final class KindHandler<T extends HasMetadata> implements Feed.ObjectHandler<T> {
    private final ObjectStore<T> store;
    private final ClusterEvent<T> add;
    private final ClusterEvent<T> update;
    private final ClusterEvent<T> delete;

    KindHandler(ObjectStore<T> store) {
      this.store = store;
      this.add = ClusterEvent.of(store.kind().events(), ActionType.ADD);
      this.update = ClusterEvent.of(store.kind().events(), ActionType.UPDATE);
      this.delete = ClusterEvent.of(store.kind().events(), ActionType.DELETE);
    }

    @Override
    public void added(T object) {
      long start = meter.start();
      store.put(object);
      unreleased.otherObjectChanged();
      queue.moveAllToActiveOrBackoffQueue(add, null, object, null);
      meter.handled(add, start);
    }

    @Override
    public void updated(Supplier<T> old, T newObject) {
      long start = meter.start();
      T oldObject = old.get();
      store.put(newObject);
      unreleased.objectChanged();
      queue.moveAllToActiveOrBackoffQueue(update, oldObject, newObject, null);
      if (holdsDevices(oldObject) && !holdsDevices(newObject)) {
        queue.roomReleased();
      }
      meter.handled(update, start);
    }

    @Override
    public void deleted(T last, boolean finalStateUnknown) {
      long start = meter.start();
      store.remove(last, finalStateUnknown);
      unreleased.objectChanged();
      queue.moveAllToActiveOrBackoffQueue(delete, last, null, null);
      meter.handled(delete, start);
    }
  }
}
