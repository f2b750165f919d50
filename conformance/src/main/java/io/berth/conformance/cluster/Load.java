package io.berth.conformance.cluster;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Periodic changes to a {@link SharedCluster}, and an audit of its nodes, devices and limit. The audit reads consistent lists, which no
 * restart of the API server can reorder. It runs more often than any pod ends.
 */
final class Load implements AutoCloseable {
  /** The pool whose pods are resized. A resize may ask for more than its node has, so the audit leaves it out. */
  static final String RESIZED = "grow";

  private static final List<String> NODES = List.of("cpu-1", "cpu-2", "gpu-1", "gpu-2");

  private final World world;
  private final SharedCluster cluster;
  private final ScheduledExecutorService changes = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledExecutorService auditor = Executors.newSingleThreadScheduledExecutor();
  private final Random random = new Random(1);
  private final Set<String> violations = new ConcurrentSkipListSet<>();
  private final Set<String> boundUids = ConcurrentHashMap.newKeySet();
  private final Set<String> victimUids = ConcurrentHashMap.newKeySet();
  private final AtomicInteger audits = new AtomicInteger();
  private volatile List<Pod> pods = List.of();
  private int jobs;

  /** One change. */
  interface Change {
    void make() throws InterruptedException;
  }

  /** Adds two nodes with 8 CPUs and two with two GPUs, and starts the audit. */
  Load(ControlledCluster stage) throws InterruptedException {
    world = stage.world();
    cluster = stage.cluster();
    for (String node : NODES) {
      cluster.node(node, node.startsWith("cpu") ? 8 : 0);
    }
    repeat(auditor, Duration.ofSeconds(2), this::audit);
  }

  void every(Duration period, Change change) {
    repeat(changes, period, change);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the task catches its failures, and ends with its executor
  private void repeat(ScheduledExecutorService thread, Duration period, Change change) {
    thread.scheduleWithFixedDelay(() -> {
      try {
        change.make();
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
      } catch (KubernetesClientException | Checks.Failure outage) {
        // the API server is away, or the object has changed; the next period tries again
      } catch (RuntimeException e) {
        violations.add("the load itself failed: " + e);
      }
    }, period.toMillis(), period.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns a running pod of one of these workloads. */
  Optional<Pod> anyRunning(String... workloads) {
    List<Pod> running = pods.stream()
        .filter(pod -> isPlaced(pod) && !pod.isMarkedForDeletion() && List.of(workloads).contains(SharedCluster.workloadOf(pod))).toList();
    return running.isEmpty() ? Optional.empty() : Optional.of(running.get(random.nextInt(running.size())));
  }

  /** Deletes a running pod, which its controller replaces. */
  void replaceOneOf(String... workloads) {
    anyRunning(workloads).ifPresent(pod -> world.client().resource(pod).withGracePeriod(1).delete());
  }

  /** Adds the Deployments that Jobs take room from, and a Job of a random queue, priority and size in each period. Returns the replicas. */
  Map<String, Long> startMixed(Duration period) {
    cluster.workload("Deployment", "batch", 8, "a", "low", "cpu", 1);
    cluster.workload("Deployment", "web", 4, "shop", "low", "cpu", 1);
    cluster.workload("Deployment", "render", 3, "a", "low", "gpu", 1);
    cluster.budget("web", "maxUnavailable: 1");
    every(period, () -> {
      cluster.workload("Job", "job" + jobs++, 1 + random.nextInt(2), List.of("a", "b", "lab").get(random.nextInt(3)),
          random.nextBoolean() ? "medium" : "high", random.nextInt(4) == 0 ? "gpu" : "cpu", 1 + random.nextInt(2));
      world.client().batch().v1().jobs().inNamespace("default").withName("job" + (jobs - 25)).delete();
    });
    return Map.of("batch", 8L, "web", 4L, "render", 3L);
  }

  void stopChanges() {
    changes.shutdownNow();
  }

  /** Returns the names of the pods that had no node at the last audit. */
  List<String> pending() {
    return pods.stream().filter(pod -> pod.getSpec().getNodeName() == null).map(pod -> pod.getMetadata().getName()).toList();
  }

  /** Returns the pods that had no node at the last audit, although a node of their pool and their queue had room. */
  List<String> placeable() {
    List<Pod> all = pods;
    List<Pod> placed = all.stream().filter(Load::isPlaced).toList();
    return all.stream()
        .filter(pod -> pod.getSpec().getNodeName() == null && NODES.stream().anyMatch(node -> fits(pod, node, placed)))
        .map(pod -> pod.getMetadata().getName()).toList();
  }

  private boolean fits(Pod pod, String node, List<Pod> placed) {
    List<Pod> onNode = Stream.concat(Stream.of(pod), placed.stream().filter(other -> node.equals(other.getSpec().getNodeName()))).toList();
    return node.startsWith(pod.getSpec().getNodeSelector().getOrDefault("pool", ""))
        && onNode.stream().mapToDouble(SharedCluster::cpuOf).sum() <= cluster.allocatable(node)
        && onNode.stream().mapToInt(Load::gpusOf).sum() <= 2
        && cpuUnderLimit(pod) + placed.stream().mapToDouble(Load::cpuUnderLimit).sum() <= SharedCluster.LIMIT;
  }

  /** The templates are named {@code gpu-COUNT}. */
  private static int gpusOf(Pod pod) {
    return pod.getSpec().getResourceClaims().stream()
        .mapToInt(claim -> Integer.parseInt(claim.getResourceClaimTemplateName().substring("gpu-".length()))).sum();
  }

  private static double cpuUnderLimit(Pod pod) {
    return "a".equals(pod.getMetadata().getLabels().get("kai.scheduler/queue")) ? SharedCluster.cpuOf(pod) : 0;
  }

  boolean hasRunningJobs() {
    return pods.stream().anyMatch(pod -> isPlaced(pod) && SharedCluster.workloadOf(pod).startsWith("job"));
  }

  int bound() {
    return boundUids.size();
  }

  private static boolean isPlaced(Pod pod) {
    return pod.getSpec().getNodeName() != null && !Set.of("Succeeded", "Failed").contains(pod.getStatus().getPhase());
  }

  private void audit() {
    pods = world.pods("default");
    Map<String, Double> byNode = new HashMap<>();
    double ofQueue = 0;
    for (Pod pod : pods.stream().filter(Load::isPlaced).toList()) {
      boundUids.add(pod.getMetadata().getUid());
      if (pod.getStatus().getConditions().stream().anyMatch(condition -> condition.getType().equals("DisruptionTarget"))) {
        victimUids.add(pod.getMetadata().getUid());
      }
      byNode.merge(pod.getSpec().getNodeName(), SharedCluster.cpuOf(pod), Double::sum);
      ofQueue += cpuUnderLimit(pod);
    }
    byNode.forEach(
        (node, cpu) -> expect(node.startsWith(RESIZED) || cpu <= cluster.allocatable(node), node + " has pods of " + cpu + " CPUs"));
    expect(ofQueue <= SharedCluster.LIMIT, "queue a has pods of " + ofQueue + " CPUs");
    try {
      cluster.expectNoDeviceTwice();
    } catch (Checks.Failure twice) {
      violations.add(String.valueOf(twice.getMessage()));
    }
    audits.incrementAndGet();
  }

  private void expect(boolean condition, String otherwise) {
    if (!condition) {
      violations.add(otherwise);
    }
  }

  /** Fails if an audit has found a node, a device or the limit given twice, or if fewer pods were bound than a real load has. */
  void expectNothingTwice(int leastBound) {
    System.out.printf("        %d pods bound, %d of them evicted, %d audits%n", bound(), victimUids.size(), audits.get());
    Checks.expectEquals(Set.of(), violations, "violations");
    Checks.expect(bound() >= leastBound, "only " + bound() + " pods were bound");
  }

  @Override
  public void close() {
    stopChanges();
    auditor.shutdownNow();
  }
}
