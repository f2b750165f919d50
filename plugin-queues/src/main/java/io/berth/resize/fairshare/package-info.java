/**
 * KAI-Scheduler's rules of fair share as pure functions: the division of a cluster, the order of queues, and the conditions of a reclaim.
 * {@link io.berth.resize.plugins.FairShare} applies them in a scheduler.
 *
 * <p>Artifact: {@code io.berth:berth-plugin-queues}
 */
@NullMarked
package io.berth.resize.fairshare;

import org.jspecify.annotations.NullMarked;
