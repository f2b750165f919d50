package io.berth.fit;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Timers;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.KindConversion;
import io.berth.objects.internal.ObjectBounds;
import io.berth.objects.internal.defaults.DeviceDefaults;
import io.berth.objects.internal.defaults.NodeDefaults;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Turns the objects of a program into those that a watch would deliver: of the plugins' classes, with an identity and with defaults. */
final class GivenObjects {
  private static final String UID_PREFIX = "fit-check-";

  private final List<ResourceKind<?>> kinds;
  private final Timers time;
  private final AtomicLong identities = new AtomicLong();

  GivenObjects(Set<WatchScope<?>> watches, Timers time) {
    this.time = time;
    kinds = watches.stream().<ResourceKind<?>>map(WatchScope::kind).distinct().toList();
  }

  /** Returns the object once for each class in which its kind is watched; none if it is not watched. A pod is not admitted here. */
  List<HasMetadata> asWatched(HasMetadata object) {
    List<ResourceKind<?>> related = kinds.stream().filter(kind -> kind.kind().equals(object.getKind())
        && kind.group().equals(groupOf(object))).toList();
    if (!related.isEmpty() && related.stream().noneMatch(kind -> kind.describes(object))) {
      throw new IllegalArgumentException(
          KindConversion.describe(object) + " has the apiVersion " + object.getApiVersion() + "; give it as "
              + related.get(0).apiVersion());
    }
    return related.stream().filter(kind -> kind.describes(object)).<HasMetadata>map(kind -> stored(kind, object)).toList();
  }

  /** Returns a copy of an owner of pods with a name, a namespace and a UID, so that all watches show the same object. */
  HasMetadata asOwner(HasMetadata given) {
    HasMetadata owner = Beans.shallow(given);
    ObjectMeta meta = Beans.shallow(given.getMetadata());
    owner.setMetadata(meta);
    meta.setName(nameOf(given));
    if (Beans.isEmpty(meta.getNamespace())) {
      meta.setNamespace("default");
    }
    if (Beans.isEmpty(meta.getUid())) {
      identify(meta);
    }
    return owner;
  }

  static String nameOf(HasMetadata object) {
    ObjectMeta meta = object.getMetadata();
    return Beans.isEmpty(meta.getName()) ? requireNonNullElse(meta.getGenerateName(), "") + "unnamed" : meta.getName();
  }

  /** Returns an owner once for each class in which its kind is watched, from the start or by these later watches. */
  List<HasMetadata> ownerAsWatched(HasMetadata owner, List<WatchScope<?>> late) {
    return Stream.concat(kinds.stream(), late.stream().<ResourceKind<?>>map(WatchScope::kind)).distinct()
        .filter(kind -> kind.describes(owner)).<HasMetadata>map(kind -> KindConversion.convert(kind, owner)).toList();
  }

  /** Returns whether the object has its UID from the check, and not from an API server. */
  static boolean isMadeUp(HasMetadata object) {
    return object.getMetadata().getUid().startsWith(UID_PREFIX);
  }

  private static String groupOf(HasMetadata object) {
    String apiVersion = requireNonNullElse(object.getApiVersion(), "");
    return apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
  }

  /** Returns the object in the kind's class. Without a UID it also gets what an API server would add. */
  <T extends HasMetadata> T stored(ResourceKind<T> kind, HasMetadata given) {
    if (given.getMetadata() == null || Beans.isEmpty(given.getMetadata().getName())) {
      throw new IllegalArgumentException("a " + given.getKind() + " has no name; set metadata.name");
    }
    T object = Beans.shallow(KindConversion.convert(kind, given));
    ObjectMeta meta = Beans.shallow(object.getMetadata());
    object.setMetadata(meta);
    if (kind.namespaced() && Beans.isEmpty(meta.getNamespace())) {
      meta.setNamespace("default");
    }
    if (!Beans.isEmpty(meta.getUid())) {
      return object;
    }
    identify(meta);
    DeviceDefaults.apply(object, meta.getCreationTimestamp());
    if (object instanceof Node node) {
      return kind.type().cast(NodeDefaults.apply(node));
    }
    return object instanceof Namespace namespace ? kind.type().cast(NodeDefaults.apply(namespace)) : object;
  }

  /** Throws for a pod or a node that the scheduler cannot read. The scheduler would only log it, and answer without it. */
  static void checkReadable(HasMetadata object) {
    try {
      if (object instanceof Node node) {
        NodeInfo.of(node);
      } else if (object instanceof Pod pod) {
        PodInfo.of(ObjectBounds.apply(pod), EffectiveRequests.upstream());
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(KindConversion.describe(object) + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Gives metadata that are not shared the identity of an object that is created now. */
  void identify(ObjectMeta meta) {
    meta.setUid(String.format(Locale.ROOT, "%s%012d", UID_PREFIX, identities.incrementAndGet()));
    meta.setResourceVersion("1");
    if (Beans.isEmpty(meta.getCreationTimestamp())) {
      meta.setCreationTimestamp(time.now().truncatedTo(ChronoUnit.SECONDS).toString());
    }
  }
}
