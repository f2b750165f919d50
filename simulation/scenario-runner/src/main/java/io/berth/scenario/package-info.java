/**
 * Scenarios: a cluster in memory, its kubelets and a complete scheduler on one clock, with faults on demand and invariants that are
 * looked at as it runs.
 *
 * <p>Artifact: {@code io.berth:berth-testkit-scenario}
 */
@NullMarked
package io.berth.scenario;

import org.jspecify.annotations.NullMarked;
