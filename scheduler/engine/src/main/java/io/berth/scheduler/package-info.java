/**
 * The engine: a queue of pods, a picture of the cluster, and the cycles that place one after the other.
 *
 * <p>Start at {@link io.berth.scheduler.Scheduler#builder()}.
 *
 * <p>Artifact: {@code io.berth:berth-scheduler}
 */
@NullMarked
package io.berth.scheduler;

import org.jspecify.annotations.NullMarked;
