package io.berth.scheduler.internal.state;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.berth.framework.cluster.ClusterWrites;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.state.StateFormat;
import io.berth.services.internal.state.StateStorage;
import io.berth.services.internal.state.StoredState;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.Base64;
import java.util.concurrent.CompletionStage;

/** Storage under one key of a ConfigMap. It needs {@code get} and {@code update}, and {@code create} unless the ConfigMap exists. */
public final class ConfigMapStorage implements StateStorage {
  private static final ResourceKind<ConfigMap> KIND = ResourceKind.of(ConfigMap.class);

  private final ClusterWrites cluster;
  private final ObjectRef<ConfigMap> ref;

  /** Creates the storage. Do not pass the scheduler's session, which is stopped before the last write. */
  public ConfigMapStorage(ClusterWrites cluster, String namespace, String name) {
    this.cluster = cluster;
    ref = new ObjectRef<>(KIND, namespace, name, "");
  }

  @Override
  public CompletionStage<WriteOutcome<byte[]>> read() {
    return cluster.get(ref)
        .thenApply(found -> found instanceof WriteOutcome.NotFound ? new WriteOutcome.Done<>(new byte[0]) : content(found));
  }

  /** The ConfigMap is read first, because Helm edits its labels and annotations. */
  @Override
  public CompletionStage<WriteOutcome<byte[]>> write(byte[] bytes) {
    String text = Base64.getEncoder().encodeToString(bytes);
    return cluster.get(ref).thenCompose(found -> replace(found, text)).thenApply(this::content);
  }

  private CompletionStage<WriteOutcome<ConfigMap>> replace(WriteOutcome<ConfigMap> found, String text) {
    if (found instanceof WriteOutcome.Done<ConfigMap> existing) {
      return cluster.update(KIND, existing.object().edit().removeFromData(StateFormat.KEY)
          .addToBinaryData(StateFormat.KEY, text).build());
    }
    if (found instanceof WriteOutcome.NotFound) {
      return cluster.create(KIND, new ConfigMapBuilder().withNewMetadata().withNamespace(ref.namespace()).withName(ref.name()).endMetadata()
          .addToBinaryData(StateFormat.KEY, text).build());
    }
    return completedFuture(found);
  }

  private WriteOutcome<byte[]> content(WriteOutcome<ConfigMap> outcome) {
    if (outcome instanceof WriteOutcome.Done<ConfigMap> done) {
      return new WriteOutcome.Done<>(StateFormat.bytesIn(done.object()));
    }
    String advice = StoredState.isForbidden(outcome) ? ". Create the ConfigMap if it is missing, and grant get and update on it" : "";
    return new WriteOutcome.Failed<>(outcome.describe() + advice, null);
  }

  @Override
  public String toString() {
    return "the ConfigMap " + ref.key();
  }
}
