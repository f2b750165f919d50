package io.berth.conformance.histories;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Plan;
import io.berth.scenario.World;
import io.berth.scenario.internal.WorldAccess;
import io.berth.simulator.InMemoryCluster;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates a pod that is too large for the free room of every node, waits for a state of the run, and then disturbs the run.
 *
 * @param faults armed first
 * @param pod replaces the pod of its name
 * @param excessMilliCpu how much more the pod requests than any node has free
 * @param events the number of events between the state's start and the mishap
 */
record ProvokePlan(List<Action> faults, PodSpec pod, int excessMilliCpu, PlanState state, int events, Mishap mishap)
    implements
      Action.OfTheme {
  private static final Duration PATIENCE = Duration.ofSeconds(6);

  /** A disturbance that chance alone would seldom aim at a run. */
  enum Mishap {
    NONE, CRASH, RESTART, KUBELETS_STOP, POD_DELETED, PENDING_PODS_DISRUPTED, VICTIM_DELETED, SCALE_UP, SMALL_POD, URGENT_POD,
    BUDGET_EXHAUSTED, NODE_CORDONED, NODE_DELETED, ROOM_TAKEN
  }

  @Override
  public List<Action> preparations() {
    return faults;
  }

  @Override
  public void happen(RunningHistory history) {
    World world = history.world();
    OpscheRun run = history.theme(OpscheRun.class);
    remove(history, pod.name());
    history.create(pod.with(new PodSpec.Size(mostFreeMilliCpu(world) + excessMilliCpu, 0, 0, 0)), null);
    Instant limit = world.time().now().plus(PATIENCE);
    while (run.state() != state) {
      if (!world.step(limit)) {
        return;
      }
    }
    world.steps(events);
    WorldAccess.get().story(world).tell("mishap: " + mishap);
    if (mishap != Mishap.NONE) {
      history.theme(EvictionChecks.class).before(mishap == Mishap.KUBELETS_STOP ? new Action.StopKubelets() : this);
    }
    disturb(history, run.solver().lastPlan());
  }

  private static int mostFreeMilliCpu(World world) {
    NaiveWorld cluster = new NaiveFit(List.of()).see(world);
    long most = 0;
    for (NaiveNode node : cluster.nodes()) {
      long used = cluster.podsOn(node.name()).stream().mapToLong(other -> other.takes().getOrDefault("cpu", 0L)).sum();
      most = Math.max(most, node.amounts().getOrDefault("cpu", 0L) - used);
    }
    return Math.toIntExact(most);
  }

  private void disturb(RunningHistory history, Plan plan) {
    World world = history.world();
    InMemoryCluster cluster = history.cluster();
    Optional<PodInfo> victim = plan.victims().stream().reduce((first, last) -> last).map(step -> step.pod().info());
    Optional<Node> node = plan.placements().stream().findFirst().map(step -> cluster.node(step.to()));
    String newName = "x" + cluster.resourceVersion();
    switch (mishap) {
      case NONE -> {
      }
      case CRASH -> {
        world.crashScheduler();
        world.startScheduler();
      }
      case RESTART -> world.replaceSchedulerNow();
      case KUBELETS_STOP -> {
        world.kubelets().stop();
        world.time().schedule(Duration.ofSeconds(12), () -> world.kubelets().start());
      }
      case POD_DELETED -> remove(history, pod.name());
      case PENDING_PODS_DISRUPTED ->
          cluster.list(ResourceKind.PODS).stream().filter(it -> !PodStates.hasNode(it)).forEach(it -> Workloads.disrupt(cluster, it));
      case VICTIM_DELETED -> victim.ifPresent(it -> remove(history, it.name()));
      case SCALE_UP -> victim.ifPresent(it -> cluster.create(Workloads.replica(it.pod(), newName)));
      case SMALL_POD -> cluster.create(shortLived(newName, 0));
      case URGENT_POD -> cluster.create(shortLived(newName, 2000));
      case BUDGET_EXHAUSTED ->
          victim.ifPresent(it -> new PreemptionTheme.SetBudget("b0", it.labels().getOrDefault("app", ""), 0).happen(history));
      case NODE_CORDONED -> node.ifPresent(it -> cluster.update(it.edit().editSpec().withUnschedulable(true).endSpec().build()));
      case NODE_DELETED -> node.ifPresent(cluster::remove);
      case ROOM_TAKEN -> node.map(it -> it.getMetadata().getName())
          .ifPresent(name -> cluster.create(shortLived(newName, 750).edit().editSpec().withNodeName(name).endSpec().build()));
    }
  }

  private Pod shortLived(String name, int milliCpu) {
    var life = new PodSpec.Life("default", 40, false, PodSpec.OURS, 0, 15, "");
    return PodBeans.build(new PodSpec(name, pod.app(), new PodSpec.Size(milliCpu, 0, 0, 0), PodSpec.Rules.NONE, life, List.of()));
  }

  private static void remove(RunningHistory history, String name) {
    history.find(ResourceKind.PODS, "default", name).ifPresent(history.cluster()::remove);
  }

  @Override
  public List<Action> simpler() {
    List<Action> simpler = new ArrayList<>();
    for (Action fault : faults) {
      simpler.add(new ProvokePlan(faults.stream().filter(it -> !it.equals(fault)).toList(), pod, excessMilliCpu, state, events, mishap));
    }
    if (mishap != Mishap.NONE) {
      simpler.add(new ProvokePlan(faults, pod, excessMilliCpu, state, 0, Mishap.NONE));
    }
    return simpler;
  }
}
