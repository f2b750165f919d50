/**
 * Evictions: the rules for victims, disruption budgets, and the {@linkplain io.berth.framework.disruption.RoomService service} that evicts
 * and holds room.
 */
@NullMarked
package io.berth.framework.disruption;

import org.jspecify.annotations.NullMarked;
