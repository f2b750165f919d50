package io.berth.simulator;

import java.util.OptionalInt;

/** A way in which a node misbehaves while it is reported as ready. A node can have one fault of each kind, until it is repaired. */
public sealed interface NodeFault {
  /** Returns a fault that fails every new pod with the reason {@code UnexpectedAdmissionError}. */
  static RefusesPods refusesPods() {
    return new RefusesPods("UnexpectedAdmissionError", false, OptionalInt.empty());
  }

  /** Returns a fault that keeps new pods pending without a sandbox, as a DRA driver does that cannot prepare a device. */
  static NodeFault noSandbox() {
    return new NoSandbox();
  }

  /** Returns a fault that keeps deleted pods terminating. */
  static NodeFault neverEndsPods() {
    return new NeverEndsPods();
  }

  /**
   * The kubelet fails new pods a second after their binding.
   *
   * @param reason the pod's {@code status.reason}, such as {@code TopologyAffinityError}
   * @param onlyGpus whether only pods with an extended resource or a resource claim are refused
   * @param count the number of refusals after which the fault ends; empty for no limit
   */
  record RefusesPods(String reason, boolean onlyGpus, OptionalInt count) implements NodeFault {
    /** Checks that there is a reason, and that the count is positive. */
    public RefusesPods {
      if (reason.isBlank()) {
        throw new IllegalArgumentException("a refusal needs a reason, such as UnexpectedAdmissionError");
      }
      if (count.orElse(1) < 1) {
        throw new IllegalArgumentException("the count of refused pods must be at least 1, but is " + count.getAsInt());
      }
    }

    /** Returns a copy with another reason. */
    public RefusesPods withReason(String value) {
      return new RefusesPods(value, onlyGpus, count);
    }

    /** Returns a copy that refuses only pods with an extended resource or a resource claim. */
    public RefusesPods withOnlyGpus() {
      return new RefusesPods(reason, true, count);
    }

    /** Returns a copy that ends after this many refusals. */
    public RefusesPods withCount(int pods) {
      return new RefusesPods(reason, onlyGpus, OptionalInt.of(pods));
    }
  }

  /** New pods stay pending with {@code PodReadyToStartContainers=False}. Running pods are not affected. */
  record NoSandbox() implements NodeFault {}

  /** Deleted pods stay terminating, and keep their claims. */
  record NeverEndsPods() implements NodeFault {}
}
