package io.berth.whatif.internal.workload;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.KubeletOptions;
import io.berth.simulator.ResizeRule;
import io.berth.simulator.SimulatedKubelet;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.kubelet.Incident;
import io.berth.simulator.internal.kubelet.KubeletAccess;
import io.berth.simulator.internal.kubelet.KubeletEnvironment;
import io.berth.whatif.internal.timeline.Changes;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The environment in which a simulation runs the {@link SimulatedKubelet}. A pod is running and ready as soon as it is bound to a ready
 * node and has its volumes, is resized at once, and takes its whole grace period to stop. Loaded pods keep their status until something
 * happens to them or to their node.
 */
public final class Kubelets implements KubeletEnvironment {
  private static final KubeletOptions WITHOUT_DELAYS =
      KubeletOptions.defaults().withStartDelay(Duration.ZERO).withResizeDelay(Duration.ZERO).withResizes(ResizeRule.withinCapacity());

  private final InMemoryCluster cluster;
  private final Cluster client;
  private final Predicate<Pod> served;
  private final SimulatedKubelet kubelet;
  private final Map<String, Map<String, Pod>> podsByNode = new HashMap<>();
  /** The UIDs of the pods that are to become running and ready. */
  private final Set<String> starting = new HashSet<>();
  /** The pods that have not started for lack of a volume, by UID. */
  private final Map<String, Pod> withoutVolume = new LinkedHashMap<>();
  private final ExclusiveDisks disks;
  private final TimedEnds ends;
  private final Departures departures;
  private final Timers timers;
  /** The latest incident of each pod other than a start, by UID. */
  private final Map<String, Incident> lastFaults = new HashMap<>();
  private final List<IncidentListener> listeners = new ArrayList<>();
  /** The {@link Timers#nanoTime} of the latest refusal. */
  private OptionalLong lastRefusal = OptionalLong.empty();
  private boolean started;

  /** A listener for the effects of faulty nodes and containers, as in {@link KubeletEnvironment#report}. */
  @FunctionalInterface
  public interface IncidentListener {
    void happened(Pod pod, Incident incident, String cause);
  }

  /**
   * Creates kubelets that do nothing until they are started.
   *
   * @param client the cluster, with watches that call their sinks in the order in which they were opened
   * @param served the pods for which the kubelets are responsible
   */
  Kubelets(InMemoryCluster cluster, Cluster client, Timers timers, Checkpoints checkpoints, Predicate<Pod> served) {
    this.cluster = cluster;
    this.client = client;
    this.served = served;
    this.timers = timers;
    disks = new ExclusiveDisks(cluster);
    ends = new TimedEnds(cluster, timers, checkpoints);
    departures = new Departures(cluster, timers);
    kubelet = KubeletAccess.get().kubelet(client, timers, new ImmediateExecutor(), WITHOUT_DELAYS, this);
  }

  /** Starts kubelets that only end deleted pods, for a trace or a recording, which has all other changes of its pods. */
  public static Kubelets startForReplay(InMemoryCluster cluster, Timers timers) {
    var kubelets =
        new Kubelets(cluster, cluster, timers, new Checkpoints(new PodHistory(cluster, timers::now), cluster, timers),
            Pod::isMarkedForDeletion);
    kubelets.start();
    return kubelets;
  }

  static boolean isReachable(@Nullable Node node) {
    return node != null && !isUnreachable(node);
  }

  public static boolean isUnreachable(@Nullable Node node) {
    return readiness(node).equals("Unknown");
  }

  /** Returns the status of the node's {@code Ready} condition; a node without it counts as ready. */
  private static String readiness(@Nullable Node node) {
    return conditions(node).stream().filter(c -> "Ready".equals(c.getType())).map(c -> String.valueOf(c.getStatus())).findFirst()
        .orElse("True");
  }

  static List<NodeCondition> conditions(@Nullable Node node) {
    return node == null || node.getStatus() == null ? List.of() : node.getStatus().getConditions();
  }

  /** Opens these watches before the kubelet's, so that the answers below are current when it asks. */
  void start() {
    client.watch(ResourceKind.PODS, new Changes<Pod>(pod -> podChanged(null, pod), this::podChanged, this::podDeleted));
    client.watch(ResourceKind.NODES, new Changes<Node>(this::nodeAdded, this::nodeUpdated, this::review));
    client.watch(VolumeKinds.CLAIMS, new Changes<PersistentVolumeClaim>(claim -> {}, (before, claim) -> claimChanged(), claim -> {}));
    started = true;
    kubelet.start();
  }

  @Override
  public boolean serves(Pod pod) {
    return served.test(pod);
  }

  /** A pod that bypasses the scheduler has passed {@link KubeletAdmission}. */
  @Override
  public boolean checksNewPods() {
    return false;
  }

  @Override
  public boolean completesLoadedResizes() {
    return false;
  }

  @Override
  public boolean mayRun(Pod pod) {
    if (!starting.contains(pod.getMetadata().getUid())) {
      return false;
    }
    if (PodStates.unscheduledClaim(pod, cluster).isPresent() || (!PodPhases.of(pod).equals("Running") && disks.conflict(pod) != null)) {
      withoutVolume.put(pod.getMetadata().getUid(), pod);
      return false;
    }
    disks.started(pod);
    return readiness(cluster.node(PodStates.node(pod))).equals("True");
  }

  @Override
  public Optional<Duration> timeToStop(Pod pod) {
    return departures.timeToStop(pod);
  }

  @Override
  public int exitCode(Pod pod) {
    return pod.isMarkedForDeletion() ? PodRules.KILLED : 0;
  }

  @Override
  public Optional<End> endOf(Pod pod, Instant admitted, @Nullable Instant start) {
    return ends.of(pod);
  }

  @Override
  public void report(Pod pod, Incident incident, String cause) {
    listeners.forEach(listener -> listener.happened(pod, incident, cause));
    if (incident != Incident.STARTED) {
      lastFaults.put(pod.getMetadata().getUid(), incident);
    }
    switch (incident) {
      case REFUSED -> {
        lastRefusal = OptionalLong.of(timers.nanoTime());
        ends.interrupt(pod);
      }
      case STUCK, CRASHED -> ends.interrupt(pod);
      case STARTED -> ends.resume(pod);
      case HANGING -> {
      }
    }
  }

  public void onIncident(IncidentListener listener) {
    listeners.add(listener);
  }

  /** Returns the latest fault that has hit the pod, even if the pod has recovered since. */
  public Optional<Incident> lastFault(Pod pod) {
    return Optional.ofNullable(lastFaults.get(pod.getMetadata().getUid()));
  }

  /** Returns whether a fault keeps the pod from running. */
  public boolean isIdle(Pod pod) {
    return ends.isIdle(pod);
  }

  /** Returns whether a refused pod has yet to fail, and no pod was refused after the given {@link Timers#nanoTime}. */
  boolean areRefusingSince(long nanoTime) {
    return lastRefusal.stream().anyMatch(at -> at <= nanoTime && timers.nanoTime() - at < Incident.REFUSAL_DELAY.toNanos());
  }

  /** Returns the kubelets, whose nodes can be broken and repaired. */
  public SimulatedKubelet simulated() {
    return kubelet;
  }

  /** Returns whether the grace period of a pod is running whose UID does not match. */
  public boolean areStoppingExcept(Predicate<String> uids) {
    return departures.isUnderWayExcept(uids.or(uid -> lastFaults.get(uid) == Incident.HANGING));
  }

  TimedEnds ends() {
    return ends;
  }

  List<Pod> podsOn(String node) {
    return podsByNode.getOrDefault(node, Map.of()).values().stream().flatMap(pod -> Stream.ofNullable(cluster.get(pod))).toList();
  }

  /** Lets the node's terminating pods end, also those that were loaded in that state. */
  void finishTerminations(String node) {
    for (Pod pod : podsOn(node)) {
      if (pod.isMarkedForDeletion()) {
        departures.begin(pod);
        kubelet.recheck(pod);
      }
    }
  }

  /** Ends a terminating pod before its grace period is over, unless its node is unreachable. */
  public void endEarly(Pod pod) {
    if (isReachable(cluster.node(PodStates.node(pod)))) {
      departures.collect(pod);
    }
  }

  /** Lets a loaded pod become running and ready. */
  public void finishStart(Pod pod) {
    starting.add(pod.getMetadata().getUid());
    kubelet.recheck(pod);
  }

  private void podChanged(@Nullable Pod before, Pod pod) {
    if (!PodStates.isBound(pod)) {
      return;
    }
    String uid = pod.getMetadata().getUid();
    podsByNode.computeIfAbsent(PodStates.node(pod), node -> new LinkedHashMap<>()).put(uid, pod);
    ends.changed(pod);
    if (before != null) {
      departures.updated(before, pod);
    }
    if (PodPhases.isFinished(pod)) {
      release(pod);
    } else if (started && (before == null ? PodStates.condition(pod, "Ready").isEmpty() : !PodStates.isBound(before))) {
      starting.add(uid);
    } else if (before == null) {
      disks.started(pod);
    } else if (runs(pod)) {
      starting.remove(uid);
    }
  }

  private static boolean runs(Pod pod) {
    return PodPhases.of(pod).equals("Running") && PodStates.isReady(pod);
  }

  /** Returns whether a running pod is unready for reasons of its own. The loss of a node changes only the pod's conditions. */
  private static boolean hasUnreadyContainer(Pod pod) {
    return PodPhases.of(pod).equals("Running")
        && pod.getStatus().getContainerStatuses().stream().anyMatch(container -> Boolean.FALSE.equals(container.getReady()));
  }

  private void release(Pod pod) {
    starting.remove(pod.getMetadata().getUid());
    if (disks.ended(pod)) {
      claimChanged();
    }
  }

  /** Returns the pods that have a node but cannot start there, because another node has their disk. */
  List<Shortfall> blocked() {
    return withoutVolume.values().stream().flatMap(waiting -> Stream.ofNullable(cluster.get(waiting))).filter(PodStates::isActive)
        .flatMap(pod -> Stream.ofNullable(disks.conflict(pod)).map(reason -> new Shortfall(Workloads.subject(pod), reason))).toList();
  }

  private void podDeleted(Pod pod) {
    Map<String, Pod> pods = podsByNode.get(PodStates.node(pod));
    if (pods != null) {
      pods.remove(pod.getMetadata().getUid());
    }
    ends.deleted(pod);
    departures.forget(pod);
    lastFaults.remove(pod.getMetadata().getUid());
    release(pod);
  }

  private void nodeAdded(Node node) {
    String name = node.getMetadata().getName();
    if (started) {
      podsOn(name).forEach(ends::changed);
    }
    connect(node);
    if (NodeStates.isOutOfService(node)) {
      finishTerminations(name);
    }
  }

  private void nodeUpdated(Node before, Node node) {
    String name = node.getMetadata().getName();
    if (!readiness(before).equals(readiness(node))) {
      review(node);
      connect(node);
      for (Pod pod : podsOn(name)) {
        if (PodStates.isActive(pod) && !runs(pod) && !hasUnreadyContainer(pod)) {
          starting.add(pod.getMetadata().getUid());
          kubelet.recheck(pod);
        }
      }
      claimChanged();
    } else if (NodeStates.isOutOfService(node) && !NodeStates.isOutOfService(before)) {
      finishTerminations(name);
    }
  }

  /** Updates the ends of the pods of a node that was deleted or whose readiness has changed. */
  private void review(Node node) {
    podsOn(node.getMetadata().getName()).forEach(ends::changed);
    finishTerminations(node.getMetadata().getName());
  }

  private void connect(Node node) {
    if (isUnreachable(node)) {
      kubelet.disconnect(node.getMetadata().getName());
    } else {
      kubelet.reconnect(node.getMetadata().getName());
    }
  }

  private void claimChanged() {
    List<Pod> waiting = List.copyOf(withoutVolume.values());
    withoutVolume.clear();
    waiting.forEach(kubelet::recheck);
  }
}
