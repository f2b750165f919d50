/** Scenarios of gangs in each format, of gangs in queues, and of backfill. */
@NullMarked
package io.berth.queues.scenarios.gangs;

import org.jspecify.annotations.NullMarked;
