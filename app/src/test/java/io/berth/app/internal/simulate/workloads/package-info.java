/** Simulated controllers, and the scripts and manifests that change their workloads. */
@NullMarked
package io.berth.app.internal.simulate.workloads;

import org.jspecify.annotations.NullMarked;
