package io.berth.conformance.cluster;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Claims of cores with the gate {@code DRANodeAllocatableResources}, which the API server must have too. The node has three CPUs. */
final class NodeResourceChecks {
  private static final String NAME = "cores";
  private static final String FIELD = "extraNodeAllocatableResources";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String OBJECTS = """
      apiVersion: resource.k8s.io/v1
      kind: DeviceClass
      metadata: {name: cores}
      spec: {selectors: [{cel: {expression: 'device.driver == "cpu.example.com"'}}]}
      ---
      apiVersion: resource.k8s.io/v1
      kind: ResourceSlice
      metadata: {name: cores}
      spec:
        driver: cpu.example.com
        nodeName: cores
        pool: {name: cores, generation: 1, resourceSliceCount: 1}
        devices:
        - {name: core-0, nodeAllocatableResources: {cpu: {mapping: {deviceMultiplier: 2}}, memory: {overhead: {perContainer: 1Mi}}}}
        - {name: core-1, nodeAllocatableResources: {cpu: {mapping: {deviceMultiplier: 2}}, memory: {overhead: {perContainer: 1Mi}}}}
      ---
      apiVersion: resource.k8s.io/v1
      kind: ResourceClaimTemplate
      metadata: {name: core, namespace: cores}
      spec: {spec: {devices: {requests: [{name: core, exactly: {deviceClassName: cores}}]}}}
      """;

  private final World world;

  NodeResourceChecks(World world) {
    this.world = world;
  }

  void run(Checks checks, BerthProcess.Command berth, Path kubeconfig) throws IOException, InterruptedException {
    world.namespace(NAME);
    Node node = world.node(NAME, "3");
    world.client().resource(node).subresource("status")
        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"status\": {\"declaredFeatures\": [\"DRAExtraNodeAllocatableResources\"]}}");
    world.client().resourceList(OBJECTS).create();
    Process controller = berth.startControllers(kubeconfig, "resourceclaim-controller");
    try (BerthProcess _ =
        berth.runAlone("cores.log", "--scheduler-name", NAME, "--feature-gates", "DRANodeAllocatableResources=true")) {
      checks.check("claimed CPUs: the pod is bound with the status that the kubelet needs", this::isBoundWithStatus);
      checks.check("claimed CPUs: a second pod waits for the first one's CPUs", this::waitsForCpus);
      checks.check("claimed CPUs: what a failed attempt has left in a status is cleared", this::clearsStaleEntries);
    } finally {
      controller.destroyForcibly().onExit().join();
    }
  }

  private void isBoundWithStatus() throws InterruptedException {
    createWithCore("first");
    Checks.await(TIMEOUT, "the binding", () -> isBound("first"));
    Map<String, String> all = Map.of("cpu", "2", "memory", "1Mi");
    String container = pod("first").getSpec().getContainers().get(0).getName();
    Checks.expectEquals(List.of(Map.of("containerName", "", "requests", all, "limits", all),
        Map.of("containerName", container, "requests", Map.of("memory", "1Mi"), "limits", all)), entriesOf("first"), FIELD);
  }

  private void waitsForCpus() throws InterruptedException {
    createWithCore("second");
    Checks.await(TIMEOUT, "the refusal", () -> pod("second").getStatus().getConditions().stream()
        .anyMatch(condition -> String.valueOf(condition.getMessage()).contains("Insufficient cpu")));
    world.client().resource(pod("first")).withGracePeriod(0).delete();
    Checks.await(TIMEOUT, "the binding", () -> isBound("second"));
  }

  private void clearsStaleEntries() throws InterruptedException {
    world.create(World.pod(NAME, "stale", NAME, "100m").edit().editSpec().addNewSchedulingGate("example.com/wait").endSpec().build());
    world.client().resource(pod("stale")).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
        "{\"status\": {\"" + FIELD + "\": [{\"containerName\": \"\", \"requests\": {\"cpu\": \"2\"}, \"limits\": {\"cpu\": \"2\"}}]}}");
    Checks.expect(!entriesOf("stale").isEmpty(), "the API server has dropped the entry");
    world.client().resource(pod("stale")).patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"schedulingGates\": []}}");
    Checks.await(TIMEOUT, "the binding", () -> isBound("stale"));
    Checks.expectEquals(List.of(), entriesOf("stale"), FIELD);
  }

  private void createWithCore(String name) throws InterruptedException {
    world.create(World.pod(NAME, name, NAME, "100m").edit().editSpec().addNewResourceClaim("core", null, "core")
        .editFirstContainer().editResources().addNewClaim("core", null).endResources().endContainer().endSpec().build());
  }

  private Pod pod(String name) {
    return world.client().pods().inNamespace(NAME).withName(name).require();
  }

  private boolean isBound(String name) {
    return pod(name).getSpec().getNodeName() != null;
  }

  private List<?> entriesOf(String name) {
    return pod(name).getStatus().getAdditionalProperties().get(FIELD) instanceof List<?> entries ? entries : List.of();
  }
}
