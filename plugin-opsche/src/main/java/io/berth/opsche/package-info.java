/**
 * The OPSche plugin, which places pending pods by moving running ones.
 *
 * <p>Artifact: {@code io.berth:berth-plugin-opsche}
 */
@NullMarked
package io.berth.opsche;

import org.jspecify.annotations.NullMarked;
