/**
 * What the scheduler measures, under upstream's metric names.
 *
 * <p>Artifact: {@code io.berth:berth-framework-api}
 */
@NullMarked
package io.berth.framework.metrics;

import org.jspecify.annotations.NullMarked;
