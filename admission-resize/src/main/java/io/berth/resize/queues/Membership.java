package io.berth.resize.queues;

import org.jspecify.annotations.Nullable;

/**
 * The queue that a pod is charged to, and how.
 *
 * @param podGroup the name of the pod's PodGroup; empty if the pod names none
 * @param podGroupMissing whether the pod names a PodGroup that does not exist
 * @param queue the name of the queue, which need not exist; empty if there is none
 * @param preemptible whether the pod may be evicted, and may therefore exceed the quota
 * @param warning why {@code preemptible} is an assumption, or {@code null}
 */
public record Membership(String podGroup, boolean podGroupMissing, String queue, boolean preemptible, @Nullable String warning) {}
