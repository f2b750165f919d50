/** Limits, fair share, reclaim and backfill. */
@NullMarked
package io.berth.app.internal.simulate.queues;

import org.jspecify.annotations.NullMarked;
