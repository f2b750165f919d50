package io.berth.conformance.cluster;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A deferred resize on a real API server. The checks play the kubelet. */
final class ResizeChecks {
  private static final String NAME = "resizes";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final World world;
  private final Checks checks;
  private final BerthProcess.Command berth;

  ResizeChecks(World world, Checks checks, BerthProcess.Command berth) {
    this.world = world;
    this.checks = checks;
    this.berth = berth;
  }

  void run() throws IOException, InterruptedException {
    world.namespace(NAME);
    Node node = world.node(NAME, "8");
    world.client().resource(new PriorityClassBuilder().withNewMetadata().withName(NAME).endMetadata().withValue(100).build()).create();
    start("db", NAME);
    start("batch", "");
    try (BerthProcess scheduler = berth.start(NAME, "resizes.log")) {
      checks.check("a deferred resize evicts a pod of lower priority on its node", this::evictsTheVictim);
      checks.check("the resized pod gets SchedulerEvaluationCompleted for its generation", this::writesTheCondition);
      checks.check("resizes have metrics of their own", () -> expectMetrics(scheduler.get("/metrics")));
    } finally {
      world.client().pods().inNamespace(NAME).withGracePeriod(0).delete();
      world.client().resource(node).delete();
    }
  }

  private void start(String name, String priorityClass) throws InterruptedException {
    world.create(
        World.pod(NAME, name, NAME, "4").edit().editSpec().withNodeName(NAME).withPriorityClassName(priorityClass).endSpec().build());
    pod(name).editStatus(pod -> {
      ResourceRequirements resources = pod.getSpec().getContainers().get(0).getResources();
      return pod.edit().editStatus().withPhase("Running")
          .addNewContainerStatus().withName("main").withAllocatedResources(resources.getRequests()).withResources(resources)
          .withNewState().withNewRunning().endRunning().endState().endContainerStatus().endStatus().build();
    });
  }

  private void evictsTheVictim() throws InterruptedException {
    pod("db").subresource("resize").edit(pod -> pod.edit().editSpec().editFirstContainer().editResources()
        .addToRequests("cpu", new Quantity("6")).endResources().endContainer().endSpec().build());
    pod("db").editStatus(pod -> pod.edit().editStatus()
        .addNewCondition().withType("PodResizePending").withStatus("True").withReason("Deferred").endCondition().endStatus().build());
    Checks.await(TIMEOUT, "the eviction", () -> pod("batch").get().isMarkedForDeletion());
    Checks.await(TIMEOUT, "the event", () -> world.client().v1().events().inNamespace(NAME).list().getItems().stream()
        .anyMatch(event -> event.getMessage().endsWith("found potential victims for pod resize on node resizes, preempting 1 victims")));
    Checks.expectEquals(List.of(), schedulerConditions(), "conditions while the victim terminates");
    Checks.expect(pod("db").get().getStatus().getNominatedNodeName() == null, "the pod was nominated");
  }

  private void writesTheCondition() throws InterruptedException {
    pod("batch").withGracePeriod(0).delete();
    Checks.await(TIMEOUT, "the condition", () -> !schedulerConditions().isEmpty());
    Checks.expectEquals(List.of("SchedulerEvaluationCompleted True DeferredPodResize 2"), schedulerConditions(), "conditions");
  }

  private static void expectMetrics(String metrics) {
    for (String series : List.of("resize_preemption_victims_count 1", "resize_preemption_attempts_total", "resize_scheduling_algorithm")) {
      Checks.expect(metrics.contains("scheduler_" + series), series + " is missing");
    }
    Checks.expect(metrics.lines().noneMatch(line -> line.matches("scheduler_schedule_attempts_total\\{.*} [1-9].*")),
        "the resize counts as a placement");
  }

  private List<String> schedulerConditions() {
    return pod("db").get().getStatus().getConditions().stream()
        .filter(each -> !each.getType().equals("PodResizePending"))
        .map(each -> each.getType() + " " + each.getStatus() + " " + each.getReason() + " " + each.getObservedGeneration())
        .toList();
  }

  private PodResource pod(String name) {
    return world.client().pods().inNamespace(NAME).withName(name);
  }
}
