package io.berth.opsche.scenarios;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.replicaSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.opsche.EagerArgs;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.Solver;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.World;
import io.berth.scenario.WorldSettings;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A simulated cluster with controllers, and a scheduler with the default profile and OPSche. Pods end in ten seconds by default. */
final class PlanWorld {
  final List<PlanEvent> events = new ArrayList<>();
  final OpscheArgs.Builder args = EagerArgs.builder();
  Solver solver = new LocalSearch();
  Duration solvingTime = Duration.ZERO;
  Consumer<Profile.Builder> profile = builder -> {};
  FeatureGates gates = FeatureGates.defaults();
  PlanObserver observer = PlanObserver.NONE;
  List<Profile> otherProfiles = List.of();
  private Duration terminationDelay = Duration.ofSeconds(10);
  World world;
  ReplicaSetController replicaSets;
  Opsche plugin;
  Handle handle;

  PlanWorld withWholeGracePeriods() {
    terminationDelay = Duration.ofDays(1);
    return this;
  }

  PlanWorld start(NodeFixture... nodes) {
    PluginFactory factory = Opsche.factory(args.build(), this::solveSlowly, event -> {
      events.add(event);
      observer.changed(event);
    });
    Profile.Builder builder = DefaultProfile.profile().toBuilder().enable(Opsche.NAME, given -> {
      handle = given;
      plugin = (Opsche) factory.create(given);
      return plugin;
    });
    profile.accept(builder);
    WorldSettings settings = WorldSettings.defaults().withProfile(builder.build()).withGates(gates);
    world = new World(settings.withKubelets(settings.kubelets().withTerminationDelay(terminationDelay))).strict();
    Arrays.stream(nodes).forEach(node -> world.cluster().create(node.hostname().obj()));
    otherProfiles.forEach(world::addProfile);
    replicaSets = ReplicaSetController.on(world.time(), world.cluster());
    replicaSets.start();
    world.startScheduler();
    return this;
  }

  private CompletionStage<Plan> solveSlowly(Problem problem, Executor work, Cancellation stop) {
    CompletableFuture<Problem> due = new CompletableFuture<>();
    world.time().schedule(solvingTime, () -> due.complete(problem));
    return due.thenCompose(same -> solver.solve(same, work, stop));
  }

  /** The paper's first figure: a pod of 7 CPUs fits on n2 once {@code three} has moved to n1. The plan does not touch n3. */
  PlanWorld figureOne() {
    start(node("n1").cpu("10"), node("n2").cpu("13"), node("n3").cpu("1"));
    return workload(pod("one").cpu("5"), "n1").workload(pod("two").cpu("6"), "n2").workload(pod("three").cpu("4"), "n2");
  }

  /** Creates a ReplicaSet with the pods {@code NAME-0} and so on, one on each given node; an empty name stands for a pending pod. */
  PlanWorld workload(PodFixture template, String... nodes) {
    String name = template.obj().getMetadata().getName();
    Pod pod = withGracePeriod(template.label("app", name).ownerReference("apps/v1", "ReplicaSet", name));
    for (int i = 0; i < nodes.length; i++) {
      world.cluster().create(pod.edit().editMetadata().withName(name + "-" + i).withUid(null).endMetadata()
          .editSpec().withNodeName(nodes[i].isEmpty() ? null : nodes[i]).endSpec().build());
    }
    world.cluster().create(replicaSet(name, nodes.length, "app", name).edit().editSpec().withNewTemplate()
        .withNewMetadata().withLabels(pod.getMetadata().getLabels()).endMetadata().withSpec(pod.getSpec()).endTemplate().endSpec().build());
    return after(0);
  }

  PlanWorld create(PodFixture pod) {
    world.cluster().create(withGracePeriod(pod));
    return after(0);
  }

  private static Pod withGracePeriod(PodFixture pod) {
    return (pod.obj().getSpec().getTerminationGracePeriodSeconds() == null ? pod.terminationGracePeriodSeconds(30) : pod).obj();
  }

  /** Deletes the pod with its grace period. */
  PlanWorld delete(String pod) {
    world.cluster().delete(world.cluster().pod(pod));
    return after(0);
  }

  PlanWorld remove(String pod) {
    world.cluster().remove(world.cluster().pod(pod));
    return after(0);
  }

  PlanWorld after(double seconds) {
    world.advance(Duration.ofMillis(Math.round(seconds * 1000)));
    return this;
  }

  /** Lets two minutes pass, and checks that no run, hold or nomination is left. */
  PlanWorld settle() {
    world.rest(Duration.ofMinutes(2), Duration.ofMinutes(4));
    assertThat(plugin.isPlanDue()).as("a plan is due after %s", events).isFalse();
    return holdsNothing();
  }

  PlanWorld holdsNothing() {
    assertThat(plugin.state()).isEqualTo(PlanState.IDLE);
    assertThat(handle.podWaits()).noneMatch(wait -> wait.isHeldBy(Opsche.NAME) || wait.rejectedBy().contains(Opsche.NAME));
    assertThat(world.nominations()).isEmpty();
    return this;
  }

  /** Returns the nodes of a pod, or of a workload's pods, without terminating ones; an empty name stands for a pending pod. */
  List<String> nodesOf(String name) {
    return world.cluster().list(ResourceKind.PODS).stream()
        .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null)
        .filter(pod -> pod.getMetadata().getName().equals(name) || name.equals(pod.getMetadata().getLabels().get("app")))
        .map(pod -> Objects.requireNonNullElse(pod.getSpec().getNodeName(), ""))
        .sorted()
        .toList();
  }

  /** Returns the names of the pods that plans have evicted. */
  List<String> evicted() {
    return world.cluster().events().stream().filter(event -> event.reason().equals("EvictedByPlan"))
        .map(event -> event.regarding().replace("default/", "")).toList();
  }

  String messageOf(String pod) {
    return world.cluster().pod(pod).getStatus().getConditions().stream().filter(condition -> condition.getType().equals("PodScheduled"))
        .map(PodCondition::getMessage).findFirst().orElse("");
  }

  List<Plan> installed() {
    return events.stream().filter(event -> event.state() == PlanState.EVICTING).map(PlanEvent::plan).toList();
  }

  List<PlanState> states() {
    return events.stream().map(PlanEvent::state).toList();
  }

  /** Returns the state and reason with which the first run ended. */
  String firstEnd() {
    return events.stream().filter(event -> event.state().isEnd())
        .map(event -> event.state() + ": " + event.reason()).findFirst().orElse("");
  }

  /** Returns a solver that always proposes these steps, each written {@code pod>node}. */
  static Solver proposing(String... steps) {
    return (problem, work, stop) -> CompletableFuture.completedStage(Plan.of(Arrays.stream(steps)
        .map(step -> step.split(">", -1))
        .flatMap(step -> problem.snapshot().pods().stream()
            .filter(pod -> pod.info().name().equals(step[0])).map(pod -> new Step(pod, step[1])))
        .toList()));
  }
}
