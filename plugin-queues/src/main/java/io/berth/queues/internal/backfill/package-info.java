/**
 * The choice of the room that is held for a waiting job ({@code Turns}), for the lost members of a gang ({@code GangMemberHolds}), and for
 * the replicas of a service ({@code ReplicaHolds}).
 *
 * <p>{@code ReplicaHolds} follows the pods of services, and calls the other classes when a replica is replaced:
 *
 * <ol>
 *   <li>The replica begins to terminate. {@code PodControllers} names its service and position, and a {@code Vacancy} is added to
 *       {@code Vacancies}. The package {@code accounting} has both, and a diagram of the states.
 *   <li>{@code VacancyMatcher} decides which vacancies are held, and for which pending pods. It has a {@code ReplicaPosition} for each
 *       position, and asks {@code ReplicaSizes} whether larger replicas need further places.
 *   <li>{@code ReplicaRoom} puts the held places into the {@code HeldRoom}, as a {@code JobRoom} with the reason {@code REPLICAS}.
 *       {@code JobHoldFilter} then rejects a pod that would take that room, unless {@code JobRoom.accessOf} exempts it or
 *       {@code Vacancies.accessOf} admits it, as it does the replacement. {@code JobRoomInQueues} keeps the quota.
 *   <li>The replacement gets or wins a node. {@code ReplicaHeirs} chooses the places that it fills, and steps 2 and 3 end their hold.
 *   <li>A periodic review removes the vacancies that are settled, or whose time is up by {@code ReplicaDeadlines}. It gives up
 *       those that are above the quota or of no use.
 * </ol>
 *
 * <p>{@code StoredVacancy} and {@code StoredHeir} carry the held places to the next leader. {@code SystemPodHolds} has the places of
 * DaemonSets and of system-critical replicas.
 */
@NullMarked
package io.berth.queues.internal.backfill;

import org.jspecify.annotations.NullMarked;
