package io.berth.conformance.cluster;

import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Table;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Nodes, nested queues and workloads on a real API server, with a watch that counts evictions and checks each binding. */
final class SharedCluster implements AutoCloseable {
  static final String SCHEDULER = "berth";

  /** The CPU limit of the queue {@code a}. */
  static final int LIMIT = 10;

  private static final String NAMESPACE = "default";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final World world;
  private final Map<String, Double> allocatable = new ConcurrentHashMap<>();
  private final List<String> violations = new CopyOnWriteArrayList<>();

  /** The workloads of evicted pods, by the pod's UID. */
  private final Map<String, String> evicted = new ConcurrentHashMap<>();

  /** The pods as of the event that the handler has reached, by UID. The informer's own store may be ahead. */
  private final Map<String, Pod> pods = new ConcurrentHashMap<>();

  private final SharedIndexInformer<Pod> informer;
  private volatile long lastChange = System.nanoTime();

  SharedCluster(World world) {
    this.world = world;
    informer = world.client().pods().inNamespace(NAMESPACE).runnableInformer(0);
  }

  /** Creates the classes, queues and claim templates, and starts the watch. */
  void start() throws InterruptedException {
    Checks.await(TIMEOUT, "the kind Queue", () -> world.client().raw("/apis/" + KaiQueue.KIND.apiVersion() + "/queues") != null);
    Map.of("low", 10, "medium", 50, "high", 90, "service", 125).forEach((name, value) -> create(
        "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: %s}, value: %d}".formatted(name, value)));
    queue("research", "", 10, -1, 4);
    queue("a", "research", 4, LIMIT, 0);
    queue("b", "research", 6, -1, 4);
    queue("company", "", 13, -1, 0);
    queue("shop", "company", 6, -1, 0);
    queue("lab", "company", 7, -1, 0);
    queue("vision", "", 0, -1, 1);
    create("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {extendedResourceName: nvidia.com/gpu}}");
    List.of(1, 2).forEach(count -> create("""
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu-%1$d, namespace: default},
          spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu, count: %1$d}}]}}}}""".formatted(count)));
    informer.addEventHandler(new Handler()).run();
  }

  private void queue(String name, String parent, int cpuQuota, int cpuLimit, int gpuQuota) {
    create("""
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: %s}, spec: {parentQueue: '%s', resources: {
          cpu: {quota: %d, limit: %d, overQuotaWeight: 1}, gpu: {quota: %d, limit: -1, overQuotaWeight: 1},
          memory: {quota: -1, limit: -1, overQuotaWeight: 1}}}}"""
        .formatted(name, parent, cpuQuota * 1000, cpuLimit < 0 ? -1 : cpuLimit * 1000, gpuQuota));
  }

  /** Adds a node of the pool that its name starts with. Those of the pools {@code gpu*} have two GPUs. */
  void node(String name, int cpu) throws InterruptedException {
    String pool = name.substring(0, name.indexOf('-'));
    allocatable.put(name, (double) cpu);
    Node node = world.node(name, String.valueOf(cpu));
    world.client().resource(node).edit(each -> each.edit().editMetadata().addToLabels("pool", pool).endMetadata().build());
    if (pool.startsWith("gpu")) {
      create("""
          {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: %1$s}, spec: {driver: gpu.example.com, nodeName: %1$s,
            pool: {name: %1$s, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu-0}, {name: gpu-1}]}}""".formatted(name));
    }
  }

  /** Adds a workload whose pods each take this many GPUs in the pools {@code gpu*}, and this many CPUs in any other. */
  void workload(String kind, String name, int replicas, String queue, String priorityClass, String pool, int size) {
    boolean job = kind.equals("Job");
    boolean gpus = pool.startsWith("gpu");
    create("""
        {apiVersion: %s, kind: %s, metadata: {name: NAME, namespace: default}, spec: {%s: %d, template: {
          metadata: {labels: {app: NAME, kai.scheduler/queue: %s}},
          spec: {schedulerName: %s, priorityClassName: %s, nodeSelector: {pool: %s}, restartPolicy: %s, resourceClaims: [%s],
            containers: [{name: main, image: registry.example/pause, resources: {requests: {cpu: %d}}}]}}}}"""
        .formatted(job ? "batch/v1" : "apps/v1", kind, job ? "parallelism" : "selector: {matchLabels: {app: NAME}}, replicas", replicas,
            queue, SCHEDULER, priorityClass, pool, job ? "Never" : "Always",
            gpus ? "{name: gpu, resourceClaimTemplateName: gpu-" + size + "}" : "", gpus ? 0 : size)
        .replace("NAME", name));
  }

  /** Adds a Deployment whose pods each request one {@code nvidia.com/gpu}, which the device class serves. */
  void extendedWorkload(String name, int replicas, String queue, String priorityClass, String pool) {
    create("""
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: %1$s, namespace: default}, spec: {replicas: %2$d,
          selector: {matchLabels: {app: %1$s}}, template: {metadata: {labels: {app: %1$s, kai.scheduler/queue: %3$s}},
          spec: {schedulerName: %4$s, priorityClassName: %5$s, nodeSelector: {pool: %6$s},
            containers: [{name: main, image: registry.example/pause, resources: {limits: {nvidia.com/gpu: 1}}}]}}}}"""
        .formatted(name, replicas, queue, SCHEDULER, priorityClass, pool));
  }

  /** Returns the row that {@code kubectl get queue} prints, by column. */
  Map<String, String> queueRow(String queue) {
    HttpClient http = world.client().getHttpClient();
    HttpRequest request = http.newHttpRequestBuilder()
        .uri(world.client().getMasterUrl() + "apis/" + KaiQueue.KIND.apiVersion() + "/queues/" + queue)
        .header("Accept", "application/json;as=Table;g=meta.k8s.io;v=v1").build();
    Table table = world.client().getKubernetesSerialization().unmarshal(http.sendAsync(request, String.class).join().body(), Table.class);
    return IntStream.range(0, table.getColumnDefinitions().size()).boxed().collect(Collectors.toMap(
        i -> table.getColumnDefinitions().get(i).getName(), i -> String.valueOf(table.getRows().get(0).getCells().get(i))));
  }

  void budget(String workload, String bound) {
    create("""
        {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: %1$s, namespace: default},
          spec: {%2$s, selector: {matchLabels: {app: %1$s}}}}""".formatted(workload, bound));
  }

  private void create(String object) {
    world.client().resourceList("---\n" + object).create();
  }

  /** Returns how many pods each workload has lost since the last {@link #awaitRest}. */
  Map<String, Long> evictions() {
    return evicted.values().stream().collect(Collectors.groupingBy(workload -> workload, TreeMap::new, Collectors.counting()));
  }

  /** Returns the number of running pods of each workload. */
  Map<String, Long> running() {
    return pods.values().stream()
        .filter(pod -> isBound(pod) && !pod.isMarkedForDeletion())
        .collect(Collectors.groupingBy(SharedCluster::workloadOf, TreeMap::new, Collectors.counting()));
  }

  /**
   * Waits until these workloads have this many running pods, and no pod has been created, bound or deleted for the given time.
   *
   * @return the {@link #evictions}, which are then reset
   */
  Map<String, Long> awaitRest(Map<String, Long> expected, Duration quiet) throws InterruptedException {
    try {
      Checks.await(TIMEOUT, "rest with " + new TreeMap<>(expected),
          () -> running().entrySet().containsAll(expected.entrySet()) && System.nanoTime() - lastChange > quiet.toNanos());
      Checks.expectEquals(List.of(), violations, "violations");
      expectNoDeviceTwice();
      return evictions();
    } catch (Checks.Failure e) {
      throw new Checks.Failure(e.getMessage() + "; running: " + running() + "; evicted: " + evictions());
    } finally {
      evicted.clear();
    }
  }

  double allocatable(String node) {
    return allocatable.getOrDefault(node, 0.0);
  }

  void expectNoDeviceTwice() {
    List<String> devices = world.client().dynamicResourceAllocation().v1().resourceClaims().inNamespace(NAMESPACE).list()
        .getItems().stream()
        .filter(claim -> claim.getStatus() != null && claim.getStatus().getAllocation() != null)
        .flatMap(claim -> claim.getStatus().getAllocation().getDevices().getResults().stream())
        .map(result -> result.getPool() + "/" + result.getDevice())
        .toList();
    Checks.expect(Set.copyOf(devices).size() == devices.size(), "a device is allocated twice: " + devices);
  }

  static String workloadOf(Pod pod) {
    return pod.getMetadata().getLabels().getOrDefault("app", "");
  }

  private static boolean isBound(Pod pod) {
    return pod.getSpec().getNodeName() != null;
  }

  private double cpuOf(Predicate<Pod> selected) {
    return pods.values().stream()
        .filter(pod -> isBound(pod) && !Set.of("Failed", "Succeeded").contains(pod.getStatus().getPhase()) && selected.test(pod))
        .mapToDouble(SharedCluster::cpuOf)
        .sum();
  }

  static double cpuOf(Pod pod) {
    return pod.getSpec().getContainers().get(0).getResources().getRequests().getOrDefault("cpu", new Quantity("0"))
        .getNumericalAmount().doubleValue();
  }

  private final class Handler implements ResourceEventHandler<Pod> {
    @Override
    public void onAdd(Pod pod) {
      pods.put(pod.getMetadata().getUid(), pod);
      lastChange = System.nanoTime();
    }

    @Override
    public void onUpdate(Pod before, Pod pod) {
      pods.put(pod.getMetadata().getUid(), pod);
      if (!before.isMarkedForDeletion() && pod.isMarkedForDeletion()) {
        evicted.put(pod.getMetadata().getUid(), workloadOf(pod));
        lastChange = System.nanoTime();
      }
      if (!isBound(before) && isBound(pod)) {
        lastChange = System.nanoTime();
        String node = pod.getSpec().getNodeName();
        if (cpuOf(each -> node.equals(each.getSpec().getNodeName())) > allocatable(node)) {
          violations.add(pod.getMetadata().getName() + " overfills " + node);
        }
        if (cpuOf(each -> !each.isMarkedForDeletion() && "a".equals(each.getMetadata().getLabels().get("kai.scheduler/queue"))) > LIMIT) {
          violations.add(pod.getMetadata().getName() + " is bound while queue a is over its limit");
        }
      }
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
      pods.remove(pod.getMetadata().getUid());
      lastChange = System.nanoTime();
    }
  }

  @Override
  public void close() {
    informer.close();
  }
}
