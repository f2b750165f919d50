/**
 * The solver of the OPSche paper, on OR-Tools CP-SAT. Start at {@link io.berth.solver.cpsat.CpSatSolver}.
 *
 * <p>Artifact: {@code io.berth:berth-solver-cpsat}
 */
@NullMarked
package io.berth.solver.cpsat;

import org.jspecify.annotations.NullMarked;
