package io.berth.opsche.plan;

import java.util.List;

/**
 * A placement that a Filter plugin rejected, and that the next plan must not repeat.
 *
 * @param pod the UID of the pod
 * @param node the node that the pod must not be sent to
 * @param unlessGone UIDs of pods on that node; the cut does not apply to a plan that takes at least one of them away
 */
public record Cut(String pod, String node, List<String> unlessGone) {
  /** Copies the list. */
  public Cut {
    unlessGone = List.copyOf(unlessGone);
  }
}
