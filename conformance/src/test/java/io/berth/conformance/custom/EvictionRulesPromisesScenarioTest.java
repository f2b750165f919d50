package io.berth.conformance.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.conformance.opsche.PaperSettings;
import io.berth.framework.Handle;
import io.berth.framework.PluginFactory;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.VictimEligibility;
import io.berth.framework.VictimOrder;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRank;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Solver;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionRules;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The promises of {@code PreemptionExtensions}, of the rules that it returns, and of {@code RoomListener}. */
@Tag("slow")
@Tag("preemption")
final class EvictionRulesPromisesScenarioTest {
  private static class Rules extends Probe implements PreemptionExtensions {
    Rules(Handle handle) {
      super(handle);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aRefusedPreemptorIsRetriedOnThePluginsEvent(Remedy remedy) {
    Probe.evictsOnlyAfterTheEvent(remedy, handle -> new Rules(handle) {
      @Override
      public PreemptionEligibility mayPreempt(PodInfo preemptor) {
        return eligibleIfOpen();
      }
    });
  }

  @ParameterizedTest
  @EnumSource
  void aPreemptorWithoutAllowedVictimsIsRetriedOnThePluginsEvent(Remedy remedy) {
    Probe.evictsOnlyAfterTheEvent(remedy, handle -> new Rules(handle) {
      @Override
      public VictimEligibility victimsOf(PodInfo preemptor) {
        return (pod, victim, node) -> eligibleIfOpen();
      }
    });
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheVictimsThatARuleAllowsForTheCauseAreEvicted(Remedy remedy) {
    EvictionCause expected =
        remedy.isReclaim() ? EvictionCause.RECLAIM : remedy == Remedy.PLAN ? EvictionCause.PLAN_EVICTION : EvictionCause.PREEMPTION;
    Set<String> allowed = remedy.pods() == 1 ? Set.of("low1") : Set.of("low1", "low2");
    Probe.asked(remedy, handle -> new Rules(handle) {
      @Override
      public VictimEligibility victimsOf(PodInfo preemptor, EvictionCause cause) {
        return (pod, victim, node) -> cause == expected && allowed.contains(victim.name()) ? PreemptionEligibility.ELIGIBLE
            : PreemptionEligibility.notEligible("it is protected");
      }
    }).after(ofMinutes(1)).then(stage -> assertThat(Remedy.victims(stage)).hasSameElementsAs(allowed)).run();
  }

  @ParameterizedTest
  @EnumSource
  void anExceptionInARuleForPreemptorsIsARefusal(Remedy remedy) {
    Probe.broken(remedy, handle -> new Rules(handle) {
      @Override
      public PreemptionEligibility mayPreempt(PodInfo preemptor) {
        throw new IllegalStateException("broken");
      }
    }).after(ofMinutes(1)).then(Remedy::evictedNothing).run();
  }

  @ParameterizedTest
  @EnumSource
  void anExceptionInARuleForVictimsIsARefusal(Remedy remedy) {
    Probe.broken(remedy, handle -> new Rules(handle) {
      @Override
      public VictimEligibility victimsOf(PodInfo preemptor) {
        return (pod, victim, node) -> {
          throw new IllegalStateException("broken");
        };
      }
    }).after(ofMinutes(1)).then(Remedy::evictedNothing).run();
  }

  /** A plan breaks no group, so it finds no victims. */
  @ParameterizedTest
  @EnumSource
  void aGroupLosesAllOfItsMembersOrNone(Remedy remedy) {
    Probe.asked(remedy, handle -> new Rules(handle) {
      @Override
      public @Nullable VictimGroup groupOf(PodInfo pod) {
        List<PodInfo> members = IntStream.range(0, Remedy.NODES).mapToObj(i -> handle.pod("default/low" + i))
            .filter(member -> member != null && !member.terminating()).toList();
        return pod.name().startsWith("low") ? new VictimGroup("replicas", members, Remedy.NODES, 0) : null;
      }
    }).after(ofMinutes(1)).then(stage -> assertThat(Remedy.victims(stage)).hasSize(remedy == Remedy.PLAN ? 0 : Remedy.NODES)).run();
  }

  /** With plans, a plan evicts in place of the preemption. */
  @ParameterizedTest
  @EnumSource(names = "PREEMPTION_WITH_PLANS", mode = EnumSource.Mode.EXCLUDE)
  void aRankCountsInPlaceOfAVictimsPriorityExceptInQueuesAndPlans(Remedy remedy) {
    boolean counts = !remedy.hasQueues() && remedy != Remedy.PLAN;
    Probe.asked(remedy, handle -> new Rules(handle) {
      @Override
      public @Nullable VictimRank rankOf(PodInfo pod) {
        return pod.name().startsWith("low") ? new VictimRank(95, false) : null;
      }

      @Override
      public VictimEligibility victimsOf(PodInfo preemptor) {
        return (pod, victim, node) -> PreemptionEligibility.ELIGIBLE;
      }
    }).after(ofMinutes(1)).then(stage -> assertThat(Remedy.victims(stage)).hasSize(counts ? 0 : remedy.pods())).run();
  }

  @Test
  void aPlanMovesNoPodWithARefusalToMoveUntilThePluginsEvent() {
    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("3")).strict().inThisOrderOnly()
        .using(Opsche.NAME, Opsche.factory(PaperSettings.args().build())).using(Probe.NAME, handle -> new Rules(handle) {
          @Override
          public List<PreemptionEligibility.NotEligible> refusalsToMove(PodInfo pod, NodeInfo node) {
            return eligibleIfOpen() instanceof PreemptionEligibility.NotEligible refusal ? List.of(refusal) : List.of();
          }
        }).running(pod("web").cpu("2").ownerReference("apps/v1", "ReplicaSet", "web").on("n1"))
        .arrives(pod("large").cpu("4")).after(ofMinutes(1)).then(Remedy::evictedNothing)
        .when("the switch opens", Probe::open).after(ofMinutes(1)).then(stage -> assertThat(stage.pod("large")).isOn("n1")).run();
  }

  @ParameterizedTest
  @EnumSource
  void anEventWhileTheSolverRunsLeadsToANewSearch(Mode mode) {
    List<Runnable> running = new ArrayList<>();
    Solver slowOnce = (problem, work, stop) -> new LocalSearch().solve(problem, running.isEmpty() ? running::add : work, stop);
    OpscheArgs args = PaperSettings.args().mode(mode).solverTimeout(ofMinutes(2)).build();
    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("3")).strict().inThisOrderOnly()
        .using(Opsche.NAME, Opsche.factory(args, slowOnce, PlanObserver.NONE)).using(Probe.NAME, handle -> new Rules(handle) {
          @Override
          public List<PreemptionEligibility.NotEligible> refusalsToMove(PodInfo pod, NodeInfo node) {
            return !pod.name().equals("web") || isOpen() ? List.of() : List.of(new PreemptionEligibility.NotEligible("closed", NAME));
          }
        }).running(pod("web").cpu("2").ownerReference("apps/v1", "ReplicaSet", "web").on("n1"))
        .running(pod("other").cpu("1").ownerReference("apps/v1", "ReplicaSet", "other").on("n2"))
        .arrives(pod("large").cpu("4")).after(ofMinutes(1)).then(stage -> assertThat(running).hasSize(1))
        .when("the switch opens", Probe::open).when("the solver ends", stage -> running.get(0).run())
        .after(ofMinutes(2)).then(stage -> assertThat(stage.pod("large")).isOn("n1")).run();
  }

  @ParameterizedTest
  @EnumSource(names = {"PREEMPTION", "GANG_PREEMPTION", "PLAN"})
  void resumeRequestIsCalledAfterARestartUnlessThePodWaitsForItsOwnPreemption(Remedy remedy) {
    List<String> resumed = new ArrayList<>();
    Probe.in(remedy, handle -> new Rules(handle) {
      @Override
      public void resumeRequest(List<RoomRequest.Placement> nominees, List<PodInfo> leaving) {
        nominees.forEach(nominee -> leaving.forEach(
            pod -> resumed.add(nominee.pod().name() + (pod.nodeName().equals(nominee.node()) ? " awaits its node" : " awaits another"))));
      }
    }).kubelets(kubelets -> kubelets.withTerminationDelay(ofSeconds(30))).arrives(remedy.winners(identity())).after(ofSeconds(15))
        .when("it restarts", stage -> stage.crashScheduler().startScheduler()).after(ofMinutes(1))
        .then(remedy.startedAfterEvicting(remedy.pods())).run();

    assertThat(resumed).isEqualTo(remedy == Remedy.PLAN ? List.of("urgent0 awaits its node") : List.of());
  }

  @ParameterizedTest
  @EnumSource(names = {"PREEMPTION", "PREEMPTION_WITH_PLANS", "PREEMPTION_IN_QUEUE"})
  void aVictimOrderDecidesWhichPodOfANodeIsSpared(Remedy remedy) {
    for (String spared : List.of("half0", "half1")) {
      VictimOrder order = (a, b) -> Boolean.compare(b.name().equals(spared), a.name().equals(spared));
      PluginFactory preemption = DefaultPreemption.factory(DefaultPreemptionArgs.DEFAULT, PreemptionRules.UPSTREAM.orderedBy(order));
      Function<String, PodFixture> half = name -> pod(name).cpu("2").priorityClassName("low").priority(1).label(GpuCluster.QUEUE, "a");
      remedy.cluster(scenario -> scenario.without(DefaultPreemption.NAME).using(DefaultPreemption.NAME, preemption), identity())
          .when("a replica ends", stage -> stage.delete("low0")).after(ofMinutes(1)).arrives(half.apply("half0"), half.apply("half1"))
          .after(ofMinutes(20))
          .arrives(half.apply("urgent0").priorityClassName("urgent").priority(90).nodeSelector("kubernetes.io/hostname", "n0"))
          .after(ofMinutes(1)).then(stage -> assertThat(Remedy.victims(stage)).hasSize(1).doesNotContain(spared)).run();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aRoomListenerSeesEachStepOfARequestInOrder(Remedy remedy) {
    List<String> steps = new ArrayList<>();
    Probe.asked(remedy, handle -> {
      handle.room().addListener((RoomListener) Proxy.newProxyInstance(RoomListener.class.getClassLoader(),
          new Class<?>[] {RoomListener.class}, (listener, method, args) -> {
            if (args != null && args[0] instanceof Reservation) {
              steps.add(method.getName());
            }
            return null;
          }));
      return new Probe(handle);
    }).after(ofMinutes(1)).then(remedy.startedAfterEvicting(remedy.pods())).run();

    assertThat(steps.stream().distinct()).containsExactly("opened", "held", "evicting", "evicted", "released", "ended");
    assertThat(steps).containsOnlyOnce("opened", "ended").hasSize(2 + 4 * remedy.pods());
  }
}
