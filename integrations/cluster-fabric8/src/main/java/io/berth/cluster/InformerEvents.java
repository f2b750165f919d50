package io.berth.cluster;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Feeds a scheduler from an application's own fabric8 informers, so that a kind is watched and stored only once. Pass it to
 * {@code SchedulerBuilder.watches}. Immutable.
 */
public final class InformerEvents implements ClusterEvents {
  /** An informer describes itself by the path of its collection. */
  private static final Pattern NAMESPACED = Pattern.compile("/namespaces/([^/]+)/[^/]+$");

  private final ClusterEvents others;
  private final Map<ResourceKind<?>, SharedIndexInformer<?>> informers;

  private InformerEvents(ClusterEvents others, Map<ResourceKind<?>, SharedIndexInformer<?>> informers) {
    this.others = others;
    this.informers = informers;
  }

  /** Returns a source that reads from the given one, usually the {@link Fabric8Cluster}, all kinds that have no informer. */
  public static InformerEvents over(ClusterEvents others) {
    return new InformerEvents(others, Map.of());
  }

  /**
   * Returns a copy that reads a kind from an informer. The informer must cover all that is watched of the kind and store whole objects,
   * which the application must not modify. The application starts it, before or after the scheduler, and stops it after the scheduler.
   * An informer does not report lost connections, so the scheduler's readiness does not show them.
   *
   * <p>An informer's selectors are not visible, so the kind's metadata are listed once. While the informer lacks one of those objects, a
   * scheduler does not begin to schedule and is not ready, and the answers of a fit check have a doubt.
   *
   * <p>An informer of one namespace serves only watches of that namespace. Opening any other throws an {@link IllegalArgumentException}.
   *
   * @throws IllegalArgumentException if an informer of pods has only one namespace, since a scheduler always watches all pods
   */
  public <T extends HasMetadata> InformerEvents with(ResourceKind<T> kind, SharedIndexInformer<T> informer) {
    if (kind.equals(ResourceKind.PODS)) {
      requireNamespaces(kind.all(), informer);
    }
    Map<ResourceKind<?>, SharedIndexInformer<?>> more = new HashMap<>(informers);
    more.put(kind, informer);
    return new InformerEvents(others, Map.copyOf(more));
  }

  @Override
  public <T extends HasMetadata> Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
    return informers.containsKey(kind) ? watch(kind.all(), sink) : others.watch(kind, sink);
  }

  @Override
  @SuppressWarnings("unchecked") // an informer is stored under its own kind
  public <T extends HasMetadata> Watch watch(WatchScope<T> scope, EventSink<T> sink) {
    var informer = (SharedIndexInformer<T>) informers.get(scope.kind());
    if (informer == null) {
      return others.watch(scope, sink);
    }
    requireNamespaces(scope, informer);
    return InformerWatch.open(informer, new InformerCoverage(informer, scope, others), scope.filter(sink));
  }

  private static void requireNamespaces(WatchScope<?> scope, SharedIndexInformer<?> informer) {
    Matcher confined = NAMESPACED.matcher(informer.toString());
    if (scope.kind().namespaced() && confined.find() && !confined.group(1).equals(scope.namespace())) {
      throw new IllegalArgumentException("the informer lacks the " + scope.kind().plural() + " outside namespace " + confined.group(1)
          + "; share only an informer of inAnyNamespace()");
    }
  }

  @Override
  public Watch watchPodsExcept(List<String> phases, EventSink<Pod> sink) {
    return informers.containsKey(ResourceKind.PODS) ? watch(ResourceKind.PODS, sink) : others.watchPodsExcept(phases, sink);
  }
}
