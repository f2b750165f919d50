package io.berth.resize.queues;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of the objects that can own pods. A deleted owner is remembered while it has pods: otherwise the held pods of a deleted
 * Deployment would have no queue, and be placed, until the garbage collector reaches them.
 */
final class Owners {
  /** Longer annotations are documents, such as the last applied configuration. */
  private static final int MAX_ANNOTATION_LENGTH = 1024;
  private static final int MAX_DEPTH = 16;
  private static final int MAX_NOT_FOUND = 1024;

  private final Map<String, Owner> existing = new HashMap<>();
  /** The owners that were deleted or not found, by key and UID. */
  private final Map<String, Map<String, Owner>> absent = new HashMap<>();
  /** The latest owners that were not found after their pods had gone. A fit check deletes its pods before any look-up ends. */
  private final Set<OwnerRef> notFound = new LinkedHashSet<>();
  /** The kinds that may not be listed, as {@code group/Kind}. */
  private final Set<String> forbiddenKinds = new HashSet<>();
  private @Nullable Consumer<OwnerRef> lookUp;

  /** An owner. Unless it was {@code read}, only the reference to it is known. */
  record Owner(OwnerRef ref, boolean read, Map<String, String> labels, Map<String, String> annotations, @Nullable OwnerRef owner) {
    static Owner of(HasMetadata object) {
      ObjectMeta meta = object.getMetadata();
      Map<String, String> annotations = new HashMap<>(QueuePod.copy(meta.getAnnotations()));
      annotations.values().removeIf(value -> value.length() > MAX_ANNOTATION_LENGTH);
      return new Owner(OwnerRef.to(object), true, QueuePod.copy(meta.getLabels()), Map.copyOf(annotations), OwnerRef.ownerOf(meta));
    }

    static Owner withoutLabels(OwnerRef ref) {
      return new Owner(ref, false, Map.of(), Map.of(), null);
    }
  }

  /** A pod's owners from the nearest to the top. If {@code incomplete}, the last one is not known yet. */
  record Chain(List<Owner> owners, boolean incomplete) {
    static final Chain NONE = new Chain(List.of(), false);

    Owner top() {
      return owners.get(owners.size() - 1);
    }

    boolean contains(OwnerRef ref) {
      return owners.stream().anyMatch(owner -> owner.ref.isSameObject(ref));
    }

    boolean hasLabelsOf(OwnerRef ref) {
      return contains(ref) && (top().read || !top().ref.isSameObject(ref));
    }
  }

  /** From now on an unknown owner may exist, and is passed to the callback by {@link #request}. */
  void lookUpWith(Consumer<OwnerRef> callback) {
    lookUp = callback;
  }

  void request(Chain chain) {
    if (chain.incomplete && lookUp != null) {
      lookUp.accept(chain.top().ref);
    }
  }

  void setForbidden(String groupKind, boolean forbidden) {
    if (forbidden) {
      forbiddenKinds.add(groupKind);
    } else {
      forbiddenKinds.remove(groupKind);
    }
  }

  /** Returns whether the chain ends with an owner that is unknown because its kind may not be listed. */
  boolean isUnreadable(Chain chain) {
    return !forbiddenKinds.isEmpty() && !chain.owners.isEmpty() && forbiddenKinds.contains(chain.top().ref.groupKind())
        && !existing.containsKey(chain.top().ref.key());
  }

  /** Returns the effect of an {@linkplain #isUnreadable unreadable} owner, and the missing right. */
  static String missingRight(OwnerRef owner) {
    ResourceKind<?> kind = ResourceKind.metadataOf(owner.apiVersion(), owner.kind());
    return "the queue label and gang annotations of " + owner + " do not count, because Berth may not read it; grant list and watch on "
        + kind.plural() + (kind.group().isEmpty() ? "" : "." + kind.group()) + ", in the Helm chart with queues.ownerKinds";
  }

  Chain chain(@Nullable OwnerRef first) {
    if (first == null) {
      return Chain.NONE;
    }
    List<Owner> chain = new ArrayList<>(2);
    OwnerRef ref = first;
    while (ref != null && chain.size() < MAX_DEPTH) {
      Owner owner = find(ref);
      chain.add(owner == null ? Owner.withoutLabels(ref) : owner);
      if (owner == null) {
        return new Chain(chain, lookUp != null);
      }
      ref = owner.owner;
    }
    return new Chain(chain, false);
  }

  @Nullable Owner find(OwnerRef ref) {
    String key = ref.key();
    Owner owner = existing.containsKey(key) ? existing.get(key) : existing.get(ref.clusterKey());
    boolean same = owner != null && owner.ref.hasUidOf(ref);
    Owner known = same ? owner : absent.getOrDefault(key, Map.of()).get(ref.uid());
    return known == null && notFound.contains(ref) ? Owner.withoutLabels(ref) : known;
  }

  /** Records an owner or its deletion, and returns whether anything has changed. */
  boolean set(HasMetadata object, boolean exists, boolean hasPods) {
    Owner owner = Owner.of(object);
    Owner old = exists ? existing.put(owner.ref.key(), owner) : existing.remove(owner.ref.key());
    if (old != null && hasPods && !(exists && old.ref.uid().equals(owner.ref.uid()))) {
      setAbsent(old);
    }
    return !exists || !owner.equals(old);
  }

  /** Returns whether the owner is in the cluster, as far as it is known. */
  boolean exists(OwnerRef ref) {
    Owner owner = existing.get(ref.key());
    return owner != null && owner.ref.hasUidOf(ref);
  }

  void setAbsent(Owner owner) {
    absent.computeIfAbsent(owner.ref.key(), _ -> new HashMap<>(2)).put(owner.ref.uid(), owner);
  }

  void notFoundWithoutPods(OwnerRef ref) {
    notFound.add(ref);
    if (notFound.size() > MAX_NOT_FOUND) {
      notFound.remove(notFound.iterator().next());
    }
  }

  /** Forgets the absent owners with this key, whose last pod has been removed. */
  void lastPodRemoved(String key) {
    absent.remove(key);
  }
}
