/** Replays of workload traces and of recordings. */
@NullMarked
package io.berth.whatif.internal.replay;

import org.jspecify.annotations.NullMarked;
