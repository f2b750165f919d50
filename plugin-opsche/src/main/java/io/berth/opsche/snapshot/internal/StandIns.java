package io.berth.opsche.snapshot.internal;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.Pod;

/** The pods that stand for replacements which do not exist yet. They hold room, and are the preemptors of their moves. */
public final class StandIns {
  private StandIns() {}

  /** Returns the stand-in for a predicted replacement, which has the name and UID of the running pod. */
  public static PodInfo of(PodInfo replacement, Handle handle) {
    Pod pod = replacement.pod().edit()
        .editMetadata().withName(replacement.name() + " (replacement)").withUid(replacement.uid() + "/replacement").endMetadata()
        .editSpec().withNodeName(null).endSpec().build();
    return PodInfo.of(pod, handle.effectiveRequests());
  }
}
