package io.berth.benchmarks.plans;

import static io.berth.benchmarks.plans.Cluster.NONE;

import io.berth.benchmarks.plans.Cluster.Node;
import io.berth.benchmarks.plans.Cluster.Pod;
import io.berth.benchmarks.plans.Cluster.Size;
import io.berth.benchmarks.plans.Cluster.Workload;
import java.util.Locale;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster as a dump in YAML: nodes {@code n0}, {@code n1} and so on, and a ReplicaSet with its pods for each workload. */
final class Manifests {
  private final Cluster cluster;
  private final UnaryOperator<String> moreSpec;
  private final StringBuilder yaml = new StringBuilder();
  private long shares;

  private Manifests(Cluster cluster, UnaryOperator<String> moreSpec) {
    this.moreSpec = moreSpec;
    this.cluster = cluster;
  }

  static String of(Cluster cluster) {
    return of(cluster, workload -> "");
  }

  /** The function gives further fields of a workload's pods, each after a comma, for the workload's name. */
  static String of(Cluster cluster, UnaryOperator<String> moreSpec) {
    var manifests = new Manifests(cluster, moreSpec);
    if (cluster.sharedGpus()) {
      manifests.add("resource.k8s.io/v1", "DeviceClass", "name: gpu", "spec: {}");
    }
    IntStream.range(0, cluster.nodes().size()).forEach(node -> manifests.node("n" + node, cluster.nodes().get(node)));
    IntStream.range(0, cluster.workloads().size()).forEach(each -> manifests.workload("w" + each, cluster.workloads().get(each)));
    return manifests.yaml.toString();
  }

  private void node(String name, Node node) {
    add("v1", "Node", format("name: %s, labels: {kubernetes.io/hostname: %1$s, topology.kubernetes.io/zone: z%d}", name, node.zone()),
        format("status: {allocatable: {cpu: %dm, memory: %dMi, pods: '%d'%s}}", node.cpu(), node.memory(), Cluster.MAX_PODS,
            wholeGpus(node.gpus())));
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
    String labels = "{app: " + name + "}";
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
    if (!workload.bare()) {
      add("apps/v1", "ReplicaSet", format("name: %s, uid: %1$s", name), format(
          "spec: {replicas: %d, selector: {matchLabels: %s}, template: {metadata: {labels: %2$s}, spec: {%s}}}",
          workload.pods().size(), labels, spec));
    }
    if (workload.budget() != NONE) {
      add("policy/v1", "PodDisruptionBudget", "name: " + name,
          format("spec: {maxUnavailable: %d, selector: {matchLabels: %s}}", workload.budget(), labels));
    }
    for (int i = 0; i < workload.pods().size(); i++) {
      Pod pod = workload.pods().get(i);
      String podName = name + "-" + i;
      String metadata = format("name: %s, uid: %1$s, labels: %s", podName, labels)
          + (workload.bare() ? "" : owner("apps/v1", "ReplicaSet", name));
      if (pod.node() == NONE) {
        add("v1", "Pod", metadata, "spec: {" + spec + "}");
      } else {
        add("v1", "Pod", metadata, format(
            "spec: {nodeName: n%d, %s}\nstatus: {phase: Running, conditions: [{type: Ready, status: 'True'}]%s}",
            pod.node(), spec, claims ? ", resourceClaimStatuses: [{name: gpu, resourceClaimName: " + podName + "}]" : ""));
        if (claims) {
          claim(podName, pod, size);
        }
      }
    }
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

  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
