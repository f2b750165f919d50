/**
 * What each queue uses, now and once the room service is done, and the reports of it. The other parts subscribe to it.
 *
 * <p>A {@code Vacancy} is the place of a replica that is being replaced. It counts in these sums while it is held. Each arrow is a method
 * of {@code Vacancies}, and the package {@code backfill} decides when to call it.
 *
 * <pre>
 *  none
 *   │ add: the replica begins to terminate
 *   ▼
 *  NEEDLESS                      not held: it has an heir, or the service does not want the replica
 *   │ ▲      │ ▲
 *   │ │      │ │ release, match
 *   │ │      │ holdForOtherSize
 *   │ │      ▼ │
 *   │ │     AWAITS_OTHER_SIZE ─┐ held: the service's larger replicas need this room too
 *   │ │ match                  │
 *   ▼ │                        │
 *  AWAITS_CREATION ────────────┤ held: the replacement does not exist yet
 *   │ ▲                        │
 *   ▼ │ match                  │
 *  AWAITS_START ───────────────┤ held: the replacement is pending, and may be the place's claimant
 *                              │
 *                              │ giveUp: it is above the quota, or no pod can use the node or the quota
 *                              ▼
 *                           GIVEN_UP
 * </pre>
 *
 * <p>{@code match} leads from any state except {@code GIVEN_UP} directly to {@code NEEDLESS}, {@code AWAITS_CREATION} or
 * {@code AWAITS_START}. {@code remove} ends a vacancy in any state: when its time is up, or all places of its service are settled.
 *
 * <p>The other transitions keep the state:
 *
 * <ul>
 *   <li>{@code fill} gives the place, or a part of it, to an heir. A full place becomes {@code NEEDLESS} at the next {@code match}.
 *       {@code reopen} takes that back if the heir loses its room.
 *   <li>{@code giveUpNode} leaves a held place only its quota. {@code swap} exchanges the nodes of two places.
 *   <li>{@code foundNoNode} notes that the place is its claimant's only room.
 *   <li>{@code expectReplacementAt}, {@code awaitControllerUntil} and {@code markCreatable} move the times from which its end follows.
 * </ul>
 */
@NullMarked
package io.berth.queues.internal.accounting;

import org.jspecify.annotations.NullMarked;
