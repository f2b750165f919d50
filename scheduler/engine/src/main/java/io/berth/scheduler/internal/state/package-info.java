/** Where a scheduler on a cluster keeps its stored state. */
@NullMarked
package io.berth.scheduler.internal.state;

import org.jspecify.annotations.NullMarked;
