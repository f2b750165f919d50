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
 */
@NullMarked
package io.berth.resize.plugins;

import org.jspecify.annotations.NullMarked;
