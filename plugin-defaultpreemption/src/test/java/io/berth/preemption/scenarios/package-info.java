/** Preemption and the room service in a complete scheduler. */
@NullMarked
package io.berth.preemption.scenarios;

import org.jspecify.annotations.NullMarked;
