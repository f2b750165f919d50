/**
 * Services for plugins that plan several placements at once.
 *
 * <p>Artifact: {@code io.berth:berth-framework-api}
 */
@NullMarked
package io.berth.framework.planning;

import org.jspecify.annotations.NullMarked;
