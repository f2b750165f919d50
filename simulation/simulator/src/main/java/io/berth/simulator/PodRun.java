package io.berth.simulator;

import io.berth.simulator.internal.ObjectKey;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What a kubelet knows of a pod that it has taken. Lives on the kubelets' executor. */
final class PodRun {
  final ObjectKey key;
  final String uid;
  final NodeLedger ledger;
  Instant admitted;
  PodAllocation allocated;
  PodAllocation actual;
  /** The sizes that a loaded pod asked for. While they are unchanged, its status is left alone; null once that has ended. */
  @Nullable PodAllocation loadedSpec;
  /** True while the pod is kept from starting. Its start time counts from the end of that wait. */
  boolean heldBack;
  boolean hasDevices;
  /** True from a failed start until the pod's status shows that it runs. */
  boolean stuck;
  /** True once the pod has outlasted its termination. */
  boolean hanging;
  @Nullable CrashLoop crashes;
  @Nullable Instant started;
  @Nullable Instant endsAt;
  @Nullable Instant actuatedAt;

  private boolean roomChanged;
  private boolean evaluationStale;

  PodRun(Pod pod, NodeLedger ledger, Instant admitted, PodAllocation allocated, PodAllocation actual) {
    this.key = ObjectKey.of(pod);
    this.uid = pod.getMetadata().getUid();
    this.ledger = ledger;
    this.admitted = admitted;
    this.allocated = allocated;
    this.actual = actual;
  }

  /** Returns whether a fault keeps the pod's containers from running. */
  boolean isDown() {
    return stuck || (crashes != null && crashes.isDown());
  }

  void roomChanged() {
    roomChanged = true;
  }

  /**
   * Returns whether the scheduler must evaluate the deferred resize again. This is asked of it once for each change of the node's room, so
   * that a scheduler that counts differently cannot keep a simulation busy for ever.
   *
   * @param evaluated whether the pod has the scheduler's condition
   */
  boolean isEvaluationStale(boolean evaluated) {
    evaluationStale = evaluated && (evaluationStale || roomChanged);
    roomChanged &= !evaluated;
    return evaluationStale;
  }
}
