/**
 * Pods that PreEnqueue, Permit or PreBind plugins block.
 *
 * <pre>
 *            5 s              plugin or reason change, or the write fails
 *   blocked -------> reported -------------------------------------------> due
 *                        ^---------- at least 5 s after the last report ----'
 * </pre>
 *
 * <p>A release ends the block in any state and cancels its timer.
 */
@NullMarked
package io.berth.scheduler.internal.blocked;

import org.jspecify.annotations.NullMarked;
