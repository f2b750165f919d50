/** Measurements of {@code berth plan}: its default search against CP-SAT, and its printed steps carried out in a simulation. */
@NullMarked
package io.berth.benchmarks.plans;

import org.jspecify.annotations.NullMarked;
