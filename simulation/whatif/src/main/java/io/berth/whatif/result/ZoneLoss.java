package io.berth.whatif.result;

import java.util.List;
import java.util.Map;

/** The fate of the running pods when some nodes fail for good. Pods that were pending before do not count. */
public interface ZoneLoss extends Answer {
  /** Returns the nodes that fail, sorted by name. */
  List<String> nodes();

  /** Returns the number of pods whose replacements run on other nodes. */
  int moved();

  /**
   * Returns the new pods that find no node. Controllers create them to replace the pods of the failed nodes, and also the pods on other
   * nodes that are preempted to make room for those replacements.
   */
  List<PendingPod> pending();

  /** Returns {@code namespace/name} of the pods that get no replacement. */
  List<String> notReplaced();

  /** Returns the volumes that no other node can reach, by {@code namespace/name} of their pods. */
  Map<String, List<String>> lostVolumes();

  /** Returns the effects on pods. */
  List<PodChange> changes();

  /** Returns whether each pod that was running, or its replacement, runs afterwards and has its volumes. */
  default boolean survives() {
    return pending().isEmpty() && notReplaced().isEmpty() && lostVolumes().isEmpty();
  }
}
