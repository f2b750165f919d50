package io.berth.framework.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;

/** The reading side of a cluster. Thread-safe. */
public interface ClusterEvents {
  /**
   * Lists the objects of the kind and then follows their changes, through lost connections and expired versions, until it is closed.
   */
  <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink);

  /** Watches the objects of a scope. The default watches the whole kind and filters; a real cluster lets the API server filter. */
  default <T extends HasMetadata> Watch watch(WatchScope<T> scope, EventSink<T> sink) {
    return watch(scope.kind(), scope.filter(sink));
  }

  /**
   * Watches the pods for a sink that ignores those in some phases, such as {@code Failed}. Such pods are left out, and a pod that
   * enters such a phase is reported as deleted, in its previous state. The sink must not modify the pods, which may share parts. The
   * default watches all pods and filters; a real cluster lets the API server filter.
   */
  default Watch watchPodsExcept(List<String> phases, EventSink<Pod> sink) {
    return watch(ResourceKind.PODS.all(), new PhaseFilter(phases, sink));
  }

  /** A watch that is under way. */
  interface Watch extends AutoCloseable {
    /** Ends it; {@link EventSink#stopped} follows, and nothing after that. */
    @Override
    void close();
  }
}
