package io.berth.framework.disruption;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one service that makes room. Preemption, resizes, reclaims and plans each have their own search. All ask this service which pods
 * may be evicted, and hand it their result. It nominates the winners, evicts the victims, and holds the room until the winners are bound.
 *
 * <p>A request passes through the {@linkplain Reservation.State states} {@code EVICTING}, {@code RELEASING} and {@code FREE}, and ends as
 * {@code BOUND} or {@code ABANDONED}. The eviction reference of the manual draws them, with each reason for which a request is given up.
 *
 * <table>
 *   <caption>What the cause decides</caption>
 *   <tr><th></th><th>preemption or resize in PostFilter</th><th>preemption by {@link #open}</th><th>reclaim</th><th>plan</th></tr>
 *   <tr><th>unused room is given up by</th><td>the pod's cycles</td><td colspan="2">the service, as drawn</td><td>the plugin</td></tr>
 *   <tr><th>victims leave</th><td>together, the last one last</td><td colspan="2">together</td><td>one by one</td></tr>
 *   <tr><th>after a failure</th><td>the pod searches again</td><td colspan="2">five attempts</td><td>repeated only if throttled</td></tr>
 *   <tr><th>node and devices are held against</th><td colspan="2">equal and lower priorities</td>
 *     <td colspan="2">all but system-critical pods</td></tr>
 *   <tr><th>topology domains are held</th><td colspan="2">with queues, backfill or plans</td><td colspan="2">yes</td></tr>
 *   <tr><th>limits and the brake for victims apply</th><td colspan="2">no</td><td colspan="2">yes</td></tr>
 * </table>
 *
 * <p>A preemptor's room is also held against the priorities of its victims, if those are higher than its own.
 * For every cause, a group whose eviction has begun is evicted whole, and the queue plugins hold the winners' room in their queues.
 * The wait for claims has no time limit, and a workload whose evictions were in vain may evict nothing more for a while.
 * All state is in memory; a scheduler that starts {@linkplain RoomRequest#isResumed resumes} the requests that nominations show.
 * Call the service on the scheduler's thread; only Berth implements it.
 */
public interface RoomService {
  /** The outcome of {@link #open}. */
  sealed interface Opening {
    /** The room is held. */
    record Opened(Reservation reservation) implements Opening {}

    /**
     * Nothing is held, and no pod is evicted.
     *
     * @param retryAt when the same request may pass, or {@code null} if time alone does not help
     */
    record Refused(Status status, @Nullable Instant retryAt) implements Opening {}
  }

  /** Returns the rules for the victims of one pod. */
  VictimRules victimRules(EvictionCause cause, PodInfo preemptor);

  /** Returns the rules for the victims of one pod, with the caller's own rules first. They replace the plugin of the same name. */
  VictimRules victimRules(EvictionCause cause, PodInfo preemptor, PreemptionExtensions own);

  /** Returns all reasons why a plan must not move a running pod, whichever pod gets its room. Empty if there is none. */
  List<PreemptionEligibility.NotEligible> refusalsToMove(PodInfo pod, NodeInfo node);

  /**
   * Opens a request, where {@link io.berth.framework.planning.Planning} is available. Evictions start in a later task. A PostFilter plugin
   * that preempts uses a {@link PreemptionExecutor} instead.
   * It is refused if the {@linkplain #victimRules victim rules} protect a victim from all of its winners.
   *
   * @param listener is called for this request only, after the other listeners
   */
  Opening open(RoomRequest request, RoomListener listener);

  /** Returns the open reservations, oldest first. */
  List<Reservation> reservations();

  /** Returns the reservation that holds room for this pod, or {@code null}. */
  @Nullable Reservation reservationOf(PodInfo pod);

  /** Returns the room that is held on a node, oldest first. It includes winners that are assumed and not bound yet. */
  List<RoomRequest.Placement> placementsOn(String node);

  /** Returns whether the pod was chosen as a victim and is expected to leave its node. */
  boolean isVictim(PodInfo pod);

  /** Returns whether a placed pod is a victim or is terminating, and has not overrun its grace period by 30 s. */
  boolean isLeaving(PodInfo pod);

  /**
   * Returns whether the room of a nominated or reserving pod is held against another pod. That is so for equal and lower priorities, and
   * often for higher ones, as after a reclaim. A plugin that {@linkplain io.berth.framework.NominationExtensions holds a resource of its
   * own} asks this for each nominated pod. No room is held against the holder itself.
   */
  boolean isHeldAgainst(PodInfo holder, PodInfo other);

  /** Adds a listener for all requests. */
  void addListener(RoomListener listener);
}
