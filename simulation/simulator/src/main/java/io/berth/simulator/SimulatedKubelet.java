package io.berth.simulator;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.simulator.internal.Restartable;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.kubelet.KubeletAccess;
import io.berth.simulator.internal.kubelet.KubeletEnvironment;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * The kubelets of all nodes of a cluster. They take pods that are bound to their node, unless the node has not enough left (the pod then
 * fails, for the reason {@code OutOfcpu} and the like), let them run and be ready after a while, resize them in place, end those that
 * are being deleted within their grace period, and let those end whose time is up.
 *
 * <p>A deleted pod gets the phase {@code Failed} and the exit code 137, and is then removed. If it has a finalizer, {@link
 * KubeletOptions#failing} decides the phase. The annotation {@code berth.io/simulated-stop-exit-code} overrides both; with 0 the pod
 * succeeds.
 *
 * <p>A resize changes requests or limits of CPU and memory of a container or of the whole pod. It is allocated when the node has room for
 * it beside what its other pods have been allocated, and deferred otherwise ({@code PodResizePending}); what was deferred is tried again
 * when room becomes free: first what asks for no more, then by priority, then pods that may preempt, then guaranteed pods, then what has
 * waited longest. While the containers do not have yet what was allocated, {@code PodResizeInProgress} says so.
 *
 * <p>A pod with resource claims begins when all of them are allocated and reserved for it; until then the kubelet asks again and again,
 * every 10 seconds at the longest.
 *
 * <p>A node that is not there has no kubelet, and that of a {@linkplain #disconnect disconnected} node neither hears nor says anything:
 * its pods stay as they are. A kubelet checks only resources and, for a resize, node affinity; there are no probes or volumes.
 *
 * <p>A node can be given a {@link NodeFault}. The containers of a pod with the annotation {@code berth.io/simulated-crash-after} crash that
 * long after each start, and those of a pod with {@code berth.io/simulated-start-error} never start.
 *
 * <p>A kubelet that is stopped and started again knows what it has allocated, since that is written down on its node, and nothing else.
 * Of pods that ran before it was first started it believes the statuses: a container that crashes does not become ready, and a resize
 * that is infeasible or has failed stays so until the pod asks for another size.
 *
 * <p>Source: pkg/kubelet (lifecycle/predicate.go, allocation, kubelet.go, status), v1.38.0-rc.0.
 */
public final class SimulatedKubelet extends Restartable<KubeletSession> {
  static {
    KubeletAccess.BRIDGE.set(new KubeletInternals());
  }

  private final KubeletOptions options;
  private final KubeletEnvironment environment;
  private final Set<String> disconnected = ConcurrentHashMap.newKeySet();
  private final NodeFaults faults = new NodeFaults();
  private final Map<String, PodAllocation> checkpoints = new HashMap<>();

  /**
   * Makes the kubelets; they do nothing until they are started.
   *
   * @param executor serial; everything that they do runs there
   */
  public SimulatedKubelet(Cluster cluster, Timers timers, Executor executor, KubeletOptions options) {
    this(cluster, timers, executor, options, new OptionsEnvironment(options));
  }

  /** Makes kubelets whose environment replaces the options for the ends of pods. For Berth's own commands. */
  SimulatedKubelet(Cluster cluster, Timers timers, Executor executor, KubeletOptions options, KubeletEnvironment environment) {
    super(cluster, timers, executor, Duration.ZERO);
    this.options = options;
    this.environment = environment;
  }

  /** Kubelets on simulated time with the usual delays. */
  public static SimulatedKubelet on(VirtualTime time, Cluster cluster) {
    return new SimulatedKubelet(cluster, time, time.executor(), KubeletOptions.defaults());
  }

  /** From now on the node's kubelet has no connection to the cluster. Its pods go on, but nobody hears of it. */
  public void disconnect(String node) {
    disconnected.add(node);
  }

  /** The node's kubelet has its connection again. */
  public void reconnect(String node) {
    if (disconnected.remove(node)) {
      tell(session -> session.reconnected(node));
    }
  }

  /** Gives the node a fault, which lasts until the node is repaired or deleted. It replaces an earlier fault of the same kind. */
  public void breakNode(String node, NodeFault fault) {
    faults.add(node, fault);
  }

  /** Ends all faults of the node. Its pods without a sandbox start, and its overdue terminations end. */
  public void repairNode(String node) {
    faults.clear(node);
    tell(session -> session.wake(node));
  }

  /** Looks at the pod again, because the environment has changed. For Berth's own commands. */
  public void recheck(Pod pod) {
    tell(session -> session.recheck(pod));
  }

  @Override
  protected KubeletSession begin(Session next) {
    return new KubeletSession(next, options, environment, disconnected::contains, faults, checkpoints);
  }
}
