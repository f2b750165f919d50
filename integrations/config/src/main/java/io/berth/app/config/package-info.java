/**
 * Configuration files of the scheduler.
 *
 * <p>Artifact: {@code io.berth:berth-config}
 */
@NullMarked
package io.berth.app.config;

import org.jspecify.annotations.NullMarked;
