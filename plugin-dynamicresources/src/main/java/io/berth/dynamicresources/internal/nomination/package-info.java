/**
 * Claim nomination: preemption for devices, behind the gate {@code DRAPreemption}. The rest of the plugin reaches this package through
 * {@link io.berth.dynamicresources.internal.DevicePreemption}, and creates none of it with the gate off.
 *
 * <pre>
 *  none
 *   │ prepareNomination, addNomination
 *   ▼
 *  held ──────────────┐   the devices are held against pods of equal or lower priority
 *   │ assumeVictim    │
 *   ▼                 │
 *  victims leaving ───┤   no further preemption: a victim is terminating
 *   │ pods are gone   │
 *   ▼                 │
 *  claims settling ───┤   no further preemption: a victim's claim is still allocated
 *   │ claims are      │
 *   │ deallocated,    │ removeNomination: the pod is deleted,
 *   │ Reserve         │ or its nomination is cleared or replaced
 *   ▼                 ▼
 *  placed            lost   the hold ends, and pods that it kept waiting are retried
 * </pre>
 *
 * <p>A pod is placed from any state once it is assumed or bound on any node. The engine then calls {@code removeNomination} with the
 * reason {@code BOUND}, before Reserve.
 *
 * <p>The states are not stored. They follow from two records: {@code NominatedDevices}, by pod, and {@code VictimClaims}, by node. Victims'
 * claims outlive a lost nomination. Both records are in memory only.
 *
 * <ul>
 *   <li>{@code NominationLifecycle} makes the transitions above.
 *   <li>{@code ClaimPreemption} takes part in scheduling cycles. {@code DeviceSimulator} applies victims and holds to a {@code
 *       Simulation} in the cycle state.
 *   <li>{@code WakeUps} decides which waiting pods are retried.
 *   <li>{@code PendingReleases} deallocates the claims of victims that were never bound.
 * </ul>
 *
 * <p>Across the modules, a pod with a claim preempts in these steps:
 *
 * <ol>
 *   <li>In the PostFilter of {@code DefaultPreemption}, {@code PreemptionEvaluator} chooses the victims. In its dry run,
 *       {@code DeviceSimulator} frees their claims.
 *   <li>{@code PreemptionExecutor} calls {@code RoomTracker.preempt}, which calls the extension point {@code prepareNomination}.
 *       {@code NominationLifecycle} chooses the devices, and the engine's {@code NominationRunner} keeps that choice. Without one, no pod
 *       is evicted.
 *   <li>The cycle ends, and {@code FailureHandler} gives the node to the {@code Nominator}. {@code NominationChanges} has the choice passed
 *       to {@code addNomination}, and {@code NominatedDevices} now holds the devices.
 *   <li>The request's {@code EvictionRun} evicts the victims, while {@code Preemptors} blocks the pod. {@code WakeUps} retries it when
 *       their claims are free.
 *   <li>That cycle finds the pod's node. {@code removeNomination} ends the hold, and Reserve takes the devices.
 *       {@code OpenReservation.review} ends the request when the watch shows the binding.
 * </ol>
 *
 * <p>Source: KEP-5690, and pkg/scheduler/framework/plugins/dynamicresources/preemption.go, v1.38.0-rc.0.
 */
@NullMarked
package io.berth.dynamicresources.internal.nomination;

import org.jspecify.annotations.NullMarked;
