package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.LongRunning;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The measure by which a profile keeps {@link LongRunning} pods on few nodes. One such pod keeps its node from ever becoming free for a large
 * job. The plugin that packs provides the measure, and reclaims follow it. Here, sessions count as servers.
 */
public final class ServerPacking {
  private final ToLongFunction<PodInfo> gpusOfPod;

  private static final class Profiles {
    final Map<String, ServerPacking> byName = new HashMap<>();
  }

  private ServerPacking(ToLongFunction<PodInfo> gpusOfPod) {
    this.gpusOfPod = gpusOfPod;
  }

  /** Turns the packing on for the handle's profile, given the number of GPUs that a pod uses wholly or in part. */
  public static ServerPacking enable(Handle handle, ToLongFunction<PodInfo> gpusOfPod) {
    var packing = new ServerPacking(gpusOfPod);
    handle.shared(Profiles.class, Profiles::new).byName.put(handle.profileName(), packing);
    return packing;
  }

  /** Returns the packing of the handle's profile, or {@code null} if that profile places servers like other pods. */
  public static @Nullable ServerPacking of(Handle handle) {
    return handle.shared(Profiles.class, Profiles::new).byName.get(handle.profileName());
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
