package io.berth.app.internal.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The manifests of a small GPU cluster. Nodes have 64 cores, and pending pods are tried in the order in which they are added. */
public final class GpuInput {
  public static final String DRIVER = "gpu.example.com";
  public static final Path GPU_CLUSTER = Path.of("../examples/config/gpu-cluster.yaml");

  private final List<String> documents = new ArrayList<>();
  private final List<String> queues = new ArrayList<>();

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  public GpuInput add(String document, Object... values) {
    documents.add(document.formatted(values));
    return this;
  }

  /** Adds a node with further allocatable resources, such as {@code nvidia.com/gpu: 8}. */
  public GpuInput node(String name, String resources) {
    return add("{apiVersion: v1, kind: Node, metadata: {name: %s, labels: {kubernetes.io/hostname: %1$s}},"
        + " status: {allocatable: {cpu: 64, memory: 512Gi, pods: 110, %s}}}", name, resources);
  }

  /** Adds the nodes n0, n1 and so on. */
  public GpuInput nodes(int count, String resources) {
    IntStream.range(0, count).forEach(i -> node("n" + i, resources));
    return this;
  }

  /** Adds the class {@code devices}, which selects all devices of the driver. */
  public GpuInput deviceClass(String driver, String more) {
    return add("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: devices},"
        + " spec: {selectors: [{cel: {expression: \"device.driver == '%s'\"}}], %s}}", driver, more);
  }

  /** Adds a node with the devices d0, d1 and so on, which all have these fields. */
  public GpuInput deviceNode(String name, String driver, int devices, String fields) {
    return node(name, "").slice(name, driver, 1, "devices: " + list(devices, i -> "{name: d" + i + ", " + fields + "}"));
  }

  public GpuInput slice(String node, String driver, int slices, String content) {
    return add("{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s%d},"
        + " spec: {driver: %s, nodeName: %s, pool: {name: %3$s, generation: 1, resourceSliceCount: %d}, %s}}",
        documents.size(), driver, node, slices, content);
  }

  /** Adds GPUs as dynamic MIG publishes them: whole, with the type {@code gpu}, and in every aligned partition of one or two slices. */
  public GpuInput partitions(String node, String driver, int gpus, int slices) {
    slice(node, driver, 1 + gpus, "sharedCounters: " + list(gpus, g -> "{name: g" + g + ", counters: " + counters(0, slices) + "}"));
    for (int g = 0; g < gpus; g++) {
      List<String> devices = new ArrayList<>(List.of(partition(g, "gpu", 0, slices)));
      for (int size = 1; size <= 2; size++) {
        for (int first = 0; first + size <= slices; first += size) {
          devices.add(partition(g, "mig", first, size));
        }
      }
      slice(node, driver, 1 + gpus, "devices: " + devices);
    }
    return this;
  }

  private static String partition(int gpu, String type, int first, int size) {
    return "{name: g%d-%s-%d-%d, attributes: {type: {string: %2$s}, slices: {int: %4$d}}, consumesCounters: [{counterSet: g%1$d, counters: %s}]}"
        .formatted(gpu, type, first, size, counters(first, size));
  }

  private static String counters(int first, int size) {
    return IntStream.range(first, first + size).mapToObj(i -> "slice" + i + ": {value: 1}")
        .collect(Collectors.joining(", ", "{cores: {value: " + 14 * size + "}, ", "}"));
  }

  /** Adds a queue with these fields for GPUs. A pod that is added later is in the queue if its name begins with the queue's and a hyphen. */
  public GpuInput queue(String name, String gpus) {
    queues.add(name);
    return add("{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: %s},"
        + " spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {%s}}}}", name, gpus);
  }

  public static String list(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(", ", "[", "]"));
  }

  /** Adds a pod with further fields of its spec. */
  public GpuInput pod(String name, String limits, String spec) {
    return add("{apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {app: a, %s}},"
        + " spec: {containers: [{name: c, image: i, resources: {limits: {%s}}}], %s}}",
        name, queueLabel(name), limits, queueLabel(name).isEmpty() ? spec : "schedulerName: berth, " + spec);
  }

  private String queueLabel(String pod) {
    return queues.stream().filter(each -> pod.startsWith(each + "-")).findFirst().map(each -> "kai.scheduler/queue: " + each).orElse("");
  }

  public GpuInput pods(String prefix, int count, String limits, String spec) {
    IntStream.range(0, count).forEach(i -> pod(prefix + i, limits, spec));
    return this;
  }

  /** Adds a pod with a claim of its own name, whose request has these fields. */
  public GpuInput claiming(String name, String request, String spec) {
    add("{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: %s},"
        + " spec: {devices: {requests: [{name: r, exactly: {deviceClassName: devices, %s}}]}}}", name, request);
    return pod(name, "cpu: 1", "resourceClaims: [{name: r, resourceClaimName: " + name + "}], " + spec);
  }

  /** Adds a running pod whose claim has a device. */
  public GpuInput holding(String name, String node, String device, String request, String result) {
    return holdingResults(name, node, request, "[" + result(node, device, result) + "]");
  }

  /** Adds a running pod whose claim has a range of the devices d0, d1 and so on. */
  public GpuInput holdingMany(String name, String node, int first, int count) {
    return holdingResults(name, node, "count: " + count, list(count, i -> result(node, "d" + (first + i), "")));
  }

  private static String result(String node, String device, String fields) {
    return "{request: r, driver: %s, pool: %s, device: %s, %s}".formatted(DRIVER, node, device, fields);
  }

  private GpuInput holdingResults(String name, String node, String request, String results) {
    add("{apiVersion: resource.k8s.io/v1, kind: ResourceClaim,"
        + " metadata: {name: %s, finalizers: [resource.kubernetes.io/delete-protection]},"
        + " spec: {devices: {requests: [{name: r, exactly: {deviceClassName: devices, %s}}]}},"
        + " status: {reservedFor: [{resource: pods, name: %1$s, uid: %1$s}],"
        + " allocation: {devices: {results: %s}}}}",
        name, request, results);
    return add("{apiVersion: v1, kind: Pod, metadata: {name: %s, uid: %1$s, labels: {%s}},"
        + " spec: {nodeName: %s, schedulerName: %s, containers: [{name: c, image: i}],"
        + " resourceClaims: [{name: r, resourceClaimName: %1$s}]}}",
        name, queueLabel(name), node, queueLabel(name).isEmpty() ? "default-scheduler" : "berth");
  }

  public Ran run(String... options) {
    Ran ran =
        Ran.withStdin(String.join("\n---\n", documents),
            Stream.concat(Stream.of("simulate", "-"), Stream.of(options)).toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran;
  }

  public Outcome simulate(String... options) {
    return new Outcome(
        JsonMapper.shared().readTree(run(Stream.concat(Stream.of("-o", "json"), Stream.of(options)).toArray(String[]::new)).out()));
  }

  /** Returns the report of {@code berth plan}. */
  public JsonNode plan() {
    return JsonMapper.shared().readTree(Ran.withStdin(String.join("\n---\n", documents), "plan", "-", "-o", "json").out());
  }

  public Outcome simulateQueues() {
    return simulateQueues(GPU_CLUSTER);
  }

  public Outcome simulateQueues(Path config) {
    return simulate("--config=" + config, "--feature-gates=DRAPreemption=true", "--until=20m");
  }

  public record Outcome(JsonNode report) {
    public Map<String, BigDecimal> gpuShares() {
      return byQueue("/gpu/fairShare");
    }

    public Map<String, BigDecimal> gpusInUse() {
      return byQueue("/gpu/allocated");
    }

    private Map<String, BigDecimal> byQueue(String field) {
      return report.get("queues").valueStream().collect(Collectors.toMap(queue -> queue.get("name").asString(),
          queue -> queue.at(field).isMissingNode() ? BigDecimal.ZERO : new BigDecimal(queue.at(field).asString()).stripTrailingZeros()));
    }

    public List<String> queueWarnings() {
      return report.path("queueWarnings").valueStream().map(JsonNode::toString).toList();
    }

    /** Returns the nodes of the placed pods whose names start so. */
    public List<String> nodesOf(String prefix) {
      return report.get("placements").valueStream().filter(each -> each.get("pod").asString().startsWith(prefix))
          .map(each -> each.get("node").asString()).toList();
    }

    /** Returns the claims of each device in use, by {@code node/device}. */
    public Map<String, List<String>> claimsByDevice() {
      Map<String, List<String>> claims = new TreeMap<>();
      for (JsonNode device : report.at("/devices/devices")) {
        device.get("heldBy").forEach(holder -> claims
            .computeIfAbsent(device.get("pool").asString() + "/" + device.get("device").asString(), key -> new ArrayList<>())
            .add(holder.get("claim").asString()));
      }
      return claims;
    }

    public List<String> devicesOf(String claim) {
      return claimsByDevice().entrySet().stream().filter(device -> device.getValue().contains(claim)).map(Map.Entry::getKey).toList();
    }
  }
}
