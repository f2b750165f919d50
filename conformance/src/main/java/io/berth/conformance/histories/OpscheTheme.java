package io.berth.conformance.histories;

import io.berth.framework.cluster.ResourceKind;
import io.berth.opsche.enforce.PlanState;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.WriteInterceptor.WriteDecision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Histories with placement plans: a few fragmented nodes, workloads that replace their pods, and pods that fit only after a move. */
record OpscheTheme() implements Theme {
  static final String NAME = "opsche";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return new Draft(random);
  }

  @Override
  public ThemeRun run() {
    return new OpscheRun();
  }

  private static final class Draft implements ThemeDraft {
    private static final List<String> OWNERS = List.of("ReplicaSet", "ReplicaSet", "ReplicaSet", "StatefulSet");
    private static final List<String> RARE_OWNERS = List.of("Job", "DaemonSet");
    private static final List<PlanState> LASTING = List.of(PlanState.SOLVING, PlanState.EVICTING, PlanState.EVICTING, PlanState.REALISING);

    private final RandomGenerator random;
    private final RandomSpecs specs;
    private final int rulesPercent;
    private final List<PodSpec> templates = new ArrayList<>();

    private boolean alone;
    private boolean contended;
    private Function<String, PodSpec> newPods = this::plain;

    Draft(RandomGenerator random) {
      this.random = random;
      this.specs = new RandomSpecs(random, true, false);
      this.rulesPercent = chance(35) ? 100 : 10;
      for (int i = 0; i < 4; i++) {
        int delay = chance(60) ? 0 : random.nextInt(8000);
        templates.add(plain("w" + i).plus(new Workloads.Owner(any(chance(88) ? OWNERS : RARE_OWNERS), "w" + i, delay)));
      }
    }

    @Override
    public void meet(List<Theme> others) {
      alone = others.stream().allMatch(SharedNodesTheme.class::isInstance);
      contended = others.stream().anyMatch(Theme::isContended);
    }

    @Override
    public void drawPodsFrom(Function<String, PodSpec> pods) {
      newPods = pods;
    }

    private PodSpec plain(String name) {
      PodSpec pod = specs.pod(name);
      String held = chance(25) ? pod.life().held() : "";
      return pod.with(new PodSpec.Size(random.nextInt(2, 5) * 250, random.nextInt(3) * 512, 0, 0))
          .with(chance(rulesPercent) ? pod.rules() : PodSpec.Rules.NONE)
          .with(new PodSpec.Life("default", pod.life().priority(), false, PodSpec.OURS, random.nextInt(5), 0, held));
    }

    private PodSpec replica(String name) {
      PodSpec template = any(templates);
      return new PodSpec(name, template.app(), template.size(), template.rules(), template.life(), template.traits());
    }

    @Override
    public Sizes narrow(Sizes sizes) {
      return new Sizes(Math.min(sizes.nodes(), 4), alone ? 0 : sizes.fewestPods(), alone ? 1 : sizes.mostPods());
    }

    /** Without other themes it starts the scheduler too, so that every history tries to provoke a plan. */
    @Override
    public List<Action> opening(Names there) {
      List<Action> actions = new ArrayList<>();
      for (String node : contended ? List.<String>of() : there.nodes()) {
        var place = new NodeSpec.Place("z" + random.nextInt(3), "ssd", "", false);
        actions.add(new Action.SetNode(new NodeSpec(node, new NodeSpec.Size(3000, 4096, 0, 110), place, 0)));
        for (int i = random.nextInt(1, 4); i > 0; i--) {
          actions.add(new Action.AddPodOn(replica(node + "r" + i), node));
        }
      }
      if (alone) {
        actions.add(new Action.Start());
        actions.add(next(there));
      }
      return actions;
    }

    /** Without host ports, for the reason given in {@link PreemptionTheme}. */
    @Override
    public PodSpec pod(PodSpec pod) {
      if (alone && chance(45)) {
        return replica(pod.name());
      }
      PodSpec own = pod.with(new PodSpec.Size(pod.size().milliCpu(), pod.size().memoryMi(), 0, 0));
      return chance(50) ? own : own.plus(new Workloads.Owner(any(chance(70) ? OWNERS : RARE_OWNERS), pod.name(), 0));
    }

    @Override
    public int steps(int usual) {
      return alone ? usual / 8 : usual;
    }

    @Override
    public int share() {
      return alone ? 30 : 8;
    }

    @Override
    public Action next(Names there) {
      String name = "big" + random.nextInt(3);
      PodSpec pod = !alone ? newPods.apply(name).minus(Workloads.Owner.class)
          : chance(50) ? plain(name) : plain(name).plus(new Workloads.Owner(any(OWNERS), name, 0));
      if (!alone && chance(60)) {
        return new ProvokePlan(List.of(), pod, random.nextInt(1, 4) * 250, PlanState.REALISING, 0, ProvokePlan.Mishap.NONE);
      }
      List<Action> faults = new ArrayList<>();
      while (chance(55)) {
        faults.add(fault());
      }
      int events = chance(50) ? 0 : random.nextInt(30);
      return new ProvokePlan(faults, pod, random.nextInt(1, 4) * 250, any(LASTING), events, any(List.of(ProvokePlan.Mishap.values())));
    }

    private Action fault() {
      return switch (random.nextInt(11)) {
        case 0, 1, 2 -> new UnreliableSolver.NextAnswer(any(List.of(UnreliableSolver.Answer.values())), random.nextInt(3) * 900);
        case 3 ->
            new UnreliableSolver.NextAnswer(chance(40) ? UnreliableSolver.Answer.WRONG : UnreliableSolver.Answer.RECKLESS, 0);
        case 4, 5 -> new BreakRequest(ResourceKind.PODS, Verb.EVICT, RandomFaults.write(random));
        case 6 -> new PreemptionTheme.SetBudget("b" + random.nextInt(2), specs.app(), random.nextInt(3));
        case 7 -> new BreakRequest(ResourceKind.PODS, Verb.EVICT, new WriteDecision.Late(upToSeconds(6), upToSeconds(12)));
        default -> new RandomFaults(random, kinds()).fault();
      };
    }

    @Override
    public List<ResourceKind<?>> kinds() {
      return List.of(ResourceKind.POD_DISRUPTION_BUDGETS);
    }

    private Duration upToSeconds(int seconds) {
      return Duration.ofMillis(random.nextInt(seconds * 1000));
    }

    private boolean chance(int percent) {
      return random.nextInt(100) < percent;
    }

    private <T> T any(List<T> values) {
      return values.get(random.nextInt(values.size()));
    }
  }
}
