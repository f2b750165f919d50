package io.berth.scheduler.internal.events;

import io.berth.framework.model.NodeInfo;
import io.berth.objects.internal.ObjectBounds;
import io.berth.scheduler.internal.cache.SchedulerCache;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Temporary changes to the objects that a scheduler knows. They take the way of a watch's events, so listers, indexes and pod groups follow
 * them, and {@link #close} sends the opposite events. It lasts for one task, and changes nothing while a trial is open.
 */
public final class Hypothesis implements AutoCloseable {
  private final Stores stores;
  private final SchedulerCache cache;
  private final KindHandlers kinds;
  private final NodeHandler nodes;
  private final PodHandler pods;
  private final List<ExtraWatch<?>> extras;
  private final Deque<Runnable> undo = new ArrayDeque<>();

  Hypothesis(Stores stores, SchedulerCache cache, KindHandlers kinds, NodeHandler nodes, PodHandler pods, List<ExtraWatch<?>> extras) {
    this.stores = stores;
    this.cache = cache;
    this.kinds = kinds;
    this.nodes = nodes;
    this.pods = pods;
    this.extras = extras;
  }

  /** Adds a pod whose name is not in use. */
  public void addPod(Pod given) {
    Pod pod = ObjectBounds.apply(given);
    undo.push(() -> pods.deleted(pod, false));
    pods.added(pod);
  }

  /** Deletes a pending pod, and with it its nomination. A trial removes the pods of nodes, because it also frees their devices. */
  public void removePendingPod(Pod pod) {
    undo.push(() -> pods.added(pod));
    pods.deleted(pod, false);
  }

  /** Deletes a node, and returns whether it existed. Its pods stay. */
  public boolean removeNode(String name) {
    Node known = node(name);
    if (known != null) {
      undo.push(() -> nodes.added(known));
      nodes.deleted(known, false);
    }
    return known != null;
  }

  /** Adds an object that is no pod, in place of the one with its name if there is one. */
  public void put(HasMetadata given) {
    HasMetadata object = ObjectBounds.apply(given);
    if (object instanceof Node node) {
      Node known = node(node.getMetadata().getName());
      undo.push(known == null ? () -> nodes.deleted(node, false) : () -> nodes.added(known));
      nodes.added(node);
    } else {
      stores.all().forEach(store -> put(store, object));
      extras.stream().filter(ExtraWatch::isAnswered).forEach(extra -> extra.suppose(object, undo::push));
    }
  }

  /** An object is replaced by a deletion and a creation, since caches ignore an update to an older version. */
  private <T extends HasMetadata> void put(ObjectStore<T> store, HasMetadata any) {
    if (!store.kind().type().isInstance(any) || !store.kind().describes(any)) {
      return;
    }
    T object = store.kind().type().cast(any);
    Feed.ObjectHandler<T> handler = kinds.of(store);
    T known = store.get(store.kind().namespaced() ? object.getMetadata().getNamespace() : "", object.getMetadata().getName());
    if (known != null) {
      undo.push(() -> handler.added(known));
      handler.deleted(known, false);
    }
    if (store.scope().contains(object)) {
      undo.push(() -> handler.deleted(object, false));
      handler.added(object);
    }
  }

  private @Nullable Node node(String name) {
    NodeInfo known = cache.node(name);
    return known != null && known.hasNode() ? known.node() : null;
  }

  /** Takes back every change, the latest first. */
  @Override
  public void close() {
    while (!undo.isEmpty()) {
      undo.pop().run();
    }
  }
}
