package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.watches.ForwardingCluster;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.timeline.Changes;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** One watch for each kind, shared by all controllers. A new sink is called with the existing objects before {@link #watch} returns. */
final class SharedInformers implements ClusterEvents {
  private final InMemoryCluster cluster;
  private final Runnable onChange;
  private final Map<ResourceKind<?>, Informer<?>> informers = new LinkedHashMap<>();
  private final Map<String, Pod> omitted = new HashMap<>();

  SharedInformers(InMemoryCluster cluster, Runnable onChange) {
    this.cluster = cluster;
    this.onChange = onChange;
  }

  @Override
  public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
    Informer<T> informer = informer(kind);
    informer.sinks.add(sink);
    informer.objects.values().forEach(sink::added);
    sink.synced();
    return () -> informer.sinks.remove(sink);
  }

  /** Returns the cluster with these watches. */
  Cluster asCluster() {
    return new ForwardingCluster(cluster) {
      @Override
      public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
        return SharedInformers.this.watch(kind, sink);
      }
    };
  }

  /** Returns the objects whose {@link Workloads#key} begins with the prefix. */
  <T extends HasMetadata> Collection<T> withPrefix(ResourceKind<T> kind, String prefix) {
    return informer(kind).objects.subMap(prefix, prefix + Character.MAX_VALUE).values();
  }

  /** Shows the controllers a pod that is left out of the cluster but counts for its workload. */
  void addOmitted(Pod pod) {
    omitted.put(pod.getMetadata().getUid(), pod);
    informer(ResourceKind.PODS).put(pod);
  }

  boolean isOmitted(Pod pod) {
    return omitted.containsKey(pod.getMetadata().getUid());
  }

  boolean hasOmitted(String key) {
    Pod pod = informer(ResourceKind.PODS).objects.get(key);
    return pod != null && isOmitted(pod);
  }

  void deleteIfOmitted(String uid) {
    Pod pod = omitted.remove(uid);
    if (pod != null) {
      informer(ResourceKind.PODS).remove(pod);
    }
  }

  @SuppressWarnings("unchecked") // an informer is stored under its own kind
  private <T extends HasMetadata> Informer<T> informer(ResourceKind<T> kind) {
    return (Informer<T>) informers.computeIfAbsent(kind, _ -> new Informer<>(kind));
  }

  private final class Informer<T extends HasMetadata> {
    final TreeMap<String, T> objects = new TreeMap<>();
    final List<EventSink<T>> sinks = new CopyOnWriteArrayList<>();

    Informer(ResourceKind<T> kind) {
      cluster.list(kind).forEach(this::put);
      cluster.watch(kind, new Changes<T>(this::put, (before, after) -> put(after), this::remove));
    }

    void put(T object) {
      T before = objects.put(Workloads.key(object), object);
      if (before == null) {
        publish(sink -> sink.added(object));
      } else if (!before.getMetadata().getUid().equals(object.getMetadata().getUid())) {
        publish(sink -> sink.deleted(before, true));
        publish(sink -> sink.added(object));
      } else if (!object.getMetadata().getResourceVersion().equals(before.getMetadata().getResourceVersion())) {
        publish(sink -> sink.updated(before, object));
      }
    }

    void remove(T object) {
      objects.remove(Workloads.key(object));
      publish(sink -> sink.deleted(object, false));
    }

    private void publish(Consumer<EventSink<T>> event) {
      onChange.run();
      sinks.forEach(event);
    }
  }
}
