package io.berth.app.internal.dump;

import io.berth.cluster.Fabric8Cluster;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchScope;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The objects of one kind as JSON, by namespace and name. The watch's thread fills it; it is read after {@link #close}. */
final class KindListing implements EventSink<GenericKubernetesResource>, AutoCloseable {

  private static final String JSON = "json";
  private static final Executor AFTER_PATIENCE = CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES);

  private final Map<String, byte[]> objects = new TreeMap<>();
  private final Set<String> ownerGroups = new HashSet<>();
  private final CompletableFuture<Optional<WatchFailure>> listed = new CompletableFuture<>();
  private final AtomicLong received = new AtomicLong();
  private final ResourceKind<?> kind;
  private final ClusterEvents.Watch watch;

  /** Starts to list, without a model class, so that fields which Berth does not know are kept. */
  KindListing(Fabric8Cluster cluster, WatchScope<?> scope, KubernetesSerialization json) {
    kind = scope.kind();
    var generic = new ResourceKind<>(kind.group(), kind.version(), kind.plural(), kind.kind(), kind.namespaced(),
        GenericKubernetesResource.class).matching(scope.selector());
    generic = scope.namespace() == null ? generic : generic.inNamespace(scope.namespace());
    generic = scope.name() == null ? generic : generic.named(scope.name());
    watch = cluster.watch(generic, object -> compact(object, json), this);
  }

  /** The watch keeps every object, and text takes a fraction of the memory of a tree. */
  private static GenericKubernetesResource compact(GenericKubernetesResource object, KubernetesSerialization json) {
    object.getMetadata().setManagedFields(List.of());
    byte[] text = text(object, json);
    object.getMetadata().setAnnotations(Map.of());
    object.getMetadata().setLabels(Map.of());
    object.setAdditionalProperties(Map.of(JSON, text));
    return object;
  }

  /** Waits for the list; returns the failure that prevented it, if any. Each request has a time limit. */
  Optional<WatchFailure> await() {
    return listed.join();
  }

  static byte[] text(GenericKubernetesResource object, KubernetesSerialization json) {
    return (json.asJson(object) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  static String keyPrefix(ResourceKind<?> kind) {
    return kind + " ";
  }

  Map<String, byte[]> objects() {
    return await().isEmpty() ? objects : Map.of();
  }

  /** Returns the API groups of the objects' owners. */
  Set<String> ownerGroups() {
    return ownerGroups;
  }

  @Override
  public void added(GenericKubernetesResource object) {
    received.incrementAndGet();
    object.getMetadata().getOwnerReferences().forEach(owner -> ownerGroups.add(String.valueOf(owner.getApiVersion()).split("/", 2)[0]));
    objects.put(key(object), (byte[]) object.getAdditionalProperties().get(JSON));
  }

  @Override
  public void updated(GenericKubernetesResource before, GenericKubernetesResource after) {
    added(after);
  }

  @Override
  public void deleted(GenericKubernetesResource last, boolean finalStateUnknown) {
    objects.remove(key(last));
  }

  @Override
  public void synced() {
    listed.complete(Optional.empty());
  }

  /** A failure after the list has no effect, so the right to list is enough. */
  @Override
  public void interrupted(WatchFailure failure) {
    if (failure.reason() == WatchFailure.Reason.UNREACHABLE) {
      failWithoutProgress(failure, received.get());
    } else {
      listed.complete(Optional.of(failure));
    }
  }

  /** A busy server misses a health probe now and then, and its lists arrive all the same. */
  private void failWithoutProgress(WatchFailure failure, long seen) {
    AFTER_PATIENCE.execute(() -> {
      if (received.get() == seen) {
        listed.complete(Optional.of(failure));
      } else {
        failWithoutProgress(failure, received.get());
      }
    });
  }

  @Override
  public void stopped(@Nullable Throwable cause) {
    interrupted(new WatchFailure(kind, WatchFailure.Reason.ERROR, String.valueOf(cause)));
  }

  @Override
  public void close() {
    watch.close();
  }

  private String key(HasMetadata object) {
    return keyPrefix(kind) + object.getMetadata().getNamespace() + " " + object.getMetadata().getName();
  }
}
