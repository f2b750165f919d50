package io.berth.benchmarks.plans;

import static io.berth.benchmarks.plans.Cluster.NONE;

import io.berth.benchmarks.plans.Cluster.Node;
import io.berth.benchmarks.plans.Cluster.Pod;
import io.berth.benchmarks.plans.Cluster.Size;
import io.berth.benchmarks.plans.Cluster.Workload;
import io.berth.benchmarks.plans.Traits.Trait;
import java.util.Locale;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster as a dump in YAML: nodes {@code n0}, {@code n1} and so on, and a controller with its pods for each workload. */
final class Manifests {
  private static final String STORAGE = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}";

  private final Cluster cluster;
  private final UnaryOperator<String> moreSpec;
  private final Traits traits;
  private final StringBuilder yaml = new StringBuilder();
  private long shares;

  private Manifests(Cluster cluster, UnaryOperator<String> moreSpec, Traits traits) {
    this.traits = traits;
    this.moreSpec = moreSpec;
    this.cluster = cluster;
  }

  static String of(Cluster cluster) {
    return of(cluster, workload -> "", Traits.NONE);
  }

  /** The function gives further fields of a workload's pods, each after a comma, for the workload's name. */
  static String of(Cluster cluster, UnaryOperator<String> moreSpec, Traits traits) {
    var manifests = new Manifests(cluster, moreSpec, traits);
    if (cluster.sharedGpus()) {
      manifests.add("resource.k8s.io/v1", "DeviceClass", "name: gpu", "spec: {}");
    }
    IntStream.range(0, cluster.nodes().size()).forEach(node -> manifests.node("n" + node, cluster.nodes().get(node)));
    IntStream.range(0, cluster.workloads().size()).forEach(each -> manifests.workload("w" + each, cluster.workloads().get(each)));
    if (traits.idleDisk() != NONE) {
      manifests.disk("idle", "kubernetes.io/hostname", "n" + traits.idleDisk());
    }
    return manifests.yaml.toString();
  }

  private void node(String name, Node node) {
    add("v1", "Node", format("name: %s, labels: {kubernetes.io/hostname: %1$s, topology.kubernetes.io/zone: z%d}", name, node.zone()),
        format("status: {allocatable: {cpu: %dm, memory: %dMi, pods: '%d'%s}}", node.cpu(), node.memory(), Cluster.MAX_PODS,
            wholeGpus(node.gpus())));
    if (traits.attachLimit() > 0) {
      add("storage.k8s.io/v1", "CSINode", "name: " + name,
          format("spec: {drivers: [{name: disk.example.com, nodeID: %s, allocatable: {count: %d}}]}", name, traits.attachLimit()));
    }
    if (cluster.sharedGpus()) {
      String devices = IntStream.range(0, node.gpus())
          .mapToObj(gpu -> "{name: gpu-" + gpu + ", allowMultipleAllocations: true, capacity: {milli: {value: '1000'}}}")
          .collect(Collectors.joining(", "));
      String pool = "{name: " + name + ", generation: 1, resourceSliceCount: 1}";
      add("resource.k8s.io/v1", "ResourceSlice", "name: " + name,
          format("spec: {driver: gpu.openb, nodeName: %s, pool: %s, devices: [%s]}", name, pool, devices));
    }
  }

  private void workload(String name, Workload workload) {
    Size size = workload.size();
    boolean claims = cluster.sharedGpus() && size.gpus() > 0;
    boolean disks = traits.has(name, Trait.ZONAL_DISKS) || traits.has(name, Trait.LOCAL_DISKS);
    boolean custom = traits.has(name, Trait.UNKNOWN_CONTROLLER);
    String kind = disks ? "StatefulSet" : custom ? "Fleet" : "ReplicaSet";
    String labels = "{app: " + name + (traits.has(name, Trait.RAY_HEAD) ? ", ray.io/node-type: head}" : "}");
    String spec = format("containers: [{name: c, image: i, resources: {requests: {cpu: %dm, memory: %dMi%s}, limits: {%s}}}]",
        size.cpu(), size.memory(), wholeGpus(size.gpus()), wholeGpus(size.gpus()).replaceFirst(", ", ""))
        + (claims ? ", resourceClaims: [{name: gpu, resourceClaimTemplateName: " + name + "}]" : "")
        + (workload.zone() == NONE ? "" : ", nodeSelector: {topology.kubernetes.io/zone: z" + workload.zone() + "}")
        + (workload.apart() ? ", affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
            + "[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: " + labels + "}}]}}" : "")
        + moreSpec.apply(name);
    if (claims) {
      add("resource.k8s.io/v1", "ResourceClaimTemplate", "name: " + name, "spec: {" + claimSpec(size) + "}");
    }
    if (!workload.bare() && !custom) {
      Integer minimum = traits.minimums().get(name);
      String gang = minimum == null ? "" : ", annotations: {kai.scheduler/batch-min-member: '" + minimum + "'}";
      String ofSet = ", podManagementPolicy: Parallel, volumeClaimTemplates: [{metadata: {name: data}, spec: {" + STORAGE + "}}]";
      add("apps/v1", kind, format("name: %s, uid: %1$s%s", name, gang), format(
          "spec: {replicas: %d, selector: {matchLabels: %s}, template: {metadata: {labels: %2$s}, spec: {%s}}%s}",
          workload.pods().size(), labels, spec, disks ? ofSet : ""));
    }
    if (workload.budget() != NONE) {
      add("policy/v1", "PodDisruptionBudget", "name: " + name,
          format("spec: {maxUnavailable: %d, selector: {matchLabels: %s}}", workload.budget(), labels));
    }
    for (int i = 0; i < workload.pods().size(); i++) {
      Pod pod = workload.pods().get(i);
      String podName = name + "-" + i;
      String metadata = format("name: %s, uid: %1$s, labels: %s", podName, labels)
          + (workload.bare() ? "" : owner(custom ? "example.com/v1" : "apps/v1", kind, name));
      String ownSpec = spec + (disks ? ", volumes: [{name: data, persistentVolumeClaim: {claimName: data-" + podName + "}}]" : "");
      if (traits.has(name, Trait.LOCAL_DISKS)) {
        disk("data-" + podName, "kubernetes.io/hostname", "n" + pod.node());
      } else if (disks) {
        int zone = pod.node() == NONE ? Math.max(0, workload.zone()) : cluster.nodes().get(pod.node()).zone();
        disk("data-" + podName, "topology.kubernetes.io/zone", "z" + zone);
      }
      if (pod.node() == NONE) {
        add("v1", "Pod", metadata, "spec: {" + ownSpec + "}");
      } else {
        add("v1", "Pod", metadata, format(
            "spec: {nodeName: n%d, %s}\nstatus: {phase: Running, conditions: [{type: Ready, status: 'True'}]%s}",
            pod.node(), ownSpec, claims ? ", resourceClaimStatuses: [{name: gpu, resourceClaimName: " + podName + "}]" : ""));
        if (claims) {
          claim(podName, pod, size);
        }
      }
    }
  }

  /** Adds a claim and its volume, which the nodes with this label reach. */
  private void disk(String name, String key, String value) {
    add("v1", "PersistentVolumeClaim", "name: " + name + ", annotations: {pv.kubernetes.io/bind-completed: 'yes'}",
        format("spec: {%s, volumeName: %s}\nstatus: {phase: Bound}", STORAGE, name));
    add("v1", "PersistentVolume", "name: " + name, format(
        "spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: disk.example.com, volumeHandle: %s}, "
            + "claimRef: {namespace: default, name: %1$s}, "
            + "nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: %s, operator: In, values: [%s]}]}]}}}",
        name, key, value));
  }

  private void claim(String name, Pod pod, Size size) {
    String results = pod.gpus().stream()
        .map(gpu -> format("{request: gpu, driver: gpu.openb, pool: n%d, device: gpu-%d, consumedCapacity: {milli: '%d'}, shareID: %s}",
            pod.node(), gpu, size.share(), new UUID(0, ++shares)))
        .collect(Collectors.joining(", "));
    add("resource.k8s.io/v1", "ResourceClaim",
        "name: " + name + ", annotations: {resource.kubernetes.io/pod-claim-name: gpu}, "
            + "finalizers: [resource.kubernetes.io/delete-protection]" + owner("v1", "Pod", name),
        format("%s\nstatus: {reservedFor: [{resource: pods, name: %s, uid: %2$s}], allocation: {devices: {results: [%s]}, "
            + "nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [n%d]}]}]}}}",
            claimSpec(size), name, results, pod.node()));
  }

  private static String claimSpec(Size size) {
    String exactly = format("{deviceClassName: gpu, count: %d, capacity: {requests: {milli: '%d'}}}", size.gpus(), size.share());
    return "spec: {devices: {requests: [{name: gpu, exactly: " + exactly + "}]}}";
  }

  private static String owner(String version, String kind, String name) {
    return format(", ownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: %3$s, controller: true}]", version, kind, name);
  }

  private String wholeGpus(int count) {
    return cluster.sharedGpus() || count == 0 ? "" : ", nvidia.com/gpu: '" + count + "'";
  }

  private void add(String version, String kind, String metadata, String body) {
    yaml.append(format("---\napiVersion: %s\nkind: %s\nmetadata: {%s}\n%s\n", version, kind, metadata, body));
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation would be this module's only use of its library
  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
