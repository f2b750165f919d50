/**
 * Ports of the host.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.nodeports;

import org.jspecify.annotations.NullMarked;
