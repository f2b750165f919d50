/**
 * The shares of queues, and the rounds in which they take borrowed room back. A job reclaims in these steps:
 *
 * <ol>
 *   <li>The job's cycle fails, and the PostFilter of {@code FairShare} puts it into the {@code Backlog}, which asks the {@code Ticker} for
 *       a <em>round</em>.
 *   <li>{@code SharedFairShare.tick} divides the cluster anew. {@code Backlog.serve} selects the jobs, and {@code ReclaimRound.run} serves
 *       them by queue.
 *   <li>A {@code ReclaimAttempt} offers other queues' pods to the {@code VictimSearch}. The job's {@code Entitlement} says which it may
 *       take. In a large cluster, a {@code GpuFocus} first narrows the offer to the pods and nodes that can give the job its GPUs.
 *   <li>{@code Reclaims} opens a request for room. The victims' deletion wakes the job, by the hints of the plugins that rejected it.
 *       Meanwhile Filter keeps other pods out. {@code WinnerWait} gives up room that stays unused.
 *   <li>A job without victims is refused. If its queue runs a lower priority, it gets another cycle, in which it preempts.
 * </ol>
 */
@NullMarked
package io.berth.queues.internal.reclaim;

import org.jspecify.annotations.NullMarked;
