/**
 * The scheduler's measurements as Micrometer meters, under upstream's metric names.
 *
 * <p>Artifact: {@code io.berth:berth-metrics-micrometer}
 */
@NullMarked
package io.berth.app.metrics;

import org.jspecify.annotations.NullMarked;
