/**
 * The {@code berth} command.
 *
 * <p>Artifact: {@code io.berth:berth-app}
 */
@NullMarked
package io.berth.app;

import org.jspecify.annotations.NullMarked;
