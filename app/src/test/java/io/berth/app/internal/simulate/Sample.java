package io.berth.app.internal.simulate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A small cluster written as YAML, on which tests run commands. */
public final class Sample {

  /** A scheduler configuration with KAI's gangs. */
  public static final String GANGS = """
      {apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration,
       profiles: [{plugins: {multiPoint: {enabled: [{name: QueueCapacity}, {name: KaiPodGroups}]}}}]}""";

  private final List<String> documents = new ArrayList<>();

  public Sample add(String yaml) {
    documents.add(yaml);
    return this;
  }

  /** Adds a node with 4 CPUs. */
  public Sample node(String name, String zone) {
    return node(name, zone, 4, "");
  }

  public Sample node(String name, String zone, int cpu, String spec) {
    return add("""
        {apiVersion: v1, kind: Node, metadata: {name: %s, labels: {topology.kubernetes.io/zone: %s}}, spec: {%s},
         status: {allocatable: {cpu: %d, memory: 8Gi, pods: 20}}}""".formatted(name, zone, spec, cpu));
  }

  /** Adds a pod with the label {@code app}, whose value is the name up to its first dash. */
  public Sample pod(String name, int cpu, String metadata, String spec) {
    return add("{apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {app: %s}, %s}, spec: %s}"
        .formatted(name, name.replaceFirst("-.*", ""), metadata, spec(cpu, spec)));
  }

  /** Adds a running pod of a dump. Its controller is named like its label, and is not added. */
  public Sample owned(String kind, String name, int cpu, String node) {
    String api = Map.of("Job", "batch/v1", "ReplicationController", "v1").getOrDefault(kind, "apps/v1");
    String owner = name.replaceFirst("-.*", "");
    String reference = "{apiVersion: %s, kind: %s, name: %s, uid: %s, controller: true}".formatted(api, kind, owner, owner);
    return pod(name, cpu, "uid: " + name + ", ownerReferences: [" + reference + "]", "nodeName: " + node
        + ", terminationGracePeriodSeconds: 30, tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute"
        + (kind.equals("DaemonSet") ? "}]" : ", tolerationSeconds: 300}]"));
  }

  public Sample workload(String kind, String name, String fields, int cpu, String spec) {
    return add("""
        {apiVersion: apps/v1, kind: %s, metadata: {name: %s},
         spec: {selector: {matchLabels: {app: %s}}, template: {metadata: {labels: {app: %s}}, spec: %s}, %s}}"""
        .formatted(kind, name, name, name, spec(cpu, spec), fields));
  }

  public Sample budget(String app, String limit) {
    return add("{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: %s}, spec: {selector: {matchLabels: {app: %s}}, %s}}"
        .formatted(app, app, limit));
  }

  /** Adds two cards of one model on the node n1, their class, and the template {@code gpu} for claims with this {@code devices} field. */
  public Sample devices(String claimed) {
    return add("""
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s},
         spec: {driver: x.io, nodeName: n1, pool: {name: n1, generation: 1, resourceSliceCount: 1}, devices: [
           {name: a, attributes: {model: {string: t4}, numa: {int: 0}}, capacity: {memory: {value: 8Gi}}},
           {name: b, attributes: {model: {string: t4}, numa: {string: "0"}}, capacity: {memory: {value: 8Gi}}}]}}""")
        .add("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}")
        .add("{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu}, spec: {spec: {devices: {%s}}}}"
            .formatted(claimed));
  }

  public static String claiming() {
    return "resourceClaims: [{name: c, resourceClaimTemplateName: gpu}]";
  }

  /** Returns the field of a pod spec with one required term over hosts. */
  public static String affinity(String type, String app, String more) {
    return """
        affinity: {%s: {requiredDuringSchedulingIgnoredDuringExecution: [
          {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: %s}}, %s}]}}""".formatted(type, app, more);
  }

  private static String spec(int cpu, String more) {
    return "{containers: [{name: c, image: x, resources: {requests: {cpu: " + cpu + "}}}], " + more + "}";
  }

  public Ran simulate(String... options) {
    return run("simulate", options);
  }

  public Ran run(String command, String... options) {
    return Ran.withStdin(toString(), Stream.concat(Stream.of(command, "-"), Stream.of(options)).toArray(String[]::new));
  }

  public String writeTo(Path folder) throws IOException {
    return Files.writeString(Files.createTempFile(folder, "sample", ".yaml"), toString()).toString();
  }

  @Override
  public String toString() {
    return String.join("\n---\n", documents);
  }
}
