package io.berth.benchmarks.simulate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes inputs of any size. Each method returns the arguments of {@code berth simulate} and a part of the right answer. */
record Inputs(Path folder, long seed) {
  private static final int REPLICAS = 50;
  private static final int APPS_PER_NAMESPACE = 20;

  private static final String NODE = """
      apiVersion: v1
      kind: Node
      metadata:
        labels:
          kubernetes.io/hostname: node-%1$d
          kubernetes.io/os: linux
          topology.kubernetes.io/zone: zone-%2$d
        name: node-%1$d
      status:
        allocatable: {cpu: "16", memory: 64Gi, pods: "110"}
        conditions: [{reason: KubeletReady, status: "True", type: Ready}]
      """;

  private static final String POD_SPEC = """
      containers:
      - env:
        - name: LOG_LEVEL
          value: info
        image: registry.example/APP:1
        imagePullPolicy: IfNotPresent
        name: main
        ports:
        - containerPort: 8080
          protocol: TCP
        resources:
          requests:
            cpu: 250m
            memory: 512Mi
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext: {}
      terminationGracePeriodSeconds: 30
      """;

  private static final String WORKLOAD = """
      apiVersion: apps/v1
      kind: %1$s
      metadata: {namespace: TEAM, %2$s}
      spec:
        replicas: %4$d
        selector: {matchLabels: {%3$s}}
        template:
          metadata: {labels: {%3$s}}
          spec:
      """ + POD_SPEC.indent(6);

  private static final String BUDGET = """
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: APP, namespace: TEAM}
      spec: {maxUnavailable: 1, selector: {matchLabels: {app: APP}}}
      """;

  private static final String POD = """
      apiVersion: v1
      kind: Pod
      metadata:
        creationTimestamp: "2025-12-01T08:00:00Z"
        generateName: APP-5d8c7-
        labels:
          app: APP
          pod-template-hash: 5d8c7
        name: APP-5d8c7-%1$d
        namespace: TEAM
        ownerReferences:
        - apiVersion: apps/v1
          controller: true
          kind: ReplicaSet
          name: APP-5d8c7
          uid: r-APP
        uid: 00000000-0000-4000-8000-%1$012d
      spec:
      """ + POD_SPEC.indent(2) + """
        nodeName: node-%2$d
        priority: 0
        tolerations:
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          operator: Exists
          tolerationSeconds: 300
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          operator: Exists
          tolerationSeconds: 300
      status:
        conditions:
        - lastTransitionTime: "%3$s"
          status: "True"
          type: Initialized
        - lastTransitionTime: "%3$s"
          status: "True"
          type: Ready
        - lastTransitionTime: "%3$s"
          status: "True"
          type: ContainersReady
        - lastTransitionTime: "%3$s"
          status: "True"
          type: PodScheduled
        containerStatuses:
        - image: registry.example/APP:1
          name: main
          ready: true
          restartCount: 0
        phase: Running
        qosClass: Burstable
        startTime: "%3$s"
      """;

  private static final String CLAIMING_WORKLOAD = """
      apiVersion: resource.k8s.io/v1
      kind: DeviceClass
      metadata: {name: gpu}
      spec: {selectors: [{cel: {expression: device.driver == 'gpu.example.com'}}]}
      ---
      apiVersion: resource.k8s.io/v1
      kind: ResourceClaimTemplate
      metadata: {name: one}
      spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: many}
      spec:
        replicas: REPLICAS
        selector: {matchLabels: {app: many}}
        template:
          metadata: {labels: {app: many}}
          spec:
            resourceClaims: [{name: gpu, resourceClaimTemplateName: one}]
            containers: [{name: c, image: x, resources: {claims: [{name: gpu}], requests: {cpu: 100m}}}]
      """;

  private static final String JOB = """
      apiVersion: batch/v1
      kind: Job
      metadata: {name: job-%d, labels: {kai.scheduler/queue: team-%d}, annotations: {%s}}
      spec:
        completions: 4
        parallelism: 4
        template:
          spec:
            schedulerName: %s
            restartPolicy: Never
            containers: [{name: c, image: x, resources: {requests: {cpu: 1}, limits: {nvidia.com/gpu: 1}}}]
      """;

  private static final String QUEUE = """
      apiVersion: scheduling.run.ai/v2
      kind: Queue
      metadata: {name: team-%d}
      spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: %d, limit: -1, overQuotaWeight: 1}}}
      """;

  record Case(String title, List<String> arguments, String answer) {}

  /** Running pods with their ReplicaSets, Deployments and budgets, and a new image for one Deployment. */
  Case dump(int nodes, int pods) throws IOException {
    String set = "name: APP-5d8c7, uid: r-APP, "
        + "ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: APP, uid: d-APP, controller: true}]";
    String workloads = String.join("---\n", deployment("name: APP, uid: d-APP"), BUDGET,
        WORKLOAD.formatted("ReplicaSet", set, "app: APP, pod-template-hash: 5d8c7", REPLICAS));
    Instant start = Instant.parse("2025-12-01T08:00:00Z");
    List<String> arguments =
        List.of(
            nodes(nodes),
            write("workloads.yaml", pods / REPLICAS, app -> ofApp(workloads, app)),
            writeList("pods.yaml", pods, i -> ofApp(POD.formatted(i, i % nodes, start.plusSeconds(i)), i / REPLICAS)),
            "--apply",
            write("change.yaml", 1, app -> ofApp(deployment("name: APP").replace("APP:1", "APP:2"), app)));
    return new Case("dump of " + nodes + " nodes and " + pods + " pods, --apply", arguments, pods + " running: " + placed(REPLICAS));
  }

  Case place(int nodes, int pods) throws IOException {
    String workloads = write("workloads.yaml", pods / REPLICAS, app -> ofApp(deployment("name: APP"), app));
    return new Case(pods + " pods to place on " + nodes + " nodes", List.of(nodes(nodes), workloads), placed(pods));
  }

  Case script(int pods) throws IOException {
    String steps = write("script.yaml", pods, i -> """
        - {at: %1$ds, create: {apiVersion: v1, kind: Pod, metadata: {name: p%1$d}, spec: {containers: [{name: c, image: x}]}}}
        - {at: %2$ds, finish: pod/p%1$d}
        """.formatted(i, i + 30));
    return new Case("script of " + 2 * pods + " steps", List.of(nodes(10), "--script", steps), placed(pods));
  }

  /** Pods that claim one device each, and just enough nodes of eight devices. */
  Case claims(int pods) throws IOException {
    String slices = write("slices.yaml", pods / 8, i -> """
        apiVersion: resource.k8s.io/v1
        kind: ResourceSlice
        metadata: {name: node-%1$d}
        spec:
          driver: gpu.example.com
          nodeName: node-%1$d
          pool: {name: node-%1$d, generation: 1, resourceSliceCount: 1}
          devices: [{name: a}, {name: b}, {name: c}, {name: d}, {name: e}, {name: f}, {name: g}, {name: h}]
        """.formatted(i));
    String workload = write("workloads.yaml", Stream.of(CLAIMING_WORKLOAD.replace("REPLICAS", Integer.toString(pods))));
    return new Case(pods + " pods with claims", List.of(nodes(pods / 8), slices, workload), placed(pods));
  }

  /** Jobs of four pods with a GPU each, of which half fit, for the scheduler of this file. Several queues have equal quotas, and gangs. */
  Case queuedJobs(int jobs, int queues, String config) throws IOException {
    String gang = queues == 1 ? "" : "kai.scheduler/batch-min-member: '4'";
    List<String> arguments = List.of(gpuNodes(jobs / 4), write("workloads.yaml", jobs, i -> JOB.formatted(i, i % queues, gang, "berth")),
        write("queues.yaml", queues, i -> QUEUE.formatted(i, queues == 1 ? -1 : 2 * jobs / queues)), "--config", config);
    return new Case(jobs + " Jobs in " + (queues == 1 ? "one queue" : queues + " queues, as gangs"), arguments, halfPlaced(jobs));
  }

  /** The same Jobs for the default profile. */
  Case plainJobs(int jobs) throws IOException {
    String workloads = write("workloads.yaml", jobs, i -> JOB.formatted(i, 0, "", "default-scheduler"));
    return new Case(jobs + " Jobs with the default profile", List.of(gpuNodes(jobs / 4), workloads), halfPlaced(jobs));
  }

  /** A log of four teams that keeps 60 % of 256 GPUs busy. Its jobs have up to 16 GPUs, and run for up to four hours. */
  Case jobLog(int rows, String config) throws IOException {
    int[] sizes = {1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 4, 4, 4, 8, 8, 16};
    int longestRun = 4 * 3600;
    double meanGap = IntStream.of(sizes).average().orElseThrow() * longestRun / 2 / (0.6 * 256);
    var random = new Random(seed);
    List<String> lines = new ArrayList<>(List.of("submit,team,gpus,run_time\n"));
    long submit = 0;
    int pods = 0;
    for (int row = 0; row < rows; row++) {
      int gpus = sizes[random.nextInt(sizes.length)];
      submit += Math.round(random.nextExponential() * meanGap);
      pods += gpus > 8 ? 2 : 1;
      lines.add(submit + ",team-" + random.nextInt(4) + "," + gpus + "," + (1 + random.nextInt(longestRun)) + "\n");
    }
    List<String> arguments = List.of(gpuNodes(32), write("queues.yaml", 4, i -> QUEUE.formatted(i, 64)),
        "--job-log", write("jobs.csv", lines.stream()), "--config", config);
    return new Case("job log of " + rows + " rows", arguments, ": " + pods + " placed, 0 pending");
  }

  private static String halfPlaced(int jobs) {
    return 2 * jobs + " placed, " + 2 * jobs + " pending\n";
  }

  private String gpuNodes(int count) throws IOException {
    return write("nodes.yaml", count, i -> NODE.formatted(i, i % 3).replace("pods: ", "nvidia.com/gpu: \"8\", pods: "));
  }

  static Case replay(String file, String mode) {
    return new Case("replay, " + mode, List.of("--replay", file, "--replay-mode", mode), " pending in both\n");
  }

  private static String placed(int pods) {
    return pods + " placed, 0 pending\n";
  }

  private static String deployment(String metadata) {
    return WORKLOAD.formatted("Deployment", metadata, "app: APP", REPLICAS);
  }

  private static String ofApp(String text, int app) {
    return text.replace("APP", "app-" + app).replace("TEAM", "team-" + app / APPS_PER_NAMESPACE);
  }

  private String nodes(int count) throws IOException {
    return write("nodes.yaml", count, i -> NODE.formatted(i, i % 3));
  }

  /** Writes a {@code List} as {@code kubectl get -o yaml} does. */
  private String writeList(String name, int count, IntFunction<String> item) throws IOException {
    Stream<String> items = IntStream.range(0, count).mapToObj(i -> "-" + item.apply(i).indent(2).substring(1));
    return write(name, Stream.concat(Stream.concat(Stream.of("apiVersion: v1\nitems:\n"), items), Stream.of("kind: List\n")));
  }

  private String write(String name, int count, IntFunction<String> document) throws IOException {
    return write(name, IntStream.range(0, count).mapToObj(i -> "---\n" + document.apply(i)));
  }

  private String write(String name, Stream<String> parts) throws IOException {
    Path file = folder.resolve(name);
    try (var out = Files.newBufferedWriter(file)) {
      for (Iterator<String> part = parts.iterator(); part.hasNext();) {
        out.write(part.next());
      }
    }
    return file.toString();
  }
}
