package io.berth.opsche;

import io.berth.opsche.enforce.PlanEvent;

/**
 * The end of a plan that was {@linkplain Opsche#submit(java.util.Map, io.berth.framework.Cancellation) submitted}.
 *
 * @param event the run's last event, with its state and reason
 * @param retryable true if the same plan may succeed after a pause: a budget or the rate is used up, a pod or a node is not ready, a pod is
 *     protected for a time, a target is full, or the scheduler does not lead. Also true if the run has failed or timed out; limit those
 *     retries, since the cause may last. False if the plan is done or withdrawn, or if waiting will not help: the plan, a pod, a node or
 *     the configuration has to be changed. A refusal by a victim rule of your own counts as lasting, unless it names its end
 */
public record SubmissionResult(PlanEvent event, boolean retryable) {}
