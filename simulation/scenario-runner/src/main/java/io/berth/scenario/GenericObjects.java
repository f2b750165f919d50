package io.berth.scenario;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.KindConversion;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The custom resources that a test gives in generic form, as fabric8 parses them. The cluster stores each kind as one class, and only the
 * watch of a plugin shows which. So an object of a kind that the cluster does not know yet is created just before that watch opens.
 */
final class GenericObjects {
  private final InMemoryCluster cluster;
  private final List<HasMetadata> unwatched = new ArrayList<>();

  GenericObjects(InMemoryCluster cluster) {
    this.cluster = cluster;
  }

  /** Creates an object of any class, now or when its kind is first watched. */
  void create(HasMetadata object) {
    typed(object).ifPresentOrElse(cluster::create, () -> unwatched.add(object));
  }

  /** Returns the object in the class that the cluster stores; empty if that is not known yet. */
  Optional<HasMetadata> typed(HasMetadata object) {
    if (!(object instanceof GenericKubernetesResource)) {
      return Optional.of(object);
    }
    return cluster.kinds().stream().filter(kind -> !kind.isMetadataOnly() && kind.describes(object)).findFirst()
        .map(kind -> convert(kind, object));
  }

  private HasMetadata convert(ResourceKind<?> kind, HasMetadata object) {
    if (kind.type() == GenericKubernetesResource.class) {
      cluster.register(kind);
    }
    return KindConversion.convert(kind, object);
  }

  /** Creates the objects that have waited for this kind. */
  void beforeWatch(ResourceKind<?> kind) {
    if (!kind.isMetadataOnly()) {
      List<HasMetadata> due = unwatched.stream().filter(kind::describes).toList();
      unwatched.removeIf(kind::describes);
      due.forEach(object -> cluster.create(convert(kind, object)));
    }
  }

  /** Returns a warning for each object that has not been created, because no plugin has watched its kind. */
  List<String> warnings() {
    return unwatched.stream().map(object -> KindConversion.describe(object) + " was left out, because no plugin reads that kind of "
        + object.getApiVersion() + ". Check the apiVersion, and that the plugin asks for its lister").toList();
  }
}
