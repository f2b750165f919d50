package io.berth.services.internal.room;

import static java.util.Objects.requireNonNull;

import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Room that is held for a job without evictions. It is a picture of its nodes at the job's start: with the job's pods, and without the pods
 * that must have left by then. A pod that the hold does not admit must fit into that picture too.
 *
 * <p>For example, a node of eight GPUs runs a pod with six, and is held for a member with four. The picture has four free GPUs, so a pod
 * with two may start now; a second one may follow when the six are free.
 *
 * <p>Each hold states its {@link Reason}. The class that creates a hold also decides who may pass it, and ends it.
 */
public final class JobRoom implements RoomHold {
  private final Reason reason;
  private final String plugin;
  private final JobHold view;
  private final Map<String, List<AllocationResult>> devices;
  private final Map<String, List<RoomRequest.Placement>> byNode;
  private final Set<String> vacating;
  private final Function<PodInfo, Access> access;
  private final Audience audience;
  private final BooleanSupplier hasReplicas;
  private final @Nullable Instant awaitsNodesUntil;
  final Map<String, PodInfo> keptOut = new LinkedHashMap<>();
  /** The nodes from which those pods may have been kept, also by the holds that this one continues. */
  final Set<String> closedNodes = new LinkedHashSet<>();
  InQueues inQueues;

  /**
   * The reason why room is held. Whatever depends on it is a switch without a default, so a new reason does not compile until it has a
   * precedence, a message and a metric.
   *
   * <p>Any pod may use the room that a hold leaves over. The held room itself is open to the pods that it is for, to system-critical pods
   * and to those of DaemonSets. Deferred resizes pass all holds but those for replicas, and {@link RoomPrecedence} says when a winner does.
   * Each reason names the other pods that pass. An <em>owner</em> is a job within its queue's quota, provided that the hold's job exceeds
   * the quota of its queue. A <em>last resort</em> is open only to a job that fits nowhere else.
   */
  public enum Reason {
    /**
     * A waiting job is first in line, and collects nodes as their pods end. Created by {@code Turn}.
     *
     * <p>Higher priorities pass, and so do pods that end before the job's start, and the pods of {@link #LOST_MEMBERS}, {@link #REPLICAS}
     * and {@link #LATER_PODS}. At equal priority, broken gangs and older jobs of the same queue and size pass. Owners do as a last resort.
     *
     * <p>The hold ends when the job starts, wins a request or is deleted, when another job goes before it, when its room is lost, or when
     * {@code progressDeadline} passes without progress. It is not stored: a new leader reads it from the pods' condition.
     */
    TURN,
    /**
     * A job that its queue's limit blocks collects that limit, and no nodes. Created by {@code LimitTurn}.
     *
     * <p>The same pods pass as for a {@link #TURN}, and also the jobs whose turns go before it. The hold ends when the job starts, changes
     * or gets an ordinary turn, when {@code progressDeadline} passes without progress, or when the job has asked for nodes for twice
     * {@code nodeProvisionTime}. It is not stored either.
     */
    TURN_AT_LIMIT,
    /**
     * A waiting gang keeps its first new nodes while the others are starting. Created by {@code NewNodes}.
     *
     * <p>Owners, higher priorities, and the pods of {@link #LOST_MEMBERS}, {@link #REPLICAS} and {@link #LATER_PODS} pass as a last resort.
     * No borrower passes a gang within its quota. The hold ends when the gang starts or is no longer first in its queue, when the nodes
     * become too few, or after {@code newNodeHold}. Its nodes and their expiry are stored.
     */
    STARTING_NODES,
    /**
     * A gang awaits the replacements of members that it has lost by accident. Created by {@code GangMemberHolds}.
     *
     * <p>Higher priorities pass, and owners do as a last resort. If no member survives, broken gangs and older equal jobs of its priority
     * pass too. While the hold covers a replica, the rules of {@link #REPLICAS} apply instead. It ends when the gang is whole or evicted,
     * when no replacement will come, or {@code lostMemberHold} after the Job's backoff. It is stored.
     */
    LOST_MEMBERS,
    /**
     * A job keeps its place in its team's line until its controller has replaced its pods. Created by {@code LostJobHolds}.
     *
     * <p>All pods pass except the same queue's lower priorities, and its younger jobs of equal priority. The hold ends when the
     * replacements exist, when none will come, or {@code lostMemberHold} after the Job's backoff. It is stored.
     */
    LOST_JOB,
    /**
     * A service awaits the replacements of its replicas. Created by {@code ReplicaRoom} and {@code SystemPodHolds}.
     *
     * <p>If the replicas are preemptible, a higher priority of the same queue passes as a last resort. The hold ends when the replacement
     * gets a node, is not needed or is above the quota, or after {@code replicaHold}. Those of {@code SystemPodHolds} admit no further pod,
     * and only they are not stored.
     */
    REPLICAS,
    /**
     * A job has started with one pod, and has yet to create the others. Created by {@code LaterPods}.
     *
     * <p>Higher priorities pass. The hold ends when the later pods are placed, or five minutes after the first one has started. On a
     * cluster that scales, it lasts while pods of the job are pending. It is not stored.
     */
    LATER_PODS,
    /**
     * A gang that has evicted has lost a node or a member, and keeps its other places while it searches. Created by {@code KeptPlaces}.
     *
     * <p>New pods pass if they could have passed the gang's request. The hold ends when the gang finds room or is refused, when a member is
     * deleted, or after three minutes. It lasts up to 15 while the gang lacks a member and its victims are stopping. It is not stored.
     */
    KEPT_PLACES;

    /** Returns whether such a hold has only stand-ins, and no pending pod. */
    public boolean hasOnlyStandIns() {
      return switch (this) {
        case LOST_MEMBERS, LOST_JOB, REPLICAS, LATER_PODS -> true;
        case TURN, TURN_AT_LIMIT, STARTING_NODES, KEPT_PLACES -> false;
      };
    }
  }

  /**
   * Everything that decides which pods a hold admits. Holds with equal audiences treat all pods alike.
   *
   * @param rules equal for holds that treat alike the pods of none of their owners
   * @param owners the services and groups whose pods have rights of their own
   */
  public record Audience(Object rules, Set<String> owners) {}

  /** Whether a pod may use the held room. */
  public enum Access {
    OPEN,
    /** Only if the pod's job fits nowhere else. */
    LAST_RESORT,
    CLOSED
  }

  /**
   * The part of the picture that only tenant queues read.
   *
   * @param gone the pods, on any nodes, that are gone at the job's start
   * @param toCome the requests of the job's pods that do not exist yet
   */
  public record InQueues(List<PodInfo> gone, Resources toCome) {}

  /** The facts that only some reasons have. Without a shared audience, a hold has one of its own. */
  private record Details(@Nullable Audience shared, BooleanSupplier hasReplicas, @Nullable Instant awaitsNodesUntil) {
    static final Details NONE = new Details(null, () -> false, null);
  }

  /**
   * Creates a hold that is not in force yet. The holds for starting nodes, lost pods and replicas have their own factory methods.
   *
   * @param vacating the pods on the held nodes that are gone at the job's start
   * @param access may change the holds, by noticing a lost member
   */
  public JobRoom(Reason reason, String plugin, JobHold view, List<PodInfo> vacating, Map<String, List<AllocationResult>> devices,
      InQueues inQueues, Function<PodInfo, Access> access) {
    this(reason, plugin, view, vacating, devices, inQueues, access, switch (reason) {
      case TURN, TURN_AT_LIMIT, LATER_PODS, KEPT_PLACES -> Details.NONE;
      case STARTING_NODES, LOST_MEMBERS, LOST_JOB, REPLICAS -> throw new IllegalArgumentException("use the factory method for " + reason);
    });
  }

  private JobRoom(Reason reason, String plugin, JobHold view, List<PodInfo> vacating, Map<String, List<AllocationResult>> devices,
      InQueues inQueues, Function<PodInfo, Access> access, Details details) {
    this.reason = reason;
    this.plugin = plugin;
    this.view = view;
    this.devices = devices;
    this.inQueues = inQueues;
    this.access = access;
    audience = details.shared != null ? details.shared : new Audience(this, Set.of());
    hasReplicas = details.hasReplicas;
    awaitsNodesUntil = details.awaitsNodesUntil;
    byNode = view.placements().stream().collect(Collectors.groupingBy(RoomRequest.Placement::node));
    view.placements().forEach(placement -> closedNodes.add(placement.node()));
    this.vacating = vacating.stream().map(PodInfo::uid).collect(Collectors.toSet());
  }

  /** Returns a hold for {@link Reason#STARTING_NODES}. Its room is free already, so it awaits no pod. */
  public static JobRoom ofStartingNodes(String plugin, JobHold view, Map<String, List<AllocationResult>> devices,
      Function<PodInfo, Access> access, Instant expiry) {
    return new JobRoom(Reason.STARTING_NODES, plugin, view, List.of(), devices, new InQueues(List.of(), Resources.EMPTY), access,
        new Details(null, () -> false, expiry));
  }

  /**
   * Returns a hold for {@link Reason#LOST_MEMBERS}.
   *
   * @param hasReplicas returns whether a lost member is also a replica whose place is held just now
   */
  public static JobRoom ofLostMembers(String plugin, String job, List<PodInfo> lost, Map<String, List<AllocationResult>> devices,
      Function<PodInfo, Access> access, BooleanSupplier hasReplicas) {
    return ofLostPods(Reason.LOST_MEMBERS, plugin, job, lost, devices, access, new Details(null, hasReplicas, null));
  }

  /** Returns a hold for {@link Reason#LOST_JOB}. */
  public static JobRoom ofLostJob(String plugin, String job, List<PodInfo> lost, Map<String, List<AllocationResult>> devices,
      Function<PodInfo, Access> access) {
    return ofLostPods(Reason.LOST_JOB, plugin, job, lost, devices, access, Details.NONE);
  }

  /** Returns a hold for {@link Reason#REPLICAS}. Such holds are many, so those with equal rules share an audience. */
  public static JobRoom ofReplicas(String plugin, String job, List<PodInfo> lost, Map<String, List<AllocationResult>> devices,
      Function<PodInfo, Access> access, Audience shared) {
    return ofLostPods(Reason.REPLICAS, plugin, job, lost, devices, access, new Details(shared, () -> false, null));
  }

  /** Returns a hold in which lost pods stand in for their replacements. */
  private static JobRoom ofLostPods(Reason reason, String plugin, String job, List<PodInfo> lost,
      Map<String, List<AllocationResult>> devices, Function<PodInfo, Access> access, Details details) {
    var view = new JobHold(job, lost.stream().map(pod -> new RoomRequest.Placement(pod, pod.nodeName(), true)).toList(), lost, null);
    return new JobRoom(reason, plugin, view, lost, devices, new InQueues(lost, Resources.EMPTY), access, details);
  }

  public Reason reason() {
    return reason;
  }

  @Override
  public Rank rank() {
    return switch (reason) {
      case LOST_MEMBERS, LOST_JOB, REPLICAS, LATER_PODS, KEPT_PLACES -> Rank.MISSING_PODS;
      case TURN, TURN_AT_LIMIT, STARTING_NODES -> Rank.WAITING_JOB;
    };
  }

  @Override
  public String plugin() {
    return plugin;
  }

  @Override
  public List<RoomRequest.Placement> arriving() {
    return view.placements();
  }

  @Override
  public String purpose() {
    return "held for " + view.job();
  }

  @Override
  public void retryLater(PodInfo pod) {
    if (!keptOut.containsKey(pod.uid()) && accessOf(pod) == Access.CLOSED) {
      keptOut.put(pod.uid(), pod);
    }
  }

  public Audience audience() {
    return audience;
  }

  /** Returns when a hold for {@link Reason#STARTING_NODES} expires. Call it for no other hold. */
  public Instant awaitsNodesUntil() {
    return requireNonNull(awaitsNodesUntil, "only a hold from ofStartingNodes awaits nodes");
  }

  /** Returns whether the hold keeps a replica's room. It then goes before the winners without victims on its nodes. */
  boolean isForReplicas() {
    return switch (reason) {
      case REPLICAS -> true;
      case LOST_MEMBERS -> hasReplicas.getAsBoolean();
      case TURN, TURN_AT_LIMIT, STARTING_NODES, LOST_JOB, LATER_PODS, KEPT_PLACES -> false;
    };
  }

  boolean isReplacement(PodInfo pod) {
    return isForReplicas() && access.apply(pod) == Access.OPEN;
  }

  /** Returns the hold as listeners see it. */
  public JobHold view() {
    return view;
  }

  public InQueues inQueues() {
    return inQueues;
  }

  /** Returns whether the pod may use the room. DaemonSets and system-critical pods pass every hold, and resizes all but a replica's. */
  public Access accessOf(PodInfo pod) {
    if (pod.resizeDeferred()) {
      return isForReplicas() ? Access.CLOSED : Access.OPEN;
    }
    return pod.isSystemCritical() || OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet") ? Access.OPEN : access.apply(pod);
  }

  /** Returns the job's pods on a node. */
  public List<RoomRequest.Placement> arrivingOn(String node) {
    return byNode.getOrDefault(node, List.of());
  }

  /** Returns whether the pod is gone when the job starts. */
  public boolean isVacating(PodInfo pod) {
    return vacating.contains(pod.uid());
  }

  /** Returns the devices of the job's pods, by node. */
  public Map<String, List<AllocationResult>> devices() {
    return devices;
  }
}
