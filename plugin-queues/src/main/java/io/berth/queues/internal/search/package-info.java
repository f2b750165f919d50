/** The search for the victims of a queue's job. Start with {@link io.berth.queues.internal.search.VictimSearch}. */
@NullMarked
package io.berth.queues.internal.search;

import org.jspecify.annotations.NullMarked;
