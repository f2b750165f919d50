/**
 * Pods that name their node.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.nodename;

import org.jspecify.annotations.NullMarked;
