package io.berth.conformance;

import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.watches.ForwardingCluster;
import io.berth.simulator.VirtualTime;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A client whose updates take some time each, like the one that the oracle gives to upstream's Deployment controller. */
final class SlowUpdates extends ForwardingCluster {
  private static final Duration LATENCY = Duration.ofNanos(10_000);

  private final VirtualTime time;
  private int queued;

  SlowUpdates(Cluster cluster, VirtualTime time) {
    super(cluster);
    this.time = time;
  }

  @Override
  public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> update(ResourceKind<T> kind, T object) {
    var arrival = new CompletableFuture<T>();
    queued++;
    time.schedule(LATENCY.multipliedBy(queued), () -> {
      queued--;
      arrival.complete(object);
    });
    return arrival.thenCompose(sent -> super.update(kind, sent));
  }
}
