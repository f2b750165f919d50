package io.berth.whatif.result;

import java.util.List;

/**
 * A pod that has no node.
 *
 * @param namespace the pod's namespace
 * @param pod the pod's name
 * @param message the scheduler's message, or the reason why the pod was not tried
 * @param rejections why the nodes were turned down; empty if the pod was stopped before any node was looked at
 */
public record PendingPod(String namespace, String pod, String message, List<Rejection> rejections) {
  /** Copies the list. */
  public PendingPod {
    rejections = List.copyOf(rejections);
  }
}
