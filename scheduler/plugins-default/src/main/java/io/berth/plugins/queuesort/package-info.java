/**
 * The order of the active queue.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.queuesort;

import org.jspecify.annotations.NullMarked;
