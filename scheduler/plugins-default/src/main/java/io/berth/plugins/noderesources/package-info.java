/**
 * Room for what pods request, and the ranking of nodes by it.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.noderesources;

import org.jspecify.annotations.NullMarked;
