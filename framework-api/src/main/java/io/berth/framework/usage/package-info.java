/**
 * Resource usage of pods, summed by a key such as a team or a queue.
 *
 * <p>Artifact: {@code io.berth:berth-framework-api}
 */
@NullMarked
package io.berth.framework.usage;

import org.jspecify.annotations.NullMarked;
