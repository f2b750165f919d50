package io.berth.whatif.result;

import io.berth.resize.admission.ResizeDecision;

/** The answer of the API server and the webhook to an in-place resize. */
public interface ResizeCheck extends Answer {
  /** Returns whether both allow the resize. A kubelet may still defer it, which the {@link #message} says. */
  boolean allowed();

  /** Returns one sentence with the growth, or with the reason for the refusal. */
  String message();

  /** Returns the webhook's decision. The API server may refuse a resize that the webhook would allow. */
  ResizeDecision decision();
}
