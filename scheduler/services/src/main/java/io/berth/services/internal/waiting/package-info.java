/**
 * The record of why each job waits. Searches write it, and conditions, events and reports print it.
 *
 * <p>Each {@code Remedy} records its last {@code Refusal} of a pod in {@code Refusals}. {@code WaitReason} composes one message from these
 * answers, in the words of {@code WaitMessage}, and the engine's {@code WaitReporter} publishes it.
 */
@NullMarked
package io.berth.services.internal.waiting;

import org.jspecify.annotations.NullMarked;
