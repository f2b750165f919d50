package io.berth.framework.cluster;

import java.util.concurrent.CompletionStage;

/** One client's view of a cluster, whose writes can be stopped without affecting other clients. Thread-safe. */
public interface ClusterSession extends Cluster {
  /**
   * Stops all writes and events of this session that have not been sent. Such writes, and later ones, end as failed. Watches stay open.
   * Idempotent.
   *
   * @return a stage that completes when the writes in flight have ended
   */
  CompletionStage<Void> stopWrites();
}
