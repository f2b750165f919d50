/**
 * Pods that PreEnqueue, Permit or PreBind plugins hold.
 *
 * <pre>
 *            5 s              plugin or reason change, or the write fails
 *   held ----------> reported -------------------------------------------> due
 *                        ^---------- at least 5 s after the last report ----'
 * </pre>
 *
 * <p>A release ends the hold in any state and cancels its timer.
 */
@NullMarked
package io.berth.scheduler.internal.blocked;

import org.jspecify.annotations.NullMarked;
