package io.berth.whatif.result;

/**
 * A pod and the node that it is on.
 *
 * @param namespace the pod's namespace
 * @param pod the pod's name
 * @param node the node's name
 */
public record Placement(String namespace, String pod, String node) {}
