package io.berth.conformance.cluster;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Two gangs preempt on nodes of their own while the claim controller is stopped. One needs claims, and a policy refuses the other's bindings. */
public final class HarmChecks {
  private static final String STUCK = "stuck-claims";
  private static final String REFUSED = "refused-bindings";
  private static final String SCHEDULER = "harm";
  private static final String ANSWER = "this team may not bind";
  private static final int NODES = 6;
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  /** Longer than the time for which the claims of ended pods count as coming free, and than the periodic retry of a pod. */
  private static final Duration OUTAGE = Duration.ofSeconds(330);
  /** Longer than the 30 s between two checks of a waiting request. */
  private static final Duration DRIVER_RESTART = Duration.ofSeconds(40);
  private static final String CONFIGURATION = """
      apiVersion: kubescheduler.config.k8s.io/v1
      kind: KubeSchedulerConfiguration
      leaderElection: {leaderElect: false}
      profiles: [{schedulerName: harm, plugins: {multiPoint: {enabled: [{name: VolcanoPodGroups}]}}}]
      """;
  private static final String DEFINITIONS = """
      ---
      {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: harm}, value: 50}
      ---
      {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: harm}, spec: {}}
      ---
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: podgroups.scheduling.volcano.sh}
      spec:
        group: scheduling.volcano.sh
        scope: Namespaced
        names: {kind: PodGroup, plural: podgroups}
        versions:
          - {name: v1beta1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
      """;
  private static final String POLICY = """
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: harm}
      spec:
        matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/binding]}]}
        validations: [{expression: "request.namespace != '%s' || !request.name.startsWith('gang')", message: %s}]
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: harm}
      spec: {policyName: harm, validationActions: [Deny]}
      """.formatted(REFUSED, ANSWER);

  private final World world;
  private final BerthProcess.Command berth;
  private final List<HasMetadata> created = new ArrayList<>();

  private HarmChecks(World world, BerthProcess.Command berth) {
    this.world = world;
    this.berth = berth;
  }

  /** Runs only these checks, with the arguments of {@link Main}. */
  public static void main(String[] args) throws IOException, InterruptedException {
    var checks = new Checks(System.out);
    run(new BerthProcess.Command(Path.of(args[2]), Path.of(args[0]), Path.of(args[3])), checks);
    checks.close();
    System.exit(checks.failed() == 0 ? 0 : 1);
  }

  /** Runs the checks with a command that has the administrator's kubeconfig. */
  static void run(BerthProcess.Command berth, Checks checks) throws IOException, InterruptedException {
    try (var world = new World(berth.kubeconfig(), List.of())) {
      new HarmChecks(world, berth).play(checks);
    }
  }

  private void play(Checks checks) throws IOException, InterruptedException {
    create(DEFINITIONS);
    create(POLICY);
    fill(STUCK);
    fill(REFUSED);
    Path config = Files.writeString(berth.folder().resolve("harm.yaml"), CONFIGURATION);
    try (BerthProcess scheduler =
        berth.launch("harm.log", "run", "--config", config.toString(), "--port", "0", "--feature-gates", "DRAPreemption=true")) {
      Checks.await(TIMEOUT, "full nodes", () -> bound(STUCK, "low") + bound(REFUSED, "low") == 2 * NODES);
      createGang(STUCK);
      createGang(REFUSED);
      Instant end = Instant.now().plus(OUTAGE);
      checks.check("a driver that restarts on a gang's nodes costs no further victim", this::restartDriver);
      Checks.await(OUTAGE.plus(TIMEOUT), "the end of the outage", () -> Instant.now().isAfter(end));
      checks.check("with the claim controller stopped, a gang of two evicts two pods and names their claims",
          () -> expectTwoVictims(STUCK, "ReleaseOverdue", "claim " + STUCK + "/low"));
      checks.check("a gang of two whose bindings are refused evicts two pods and shows the server's answer", () -> {
        expectTwoVictims(REFUSED, "EvictedInVain", ANSWER);
        Checks.expect(scheduler.get("/metrics").contains("berth_eviction_stopped_winners 1"), "the metric does not show the brake");
      });
      Process controller = berth.startControllers(berth.kubeconfig(), "resourceclaim-controller");
      checks.check("with the controller back, the first gang starts",
          () -> Checks.await(TIMEOUT, "the gang", () -> bound(STUCK, "gang") == 2));
      controller.destroyForcibly().waitFor();
      world.client().resourceList(POLICY).delete();
      world.client().pods().inNamespace(REFUSED).withLabel("role", "low").delete();
      checks.check("without the policy, the stopped gang takes free room",
          () -> Checks.await(TIMEOUT, "the gang", () -> bound(REFUSED, "gang") == 2));
    } finally {
      Stream.of(STUCK, REFUSED).forEach(namespace -> world.client().pods().inNamespace(namespace).delete());
      Collections.reverse(created);
      world.client().resourceList(created).delete();
    }
  }

  private void expectTwoVictims(String namespace, String warning, String cause) {
    Checks.expectEquals(2, events(namespace, "Preempted").size(), "victims");
    Checks.expect(events(namespace, warning).stream().anyMatch(event -> event.getMessage().contains(cause)), "no warning names the cause");
    String conditions = world.client().pods().inNamespace(namespace).withName("gang-0").require().getStatus().getConditions().toString();
    Checks.expect(conditions.contains(cause), "the pod does not name the cause: " + conditions);
  }

  /** A kubelet deletes a driver's slices at each start. The gang is waiting for its victims' claims meanwhile. */
  private void restartDriver() throws InterruptedException {
    Checks.await(TIMEOUT, "two victims", () -> events(STUCK, "Preempted").size() >= 2 && nominatedNodes().size() == 2);
    for (String node : nominatedNodes()) {
      world.client().resourceList(slice(node)).delete();
      Instant back = Instant.now().plus(DRIVER_RESTART);
      Checks.await(TIMEOUT, "the end of the restart", () -> Instant.now().isAfter(back));
      Checks.expect(nominatedNodes().contains(node), "the gang has given up node " + node);
      world.client().resourceList(slice(node)).create();
    }
    Checks.expectEquals(2, nominatedNodes().size(), "nominated nodes");
    Checks.expectEquals(2, events(STUCK, "Preempted").size(), "victims");
  }

  private List<String> nominatedNodes() {
    return world.pods(STUCK).stream().flatMap(pod -> Stream.ofNullable(pod.getStatus().getNominatedNodeName())).toList();
  }

  private static String slice(String node) {
    return """
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: %1$s},
          spec: {driver: harm.example.com, nodeName: %1$s, pool: {name: %1$s, generation: 1, resourceSliceCount: 1}, devices: [{name: d}]}}
        """.formatted(node);
  }

  /** Where bindings are refused, further pods wait to take the room that the gang gives up, as replacements would. */
  private void fill(String namespace) throws InterruptedException {
    world.namespace(namespace);
    for (int i = 0; i < NODES; i++) {
      Node node = world.node(namespace + "-" + i, "1");
      created.add(world.client().resource(node).edit(it -> it.edit().editMetadata().addToLabels("story", namespace).endMetadata().build()));
      create(slice(node.getMetadata().getName()));
    }
    for (int i = 0; i < (namespace.equals(REFUSED) ? 2 * NODES : NODES); i++) {
      world.create(pod(namespace, "low", i).build());
    }
  }

  private void createGang(String namespace) throws InterruptedException {
    create("---\n{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: gang, namespace: %s}, spec: {minMember: 2}}"
        .formatted(namespace));
    for (int i = 0; i < 2; i++) {
      world.create(pod(namespace, "gang", i).editMetadata().addToAnnotations("scheduling.k8s.io/group-name", "gang").endMetadata()
          .editSpec().withPriorityClassName(SCHEDULER).endSpec().build());
    }
  }

  /** The pod has no grace period, since no kubelet would end it. */
  private PodBuilder pod(String namespace, String role, int number) {
    String name = role + "-" + number;
    PodBuilder pod = World.pod(namespace, name, SCHEDULER, "1").edit().editMetadata().addToLabels("role", role).endMetadata()
        .editSpec().withTerminationGracePeriodSeconds(0L).addToNodeSelector("story", namespace).endSpec();
    if (namespace.equals(STUCK)) {
      create("""
          ---
          {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: %s, namespace: %s},
            spec: {devices: {requests: [{name: d, exactly: {deviceClassName: harm}}]}}}
          """.formatted(name, namespace));
      pod.editSpec().addNewResourceClaim("d", name, null).endSpec();
    }
    return pod;
  }

  private void create(String manifests) {
    created.addAll(world.client().resourceList(manifests).create());
  }

  private long bound(String namespace, String role) {
    return world.pods(namespace).stream().filter(pod -> pod.getMetadata().getName().startsWith(role) && pod.getSpec().getNodeName() != null)
        .count();
  }

  private List<Event> events(String namespace, String reason) {
    return world.client().v1().events().inNamespace(namespace).withField("reason", reason).list().getItems();
  }
}
