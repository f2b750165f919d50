package io.berth.resize.plugins.internal.reasons;

import io.berth.framework.internal.refusals.Refusal;
import io.berth.framework.internal.refusals.RefusalKind;
import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.List;

/** The refusals of a preemption within a queue, and those that apply to every eviction. */
public final class PreemptionRefusals {
  static final String DELAY = "preemptionDelay";
  private static final String LEAVING_NODES = "leavingNodes";
  private static final int NAMED_NODES = 3;

  public static final Refusal DEVICES_COMING_FREE = Refusal.of(RefusalKind.ROOM_COMING_FREE, "claims",
      "No pod is evicted for the job yet, because the devices of ended pods are being released.")
      .withClause("the devices of ended pods are being released");
  public static final Refusal GAVE_UP = Refusal.of(RefusalKind.EVICTION_REFUSED, "search",
      "The search for victims has given up, because there are too many choices to try; wait for pods to end, or submit a smaller job.")
      .withClause("the search for victims has given up");

  private PreemptionRefusals() {}

  public static Refusal minRuntime(Instant until) {
    return Refusal.of(RefusalKind.VICTIMS_PROTECTED, "preemptMinRuntime",
        "The job can preempt from " + Figures.time(until)
            + ", when the minimum run time of a job with a lower priority ends.")
        .endingAt(until);
  }

  public static Refusal delayed(Instant until) {
    return Refusal.of(RefusalKind.EVICTIONS_DELAYED, DELAY,
        "The job can evict other pods from " + Figures.time(until) + ", when its own " + DELAY + " ends.").endingAt(until);
  }

  /** Returns the answer to a broken gang that will also lose these members, and then lacks nodes. */
  public static Refusal tooFewNodesRemain(List<PodInfo> leaving) {
    String clause = "the gang is also losing " + nodesOf(leaving) + ", and too few nodes remain for it";
    return Refusal.of(RefusalKind.EVICTION_REFUSED, LEAVING_NODES, "No pod is evicted, because " + clause + "; add nodes.")
        .withClause(clause);
  }

  /** Returns the answer to a broken gang that waits until these members need room too. */
  public static Refusal awaitsFurtherLosses(List<PodInfo> leaving, Instant until) {
    String clause = "the gang is also losing " + nodesOf(leaving);
    return new Refusal(RefusalKind.EVICTIONS_DELAYED, LEAVING_NODES, until, "No pod is evicted yet, because " + clause
        + "; it asks for room when its pods there have been replaced, or at " + Figures.time(until) + ".", clause);
  }

  private static String nodesOf(List<PodInfo> pods) {
    return Figures.nodes(pods.stream().map(PodInfo::nodeName).distinct().sorted().toList(), NAMED_NODES);
  }

  public static Refusal cheaperVictims(Instant until) {
    return Refusal.of(RefusalKind.EVICTIONS_DELAYED, Obstacle.POLICY, "The job gets its room by " + Figures.time(until)
        + ", when the minimum run time has ended for victims that lose much less work.").endingAt(until)
        .withClause("it waits for victims that lose less work");
  }

  public static Refusal startingNodes(List<String> nodes, Instant until) {
    String clause = "it waits for " + Figures.nodes(nodes, NAMED_NODES) + " to start";
    return new Refusal(RefusalKind.EVICTIONS_DELAYED, Obstacle.POLICY, until, "No node has room for the job, so " + clause
        + ". If it has no room at " + Figures.time(until) + ", it evicts other jobs. You need not do anything.", clause);
  }

  /** Returns whether this is the answer of a search that has found victims, and only waits for {@linkplain #cheaperVictims cheaper ones}. */
  public static boolean awaitsCheaperVictims(Refusal refusal) {
    return refusal.kind() == RefusalKind.EVICTIONS_DELAYED && refusal.subject().equals(Obstacle.POLICY);
  }

  /**
   * Returns the refusal to evict for a job whose room this waiting pod would reclaim.
   *
   * @param borrows whether the job's own queue would exceed its quota, and not only an ancestor
   */
  public static Refusal ownerWaits(PodInfo owner, String queue, boolean borrows) {
    String why = borrows ? "it would borrow room that queue " + queue + " waits for; wait for pods to end, or raise the quota."
        : "its parent queue would exceed its quota with room that queue " + queue + " waits for; wait for pods to end.";
    return Refusal.of(RefusalKind.OWNER_WAITS, queue, "No pod is evicted for the job, because " + why)
        .withClause("pod " + owner.key() + " of another queue waits, and would reclaim the room at once");
  }
}
