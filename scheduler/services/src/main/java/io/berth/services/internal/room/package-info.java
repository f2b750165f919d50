/**
 * The implementation of {@link io.berth.framework.disruption.RoomService}. It needs only a {@link io.berth.framework.Handle}, so the engine
 * and the testkit run the same code. Not API.
 *
 * <ul>
 *   <li>{@code RoomTracker} opens and tracks the requests for room. Each is an {@code OpenReservation}, whose {@code EvictionRun} evicts.
 *   <li>{@code HeldRoom} stores the room of their winners, and each {@code JobRoom} that is held without evictions.
 *   <li>{@code RoomPrecedence} decides which of that room applies to a pod, and {@code RoomRetries} wakes the pods that were kept out.
 * </ul>
 */
@NullMarked
package io.berth.services.internal.room;

import org.jspecify.annotations.NullMarked;
