/** Scenarios of queues with the complete scheduler. */
@NullMarked
package io.berth.queues.scenarios.queues;

import org.jspecify.annotations.NullMarked;
