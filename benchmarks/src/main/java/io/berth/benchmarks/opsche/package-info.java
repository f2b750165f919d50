/** Measurements of planning: the speed of snapshot, search and validation, and the gain on a production trace. */
@NullMarked
package io.berth.benchmarks.opsche;

import org.jspecify.annotations.NullMarked;
