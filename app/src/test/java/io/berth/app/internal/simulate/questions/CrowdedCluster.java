package io.berth.app.internal.simulate.questions;

import io.berth.whatif.WhatIf;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Generates small clusters whose workloads are hard to pack. Each seed has a few of the {@link Trait}s. The nodes are {@code n0},
 * {@code n1} and so on, in three zones, and there is one tainted node that stays empty.
 */
final class CrowdedCluster {
  enum Trait {
    PRIORITIES, ANTI_AFFINITY, AFFINITY, SPREAD, HOST_PORTS, GPUS, CLAIMS, STATEFUL_SET, DAEMON_SET, BUDGETS, TOO_LARGE, GANGS
  }

  private static final String NODE = """
      apiVersion: v1
      kind: Node
      metadata: {name: NAME, labels: {kubernetes.io/hostname: NAME, topology.kubernetes.io/zone: z%d}}
      spec: {taints: [%s]}
      status: {allocatable: {cpu: "8", memory: 32Gi, pods: "12", nvidia.com/gpu: "%d"}}
      """;

  private static final String SLICE = """
      apiVersion: resource.k8s.io/v1
      kind: ResourceSlice
      metadata: {name: NAME}
      spec:
        driver: nic.example.com
        nodeName: NAME
        pool: {name: NAME, generation: 1, resourceSliceCount: 1}
        devices: [{name: a}, {name: b}]
      """;

  private static final String DEVICES = """
      apiVersion: resource.k8s.io/v1
      kind: DeviceClass
      metadata: {name: nic}
      spec: {}
      ---
      apiVersion: resource.k8s.io/v1
      kind: ResourceClaimTemplate
      metadata: {name: nic}
      spec: {spec: {devices: {requests: [{name: nic, exactly: {deviceClassName: nic}}]}}}
      """;

  private static final String WORKLOAD = """
      apiVersion: apps/v1
      kind: %s
      metadata: {name: NAME, labels: {kai.scheduler/queue: QUEUE}}
      spec:
        %s
        selector: {matchLabels: {app: NAME}}
        template:
          metadata: {labels: {app: NAME}}
          spec: {%s}
      """;

  private static final String QUEUE = """
      apiVersion: scheduling.run.ai/v2
      kind: Queue
      metadata: {name: NAME}
      spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1}}}
      """;

  private final Random random;
  private final boolean rollsOut;
  private final List<Trait> traits = new ArrayList<>();
  private final List<String> documents = new ArrayList<>();

  /** Creates a cluster in which each workload has two to seven replicas. Only one with queues has gangs. */
  CrowdedCluster(long seed, int nodes, int workloads, boolean hasQueues) {
    random = new Random(new SplittableRandom(seed).nextLong());
    rollsOut = seed % 4 == 0;
    for (Trait trait : Trait.values()) {
      if (trait == Trait.GANGS ? hasQueues : random.nextInt(3) == 0) {
        traits.add(trait);
      }
    }
    addNodes(nodes);
    for (int priority = 1; priority <= 2; priority++) {
      add("p" + priority, "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: NAME}, value: " + priority + "}\n");
    }
    if (hasQueues) {
      List.of("team-0", "team-1").forEach(name -> add(name, QUEUE));
    }
    if (traits.contains(Trait.DAEMON_SET)) {
      add("agent", WORKLOAD.formatted("DaemonSet", "", "containers: [{name: c, image: x, resources: {requests: {cpu: 200m}}}]"));
    }
    for (int number = 0; number < workloads; number++) {
      addWorkload(number);
    }
  }

  /** Returns the cluster. With every fourth seed, three Deployments are being rolled out. */
  WhatIf whatIf() {
    WhatIf cluster = WhatIf.ofText(String.join("---\n", documents));
    String changes = documents.stream().filter(document -> document.contains("kind: Deployment")).limit(3)
        .map(document -> document.replace("image: x", "image: v2")).collect(Collectors.joining("---\n"));
    return rollsOut ? cluster.applyText(changes) : cluster;
  }

  @Override
  public String toString() {
    return traits.toString();
  }

  private void addNodes(int count) {
    add("closed", NODE.formatted(0, "{key: closed, effect: NoSchedule}", 0));
    for (int number = 0; number < count; number++) {
      add("n" + number, NODE.formatted(number % 3, "", number % 2 == 0 ? 4 : 0));
      if (traits.contains(Trait.CLAIMS)) {
        add("n" + number, SLICE);
      }
    }
    if (traits.contains(Trait.CLAIMS)) {
      add("nic", DEVICES);
    }
  }

  private void addWorkload(int number) {
    String name = "app-" + number;
    int replicas = random.nextInt(2, 8);
    String spec = podSpec(number);
    if (draws(Trait.GANGS)) {
      add(name, """
          apiVersion: batch/v1
          kind: Job
          metadata: {name: NAME, labels: {kai.scheduler/queue: QUEUE}, annotations: {kai.scheduler/batch-min-member: "%1$d"}}
          spec: {parallelism: %1$d, completions: %1$d, template: {spec: {restartPolicy: Never, %2$s}}}
          """.formatted(replicas, spec));
      return;
    }
    add(name, WORKLOAD.formatted(draws(Trait.STATEFUL_SET) ? "StatefulSet" : "Deployment", "replicas: " + replicas, spec));
    if (draws(Trait.BUDGETS)) {
      add(name, """
          apiVersion: policy/v1
          kind: PodDisruptionBudget
          metadata: {name: NAME}
          spec: {maxUnavailable: %d, selector: {matchLabels: {app: NAME}}}
          """.formatted(random.nextInt(5) == 0 ? 0 : 1));
    }
  }

  private String podSpec(int number) {
    int milliCpu = number == 1 && traits.contains(Trait.TOO_LARGE) ? 9000 : 250 * random.nextInt(1, 15);
    String requests = "cpu: " + milliCpu + "m, memory: " + random.nextInt(1, 12) + "Gi";
    String limits = draws(Trait.GPUS) ? "nvidia.com/gpu: " + random.nextInt(1, 4) : "";
    String ports = draws(Trait.HOST_PORTS) ? "{containerPort: 80, hostPort: " + random.nextInt(80, 82) + "}" : "";
    List<String> fields = new ArrayList<>();
    fields.add(
        "containers: [{name: c, image: x, ports: [%s], resources: {requests: {%s}, limits: {%s}}}]".formatted(ports, requests, limits));
    if (draws(Trait.PRIORITIES)) {
      fields.add("priorityClassName: p" + random.nextInt(1, 3));
    }
    if (draws(Trait.CLAIMS)) {
      fields.add("resourceClaims: [{name: nic, resourceClaimTemplateName: nic}]");
    }
    String term =
        "affinity: {%s: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: %s, labelSelector: {matchLabels: {app: %s}}}]}}";
    if (draws(Trait.ANTI_AFFINITY)) {
      fields.add(term.formatted("podAntiAffinity", "kubernetes.io/hostname", "NAME"));
    } else if (draws(Trait.AFFINITY)) {
      fields.add(term.formatted("podAffinity", topologyKey(), "app-" + random.nextInt(number + 3)));
    }
    if (draws(Trait.SPREAD)) {
      fields.add("topologySpreadConstraints: [{maxSkew: %d, topologyKey: %s, whenUnsatisfiable: DoNotSchedule, %s}]"
          .formatted(random.nextInt(1, 4), topologyKey(), "labelSelector: {matchLabels: {app: NAME}}"));
    }
    return String.join(", ", fields);
  }

  private String topologyKey() {
    return random.nextBoolean() ? "kubernetes.io/hostname" : "topology.kubernetes.io/zone";
  }

  /** Returns whether the next workload has the trait. */
  private boolean draws(Trait trait) {
    return traits.contains(trait) && random.nextInt(4) == 0;
  }

  private void add(String name, String document) {
    documents.add(document.replace("NAME", name).replace("QUEUE", "team-" + documents.size() % 2));
  }
}
