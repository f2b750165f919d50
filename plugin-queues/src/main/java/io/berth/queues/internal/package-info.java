/** The queues of pods, for the endpoints of the scheduler. */
@NullMarked
package io.berth.queues.internal;

import org.jspecify.annotations.NullMarked;
