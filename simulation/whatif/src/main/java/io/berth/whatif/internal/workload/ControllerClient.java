package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.watches.ForwardingCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The cluster as the controllers see it: watches are shared, and pods are created through {@link PodCreator}. */
final class ControllerClient extends ForwardingCluster {
  private final SharedInformers informers;
  private final PodCreator creator;

  ControllerClient(SharedInformers informers, PodCreator creator) {
    super(informers.asCluster());
    this.informers = informers;
    this.creator = creator;
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> create(ResourceKind<T> kind, T object) {
    if (!(object instanceof Pod pod)) {
      return super.create(kind, object);
    }
    Pod created = creator.create(pod);
    return CompletableFuture.completedStage(
        created == null ? new WriteOutcome.Failed<>(creator.refusalOf(pod), null) : new WriteOutcome.Done<>(kind.type().cast(created)));
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> delete(ObjectRef<T> object, @Nullable Long gracePeriodSeconds) {
    informers.deleteIfOmitted(object.uid());
    return super.delete(object, gracePeriodSeconds);
  }

  @Override
  public CompletionStage<EvictionOutcome> evict(ObjectRef<Pod> pod, @Nullable Long gracePeriodSeconds) {
    informers.deleteIfOmitted(pod.uid());
    return super.evict(pod, gracePeriodSeconds);
  }
}
