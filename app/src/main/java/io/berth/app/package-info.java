/**
 * The {@code berth} command, and the scheduler of {@code berth run} for an application.
 *
 * <p>Artifact: {@code io.berth:berth-app}
 */
@NullMarked
package io.berth.app;

import org.jspecify.annotations.NullMarked;
