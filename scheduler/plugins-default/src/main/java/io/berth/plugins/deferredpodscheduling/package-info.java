/** The DeferredPodScheduling plugin. */
@NullMarked
package io.berth.plugins.deferredpodscheduling;

import org.jspecify.annotations.NullMarked;
