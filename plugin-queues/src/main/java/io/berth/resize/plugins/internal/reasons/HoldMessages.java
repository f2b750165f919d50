package io.berth.resize.plugins.internal.reasons;

import io.berth.framework.internal.AnnotationKeys;
import io.berth.framework.internal.refusals.WaitMessage;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.Hold;
import io.berth.resize.queues.OwnerRef;
import io.berth.resize.queues.PodJob;

/** The texts for a pod that its queue blocks. */
public final class HoldMessages {
  public static final String SURGE_ADVICE = "the rollout cannot go on until this surge pod has room, because it deletes no old pod first; "
      + "to roll out without further room, set maxSurge: 0 and maxUnavailable: 1 in the Deployment";

  private HoldMessages() {}

  /** Returns whether the user has written a Deployment. Other owners of ReplicaSets, such as an Argo Rollout, have other settings. */
  public static boolean suitsSurgeAdvice(PodJob job) {
    OwnerRef owner = job.topOwner();
    return owner != null && owner.kind().equals("Deployment") && !job.topOwnerAnnotations().containsKey(AnnotationKeys.CUSTOM_WORKLOAD);
  }

  /** Returns the plain words that come before this reason, which the plugin has given for the hold. */
  static String explain(Hold hold, String reason) {
    Bound bound = hold.bound();
    if (bound == null) {
      return WaitMessage.QUEUE_UNUSABLE.text();
    }
    if (hold.exceedsBoundAlone()) {
      return (bound == Bound.LIMIT ? WaitMessage.LARGER_THAN_LIMIT : WaitMessage.LARGER_THAN_QUOTA).text(hold.queue());
    }
    if (reason.contains(SURGE_ADVICE)) {
      return WaitMessage.SURGE.text(hold.queue(), bound);
    }
    return (bound == Bound.LIMIT ? WaitMessage.AT_LIMIT : WaitMessage.AT_QUOTA).text(hold.queue());
  }
}
