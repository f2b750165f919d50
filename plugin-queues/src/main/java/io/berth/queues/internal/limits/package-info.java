/** The jobs that wait at the bounds of their queues, preemption within a queue, and the order of remedies. */
@NullMarked
package io.berth.queues.internal.limits;

import org.jspecify.annotations.NullMarked;
