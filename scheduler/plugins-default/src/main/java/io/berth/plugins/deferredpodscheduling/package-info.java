/**
 * The DeferredPodScheduling plugin.
 *
 * <p>Artifact: {@code io.berth:berth-plugins-default}
 */
@NullMarked
package io.berth.plugins.deferredpodscheduling;

import org.jspecify.annotations.NullMarked;
