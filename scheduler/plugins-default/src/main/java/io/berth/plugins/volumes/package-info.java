/**
 * Pods whose volumes would have to be scheduled.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.volumes;

import org.jspecify.annotations.NullMarked;
