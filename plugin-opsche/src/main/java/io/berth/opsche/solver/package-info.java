/**
 * The solver port, its two implementations (a local search and an external process), and the loop of solving and validating.
 *
 * <p>Artifact: {@code io.berth:berth-plugin-opsche}
 */
@NullMarked
package io.berth.opsche.solver;

import org.jspecify.annotations.NullMarked;
