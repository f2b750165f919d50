package io.berth.whatif.result;

import java.util.List;
import java.util.Map;

/** The number of further nodes of one kind that the pending pods need. */
public interface NodesNeeded extends Answer {
  /** Returns the number of further nodes. */
  int nodes();

  /** Returns the number of pods that get a node because of them. */
  int placed();

  /** Returns the pods that further nodes of this kind would not help. */
  List<PendingPod> pending();

  /** Returns the workloads that still lack pods or have outdated ones, each with the reason. */
  Map<String, String> incomplete();

  /** Returns the running pods that the scheduler evicts for the pending ones. The number of nodes rests on these evictions. */
  default List<Preemption> preemptions() {
    return List.of();
  }
}
