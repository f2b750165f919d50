package io.berth.conformance.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;

/**
 * A namespace with a node pool of its own, whose nodes have eight GPUs. Its queue {@link #OWNER} has a quota for all of them, and
 * {@link #GUEST} has none. No kubelet runs, so a deleted pod terminates until it is {@linkplain #remove removed}.
 */
record QueuePool(World world, String name) {
  static final String OWNER = "POOL-owner";
  static final String GUEST = "POOL-guest";
  static final String BATCH = "Never";
  static final String SERVER = "Always";
  private static final String QUEUE = """
      {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: %s, labels: {kai.scheduler/node-pool: POOL}}, spec: {resources: {
        cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: %d, limit: %d, overQuotaWeight: 1}}}}""";
  private static final String POD_SPEC = """
      {schedulerName: berth, restartPolicy: %s, terminationGracePeriodSeconds: 1800,
        containers: [{name: main, image: registry.example/pause, resources: {limits: {nvidia.com/gpu: %d}}}]}""";

  void create(int nodes, int limitOfGuest) throws InterruptedException {
    world.namespace(name);
    var gpus = Map.of("nvidia.com/gpu", new Quantity("8"));
    for (int i = 0; i < nodes; i++) {
      var node = world.client().nodes().withName(world.node(name + "-" + i, "8").getMetadata().getName());
      node.edit(it -> it.edit().editMetadata().addToLabels("kai.scheduler/node-pool", name).endMetadata().build());
      node.editStatus(it -> it.edit().editStatus().addToCapacity(gpus).addToAllocatable(gpus).endStatus().build());
    }
    apply(QUEUE.formatted(OWNER, 8 * nodes, -1));
    apply(QUEUE.formatted(GUEST, 0, limitOfGuest));
  }

  /** Creates an object, in which POOL stands for the pool's name. */
  HasMetadata apply(String manifest) {
    return world.client().resourceList("---\n" + manifest.replace("POOL", name)).inNamespace(name).create().get(0);
  }

  void addPod(String app, String queue, String restartPolicy, int gpus) {
    addPod("labels: {app: " + app + ", kai.scheduler/queue: " + queue + "}", restartPolicy, gpus);
  }

  void addPod(String metadata, String restartPolicy, int gpus) {
    apply("{apiVersion: v1, kind: Pod, metadata: {generateName: pod-, %s}, spec: %s}".formatted(metadata,
        POD_SPEC.formatted(restartPolicy, gpus)));
  }

  /** Adds the owner's workload {@code gang}, whose two members take a node each. */
  void addGang() {
    apply("{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: gang}, spec: {minMember: 2, queue: " + OWNER + "}}");
    addMember();
    addMember();
  }

  void addMember() {
    addPod("labels: {app: gang}, annotations: {pod-group-name: gang}", BATCH, 8);
  }

  /** Adds a Job of the guest that takes a node. */
  void addJob(String app) {
    apply("""
        {apiVersion: batch/v1, kind: Job, metadata: {name: %1$s, labels: {kai.scheduler/queue: %2$s}},
          spec: {template: {metadata: {labels: {app: %1$s}}, spec: %3$s}}}""".formatted(app, GUEST, POD_SPEC.formatted(BATCH, 8)));
  }

  /** Adds a ReplicaSet of the guest, whose pods take a node each. */
  void addReplicas(String app, int replicas) {
    apply("""
        {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: %1$s, labels: {kai.scheduler/queue: %2$s}},
          spec: {replicas: %3$d, selector: {matchLabels: {app: %1$s}}, template: {metadata: {labels: {app: %1$s}}, spec: %4$s}}}"""
        .formatted(app, GUEST, replicas, POD_SPEC.formatted(SERVER, 8)));
  }

  Pod pod(String app) {
    return namespace().pods(app).get(0);
  }

  void remove(Pod pod) throws InterruptedException {
    namespace().remove(pod);
  }

  List<Pod> awaitVictims(int count) throws InterruptedException {
    namespace().await(count + " victims", () -> namespace().pods(Pod::isMarkedForDeletion).size() == count);
    return namespace().pods(Pod::isMarkedForDeletion);
  }

  void removeVictims(int count) throws InterruptedException {
    for (Pod victim : awaitVictims(count)) {
      remove(victim);
    }
  }

  /** Waits until exactly the pods of these workloads, in alphabetical order, are bound, and none of them terminates. */
  void awaitRunning(String... apps) throws InterruptedException {
    namespace().await("bound pods of " + List.of(apps), () -> namespace().bound().equals(List.of(apps)));
    awaitVictims(0);
  }

  void awaitMessage(String app, String text) throws InterruptedException {
    namespace().await("\"" + text + "\" on a pod of " + app, () -> namespace().reports(app, 1, text));
  }

  private GangPool namespace() {
    return new GangPool(world, name);
  }
}
