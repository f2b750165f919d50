/**
 * The immutable view of a cluster that a solver gets: nodes, pods, which of them may move, budgets, devices and placement rules.
 *
 * <p>Artifact: {@code io.berth:berth-plugin-opsche}
 */
@NullMarked
package io.berth.opsche.snapshot;

import org.jspecify.annotations.NullMarked;
