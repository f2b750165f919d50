package io.berth.conformance.custom;

import static io.berth.framework.PreemptionEligibility.ELIGIBLE;
import static io.berth.framework.PreemptionEligibility.notEligible;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.PreemptorEligibility;
import io.berth.framework.VictimEligibility;
import io.berth.framework.VictimExtensions;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.DefaultPreemptionArgs;
import io.berth.preemption.PreemptionRules;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A user's rule that depends on the time, with each remedy. */
@Tag("slow")
@Tag("preemption")
final class ExpiringRulesScenarioTest {
  private static final String REASON = "a checkpoint is being written";

  /** The times at which the rule was asked, in the last order of events that the scenario has played. */
  private final Set<Instant> asked = new TreeSet<>();
  private final List<Handle> handles = new ArrayList<>();
  /** The time at which the winners arrive. */
  private Instant start = Instant.EPOCH;

  private class Rules extends Probe implements PreemptionExtensions {
    Rules(Handle handle) {
      super(handle);
      handles.add(handle);
    }
  }

  private Scenario arrival(Remedy remedy, Scenario cluster) {
    return cluster.when("the time is taken", stage -> {
      start = stage.world().time().now();
      asked.clear();
    }).arrives(remedy.winners(identity()));
  }

  /** Returns a scenario in which the winners have just met a plugin's rule for victims. */
  private Scenario withRule(Remedy remedy, BiFunction<Instant, PodInfo, PreemptionEligibility> rule) {
    return arrival(remedy, Probe.in(remedy, handle -> new Rules(handle) {
      @Override
      public VictimEligibility victimsOf(PodInfo preemptor) {
        return VictimEligibility.byTime(now -> (pod, victim, node) -> {
          asked.add(now);
          return rule.apply(now, victim);
        });
      }
    }));
  }

  private Scenario withLambdas(Remedy remedy, PreemptionRules rules) {
    return arrival(remedy, remedy.cluster(scenario -> scenario.without(DefaultPreemption.NAME)
        .using(DefaultPreemption.NAME, DefaultPreemption.factory(DefaultPreemptionArgs.DEFAULT, rules)), identity()));
  }

  private PreemptionEligibility refusedFor(Duration time, Instant now) {
    return now.isBefore(start.plus(time)) ? notEligible(REASON, start.plus(time)) : ELIGIBLE;
  }

  private static Consumer<Stage> refused(Remedy remedy) {
    return stage -> {
      Remedy.evictedNothing(stage);
      IntStream.range(0, remedy.pods()).forEach(i -> assertThat(Remedy.message(stage, "urgent" + i)).contains(REASON));
    };
  }

  /** The victims take five seconds to end. */
  private static void evictsAfter(Duration protection, Remedy remedy, Scenario scenario) {
    scenario.after(protection.minusSeconds(1)).then(refused(remedy))
        .after(ofSeconds(12)).then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  @ParameterizedTest
  @EnumSource
  void aVictimIsEvictedWhenItsProtectionEnds(Remedy remedy) {
    evictsAfter(ofSeconds(100), remedy, withRule(remedy, (now, victim) -> refusedFor(ofSeconds(100), now)));
  }

  @ParameterizedTest
  @EnumSource
  void aPreemptorEvictsWhenItsRefusalEnds(Remedy remedy) {
    evictsAfter(ofSeconds(100), remedy, arrival(remedy, Probe.in(remedy, handle -> new Rules(handle) {
      @Override
      public PreemptionEligibility mayPreempt(PodInfo preemptor) {
        return refusedFor(ofSeconds(100), handle.timers().now());
      }
    })));
  }

  @Test
  void aPodPreemptsWhenTheRefusalOfAResourcesPluginEnds() {
    class Resource extends Probe implements VictimExtensions {
      Resource(Handle handle) {
        super(handle);
      }

      @Override
      public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
        return refusedFor(ofSeconds(100), handle.timers().now());
      }
    }
    evictsAfter(ofSeconds(100), Remedy.PREEMPTION, arrival(Remedy.PREEMPTION, Probe.in(Remedy.PREEMPTION, Resource::new)));
  }

  @ParameterizedTest
  @EnumSource
  void theLambdasOfPreemptionRulesGetTheTimeAndNameTheirEnds(Remedy remedy) {
    PreemptionRules rules = PreemptionRules.UPSTREAM
        .andPreemptor(PreemptorEligibility.byTime(now -> (pod, nominated, snapshot) -> refusedFor(ofSeconds(50), now)))
        .andVictim(VictimEligibility.byTime(now -> (pod, victim, node) -> refusedFor(ofSeconds(100), now)));
    evictsAfter(ofSeconds(100), remedy, withLambdas(remedy, rules));
  }

  @ParameterizedTest
  @EnumSource
  void anEndThatMovesOnIsFollowed(Remedy remedy) {
    Function<Instant, Duration> protection = now -> ofSeconds(now.isBefore(start.plusSeconds(70)) ? 70 : 140);
    evictsAfter(ofSeconds(140), remedy, withRule(remedy, (now, victim) -> refusedFor(protection.apply(now), now)));
  }

  /** Equal pods share one search, so the rule may be asked only for the first of them. */
  @ParameterizedTest
  @EnumSource(names = {"PREEMPTION", "PREEMPTION_IN_QUEUE", "PREEMPTION_AT_LIMIT", "RECLAIM"})
  void aPodEvictsInTimeAfterAnEqualPodIsDeleted(Remedy remedy) {
    PreemptionRules rules =
        PreemptionRules.UPSTREAM.andVictim(VictimEligibility.byTime(now -> (pod, victim, node) -> refusedFor(ofSeconds(100), now)));
    withLambdas(remedy, rules).arrives(pod("equal").cpu("4").priority(90).priorityClassName("urgent").label(GpuCluster.QUEUE, "a"))
        .after(ofSeconds(50)).when("the first pod is deleted", stage -> stage.delete("urgent0"))
        .after(ofSeconds(49)).then(Remedy::evictedNothing)
        .after(ofSeconds(12)).then(stage -> assertThat(Remedy.victims(stage)).hasSize(1)).run();
  }

  @Test
  void aPodWithoutAQueuePreemptsInTimeBesideQueues() {
    VictimEligibility rule = VictimEligibility.byTime(now -> (pod, victim, node) -> refusedFor(ofSeconds(100), now));
    GpuCluster.withPlugins(Scenario.withNodes(node("n1").cpu("4"))).inThisOrderOnly().without(DefaultPreemption.NAME)
        .using(DefaultPreemption.NAME, DefaultPreemption.factory(DefaultPreemptionArgs.DEFAULT, PreemptionRules.UPSTREAM.andVictim(rule)))
        .running(pod("low").cpu("4").priority(1).on("n1")).after(ofMinutes(20))
        .when("the time is taken", stage -> start = stage.world().time().now()).arrives(pod("urgent").cpu("4").priority(90))
        .after(ofSeconds(99)).then(Remedy::evictedNothing)
        .after(ofSeconds(3)).then(stage -> assertThat(Remedy.victims(stage)).containsExactly("low")).run();
  }

  /** A gang needs two victims, so the first end does not suffice. */
  @ParameterizedTest
  @EnumSource
  void theVictimsWhoseProtectionsEndFirstAreEvicted(Remedy remedy) {
    List<String> inOrder = List.of("low2", "low0", "low3", "low1");
    Scenario scenario = withRule(remedy, (now, victim) -> refusedFor(ofSeconds(70L * (1 + inOrder.indexOf(victim.name()))), now));
    scenario.after(ofSeconds(70L * remedy.pods() - 1)).then(refused(remedy)).after(ofSeconds(12))
        .then(stage -> assertThat(Remedy.victims(stage)).hasSameElementsAs(inOrder.subList(0, remedy.pods()))).run();
  }

  @ParameterizedTest
  @EnumSource
  void aRuleWithoutAnEndIsAskedAgainWithinFiveMinutes(Remedy remedy) {
    withRule(remedy, (now, victim) -> now.isBefore(start.plusSeconds(100)) ? notEligible(REASON) : ELIGIBLE)
        .after(ofSeconds(99)).then(refused(remedy)).after(ofMinutes(4)).then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  /** The pods have equal priorities, so only a plan makes room. */
  @ParameterizedTest
  @EnumSource
  void aLambdaWithoutAnEndIsAskedAgainForAPlan(Mode mode) {
    PreemptionRules rules = PreemptionRules.UPSTREAM.andVictim(
        VictimEligibility.byTime(now -> (pod, victim, node) -> now.isBefore(start.plusSeconds(100)) ? notEligible(REASON) : ELIGIBLE));
    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("3")).strict().inThisOrderOnly().without(DefaultPreemption.NAME)
        .using(DefaultPreemption.NAME, DefaultPreemption.factory(DefaultPreemptionArgs.DEFAULT, rules))
        .using(Opsche.NAME, Opsche.factory(OpscheArgs.builder().mode(mode).build()))
        .running(pod("web").cpu("2").ownerReference("apps/v1", "ReplicaSet", "web").on("n1"))
        .when("the time is taken", stage -> start = stage.world().time().now()).arrives(pod("large").cpu("4"))
        .after(ofSeconds(99)).then(stage -> assertThat(Remedy.message(stage, "large")).contains(REASON))
        .after(ofMinutes(5)).then(stage -> assertThat(Remedy.victims(stage)).containsExactly("web")).run();
  }

  @ParameterizedTest
  @EnumSource
  void aRuleWithoutAnEndIsAskedAgainAfterAnActivation(Remedy remedy) {
    withRule(remedy, (now, victim) -> now.isBefore(start.plusSeconds(100)) ? notEligible(REASON) : ELIGIBLE)
        .after(ofSeconds(110)).then(refused(remedy)).when("the plugin activates the pods", stage -> {
          Handle handle = handles.get(handles.size() - 1);
          handle.schedulingExecutor().execute(() -> handle.podWaits().forEach(wait -> handle.activate(wait.pod())));
        }).after(ofSeconds(12)).then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  @ParameterizedTest
  @EnumSource
  void anEndThatNoWaitReachesCostsNoMoreSearchesThanNoEnd(Remedy remedy) {
    List<Function<Instant, PreemptionEligibility>> rules = List.of(now -> notEligible(REASON), now -> notEligible(REASON, now),
        now -> notEligible(REASON, Instant.MIN), now -> notEligible(REASON, Instant.MAX),
        now -> notEligible(REASON, Instant.MAX.minusSeconds(1)));
    List<Integer> searches = new ArrayList<>();
    for (Function<Instant, PreemptionEligibility> rule : rules) {
      withRule(remedy, (now, victim) -> rule.apply(now)).after(ofHours(1)).then(refused(remedy))
          .then(stage -> searches.add(asked.size())).run();
    }
    assertThat(searches).containsOnly(searches.get(0));
    assertThat(searches.get(0)).as("moments with a search in an hour").isBetween(11, 60);
  }

  @ParameterizedTest
  @EnumSource
  void anEndThatIsAlwaysAMomentAwayCostsOneRetryASecond(Remedy remedy) {
    withRule(remedy, (now, victim) -> notEligible(REASON, now.plusNanos(1))).after(ofSeconds(100)).then(Remedy::evictedNothing)
        .then(stage -> assertThat(asked).hasSizeBetween(4, 110)).run();
  }
}
