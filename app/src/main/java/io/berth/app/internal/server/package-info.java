/** The log and the process metrics that {@code berth run} and {@code berth webhook} share. */
@NullMarked
package io.berth.app.internal.server;

import org.jspecify.annotations.NullMarked;
