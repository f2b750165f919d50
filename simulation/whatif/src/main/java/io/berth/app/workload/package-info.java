/** Workloads in a simulation. */
@NullMarked
package io.berth.app.workload;

import org.jspecify.annotations.NullMarked;
