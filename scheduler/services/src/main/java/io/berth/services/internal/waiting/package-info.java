/**
 * The record of why each job waits. Searches write it, and conditions, events and reports print it.
 *
 * <ol>
 *   <li>A cycle fails. The engine's {@code FailureHandler} publishes upstream's message for an error, for a pod that a plugin now blocks,
 *       and in a profile without queues, backfill or plans.
 *   <li>Otherwise its {@code WaitReporter} asks the survey of {@code Refusals} why the free room does not suffice.
 *   <li>Each {@code Remedy} records its last {@code Refusal} of the pod in {@code Refusals} too, possibly later.
 *   <li>{@code WaitReason} composes one message from these answers, in the words of {@code WaitMessage}, and ends it with the cycle's text.
 *   <li>{@code WaitReporter} publishes it after a cycle, and when a cause changes.
 * </ol>
 *
 * <p>The engine's {@code BlockReporter} publishes the message of a pod that PreEnqueue blocks, or that waits in Permit or PreBind.
 */
@NullMarked
package io.berth.services.internal.waiting;

import org.jspecify.annotations.NullMarked;
