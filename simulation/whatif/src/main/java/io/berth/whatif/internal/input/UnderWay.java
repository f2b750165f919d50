package io.berth.whatif.internal.input;

import io.berth.framework.internal.Timestamps;
import io.berth.framework.model.NodeInfo;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.objects.internal.nodes.NodeRemoval;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.internal.PodRules;
import io.berth.whatif.internal.workload.Kubelets;
import io.berth.whatif.internal.workload.Owner;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that were under way when a cluster was saved. Plans and capacity questions all take them from here. It only recognises them:
 * what follows from them, such as the replacement of a terminating pod, is left to the simulated controllers.
 *
 * <p>A node or pod that is not ready is starting only while it is young. For example, a node that joined 20 s ago is counted on, and one
 * that has not been ready for a week is not.
 */
public final class UnderWay {

  /** Pods get as long to start as nodes do. */
  private static final Duration LONGEST_START = NodeStates.LONGEST_START;

  private final Instant now;
  private final Set<String> leavingNodes;
  private final Set<String> unstartedNodes;
  private final Set<String> startingNodes;
  private final Set<String> nodesWithoutGpus;
  private final Set<String> doubtfulNodes;
  private final Set<String> failedNodes;
  private final List<Pod> terminatingPods;
  private final List<Pod> startingPods;
  private final List<Pod> sparedPods;
  private final List<Pod> podsOfUnknownFate;
  private final WorkloadsUnderWay workloads;

  /** Reads the input. A node that a manifest changes counts as staying the way that the manifest leaves it. */
  public UnderWay(SimulationInput input) {
    now = StartTime.of(input.manifests());
    Set<String> changed = input.changes().stream().map(Manifest::subject).collect(Collectors.toSet());
    workloads = new WorkloadsUnderWay(input, changed);

    List<Node> nodes = input.all(Node.class).stream().filter(node -> !changed.contains(Workloads.subject(node))).toList();
    List<Node> staying = nodes.stream().filter(node -> !NodeStates.isLeaving(node)).toList();
    List<Node> unstarted = staying.stream().filter(NodeStates::hasNotStarted).toList();
    List<Node> withoutGpus = awaitingGpus(staying, input.all(ResourceSlice.class));
    leavingNodes = names(nodes.stream().filter(NodeStates::isLeaving));
    unstartedNodes = names(unstarted.stream());
    startingNodes = names(unstarted.stream().filter(this::isYoung));
    nodesWithoutGpus = names(withoutGpus.stream());
    doubtfulNodes = names(Stream.concat(
        withoutGpus.stream().filter(this::isYoung), unstarted.stream().filter(node -> node.getMetadata().getCreationTimestamp() == null)));
    failedNodes = names(staying.stream().filter(node -> NodeStates.hasFailed(node) && !startingNodes.contains(Workloads.key(node))));

    Set<String> reachable = names(input.all(Node.class).stream().filter(node -> !Kubelets.isUnreachable(node)));
    List<Pod> pods = input.all(Pod.class).stream().filter(pod -> reachable.contains(PodStates.node(pod))).toList();
    terminatingPods = pods.stream().filter(UnderWay::isTerminating).toList();
    startingPods = pods.stream().filter(this::isStarting).toList();
    sparedPods = sparedByRemovals(pods, nodes);
    Set<String> withRules = input.customWorkloads().stream().map(Workloads::subject).collect(Collectors.toSet());
    podsOfUnknownFate = terminatingPods.stream().filter(pod -> mayComeBackUnforeseen(pod, withRules)).toList();
  }

  /** Returns the nodes that are marked as having GPUs, or list them with a count of 0, and offer none. */
  private static List<Node> awaitingGpus(List<Node> nodes, List<ResourceSlice> slices) {
    Set<String> withSlices = slices.stream()
        .filter(slice -> GpuNames.USUAL.isDriver(slice.getSpec().getDriver()) && !slice.getSpec().getDevices().isEmpty())
        .map(slice -> String.valueOf(slice.getSpec().getNodeName()))
        .collect(Collectors.toSet());
    return nodes.stream().filter(NodeStates::isMarkedForGpus)
        .filter(node -> !NodeStates.isCordoned(node) && !withSlices.contains(node.getMetadata().getName()))
        .filter(node -> GpuNames.USUAL.count(NodeInfo.of(node).allocatable()).signum() == 0)
        .toList();
  }

  private List<Pod> sparedByRemovals(List<Pod> pods, List<Node> nodes) {
    Map<String, NodeRemoval> removals = new HashMap<>();
    nodes.stream().filter(node -> !NodeStates.hasFailed(node))
        .forEach(node -> NodeRemoval.of(node).ifPresent(removal -> removals.put(Workloads.key(node), removal)));
    return pods.stream().filter(pod -> {
      NodeRemoval removal = removals.get(PodStates.node(pod));
      return removal != null && PodStates.isActive(pod) && !Workloads.isNodeAgent(pod) && removal.spares(pod, now);
    }).toList();
  }

  /** A deleted pod that has ended takes no room, and matters only if its StatefulSet waits for the name. */
  private static boolean isTerminating(Pod pod) {
    return pod.isMarkedForDeletion() && (!PodPhases.isFinished(pod) || OwnerReferences.hasControllerOfKind(pod, "StatefulSet"));
  }

  private boolean isStarting(Pod pod) {
    if (!PodStates.isActive(pod) || PodStates.isReadyInInput(pod)) {
      return false;
    }
    PodStatus status = pod.getStatus();
    return (isYoung(pod) || isWithin(LONGEST_START, status.getStartTime()))
        && Stream.concat(status.getInitContainerStatuses().stream(), status.getContainerStatuses().stream())
            .noneMatch(UnderWay::hasFailed);
  }

  private static boolean hasFailed(ContainerStatus container) {
    return Objects.requireNonNullElse(container.getRestartCount(), 0) > 0 || PodRules.waitsAfterError(container);
  }

  /** An operator that names its pods replaces one only when it is gone. A simulation does so if the pod was evicted, or by a rule. */
  private static boolean mayComeBackUnforeseen(Pod pod, Set<String> ownersWithRules) {
    return PodStates.keepsName(pod) && !Workloads.isNodeAgent(pod) && !PodStates.condition(pod, "DisruptionTarget").equals("True")
        && Owner.of(pod).filter(owner -> Workloads.kind(owner.kind()).isEmpty() && !ownersWithRules.contains(owner.toString())).isPresent();
  }

  private boolean isYoung(HasMetadata object) {
    return isWithin(LONGEST_START, object.getMetadata().getCreationTimestamp());
  }

  private boolean isWithin(Duration past, @Nullable String time) {
    return Timestamps.parse(time).filter(now.minus(past)::isBefore).isPresent();
  }

  private static Set<String> names(Stream<? extends HasMetadata> objects) {
    return Collections.unmodifiableSet(new TreeSet<>(objects.map(Workloads::key).toList()));
  }

  /** Returns whether nothing is under way that an answer counts on. */
  public boolean isEmpty() {
    return description().isEmpty();
  }

  /** Returns whether pods may yet end, start or be evicted. A workload that is stuck changes none. */
  public boolean changesPods() {
    boolean nodesChange = !startingNodes.isEmpty() || !leavingNodes.isEmpty() || !failedNodes.isEmpty();
    return nodesChange || !terminatingPods.isEmpty() || !startingPods.isEmpty() || workloads.createsPods();
  }

  /** Returns what an answer counts on: a clause for each kind of change, with the names of its objects. */
  public Map<String, List<String>> description() {
    Map<String, List<String>> clauses = new LinkedHashMap<>();
    BiConsumer<String, Collection<String>> add = (clause, names) -> clauses.put(clause, List.copyOf(names));
    add.accept("terminating pods end, and are replaced if their controllers want them", names(terminatingPods.stream()));
    add.accept("starting pods become ready", names(startingPods.stream()));
    workloads.describe(add);
    add.accept("starting nodes become ready", startingNodes);
    add.accept("nodes are removed, and their pods need room elsewhere", leavingNodes);
    add.accept("pods that their autoscaler does not evict keep their nodes for now", names(sparedPods.stream()));
    add.accept("failed nodes stay down", failedNodes);
    clauses.values().removeIf(List::isEmpty);
    return clauses;
  }

  /** Reports the terminating pods whose end or replacement is in doubt. */
  public void warnOfDoubts(Problems problems) {
    for (Pod pod : terminatingPods) {
      if (!isWithin(ObjectTimes.GRACE_OVERRUN, pod.getMetadata().getDeletionTimestamp())) {
        problems.guess("hanging pod", new Problem(null, Workloads.subject(pod), "",
            "is still terminating after its grace period, and is assumed to end", "check its finalizers and its node"));
      }
    }
    podsOfUnknownFate.forEach(pod -> problems.guess("unknown replacement", new Problem(null, Workloads.subject(pod), "",
        "is terminating, and no room is kept for a replacement, since its controller is not simulated", "ask again when it is gone")));
  }

  /** Returns the nodes that an autoscaler is removing, or that have a deletion time. */
  public Set<String> leavingNodes() {
    return leavingNodes;
  }

  /** Returns the pods on those nodes that the autoscaler does not evict, such as those with {@code do-not-disrupt}. */
  public List<Pod> sparedPods() {
    return sparedPods;
  }

  /** Returns the nodes that are down, and are neither starting nor leaving. */
  public Set<String> failedNodes() {
    return failedNodes;
  }

  /** Returns the nodes that are not ready or have a startup taint, whatever their age. */
  public Set<String> unstartedNodes() {
    return unstartedNodes;
  }

  /** Returns the young ones of the {@link #unstartedNodes}, which are counted on. */
  public Set<String> startingNodes() {
    return startingNodes;
  }

  /** Returns the nodes that are marked for GPUs and offer none. */
  public Set<String> nodesWithoutGpus() {
    return nodesWithoutGpus;
  }

  /** Returns the nodes that may soon offer more than is counted on, because their age or their number of GPUs is unknown. */
  public Set<String> doubtfulNodes() {
    return doubtfulNodes;
  }

  /** Returns the terminating pods on reachable nodes. */
  public List<Pod> terminatingPods() {
    return terminatingPods;
  }

  /** Returns the young pods that have a node, are not ready, and have neither restarted nor met an error. */
  public List<Pod> startingPods() {
    return startingPods;
  }

  public WorkloadsUnderWay workloads() {
    return workloads;
  }
}
