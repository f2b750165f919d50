package io.berth.scheduler.internal.cycle;

import io.berth.framework.Code;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.scheduler.internal.cache.ClusterSnapshot;
import io.berth.scheduler.internal.queue.Rejection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Why an attempt failed.
 *
 * @param unschedulable whether the pod was turned down, as opposed to an error
 * @param message for people
 * @param rejection the plugins that turned it down
 * @param cause the exception behind an error, if there is one
 * @param endsWithClause whether the message ends with the answer of a PostFilter plugin
 */
record CycleFailure(boolean unschedulable, String message, Rejection rejection, @Nullable Throwable cause, boolean endsWithClause) {
  /** There is no node at all; nobody rejected the pod. */
  static final CycleFailure NO_NODES =
      new CycleFailure(true, "no nodes available to schedule pods", Rejection.NONE, null);

  CycleFailure(boolean unschedulable, String message, Rejection rejection, @Nullable Throwable cause) {
    this(unschedulable, message, rejection, cause, false);
  }

  /** No node fits. */
  static CycleFailure unfit(Diagnosis diagnosis, int nodes) {
    return new CycleFailure(true, FitMessage.of(diagnosis, nodes), diagnosis.rejection(), null, !diagnosis.postFilterMessage().isEmpty());
  }

  /** Something failed, or was turned down by a plugin whose word does not count for the queue. */
  static CycleFailure error(Status status) {
    return new CycleFailure(status.isRejected(), status.message(), Rejection.NONE, status.cause());
  }

  /** The chosen node was turned down after all, or something failed. */
  static CycleFailure onNode(Status status) {
    if (!status.isRejected()) {
      return error(status);
    }
    Diagnosis diagnosis = new Diagnosis(ClusterSnapshot.EMPTY);
    diagnosis.nodes().set(0, status);
    return unfit(diagnosis, 1);
  }

  Status asStatus() {
    return unschedulable ? Status.unschedulable(message) : new Status(Code.ERROR, List.of(message), null, cause);
  }

  /** Returns the failure of the other members of a pod group, which this failure of one member has stopped. */
  CycleFailure ofSibling(PodInfo member, PodGroupInfo group) {
    return new CycleFailure(unschedulable, "gang " + group.name() + " is not bound, because of pod " + member.name() + ": " + message,
        withBackoff().rejection, null);
  }

  /** Returns this failure without the plugins' wish for an immediate retry, which a gang's own Unreserve would grant again and again. */
  CycleFailure withBackoff() {
    var withoutPending = new Rejection(rejection.unschedulablePlugins(), Set.of(), rejection.resolvablePlugins());
    return new CycleFailure(unschedulable, message, withoutPending, cause);
  }
}
