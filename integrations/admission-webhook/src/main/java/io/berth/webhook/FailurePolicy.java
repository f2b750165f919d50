package io.berth.webhook;

/** The outcome of a resize on which the webhook cannot decide, because it is unreachable or fails. */
public enum FailurePolicy {
  /** The resize is allowed. */
  IGNORE,
  /** The resize is denied. */
  FAIL;

  /** Returns the spelling of the Kubernetes API. */
  @Override
  public String toString() {
    return this == IGNORE ? "Ignore" : "Fail";
  }
}
