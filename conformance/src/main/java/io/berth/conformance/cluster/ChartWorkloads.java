package io.berth.conformance.cluster;

import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Workloads that make an installed scheduler use each kind of write that the chart grants. No controller or kubelet runs. */
final class ChartWorkloads {
  private static final String NAMESPACE = "default";
  private static final String OBJECTS = """
      apiVersion: scheduling.k8s.io/v1
      kind: PriorityClass
      metadata: {name: high}
      value: 1000
      ---
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: late}
      provisioner: disks.example.com
      volumeBindingMode: WaitForFirstConsumer
      ---
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: small}
      spec: {storageClassName: late, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /data}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: small, namespace: default}
      spec: {storageClassName: late, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: large, namespace: default}
      spec: {storageClassName: late, accessModes: [ReadWriteOnce], resources: {requests: {storage: 9Gi}}}
      ---
      apiVersion: resource.k8s.io/v1
      kind: DeviceClass
      metadata: {name: gpu}
      spec: {extendedResourceName: example.com/gpu}
      ---
      apiVersion: resource.k8s.io/v1
      kind: ResourceSlice
      metadata: {name: gpus}
      spec:
        driver: gpu.example.com
        nodeName: main
        pool: {name: main, generation: 1, resourceSliceCount: 1}
        devices: [{name: gpu-0}, {name: gpu-1}]
      ---
      apiVersion: resource.k8s.io/v1
      kind: ResourceClaim
      metadata: {name: gpu, namespace: default}
      spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}
      """;

  private final World world;
  private final KubernetesClient client;

  ChartWorkloads(World world) {
    this.world = world;
    this.client = world.client();
  }

  void bindPods() throws InterruptedException {
    node("main", "main", "64");
    client.resourceList(OBJECTS).create();
    world.create(pod("plain", "main", "1").build());
    world.create(pod("claim", "main", "1").editSpec().addNewResourceClaim("gpu", "gpu", null).endSpec().build());
    awaitBound("plain");
    awaitBound("claim");
    if (world.minorVersion() >= 36) {
      Map<String, Quantity> gpu = Map.of("example.com/gpu", new Quantity("1"));
      world.create(pod("extended", "main", "1").editSpec().editFirstContainer().editResources().addToLimits(gpu).endResources()
          .endContainer().endSpec().build());
      awaitBound("extended");
    }
  }

  /** The scheduler assigns the existing volume to one claim and selects a node for the other. This then binds both. */
  void bindVolumes() throws InterruptedException {
    var volume = client.persistentVolumes().withName("small");
    var claims = client.persistentVolumeClaims().inNamespace(NAMESPACE);
    volume.editStatus(stored -> stored.edit().editStatus().withPhase("Available").endStatus().build());
    for (String claim : new String[] {"small", "large"}) {
      world.create(pod(claim, "main", "1").editSpec().addNewVolume().withName("data").withNewPersistentVolumeClaim(claim, false)
          .endVolume().endSpec().build());
    }
    Checks.await(ChartPod.TIMEOUT, "the volume's claim and the selected node", () -> volume.require().getSpec().getClaimRef() != null
        && claims.withName("large").require().getMetadata().getAnnotations().containsValue("main"));
    claims.withName("small").edit(claim -> claim.edit().editMetadata().addToAnnotations("pv.kubernetes.io/bind-completed", "yes")
        .endMetadata().editSpec().withVolumeName("small").endSpec().build());
    awaitBound("small");
    stored("large").delete();
  }

  void preempt() throws InterruptedException {
    node("tight", "tight", "1");
    world.create(pod("low", "tight", "1").build());
    awaitBound("low");
    world.create(pod("urgent", "tight", "1").editSpec().withPriorityClassName("high").endSpec().build());
    awaitBound("urgent");
  }

  void fillQueue() throws InterruptedException {
    var queue = client.resource(KaiQueue.of("team", "").withLimit("cpu", 3000));
    queue.create();
    // Only the owner names the queue, so scheduler and webhook must watch its kind.
    Pod pod = pod("queued", "main", "2").build();
    Job job = client.resource(new JobBuilder().withMetadata(pod.getMetadata())
        .editMetadata().addToLabels("kai.scheduler/queue", "team").endMetadata()
        .withNewSpec().withNewTemplate().withNewSpecLike(pod.getSpec()).withRestartPolicy("Never").endSpec().endTemplate().endSpec()
        .build()).create();
    pod.addOwnerReference(job).setController(true);
    world.create(pod);
    run("queued");
    Checks.await(ChartPod.TIMEOUT, "the queue's status", () -> client.getKubernetesSerialization().asJson(queue.require())
        .contains("\"allocated\":{\"cpu\":\"2\""));
  }

  /** A pod of four CPUs fits only after a replica has moved to the small node. */
  void movePod() throws InterruptedException {
    node("wide", "plan", "4");
    Pod replica = pod("replica", "plan", "1").build();
    ReplicaSet set = client.resource(new ReplicaSetBuilder().withMetadata(replica.getMetadata())
        .withNewSpec().withReplicas(1).withNewSelector().addToMatchLabels("app", "replica").endSelector()
        .withNewTemplate().withNewMetadata().addToLabels("app", "replica").endMetadata().withSpec(replica.getSpec()).endTemplate()
        .endSpec().build()).create();
    replica.addOwnerReference(set).setController(true);
    world.create(replica);
    run("replica");
    node("narrow", "plan", "1");
    world.create(pod("big", "plan", "4").build());
    Checks.await(ChartPod.TIMEOUT, "the eviction of the replica", () -> stored("replica").get() == null);
    world.create(replica.edit().editMetadata().withName("replacement").endMetadata().build());
    awaitBound("big");
    awaitBound("replacement");
  }

  /** Runs the manifests of the guide for GPU clusters on four nodes in two racks. */
  void runGpuGuide(Path examples) throws IOException, InterruptedException {
    for (int i = 0; i < 4; i++) {
      gpuNode("gpu-" + i, "r" + i / 2);
    }
    client.resourceList(Files.readString(examples.resolve("manifests/gpu-cluster/queues.yaml"))).create();
    Deployment serve = create(examples.resolve("manifests/gpu-cluster/serve.yaml"), Deployment.class);
    Checks.expectEquals(1, Set.copyOf(nodesOfPods(serve, serve.getSpec().getTemplate(), 4)).size(), "nodes of the small pods");
    Job train = create(examples.resolve("changes/train.yaml"), Job.class);
    Checks.expectEquals(1L, nodesOfPods(train, train.getSpec().getTemplate(), 2).stream()
        .map(node -> client.nodes().withName(node).require().getMetadata().getLabels().get("rack")).distinct().count(),
        "racks of the gang");
  }

  private void gpuNode(String name, String rack) throws InterruptedException {
    world.node(name, "64");
    Map<String, Quantity> amounts = Map.of("memory", new Quantity("512Gi"), "nvidia.com/gpu", new Quantity("8"));
    client.nodes().withName(name).edit(node -> node.edit().editMetadata().addToLabels("rack", rack).endMetadata().build());
    client.nodes().withName(name)
        .editStatus(node -> node.edit().editStatus().addToCapacity(amounts).addToAllocatable(amounts).endStatus().build());
  }

  private <T extends HasMetadata> T create(Path file, Class<T> type) throws IOException {
    return client.resource(client.getKubernetesSerialization().unmarshal(Files.readString(file), type)).inNamespace(NAMESPACE).create();
  }

  /** Creates the pods of a workload, and returns their nodes once all are bound. */
  private List<String> nodesOfPods(HasMetadata owner, PodTemplateSpec template, int count) throws InterruptedException {
    List<String> names = IntStream.range(0, count).mapToObj(i -> owner.getMetadata().getName() + "-" + i).toList();
    for (String name : names) {
      Pod pod =
          new PodBuilder().withNewMetadata().withNamespace(NAMESPACE).withName(name).endMetadata().withSpec(template.getSpec()).build();
      pod.addOwnerReference(owner).setController(true);
      world.create(pod);
    }
    for (String name : names) {
      awaitBound(name);
    }
    return names.stream().map(name -> stored(name).require().getSpec().getNodeName()).toList();
  }

  /** Returns the refusal of a resize beyond the queue's limit, or "admitted". Nothing is stored. */
  String tryResize() {
    try {
      client.raw("/api/v1/namespaces/default/pods/queued/resize?dryRun=All", "PUT", stored("queued").require().edit().editSpec()
          .editFirstContainer().editResources().addToRequests("cpu", new Quantity("4")).endResources().endContainer().endSpec().build());
      return "admitted";
    } catch (KubernetesClientException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private void node(String name, String pool, String cpu) throws InterruptedException {
    new NodePool(world, pool).addNode(name, cpu);
    client.nodes().withName(name).edit(node -> node.edit().editMetadata().addToLabels("kubernetes.io/os", "linux").endMetadata().build());
  }

  private static PodBuilder pod(String name, String pool, String cpu) {
    return World.pod(NAMESPACE, name, "berth", cpu).edit().editSpec().addToNodeSelector("pool", pool)
        .withTerminationGracePeriodSeconds(0L).endSpec();
  }

  private void run(String name) throws InterruptedException {
    awaitBound(name);
    Map<String, Quantity> requests = stored(name).require().getSpec().getContainers().get(0).getResources().getRequests();
    stored(name).editStatus(pod -> pod.edit().editStatus().withPhase("Running")
        .addNewCondition().withType("Ready").withStatus("True").endCondition()
        .addNewContainerStatus().withName("main").withAllocatedResources(requests).withNewResources().withRequests(requests).endResources()
        .endContainerStatus().endStatus().build());
  }

  private void awaitBound(String name) throws InterruptedException {
    Checks.await(ChartPod.TIMEOUT, "the binding of pod " + name, () -> stored(name).require().getSpec().getNodeName() != null);
  }

  private PodResource stored(String name) {
    return client.pods().inNamespace(NAMESPACE).withName(name);
  }
}
