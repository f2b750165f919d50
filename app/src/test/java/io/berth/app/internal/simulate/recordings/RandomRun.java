package io.berth.app.internal.simulate.recordings;

import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A small, crowded GPU cluster and a script of random workloads for it, as YAML. */
final class RandomRun {

  /** The value of each environment variable, argument and path. */
  static final String PRIVATE = "not-for-a-recording";

  private static final int NODES = 3;
  private static final int WORKLOADS = 14;

  private final Random random;
  private final boolean devices;

  /** With {@code devices}, GPUs come from a DRA driver. */
  RandomRun(long seed, boolean devices) {
    random = new Random(new SplittableRandom(seed).nextLong());
    this.devices = devices;
  }

  String cluster() {
    String created = oneOf("2025-06-01T00:00:00Z", "2026-09-01T12:00:00Z"); // the later one moves the simulation's clock
    return IntStream.range(0, NODES).mapToObj(i -> node("n" + i, created)).collect(Collectors.joining()) + queue("a") + queue("b") + """
        ---
        {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: serving}, value: 125}
        ---
        {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: batch}, value: 50}
        """ + (devices ? deviceClass() : "");
  }

  private String node(String name, String created) {
    String node = """
        ---
        apiVersion: v1
        kind: Node
        metadata: {name: %s, creationTimestamp: '%s'}
        status: {allocatable: {cpu: '32', memory: 64Gi, nvidia.com/gpu: '%d'}}
        """.formatted(name, created, devices ? 0 : 4);
    return !devices ? node : node + """
        ---
        apiVersion: resource.k8s.io/v1
        kind: ResourceSlice
        metadata: {name: NODE}
        spec:
          driver: gpu.example.com
          nodeName: NODE
          pool: {name: NODE, generation: 1, resourceSliceCount: 1}
          devices: [{name: a}, {name: b}, {name: c}, {name: d}]
        """.replace("NODE", name);
  }

  private static String deviceClass() {
    return IntStream.rangeClosed(1, 4).mapToObj(count -> """
        ---
        apiVersion: resource.k8s.io/v1
        kind: ResourceClaimTemplate
        metadata: {name: gpus-%d}
        spec: {spec: {devices: {requests: [{name: gpus, exactly: {deviceClassName: gpu, count: %d}}]}}}
        """.formatted(count, count)).collect(Collectors.joining()) + """
        ---
        {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {extendedResourceName: nvidia.com/gpu}}
        """;
  }

  private static String queue(String name) {
    return """
        ---
        apiVersion: scheduling.run.ai/v2
        kind: Queue
        metadata: {name: %s}
        spec: {resources: {gpu: {quota: 6, limit: -1, overQuotaWeight: 1}, cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}}}
        """.formatted(name);
  }

  String script() {
    return IntStream.range(0, WORKLOADS).mapToObj(i -> "- at: %ds\n  create:\n%s".formatted(i * 240 + random.nextInt(240),
        (random.nextInt(5) < 2 ? server("server-" + i) : job("job-" + i)).indent(4))).collect(Collectors.joining());
  }

  private String server(String name) {
    return """
        apiVersion: apps/v1
        kind: %s
        metadata: {name: %s, labels: {kai.scheduler/queue: %s}}
        spec:
          selector: {matchLabels: {app: %s}}
          template:
            metadata: {labels: {app: %s}, annotations: {%s}}
            spec:
        """.formatted(oneOf("Deployment", "StatefulSet"), name, oneOf("a", "b"), name, name,
        oneOf("", "", "", "karpenter.sh/do-not-disrupt: 'true'", "kai.scheduler/safe-to-disrupt: 'false'")) + podSpec(1).indent(6);
  }

  private String job(String name) {
    int pods = oneOf(1, 1, 2);
    int seconds = 120 + random.nextInt(1500);
    return """
        apiVersion: batch/v1
        kind: Job
        metadata: {name: %s, labels: {kai.scheduler/queue: %s}, annotations: {kai.scheduler/batch-min-member: '%d'}}
        spec:
          parallelism: %d
          completions: %d
          %s
          template:
            metadata: {annotations: {berth.io/simulated-run-time: %ds, %s}}
            spec:
              restartPolicy: Never
              %s
        """.formatted(name, oneOf("a", "b"), pods, pods, pods, oneOf("", "activeDeadlineSeconds: " + 2 * seconds), seconds,
        oneOf("", "", "berth.io/session: 'true'", "kai.scheduler/preemption-delay: 7m"),
        oneOf("", "activeDeadlineSeconds: " + (seconds + 60))) + podSpec(1 + random.nextInt(4)).indent(6);
  }

  private String podSpec(int gpus) {
    boolean claims = devices && random.nextInt(4) > 0;
    return """
        schedulerName: berth
        priorityClassName: %s
        resourceClaims: [%s]
        volumes: [%s]
        containers:
        - {name: main, image: app, args: [PRIVATE], env: [{name: A, value: PRIVATE}], resources: {limits: {cpu: '4', nvidia.com/gpu: '%d'}}}
        """
        .formatted(oneOf("batch", "batch", "batch", "serving"), claims ? "{name: gpus, resourceClaimTemplateName: gpus-" + gpus + "}" : "",
            oneOf("", "", "", "{name: v, emptyDir: {}}", "{name: v, hostPath: {path: /PRIVATE}}"), claims ? 0 : gpus)
        .replace("PRIVATE", PRIVATE);
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
