/**
 * Scheduler plugins for queues. They share one accounting for all profiles, and everything runs on the scheduler's thread.
 *
 * <pre>
 * new pod --PreEnqueue: room--&gt; active --PreFilter: room--&gt; reserved, and charged at once
 *    |                           ^   |
 *    no room        room released,   no room any more
 *    |              objects edited   |
 *    '--------------&gt; held ------' &lt;-'
 * </pre>
 *
 * <p>With {@link io.berth.resize.plugins.FairShare}, a pod that finds no node, or that an ancestor's limit holds, may reclaim:
 *
 * <pre>
 * backlog --round: victims found--&gt; room reserved --victims gone, pod bound--&gt; done
 *  |   ^                                  |
 *  |   '--eviction refused, node unfit, --'
 *  |      room unused for 30 s
 *  '--round: refused--&gt; may preempt within its queue, and stays in the backlog
 * </pre>
 *
 * <p>Artifact: {@code io.berth:berth-plugin-queues}
 */
@NullMarked
package io.berth.resize.plugins;

import org.jspecify.annotations.NullMarked;
