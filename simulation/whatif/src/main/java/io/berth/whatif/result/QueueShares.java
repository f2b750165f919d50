package io.berth.whatif.result;

import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.plugins.Reclaim;
import io.berth.resize.queues.QueueUsage;
import java.util.List;
import java.util.Map;

/** The division of a cluster among its queues, and the reclaims that follow from it. */
public interface QueueShares extends Answer {
  /** Returns each queue's share before any pod is placed or evicted, by the queue's name. */
  Map<String, QueueShare> shares();

  /** Returns each queue's usage once the scheduler has come to rest, by the queue's name. */
  Map<String, QueueUsage> usage();

  /** Returns the reclaims, in order. */
  List<Reclaim> reclaims();

  /** Returns the pods that have no node once the scheduler has come to rest. */
  List<PendingPod> pending();
}
