/** The gangs that follow from the specs of distributed jobs. Begin with {@link io.berth.queues.internal.inferred.InferredGangs}. */
@NullMarked
package io.berth.queues.internal.inferred;

import org.jspecify.annotations.NullMarked;
