/**
 * Tells a program whether pods would fit into a cluster, without changing it. Start with {@link io.berth.fit.FitCheck}.
 *
 * <p>Artifact: {@code io.berth:berth-fit-check}
 */
@NullMarked
package io.berth.fit;

import org.jspecify.annotations.NullMarked;
