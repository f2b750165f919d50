package io.berth.scenario;

import io.berth.framework.Plugin;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.ManifestSupport;
import io.berth.scenario.internal.PluginSupport;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.NodeFault;
import io.berth.simulator.controllers.PodGarbageCollector;
import io.berth.simulator.controllers.ResourceClaimController;
import io.berth.simulator.faults.Faults;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a step of a {@link Scenario} can do and see, in one run of it. Changes are made at once; what follows happens after the step.
 * Pods and claims are named {@code [NAMESPACE/]NAME}; without a namespace, they are in {@code default}.
 */
public final class Stage {
  private static final long USUAL_GRACE_PERIOD = 30;

  private final World world;
  private final Order order;
  private final PodGarbageCollector podCollector;
  private @Nullable ResourceClaimController claimController;

  Stage(World world, Order order) {
    this.world = world;
    this.order = order;
    this.podCollector = PodGarbageCollector.on(world.time(), world.cluster());
  }

  /** Everything else. */
  public World world() {
    return world;
  }

  /**
   * Returns the running scheduler's instance of a plugin, as {@link Scheduler#plugin} does. A restarted scheduler has a new one.
   *
   * @throws IllegalArgumentException if no profile has such a plugin
   */
  public <T extends Plugin> T plugin(Class<T> type) {
    return Objects.requireNonNull(world.scheduler(), "no scheduler runs").plugin(type);
  }

  /** The cluster. */
  public InMemoryCluster cluster() {
    return world.cluster();
  }

  /** What goes wrong. */
  public Faults faults() {
    return world.faults();
  }

  /** A node is new. */
  public Stage create(NodeFixture node) {
    return create(node.obj());
  }

  /** A pod is new. */
  public Stage create(PodFixture pod) {
    return create(defaulted(pod));
  }

  /** The pod with the usual time to end, unless it says something else. */
  static Pod defaulted(PodFixture fixture) {
    Pod pod = fixture.obj();
    if (pod.getSpec().getTerminationGracePeriodSeconds() == null) {
      pod.getSpec().setTerminationGracePeriodSeconds(USUAL_GRACE_PERIOD);
    }
    return pod;
  }

  /** An object is new. */
  public Stage create(HasMetadata object) {
    world.create(object);
    return this;
  }

  /** The object is as given from now on. */
  public Stage update(HasMetadata object) {
    cluster().update(world.genericObjects().typed(object).orElse(object));
    return this;
  }

  /** Changes the pod {@code [NAMESPACE/]NAME}. */
  public Stage changePod(String name, Consumer<PodBuilder> change) {
    PodBuilder builder = new PodBuilder(find(name, ResourceKind.PODS));
    change.accept(builder);
    return update(builder.build());
  }

  /** The node changes. */
  public Stage changeNode(String name, Consumer<NodeBuilder> change) {
    NodeBuilder builder = new NodeBuilder(find(name, ResourceKind.NODES, ""));
    change.accept(builder);
    return update(builder.build());
  }

  /** Deletes the pod {@code [NAMESPACE/]NAME} as a request would, with its grace period. */
  public Stage delete(String podName) {
    Pod pod = find(podName, ResourceKind.PODS);
    cluster().delete(pod);
    return this;
  }

  /**
   * Deletes the node. As on a cluster, the pod garbage collector fails and deletes its pods 40 seconds later, unless a node of that name
   * exists again by then.
   */
  public Stage removeNode(String name) {
    Node node = find(name, ResourceKind.NODES, "");
    cluster().remove(node);
    podCollector.start();
    return this;
  }

  /** Gives the node a fault, which lasts until the node is repaired or removed. */
  public Stage breakNode(String name, NodeFault fault) {
    world.activeKubelets().breakNode(find(name, ResourceKind.NODES, "").getMetadata().getName(), fault);
    return this;
  }

  /** Ends all faults of the node. */
  public Stage repairNode(String name) {
    world.activeKubelets().repairNode(find(name, ResourceKind.NODES, "").getMetadata().getName());
    return this;
  }

  /**
   * Sets a value that a plugin {@linkplain io.berth.framework.Handle#poll polls}, whose source is not asked from now on.
   *
   * @throws IllegalArgumentException if no plugin polls this name
   */
  public Stage setPolled(String name, Object value) {
    world.setPolled(name, Objects.requireNonNull(value, "value"));
    return this;
  }

  /** The scheduler ends from one moment to the next. */
  public Stage crashScheduler() {
    world.crashScheduler();
    return this;
  }

  /** A scheduler starts, which knows what the cluster remembers. */
  public Stage startScheduler() {
    world.startScheduler();
    return this;
  }

  /**
   * Starts Kubernetes' claim controller, which releases the claims of pods that have ended and creates claims from templates. It first
   * catches up, so a test that starts it late decides when devices come free.
   *
   * @throws IllegalStateException in a scenario from manifests, which has its own controllers
   */
  public Stage startClaimController() {
    return startClaimController(Duration.ZERO);
  }

  /** As {@link #startClaimController()}, with a delay before each reaction. It replaces a controller that was started before. */
  public Stage startClaimController(Duration delay) {
    stopClaimController();
    claimController = new ResourceClaimController(cluster(), world.time(), world.time().executor(), delay);
    claimController.start();
    return this;
  }

  /**
   * Stops the claim controller, if it runs. Claims then keep their devices after their pods have ended.
   *
   * @throws IllegalStateException in a scenario from manifests, which has its own controllers
   */
  public Stage stopClaimController() {
    if (world.isFromManifests()) {
      throw new IllegalStateException("a scenario from manifests has its own claim controller; use Scenario.withNodes to control one");
    }
    if (claimController != null) {
      claimController.stop();
    }
    return this;
  }

  /**
   * Returns the devices that are allocated to a claim, each as {@code POOL/DEVICE}.
   *
   * @param claim {@code [NAMESPACE/]NAME}
   * @throws IllegalArgumentException if there is no such claim
   */
  public List<String> devicesAllocatedTo(String claim) {
    var status = find(claim, ResourceKind.RESOURCE_CLAIMS).getStatus();
    if (status == null || status.getAllocation() == null || status.getAllocation().getDevices() == null) {
      return List.of();
    }
    return status.getAllocation().getDevices().getResults().stream().map(result -> result.getPool() + "/" + result.getDevice()).toList();
  }

  /**
   * Returns the devices that the scheduler holds for a nominated pod, each as {@code POOL/DEVICE}. Needs the gate {@code DRAPreemption}.
   *
   * @param pod {@code [NAMESPACE/]NAME}
   * @throws IllegalArgumentException if there is no such pod
   */
  public List<String> devicesHeldFor(String pod) {
    return PluginSupport.load().heldDevices(world.handle(), find(pod, ResourceKind.PODS).getMetadata().getUid());
  }

  /**
   * One scheduling cycle, and everything that follows at once; for a scheduler whose options say {@code manualCycles}.
   *
   * @return false when no pod is ready to be tried
   */
  public boolean cycle() {
    Scheduler scheduler = Objects.requireNonNull(world.scheduler(), "no scheduler runs");
    if (!scheduler.canScheduleOne()) {
      return false;
    }
    scheduler.schedulingExecutor().execute(scheduler::scheduleOne);
    world.advance(Duration.ZERO);
    return true;
  }

  /** Returns the state of the pod {@code [NAMESPACE/]NAME}, for assertions. */
  public Outcome pod(String name) {
    String key = name.contains("/") ? name : "default/" + name;
    return new Outcome(key, List.of(Sight.of(world, order, key)));
  }

  /**
   * Returns how many pending members of the pod's group fit together, where, and what stops the next.
   *
   * @throws IllegalArgumentException if the pod is in no group with pending members
   */
  public PodGroupFit explainPodGroup(String podName) {
    return Objects.requireNonNull(world.scheduler(), "no scheduler runs")
        .explainPodGroup(podName.contains("/") ? podName : "default/" + podName)
        .orElseThrow(() -> new IllegalArgumentException("pod " + podName + " is in no pod group with pending members"));
  }

  /**
   * Returns the running and pending pods of a workload, whose names are generated.
   *
   * @param workload {@code [KIND/][NAMESPACE/]NAME}, with the kind written as for kubectl
   * @throws IllegalArgumentException if there is neither such a workload nor a pod of it
   */
  public List<Outcome> podsOf(String workload) {
    return ManifestSupport.load().podsOf(workload, cluster()).stream().map(KnownCluster::key).map(this::pod).toList();
  }

  private <T extends HasMetadata> T find(String key, ResourceKind<T> kind) {
    int slash = key.indexOf('/');
    return find(key.substring(slash + 1), kind, slash < 0 ? "default" : key.substring(0, slash));
  }

  private <T extends HasMetadata> T find(String name, ResourceKind<T> kind, String namespace) {
    T object = cluster().get(kind, namespace, name);
    if (object == null) {
      List<String> there = cluster().list(kind).stream().map(HasMetadata::getMetadata)
          .map(other -> shortName(other.getNamespace(), other.getName())).toList();
      throw new IllegalArgumentException("there is no " + kind.kind() + " " + shortName(namespace, name) + "; there are " + there);
    }
    return object;
  }

  private static String shortName(@Nullable String namespace, String name) {
    return namespace == null || namespace.isEmpty() || namespace.equals("default") ? name : namespace + "/" + name;
  }
}
