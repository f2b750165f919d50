package io.berth.whatif.result;

/**
 * The effect of a change on one pod. Components that do not apply are empty.
 *
 * @param kind the kind of effect
 * @param namespace the pod's namespace
 * @param pod the pod's name
 * @param replacement the name of the pod that took its place
 * @param from its node before the change
 * @param to its node, or its replacement's, afterwards
 */
public record PodChange(Kind kind, String namespace, String pod, String replacement, String from, String to) {
  /** The kinds of effect, the most serious first. */
  public enum Kind {
    /** The pod had a node, and its replacement is pending. */
    NO_LONGER_FITS,
    /** The pod is new and pending. */
    DOES_NOT_FIT,
    /** The pod is new and has a node. */
    ADDED,
    /** The pod is gone without a replacement. */
    REMOVED,
    /** The replacement is on another node. */
    MOVED,
    /** The replacement is on the same node. */
    REPLACED,
    /** The pod was pending and has a node. */
    NOW_FITS
  }
}
