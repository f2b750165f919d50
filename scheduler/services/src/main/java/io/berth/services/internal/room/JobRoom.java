package io.berth.services.internal.room;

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
 */
public final class JobRoom implements RoomHold {
  private final String plugin;
  private final JobHold view;
  private final Map<String, List<AllocationResult>> devices;
  private final Map<String, List<RoomRequest.Placement>> byNode;
  private final Set<String> vacating;
  private final Function<PodInfo, Access> access;
  final Map<String, PodInfo> keptOut = new LinkedHashMap<>();
  /** The nodes from which those pods may have been kept, also by the holds that this one continues. */
  final Set<String> closedNodes = new LinkedHashSet<>();
  InQueues inQueues;
  boolean isKeptAfterLoss;
  private boolean isOfVacancies;
  private @Nullable Instant awaitsNodesUntil;
  private BooleanSupplier isForReplicas = () -> false;
  private Audience audience = new Audience(this, Set.of());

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

  /**
   * Creates a hold that is not in force yet.
   *
   * @param vacating the pods on the held nodes that are gone at the job's start
   * @param access may change the holds, by noticing a lost member
   */
  public JobRoom(String plugin, JobHold view, List<PodInfo> vacating, Map<String, List<AllocationResult>> devices,
      InQueues inQueues, Function<PodInfo, Access> access) {
    this.plugin = plugin;
    this.view = view;
    this.devices = devices;
    this.inQueues = inQueues;
    this.access = access;
    byNode = view.placements().stream().collect(Collectors.groupingBy(RoomRequest.Placement::node));
    view.placements().forEach(placement -> closedNodes.add(placement.node()));
    this.vacating = vacating.stream().map(PodInfo::uid).collect(Collectors.toSet());
  }

  @Override
  public Kind kind() {
    return isKeptAfterLoss || arriving().get(0).standIn() ? Kind.LOST_MEMBERS : Kind.TURN;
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

  /** Lets the hold go before the winners without victims on its nodes while it keeps a replica's room, as a gang's hold may too. */
  public JobRoom forReplicasWhile(BooleanSupplier condition) {
    isForReplicas = condition;
    return this;
  }

  /** Marks the hold as that of a service's vacancies, before it is in force. Any other hold has an audience of its own. */
  public JobRoom ofVacancies(Audience shared) {
    isOfVacancies = true;
    audience = shared;
    return this;
  }

  /** Returns whether the hold keeps the places of a service's replicas, and not those of a gang. Both are {@code LOST_MEMBERS}. */
  public boolean isOfVacancies() {
    return isOfVacancies;
  }

  public Audience audience() {
    return audience;
  }

  /** Marks the hold as that of a gang whose other nodes are starting. */
  public JobRoom awaitingNodesUntil(Instant expiry) {
    awaitsNodesUntil = expiry;
    return this;
  }

  /** Returns when such a hold expires, or {@code null} for any other. */
  public @Nullable Instant awaitsNodesUntil() {
    return awaitsNodesUntil;
  }

  boolean isForReplicas() {
    return isForReplicas.getAsBoolean();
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

  /** Returns whether the pod may use the room. Deferred resizes, DaemonSets and system-critical pods pass every hold. */
  public Access accessOf(PodInfo pod) {
    boolean exempt = pod.resizeDeferred() || pod.isSystemCritical() || OwnerReferences.hasControllerOfKind(pod.pod(), "DaemonSet");
    return exempt ? Access.OPEN : access.apply(pod);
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
