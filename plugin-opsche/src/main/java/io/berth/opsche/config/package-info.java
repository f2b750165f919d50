/**
 * The arguments of the OPSche plugin.
 *
 * <p>Artifact: {@code io.berth:berth-plugin-opsche}
 */
@NullMarked
package io.berth.opsche.config;

import org.jspecify.annotations.NullMarked;
