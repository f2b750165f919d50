/**
 * The sentences that tell users why a job waits. Nothing in this package chooses a node or a victim.
 *
 * <p>It affects scheduling in one way: {@code PlacementSurvey} activates a pod that it has reported as unable ever to run, as soon as
 * that report is no longer true. No event may wake such a pod otherwise.
 */
@NullMarked
package io.berth.queues.internal.reasons;

import org.jspecify.annotations.NullMarked;
