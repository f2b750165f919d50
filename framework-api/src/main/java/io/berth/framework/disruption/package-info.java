/**
 * Evictions: the rules for victims, disruption budgets, and the {@linkplain io.berth.framework.disruption.RoomService service} that evicts
 * and holds room.
 *
 * <p>Artifact: {@code io.berth:berth-framework-api}
 */
@NullMarked
package io.berth.framework.disruption;

import org.jspecify.annotations.NullMarked;
