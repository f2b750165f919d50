/** The solver port, its two implementations (a local search and an external process), and the loop of solving and validating. */
@NullMarked
package io.berth.opsche.solver;

import org.jspecify.annotations.NullMarked;
