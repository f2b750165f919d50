/**
 * KAI-Scheduler's custom resources as fabric8 objects. Fields keep KAI's names and units, and unknown fields are ignored. Only the
 * definitions of the two kinds need to be installed in a cluster, not KAI itself.
 *
 * <p>Artifact: {@code io.berth:berth-resize-accounting}
 */
@NullMarked
package io.berth.resize.kai;

import org.jspecify.annotations.NullMarked;
