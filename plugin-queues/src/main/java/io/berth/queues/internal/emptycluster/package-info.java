/** The one answer to whether a job would fit the empty cluster, which shares, turns, searches and messages use. */
@NullMarked
package io.berth.queues.internal.emptycluster;

import org.jspecify.annotations.NullMarked;
