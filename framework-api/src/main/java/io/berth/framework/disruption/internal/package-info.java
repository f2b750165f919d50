/**
 * The implementation of {@link io.berth.framework.disruption.RoomService}. It needs only a {@link io.berth.framework.Handle}, so the engine
 * and the testkit run the same code. Not API.
 */
@NullMarked
package io.berth.framework.disruption.internal;

import org.jspecify.annotations.NullMarked;
