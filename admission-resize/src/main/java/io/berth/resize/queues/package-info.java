/**
 * The queue tree and the accounting of pods against it. The scheduler plugin and the admission webhook run the same {@link
 * io.berth.resize.queues.QueueAccounting}.
 *
 * <pre>
 * pod --annotation--&gt; PodGroup --spec.queue--&gt; leaf queue --spec.parentQueue--&gt; ... root
 *
 * pending --reserve, bind--&gt; placed --end, delete--&gt; not counted
 *    ^--------unreserve--------'
 * </pre>
 *
 * <p>A pending pod counts in {@code Requested}. A placed pod also counts in {@code Allocated} and, unless it is preemptible, in {@code
 * AllocatedNonPreemptible}.
 *
 * <p>Artifact: {@code io.berth:berth-resize-accounting}
 */
@NullMarked
package io.berth.resize.queues;

import org.jspecify.annotations.NullMarked;
