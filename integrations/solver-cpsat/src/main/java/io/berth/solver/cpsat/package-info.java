/** The solver of the OPSche paper, on OR-Tools CP-SAT. Start at {@link io.berth.solver.cpsat.CpSatSolver}. */
@NullMarked
package io.berth.solver.cpsat;

import org.jspecify.annotations.NullMarked;
