/** Victims, and the room that is held for a preemptor. */
@NullMarked
package io.berth.app.internal.simulate.preemption;

import org.jspecify.annotations.NullMarked;
