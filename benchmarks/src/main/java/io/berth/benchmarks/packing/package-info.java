/** The experiment of the FGD paper (Weng et al., USENIX ATC 2023), through the real scheduler. */
@NullMarked
package io.berth.benchmarks.packing;

import org.jspecify.annotations.NullMarked;
