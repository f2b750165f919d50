package io.berth.conformance.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** One preemption for a device, with upstream's claim controller killed before it has deallocated the victim's claim. */
public final class DevicePreemptionChecks {

  private static final String NAME = "nomination";
  /** The first wait includes the start of the scheduler and of the controller. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final String OBJECTS = """
      apiVersion: scheduling.k8s.io/v1
      kind: PriorityClass
      metadata: {name: nomination}
      value: 100
      ---
      apiVersion: resource.k8s.io/v1
      kind: DeviceClass
      metadata: {name: nomination}
      spec: {selectors: [{cel: {expression: 'device.driver == "nomination.example.com"'}}]}
      ---
      apiVersion: resource.k8s.io/v1
      kind: ResourceSlice
      metadata: {name: nomination}
      spec:
        driver: nomination.example.com
        nodeName: nomination
        pool: {name: nomination, generation: 1, resourceSliceCount: 1}
        devices: [{name: gpu-0}, {name: gpu-1}]
      ---
      apiVersion: resource.k8s.io/v1
      kind: ResourceClaimTemplate
      metadata: {name: gpu, namespace: nomination}
      spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: nomination}}]}}}
      """;

  private final World world;
  private final BerthProcess.Command berth;
  private final Path kubeconfig;
  private final List<Process> controllers = new CopyOnWriteArrayList<>();

  DevicePreemptionChecks(World world, BerthProcess.Command berth, Path kubeconfig) {
    this.world = world;
    this.berth = berth;
    this.kubeconfig = kubeconfig;
  }

  /** The command behind {@code conformance/cluster --devices}; the arguments are those of {@link Main}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Checks checks = new Checks(System.out);
    try (World world = new World(Path.of(args[0]), List.of())) {
      var berth = new BerthProcess.Command(Path.of(args[2]), Path.of(args[1]), Path.of(args[3]));
      new DevicePreemptionChecks(world, berth, Path.of(args[0])).run(checks);
      if (System.getenv("NODE_RESOURCES") != null) {
        new NodeResourceChecks(world).run(checks, berth, Path.of(args[0]));
      }
    }
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  void run(Checks checks) throws IOException, InterruptedException {
    world.namespace(NAME);
    Node node = world.node(NAME, "8");
    List<HasMetadata> objects = world.client().resourceList(OBJECTS).create();
    startController();
    try (BerthProcess scheduler =
        berth.runAlone("nomination.log", "--scheduler-name", NAME, "--feature-gates", "DRAPreemption=true")) {
      checks.check("claim nomination: a pod preempts one victim for its device", this::preempts);
      checks.check("claim nomination: with the claim controller killed, it evicts no second victim", () -> waits(scheduler));
      checks.check("claim nomination: with the controller back, it gets the device", () -> isPlaced(scheduler));
    } finally {
      killController();
      world.client().pods().inNamespace(NAME).withGracePeriod(0).delete();
      world.client().resourceList(objects).delete();
      world.client().resource(node).delete();
    }
  }

  private void preempts() throws InterruptedException {
    createPod("low-1", "");
    createPod("low-2", "");
    Checks.await(TIMEOUT, "two bound pods", () -> isBound("low-1") && isBound("low-2"));
    createPod("rival", "");
    Checks.await(TIMEOUT, "the rival's attempt", () -> hasMessage("rival", "cannot allocate all claims"));
    createPod("high", NAME);
    Checks.await(TIMEOUT, "the nomination", () -> NAME.equals(pod("high").getStatus().getNominatedNodeName()) && !victims().isEmpty());
    Checks.expectEquals(1, victims().size(), "victims");
  }

  private void waits(BerthProcess scheduler) throws IOException, InterruptedException {
    killController();
    Checks.expectEquals(1, victims().size(), "victims");
    world.client().resource(victims().get(0)).withGracePeriod(0).delete(); // as its kubelet would
    Checks.await(TIMEOUT, "the refusal to preempt again", () -> hasMessage("high", "are being deallocated: nomination/low-"));
    Checks.expectEquals(List.of(), victims(), "further victims");
    expectMetric(scheduler, "berth_claim_nominations 1");
  }

  private void isPlaced(BerthProcess scheduler) throws IOException, InterruptedException {
    startController();
    Checks.await(TIMEOUT, "the preemptor's binding", () -> isBound("high"));
    Checks.expect(!isBound("rival"), "the rival is bound, too");
    Checks.expectEquals(List.of(), victims(), "further victims");
    expectMetric(scheduler, "berth_claim_nominations 0");
    expectMetric(scheduler, "berth_claim_nominations_ended_total{result=\"placed\"} 1");
  }

  private static void expectMetric(BerthProcess scheduler, String sample) throws IOException, InterruptedException {
    Checks.expect(scheduler.get("/metrics").contains(sample), "no metric " + sample);
  }

  private void startController() throws IOException {
    controllers.add(berth.startControllers(kubeconfig, "resourceclaim-controller"));
  }

  private void killController() {
    controllers.forEach(controller -> controller.destroyForcibly().onExit().join());
  }

  private void createPod(String name, String priorityClass) throws InterruptedException {
    world.create(World.pod(NAME, name, NAME, "100m").edit().editSpec()
        .withPriorityClassName(priorityClass).addNewResourceClaim("gpu", null, "gpu").endSpec().build());
  }

  private Pod pod(String name) {
    return world.client().pods().inNamespace(NAME).withName(name).require();
  }

  private boolean isBound(String name) {
    return pod(name).getSpec().getNodeName() != null;
  }

  private boolean hasMessage(String name, String part) {
    return pod(name).getStatus().getConditions().stream().anyMatch(condition -> String.valueOf(condition.getMessage()).contains(part));
  }

  private List<Pod> victims() {
    return world.pods(NAME).stream().filter(Pod::isMarkedForDeletion).toList();
  }
}
