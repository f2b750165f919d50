package io.berth.whatif.result;

import java.util.Map;

/** The number of further replicas that fit without evicting a pod. */
public interface Headroom extends Answer {
  /** Returns the pod or workload that was copied, such as {@code Deployment shop/web}. */
  String workload();

  /** Returns the number of further replicas. */
  int replicas();

  /** Returns the number that is expected to fit once the changes under way have ended; at least {@link #replicas}. */
  default int replicasAfterChanges() {
    return replicas();
  }

  /** Returns the number of further replicas on each node that takes any. */
  Map<String, Integer> replicasByNode();

  /** Returns the reason why the next replica is pending or refused. */
  String limitReason();
}
