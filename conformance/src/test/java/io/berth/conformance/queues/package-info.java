/** Scenarios of queues with the complete scheduler. */
@NullMarked
package io.berth.conformance.queues;

import org.jspecify.annotations.NullMarked;
