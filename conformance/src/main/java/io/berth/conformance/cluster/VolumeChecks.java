package io.berth.conformance.cluster;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A StatefulSet with {@code WaitForFirstConsumer} claims, beside upstream's controller manager and a scripted provisioner. The scheduler
 * starts with the role {@code system:kube-scheduler} alone, and gets the rights for volumes while it runs.
 */
public final class VolumeChecks {
  private static final String NAME = "volumes";
  private static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";
  /** The first wait includes the start of the scheduler and of the controllers. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final List<String> NODES = List.of("volumes-a", "volumes-b");
  private static final String OBJECTS = """
      apiVersion: v1
      kind: ServiceAccount
      metadata: {name: volumes, namespace: volumes}
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: read-storageclasses}
      rules: [{apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [list, watch]}]
      ---
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: disk}
      provisioner: disk.example.com
      volumeBindingMode: WaitForFirstConsumer
      ---
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: local}
      provisioner: kubernetes.io/no-provisioner
      volumeBindingMode: WaitForFirstConsumer
      """;
  private static final String BINDING = """
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata: {name: "volumes:%1$s"}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "%1$s"}
      subjects: [{kind: ServiceAccount, name: volumes, namespace: volumes}]
      """;
  private static final String STATEFUL_SET = """
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: %1$s, namespace: volumes}
      spec:
        replicas: %2$d
        podManagementPolicy: Parallel
        selector: {matchLabels: {app: %1$s}}
        template:
          metadata: {labels: {app: %1$s}}
          spec: {schedulerName: volumes, nodeSelector: {pool: volumes}, containers: [{name: main, image: registry.example/pause}]}
        volumeClaimTemplates:
        - metadata: {name: data}
          spec: {storageClassName: %1$s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
      """;
  private static final String VOLUME = """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: %s}
      spec:
        capacity: {storage: 1Gi}
        accessModes: [ReadWriteOnce]
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%s]}]}]}}
      %s""";

  private final World world;
  private final KubernetesClient client;
  private final BerthProcess.Command berth;
  private final Path kubeconfig;
  private final Set<String> provisioned = new HashSet<>();
  private boolean refusedOnce;

  VolumeChecks(World world, BerthProcess.Command berth, Path kubeconfig) {
    this.world = world;
    this.client = world.client();
    this.berth = berth;
    this.kubeconfig = kubeconfig;
  }

  /** The command behind {@code conformance/cluster --volumes}; the arguments are those of {@link Main}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Checks checks = new Checks(System.out);
    try (World world = new World(Path.of(args[0]), List.of())) {
      new VolumeChecks(world, new BerthProcess.Command(Path.of(args[2]), Path.of(args[1]), Path.of(args[3])), Path.of(args[0])).run(checks);
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  void run(Checks checks) throws IOException, InterruptedException {
    NodePool pool = NodePool.create(world, NAME);
    for (String node : NODES) {
      pool.addNode(node, "8");
      create("""
          apiVersion: storage.k8s.io/v1
          kind: CSINode
          metadata: {name: %1$s}
          spec: {drivers: [{name: disk.example.com, nodeID: %1$s, allocatable: {count: 1}}]}
          """.formatted(node));
    }
    create(OBJECTS);
    create(BINDING.formatted("system:kube-scheduler"));
    Process controllers = berth.startControllers(kubeconfig, "statefulset-controller,persistentvolume-binder-controller");
    try (BerthProcess scheduler = berth.with(accountKubeconfig()).start(NAME, "volumes.log")) {
      checks.check("volumes: with an older role a pod without volumes is bound, and the others name the missing right", this::olderRole);
      checks.check("volumes: without the right to update claims, the pods name that right", this::readOnlyRole);
      checks.check("volumes: a StatefulSet gets its volumes up to the attach limits, after one refused provisioning", this::provisions);
      checks.check("volumes: the failed attempts are counted", () -> Checks.expect(
          scheduler.get("/metrics").contains("scheduler_volume_scheduling_stage_error_total{operation=\"bind\"}"), "no such metric"));
      checks.check("volumes: an existing local volume is bound, and a recreated pod returns to it", this::localVolume);
    } finally {
      controllers.destroyForcibly().waitFor();
    }
  }

  private Path accountKubeconfig() throws IOException {
    String token = client.serviceAccounts().inNamespace(NAME).withName(NAME).tokenRequest().getStatus().getToken();
    return Files.writeString(berth.folder().resolve("volumes.kubeconfig"),
        Files.readString(berth.kubeconfig()).replaceFirst("token: \"[^\"]*\"", "token: \"" + token + "\""));
  }

  private void olderRole() throws InterruptedException {
    create(STATEFUL_SET.formatted("disk", 3));
    world.create(World.pod(NAME, "plain", NAME, "100m"));
    Checks.await(TIMEOUT, "the binding of a pod without volumes", () -> !nodeOf("plain").isEmpty());
    awaitMessage("cannot read storageclasses.storage.k8s.io; grant list and watch");
  }

  private void readOnlyRole() throws InterruptedException {
    create(BINDING.formatted("read-storageclasses"));
    awaitMessage("cannot update resource \"persistentvolumeclaims\"");
  }

  private void provisions() throws InterruptedException {
    create(BINDING.formatted("system:volume-scheduler"));
    List<String> pods = List.of("disk-0", "disk-1", "disk-2");
    Checks.await(TIMEOUT, "two bound pods", () -> {
      client.persistentVolumeClaims().inNamespace(NAME).list().getItems().forEach(this::provision);
      return pods.stream().filter(pod -> !nodeOf(pod).isEmpty()).count() >= NODES.size();
    });
    awaitMessage("exceed max volume count");
    Checks.expectEquals(List.of("", NODES.get(0), NODES.get(1)), pods.stream().map(this::nodeOf).sorted().toList(), "nodes");
    pods.forEach(pod -> Checks.expectEquals(nodeOf(pod), placeOfVolume(pod), "the node of the volume of " + pod));
  }

  /** Acts as an external provisioner, which gives its first claim back to the scheduler. */
  private void provision(PersistentVolumeClaim claim) {
    Map<String, String> annotations = claim.getMetadata().getAnnotations();
    String node = annotations.get(SELECTED_NODE);
    String name = claim.getMetadata().getName();
    if (node == null || !annotations.containsKey("volume.kubernetes.io/storage-provisioner")) {
      return;
    }
    if (!refusedOnce) {
      client.resource(claim).edit(stored -> stored.edit().editMetadata().removeFromAnnotations(SELECTED_NODE).endMetadata().build());
      refusedOnce = true;
    } else if (provisioned.add(name)) {
      create(VOLUME.formatted(name, node, """
            storageClassName: disk
            csi: {driver: disk.example.com, volumeHandle: %1$s}
            claimRef: {namespace: volumes, name: %1$s, uid: "%2$s"}
          """.formatted(name, claim.getMetadata().getUid())));
    }
  }

  private void localVolume() throws InterruptedException {
    String node = NODES.get(1);
    create(VOLUME.formatted("local", node, "  storageClassName: local\n  local: {path: /mnt/disk}\n"));
    create(STATEFUL_SET.formatted("local", 1));
    Checks.await(TIMEOUT, "the binding", () -> !nodeOf("local-0").isEmpty());
    Checks.expectEquals(List.of(node, node), List.of(nodeOf("local-0"), placeOfVolume("local-0")), "nodes of pod and volume");
    client.pods().inNamespace(NAME).withName("local-0").withGracePeriod(0).delete();
    Checks.await(TIMEOUT, "the binding of the new pod", () -> !nodeOf("local-0").isEmpty());
    Checks.expectEquals(node, nodeOf("local-0"), "the new pod's node");
  }

  private void create(String yaml) {
    client.resourceList(yaml).create();
  }

  /** Returns the pod's node, or the empty string. */
  private String nodeOf(String name) {
    Pod pod = client.pods().inNamespace(NAME).withName(name).get();
    return pod == null ? "" : Objects.toString(pod.getSpec().getNodeName(), "");
  }

  /** Returns the node that reaches the volume of the pod's claim, or the empty string for an unbound claim. */
  private String placeOfVolume(String pod) {
    PersistentVolumeClaim claim = client.persistentVolumeClaims().inNamespace(NAME).withName("data-" + pod).require();
    return Stream.ofNullable(claim.getSpec().getVolumeName())
        .map(name -> client.persistentVolumes().withName(name).require().getSpec().getNodeAffinity().getRequired())
        .map(selector -> selector.getNodeSelectorTerms().get(0).getMatchExpressions().get(0).getValues().get(0)).findFirst().orElse("");
  }

  private void awaitMessage(String part) throws InterruptedException {
    Checks.await(TIMEOUT, "a pod that says: " + part, () -> world.pods(NAME).stream()
        .flatMap(pod -> pod.getStatus().getConditions().stream())
        .anyMatch(condition -> String.valueOf(condition.getMessage()).contains(part)));
  }
}
