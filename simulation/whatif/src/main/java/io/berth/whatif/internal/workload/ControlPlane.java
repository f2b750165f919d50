package io.berth.whatif.internal.workload;

import io.berth.framework.FeatureGates;
import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.selector.NodeTaint;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.workloads.JobState;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.Controller;
import io.berth.simulator.DisruptionController;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.controllers.DaemonSetController;
import io.berth.simulator.controllers.DeploymentController;
import io.berth.simulator.controllers.JobController;
import io.berth.simulator.controllers.NodeLifecycleController;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.simulator.controllers.ReplicationManager;
import io.berth.simulator.controllers.StatefulSetController;
import io.berth.simulator.controllers.TaintEvictionController;
import io.berth.simulator.controllers.VolumeController;
import io.berth.whatif.internal.timeline.Changes;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The controllers of a simulated cluster, and the changes that a user makes to it. A controller starts when the first object that concerns
 * it appears. Methods must be called between the events of virtual time, not from within one.
 */
public final class ControlPlane {
  private final InMemoryCluster cluster;
  private final VirtualTime time;
  private final FeatureGates gates;
  private final Problems problems;
  private final ControllerLoop loop;
  private final SharedInformers informers;
  private final InjectedContainers injected;
  private final OperatorReactions operators;
  private final PodCreator creator;
  private final RefusedPods refusedPods;
  private final Cluster client;
  private final Kubelets kubelets;
  private final NodeOperations nodes;
  private final Applier applier;
  private final Ownership ownership = new Ownership();
  private final PodHistory history;
  private final Checkpoints checkpoints;
  private final Set<String> createdNodes = new LinkedHashSet<>();
  private final Set<String> failedAtStart = new HashSet<>();
  private final List<Shortfall> leftOut = new ArrayList<>();

  /**
   * Creates the control plane of a cluster whose watches run on {@code time}.
   *
   * @param kinds the kinds that plugins watch
   */
  public ControlPlane(InMemoryCluster cluster, VirtualTime time, List<ResourceKind<?>> kinds, FeatureGates gates, Problems problems) {
    this.cluster = cluster;
    this.time = time;
    this.gates = gates;
    this.problems = problems;
    history = new PodHistory(cluster, time::now);
    checkpoints = new Checkpoints(history, cluster, time);
    loop = new ControllerLoop(time);
    informers = new SharedInformers(cluster, loop::changed);
    injected = new InjectedContainers(cluster, problems);
    kubelets = new Kubelets(cluster, informers.asCluster(), time, checkpoints, pod -> !informers.isOmitted(pod));
    var admission = new KubeletAdmission(cluster, kubelets);
    refusedPods = new RefusedPods(cluster, time::now);
    operators = new OperatorReactions(cluster, informers, loop, problems);
    creator = new PodCreator(cluster, informers, injected, new OperatorPods(cluster, operators), admission, refusedPods);
    client = new ControllerClient(informers, creator);
    nodes = new NodeOperations(cluster, kubelets, client, loop);
    applier = new Applier(cluster, time::now, ownership, admission, kinds, problems);
  }

  /**
   * Stores the input in its order and lets the workloads create their first pods.
   *
   * @param omitted pods that stay out of the cluster but count for their workloads: finished ones, and those on unknown nodes
   */
  public void load(List<Manifest> input, List<Manifest> omitted) {
    ownership.learn(Stream.concat(input.stream(), omitted.stream()).map(Manifest::object).toList());
    long errors = problems.errorCount();
    input.forEach(manifest -> applier
        .load(
            manifest.object() instanceof Job job ? new Manifest(TimedEnds.withinDeadline(job, time.now()), manifest.origin()) : manifest));
    if (problems.errorCount() == errors) {
      start(input, omitted);
    }
  }

  private void start(List<Manifest> input, List<Manifest> omitted) {
    omitted.forEach(manifest -> informers.addOmitted(asIfStored((Pod) manifest.object())));
    Ownership.restoreReplicaSets(informers.withPrefix(ResourceKind.PODS, ""), cluster);
    cluster.list(Workloads.JOBS).stream().filter(job -> JobShortfalls.failure(job).isPresent()).map(Workloads::subject)
        .forEach(failedAtStart::add);
    injected.learn(input);
    history.start(informers);
    kubelets.start();
    nodes.start(informers);
    operators.start();
    new StandInController(cluster, creator, nodes).start(informers);
    startFor(ResourceKind.REPLICA_SETS, new ReplicaSetController(client, loop, loop, Duration.ZERO));
    startFor(Workloads.DEPLOYMENTS, new DeploymentController(client, loop, loop, Duration.ZERO, PodCreator::templateHash));
    startFor(ResourceKind.REPLICATION_CONTROLLERS, new ReplicationManager(client, loop, loop, Duration.ZERO));
    startFor(ResourceKind.STATEFUL_SETS, new StatefulSetController(client, loop, loop, Duration.ZERO));
    Controller volumes = new VolumeController(client, loop, loop, Duration.ZERO);
    VolumeKinds.ALL.forEach(kind -> startFor(kind, volumes));
    startFor(Workloads.DAEMON_SETS, new DaemonSetController(client, loop, loop, Duration.ZERO, gates));
    startFor(Workloads.JOBS, new JobController(client, loop, loop, Duration.ZERO, time));
    runDue();
    startFor(ResourceKind.POD_DISRUPTION_BUDGETS, DisruptionController.forSnapshot(client, loop, loop));
    runDue();
    warnOfMissingPods(input);
  }

  /** Returns the pods that {@link #load} has left out, with the UIDs and owners that the controllers see. */
  public List<Pod> omittedPods() {
    return informers.withPrefix(ResourceKind.PODS, "").stream().filter(informers::isOmitted).toList();
  }

  private Pod asIfStored(Pod given) {
    String uid = Workloads.hasUid(given) ? given.getMetadata().getUid() : Ownership.uidFor(Workloads.subject(given));
    Pod pod = Fields.with(ownership.link(PodStates.withAssumedStatus(given)), "metadata.uid", uid);
    pod.getMetadata().setCreationTimestamp(Objects.toString(given.getMetadata().getCreationTimestamp(), time.now().toString()));
    pod.setStatus(Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new));
    return pod;
  }

  private <T extends HasMetadata> void startFor(ResourceKind<T> kind, Controller controller) {
    informers.watch(kind, new Changes<T>(object -> controller.start(), (before, after) -> {}, object -> {}));
  }

  /** From now on, nodes are tainted when their conditions change, and {@code NoExecute} taints of nodes and devices evict pods. */
  public void startNodeControllers() {
    Controller lifecycle = new NodeLifecycleController(client, loop, loop, Duration.ZERO);
    Controller eviction = new TaintEvictionController(client, loop, loop, Duration.ZERO, gates);
    BiConsumer<Node, Node> changed = (before, node) -> {
      if (!Kubelets.conditions(before).equals(Kubelets.conditions(node))) {
        lifecycle.start();
      }
      if (node.getSpec() != null && node.getSpec().getTaints().stream().anyMatch(taint -> NodeTaint.NO_EXECUTE.equals(taint.getEffect()))) {
        eviction.start();
      }
    };
    informers.watch(ResourceKind.NODES, new Changes<Node>(node -> changed.accept(node, node), changed, node -> {}));
    new DeviceTaintEviction(cluster, informers, loop, problems).start();
  }

  /** Returns the pods that controllers have created, by the subject of their nearest owner among these manifests. */
  public Map<String, List<Pod>> generatedPods(List<Manifest> input) {
    Set<String> given = input.stream().filter(m -> Workloads.isWorkload(m.object())).map(Manifest::subject).collect(Collectors.toSet());
    return history.toPlace().stream()
        .filter(replica -> !replica.isLoaded())
        .map(PodHistory.Replica::pod)
        .collect(Collectors.groupingBy(pod -> owners(pod).filter(given::contains).findFirst().orElse("")));
  }

  private void warnOfMissingPods(List<Manifest> input) {
    Map<String, List<Pod>> generated = generatedPods(input);
    for (Manifest manifest : input) {
      int added = generated.getOrDefault(manifest.subject(), List.of()).size();
      if (added > 0 && Workloads.hasUid(manifest.object())) {
        String what = "comes from an API server, but " + added + " of its pods " + (added == 1 ? "is" : "are") + " not in the input";
        String advice = "added as if its controller had just created " + (added == 1 ? "it" : "them")
            + (manifest.object() instanceof Job ? "; after failures, the real controller may wait up to 10 minutes for its backoff" : "");
        var problem = new Problem(manifest.origin(), manifest.subject(), "", what, advice);
        problems.guess("missing pods of " + manifest.object().getKind(), problem);
      }
    }
  }

  /**
   * Creates or updates the objects, and returns a result for each. A new node is cordoned until its DaemonSet pods have been tried, since
   * on a cluster they start while the node is not yet ready for other pods.
   */
  public List<Applier.Result> apply(List<Manifest> manifests, Applier.Mode mode) {
    userChanged();
    boolean daemons =
        !informers.withPrefix(Workloads.DAEMON_SETS, "").isEmpty() || manifests.stream().anyMatch(m -> m.object() instanceof DaemonSet);
    List<Applier.Result> results = new ArrayList<>();
    List<String> joining = new ArrayList<>();
    for (Manifest manifest : manifests) {
      Manifest applied = manifest;
      if (manifest.object() instanceof Node node && cluster.get(node) == null) {
        createdNodes.add(node.getMetadata().getName());
        if (daemons && !NodeOperations.isCordoned(node)) {
          joining.add(node.getMetadata().getName());
          applied = new Manifest(Fields.with(node, "spec.unschedulable", true), manifest.origin());
        }
      }
      boolean omitted = mode == Applier.Mode.APPLY && manifest.object() instanceof Pod pod && informers.hasOmitted(Workloads.key(pod));
      results.add(omitted ? Applier.Result.UNCHANGED : applier.apply(applied, mode));
    }
    if (!joining.isEmpty()) {
      runDue();
      joining.forEach(node -> nodes.cordon(node, false));
    }
    return results;
  }

  /** Replaces an existing object, as a patch does. */
  public void update(HasMetadata object) {
    applier.replace(object);
  }

  /** Sets the replicas of an existing Deployment, ReplicaSet, StatefulSet or ReplicationController. */
  public void scale(HasMetadata workload, int replicas) {
    userChanged();
    cluster.update(Fields.with(Objects.requireNonNull(cluster.get(workload)), "spec.replicas", replicas));
  }

  /** Deletes a Job as kubectl does: the Job goes at once, and its pods after their grace period. */
  public void delete(Job job) {
    userChanged();
    List<Pod> pods = cluster.ownedBy(ResourceKind.PODS, job);
    applier.remove(job);
    pods.forEach(cluster::delete);
  }

  /** Removes a finished Job and its pods to free memory. The {@link #history} still shows the pods on their nodes. */
  public void collect(Job finished) {
    Job job = cluster.get(finished);
    if (job != null) {
      List<Pod> pods = cluster.ownedBy(ResourceKind.PODS, job);
      applier.remove(job);
      pods.forEach(history::freeze);
      pods.forEach(cluster::remove);
    }
  }

  /** Notes a change that may let refused requests succeed. */
  public void userChanged() {
    loop.changed();
    creator.reset();
  }

  /** Lets the pods end that were terminating when they were loaded, so that no rollout waits for them for ever. */
  public void finishTerminations() {
    cluster.list(ResourceKind.PODS).stream().filter(Pod::isMarkedForDeletion).map(PodStates::node).forEach(kubelets::finishTerminations);
    omittedPods().stream().filter(ControlPlane::keepsOrdinalAfterItsEnd)
        .forEach(pod -> informers.deleteIfOmitted(pod.getMetadata().getUid()));
  }

  /** A kubelet reports the final phase of a deleted pod before it removes the pod. A StatefulSet waits for that removal. */
  private static boolean keepsOrdinalAfterItsEnd(Pod pod) {
    return pod.isMarkedForDeletion() && PodPhases.isFinished(pod) && OwnerReferences.hasControllerOfKind(pod, "StatefulSet");
  }

  /** Refuses the pods of the controllers with these UIDs, each with its message. Call it before {@link #load}. */
  public void refusePodsOf(Map<String, String> messages) {
    creator.refuse(messages);
  }

  public RefusedPods refusedPods() {
    return refusedPods;
  }

  public Kubelets kubelets() {
    return kubelets;
  }

  /** Returns the timers of the controllers, for a further one whose retries a run must {@linkplain #isWaitingSince await}. */
  public Timers timers() {
    return loop;
  }

  /** Returns whether a controller or a refusing node will act later, for a timer that was set by the given {@link VirtualTime#nanoTime}. */
  public boolean isWaitingSince(long nanoTime) {
    return loop.isWaitingSince(nanoTime) || kubelets.areRefusingSince(nanoTime);
  }

  /** Returns whether a pod that had started by the given {@link VirtualTime#nanoTime} has yet to reach its run time. */
  public boolean hasRunTimesSince(long nanoTime) {
    return kubelets.ends().isAwaitedSince(nanoTime);
  }

  /** Returns when the next pod reaches its run time or its deadline. */
  public Optional<Instant> nextPodEnd() {
    return kubelets.ends().next();
  }

  /** Returns when the next Job that goes on reaches its deadline, or {@link Instant#MAX}. */
  public Instant nextJobDeadline() {
    return cluster.list(ResourceKind.of(Job.class)).stream().map(JobState::of).filter(JobState::goesOn).map(JobState::deadline)
        .min(Instant::compareTo).orElse(Instant.MAX);
  }

  /** Stops the controllers for a while. */
  public void pause(Duration duration) {
    loop.pause(duration);
  }

  /** Returns the events that the controllers see. A new sink is called after the {@link #history}. */
  public ClusterEvents events() {
    return informers;
  }

  SharedInformers informers() {
    return informers;
  }

  /** Runs everything that is due now. */
  public void runDue() {
    long version;
    do {
      version = cluster.resourceVersion();
      time.run();
    } while (version != cluster.resourceVersion());
  }

  public Instant now() {
    return time.now();
  }

  public InMemoryCluster cluster() {
    return cluster;
  }

  public NodeOperations nodes() {
    return nodes;
  }

  public PodHistory history() {
    return history;
  }

  public Checkpoints checkpoints() {
    return checkpoints;
  }

  /** Returns the names of the nodes that {@link #apply} has created. */
  public List<String> createdNodes() {
    return List.copyOf(createdNodes);
  }

  /** Returns a pod of this workload's template with the containers and sizes that webhooks have given the workload's other pods. */
  public Pod afterWebhooks(Pod draft, HasMetadata workload) {
    return injected.addTo(draft, Workloads.subject(Workloads.root(workload, cluster)));
  }

  /** Notes a change that cannot be simulated. */
  public void leaveOut(Shortfall change) {
    leftOut.add(change);
  }

  /** Returns the pods that have a node but cannot start there. */
  public List<Shortfall> blocked() {
    return kubelets.blocked();
  }

  /** Returns the workloads that lack pods, the pods that cannot start, and the objects that were refused or left out. */
  public List<Shortfall> shortfalls() {
    return Stream.of(Shortfall.findAll(cluster, creator, informers, failedAtStart), blocked(), applier.refused(), leftOut)
        .flatMap(Collection::stream).toList();
  }

  /** Reports refused pods as left out, for callers that show no {@link #shortfalls}. It is no guess for the known workloads. */
  public void warnOfRefusals(Set<String> known) {
    shortfalls().stream()
        .filter(shortfall -> shortfall.isRefusal() && !known.contains(shortfall.workload()))
        .forEach(shortfall -> problems.guess("refused " + shortfall.workload(),
            new Problem(null, shortfall.workload(), "", shortfall.reason(), "")));
  }

  /** Warns of the workloads among these manifests that have had no pod so far. */
  public void warnOfIdleWorkloads(List<Manifest> manifests, Problems out) {
    Supplier<Set<String>> withPods = () -> history.all().stream().flatMap(replica -> owners(replica.pod())).collect(Collectors.toSet());
    IdleWorkloads.warn(manifests, cluster, withPods, out);
  }

  /** Returns the pods of the namespace whose names begin with the prefix. */
  public List<Pod> pods(String namespace, String prefix) {
    return informers.withPrefix(ResourceKind.PODS, namespace + "/" + prefix).stream().filter(pod -> !informers.isOmitted(pod)).toList();
  }

  /** Returns the pods of a workload; those of a Deployment are the pods of its ReplicaSets. */
  public List<Pod> podsOf(String kind, String namespace, String name) {
    return pods(namespace, "").stream().filter(pod -> owners(pod).anyMatch((kind + " " + namespace + "/" + name)::equals)).toList();
  }

  /** Returns the subjects of the pod and of its owners, nearest first. */
  public Stream<String> owners(Pod pod) {
    return Workloads.chain(pod, cluster).stream().map(Workloads::subject);
  }

  /** Returns the pod of this name or, if that was deleted or evicted, its replacement. */
  public @Nullable Pod resolve(String namespace, String name) {
    Pod pod = cluster.get(ResourceKind.PODS, namespace, name);
    PodHistory.Replica replica = history.formerly(namespace + "/" + name);
    return (pod == null || pod.isMarkedForDeletion()) && replica != null && !replica.isGone() ? cluster.get(replica.pod()) : pod;
  }
}
