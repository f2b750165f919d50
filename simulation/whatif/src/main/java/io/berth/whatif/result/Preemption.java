package io.berth.whatif.result;

import java.time.Duration;

/**
 * A pod that was evicted to make room for another, or because its gang stayed broken.
 *
 * @param namespace the pod's namespace
 * @param pod the pod's name
 * @param node the node that it was on
 * @param at the time since the start of the run
 * @param preemptor {@code namespace/name} of the pod that got its room; empty for the member of a gang that stayed broken
 * @param why the reason why it could be evicted for that pod; empty if unknown
 */
public record Preemption(String namespace, String pod, String node, Duration at, String preemptor, String why) {}
