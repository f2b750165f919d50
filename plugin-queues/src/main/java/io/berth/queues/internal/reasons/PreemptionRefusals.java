package io.berth.queues.internal.reasons;

import io.berth.framework.model.PodInfo;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.RefusalKind;
import io.berth.services.internal.waiting.WaitMessage;
import java.time.Instant;
import java.util.List;

/** The refusals of a preemption within a queue, and those that apply to every eviction. */
public final class PreemptionRefusals {
  static final String DELAY = "preemptionDelay";
  private static final String LEAVING_NODES = "leavingNodes";
  private static final String NODE_OUTAGE = "nodeOutage";
  private static final int NAMED_NODES = 3;

  public static final Refusal DEVICES_COMING_FREE = WaitMessage.DEVICES_COMING_FREE.refusal("claims")
      .withClause("the devices of ended pods are being released");
  public static final Refusal GAVE_UP = WaitMessage.GAVE_UP.refusal("search").withClause("the search for victims has given up");
  public static final Refusal SIZED_BY_CLAIMS = WaitMessage.SIZED_BY_CLAIMS.refusal("nodeAllocatableResources")
      .withClause("the job's claims take CPUs or memory of its node");

  private PreemptionRefusals() {}

  public static Refusal minRuntime(Instant until) {
    return WaitMessage.LOWER_PRIORITIES_PROTECTED.refusal("preemptMinRuntime", Figures.time(until)).endingAt(until);
  }

  public static Refusal delayed(Instant until) {
    return WaitMessage.OWN_DELAY.refusal(DELAY, Figures.time(until)).endingAt(until);
  }

  /** Returns the answer to a broken gang that will also lose these members, and then lacks nodes. */
  public static Refusal tooFewNodesRemain(List<PodInfo> leaving) {
    String clause = "the gang is also losing " + nodesOf(leaving) + ", and too few nodes remain for it";
    return WaitMessage.TOO_FEW_NODES_REMAIN.refusal(LEAVING_NODES, nodesOf(leaving)).withClause(clause);
  }

  /** Returns the answer to a broken gang that waits until these members need room too. */
  public static Refusal awaitsFurtherLosses(List<PodInfo> leaving, Instant until) {
    String clause = "the gang is also losing " + nodesOf(leaving);
    return WaitMessage.FURTHER_LOSSES.refusal(LEAVING_NODES, nodesOf(leaving), Figures.time(until)).endingAt(until).withClause(clause);
  }

  /** Returns the answer to a job that lets this replacement ask first. It is asked again at the given time. */
  public static Refusal awaitsOlderJob(String replacement, Instant until) {
    return WaitMessage.OLDER_JOB_RETURNS.refusal("olderJob", replacement).endingAt(until).withClause("it waits for " + replacement);
  }

  private static String nodesOf(List<PodInfo> pods) {
    return Figures.nodes(pods.stream().map(PodInfo::nodeName).distinct().sorted().toList(), NAMED_NODES);
  }

  public static Refusal cheaperVictims(Instant until) {
    return WaitMessage.CHEAPER_VICTIMS.refusal(Obstacle.POLICY, Figures.time(until)).endingAt(until)
        .withClause("it waits for victims that lose less work");
  }

  public static Refusal startingNodes(List<String> nodes, Instant until) {
    String wait = "waits for " + Figures.nodes(nodes, NAMED_NODES) + " to start";
    return WaitMessage.SPARES_VICTIMS.refusal(Obstacle.POLICY, "the job " + wait, Figures.time(until)).endingAt(until)
        .withClause("it " + wait);
  }

  public static Refusal awaitsAutoscaler(Instant until) {
    return WaitMessage.AWAITS_AUTOSCALER.refusal(Obstacle.POLICY, Figures.time(until)).endingAt(until)
        .withClause("it waits for a node from an autoscaler");
  }

  public static Refusal awayNodes(List<String> nodes, Instant until) {
    String named = Figures.nodes(nodes, NAMED_NODES);
    return WaitMessage.AWAITS_RETURN.refusal(NODE_OUTAGE, named, Figures.time(until)).endingAt(until)
        .withClause("it waits for " + named + " to return");
  }

  /** Returns whether this is the answer of a search that has found victims, and only waits for {@linkplain #cheaperVictims cheaper ones}. */
  public static boolean awaitsCheaperVictims(Refusal refusal) {
    return refusal.kind() == RefusalKind.EVICTIONS_DELAYED && (refusal.subject().equals(Obstacle.POLICY) || awaitsReturn(refusal));
  }

  /** Returns whether this is a wait for {@link #awayNodes}. */
  public static boolean awaitsReturn(Refusal refusal) {
    return refusal.subject().equals(NODE_OUTAGE);
  }

  /**
   * Returns the refusal to evict for a job whose room this waiting pod would reclaim.
   *
   * @param borrows whether the job's own queue would exceed its quota, and not only an ancestor
   */
  public static Refusal ownerWaits(PodInfo owner, String queue, boolean borrows) {
    return (borrows ? WaitMessage.OWNER_WAITS : WaitMessage.OWNER_WAITS_FOR_PARENT).refusal(queue, queue)
        .withClause("pod " + owner.key() + " of another queue waits, and would reclaim the room at once");
  }
}
