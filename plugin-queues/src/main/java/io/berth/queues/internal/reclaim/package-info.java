/** The shares of queues, and the rounds in which they take borrowed room back. */
@NullMarked
package io.berth.queues.internal.reclaim;

import org.jspecify.annotations.NullMarked;
