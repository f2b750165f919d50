/**
 * Nodes that have a pod's images already.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.imagelocality;

import org.jspecify.annotations.NullMarked;
