/**
 * The parts of the queue plugins. Each package uses only earlier ones: {@code fairshare}, {@code accounting}, {@code emptycluster},
 * {@code reasons}, {@code formats}, {@code search}, {@code limits}, {@code reclaim}, {@code backfill}.
 */
@NullMarked
package io.berth.queues.internal;

import org.jspecify.annotations.NullMarked;
