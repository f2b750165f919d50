package io.berth.services.internal.ports;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.LongRunning;
import java.util.function.ToLongFunction;

/**
 * The measure by which a profile keeps {@link LongRunning} pods on few nodes. One such pod keeps its node from ever becoming free for a large
 * job. The plugin that packs provides the measure, and reclaims follow it. Here, sessions count as servers.
 */
public final class ServerPacking {
  private final ToLongFunction<PodInfo> gpusOfPod;

  /** Takes the number of GPUs that a pod uses wholly or in part. */
  public ServerPacking(ToLongFunction<PodInfo> gpusOfPod) {
    this.gpusOfPod = gpusOfPod;
  }

  /** Returns the pod's GPUs if it is a server that is not terminating, and otherwise 0. */
  public long serverGpusOf(PodInfo pod) {
    boolean stays = !pod.terminating() && (LongRunning.isPlainServer(pod) || LongRunning.isSession(pod));
    return stays ? gpusOfPod.applyAsLong(pod) : 0;
  }

  /** Returns the GPUs that servers hold on the node. It reads the node's pods. */
  public long serverGpusOn(NodeInfo node) {
    return node.pods().stream().mapToLong(this::serverGpusOf).sum();
  }
}
