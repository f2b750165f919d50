package io.berth.opsche.scenarios;

import static io.berth.framework.PreemptionEligibility.ELIGIBLE;
import static io.berth.framework.PreemptionEligibility.notEligible;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.FeatureGates;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Plugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Status;
import io.berth.framework.VictimEligibility;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.SubmissionResult;
import io.berth.opsche.config.Mode;
import io.berth.opsche.enforce.PlanState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Plans that a user's rule or filter refuses for a while. The pod {@code large} fits only if {@code train-0} moves from n1 to n2. */
class ExpiringRefusalsScenarioTest {
  private static final String RULE = "Rule";
  private static final String REASON = "a checkpoint is being written";

  private final PlanWorld world = new PlanWorld();
  private Instant start = Instant.EPOCH;

  private record Victims(VictimEligibility rule) implements PreemptionExtensions {
    @Override
    public String name() {
      return RULE;
    }

    @Override
    public VictimEligibility victimsOf(PodInfo preemptor) {
      return rule;
    }
  }

  private record Moves(Function<PodInfo, PreemptionEligibility> rule) implements PreemptionExtensions {
    @Override
    public String name() {
      return RULE;
    }

    @Override
    public List<PreemptionEligibility.NotEligible> refusalsToMove(PodInfo pod, NodeInfo node) {
      return rule.apply(pod) instanceof PreemptionEligibility.NotEligible refusal ? List.of(refusal) : List.of();
    }
  }

  private void use(Plugin plugin) {
    world.profile = builder -> builder.enable(RULE, handle -> plugin);
  }

  private void useForVictims(VictimEligibility rule) {
    use(new Victims(rule));
  }

  private boolean isBefore(int second) {
    return world.world.time().now().isBefore(start.plusSeconds(second));
  }

  private PreemptionEligibility refusedUntil(int second) {
    return isBefore(second) ? notEligible(REASON, start.plusSeconds(second)) : ELIGIBLE;
  }

  private PlanWorld cluster() {
    world.start(node("n1").cpu("4"), node("n2").cpu("3"));
    start = world.world.time().now();
    return world.workload(pod("train").cpu("2"), "n1");
  }

  private PlanWorld largeArrives(Mode mode) {
    world.args.mode(mode).periodicInterval(Duration.ofSeconds(5)).stableIdleWindow(Duration.ofSeconds(5));
    return cluster().create(pod("large").cpu("4"));
  }

  private void assertMovesBetween(int first, int last, Mode mode) {
    assertThat(largeArrives(mode).after(first - 1).evicted()).isEmpty();
    assertThat(world.after(last - first + 1).evicted()).containsExactly("train-0");
    assertThat(world.settle().nodesOf("large")).containsExactly("n1");
  }

  private SubmissionResult resultOf(Map<String, String> nodesByPod) {
    CompletableFuture<SubmissionResult> end = world.plugin.submit(nodesByPod, Cancellation.NEVER).toCompletableFuture();
    world.after(20);
    return end.getNow(null);
  }

  @ParameterizedTest
  @EnumSource
  void aPlanIsMadeWhenTheRefusalOfAVictimRuleEnds(Mode mode) {
    useForVictims((preemptor, victim, node) -> refusedUntil(100));
    assertMovesBetween(100, 111, mode);
  }

  @ParameterizedTest
  @EnumSource
  void aPlanIsMadeWhenARefusalToMoveEnds(Mode mode) {
    use(new Moves(pod -> refusedUntil(100)));
    assertMovesBetween(100, 111, mode);
  }

  @ParameterizedTest
  @EnumSource
  void aRuleThatNamesNoEndIsAskedAgainAfterFiveMinutes(Mode mode) {
    useForVictims((preemptor, victim, node) -> isBefore(60) ? notEligible(REASON) : ELIGIBLE);
    assertMovesBetween(300, 321, mode);
  }

  @ParameterizedTest
  @EnumSource
  void aFilterThatDependsOnTheTimeIsAskedAgainWithinFiveMinutes(Mode mode) {
    use(new FilterPlugin() {
      @Override
      public String name() {
        return RULE;
      }

      @Override
      public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return node.name().equals("n2") && isBefore(60) ? Status.unresolvable("node(s) are warming up") : Status.SUCCESS;
      }
    });
    assertMovesBetween(60, 360, mode);
  }

  @ParameterizedTest
  @EnumSource
  void aPlanIsMadeAfterAPluginHasActivatedThePod(Mode mode) {
    world.profile = builder -> builder.enable(RULE, handle -> {
      handle.timers().schedule(Duration.ofSeconds(60),
          () -> handle.schedulingExecutor().execute(() -> handle.podWaits().forEach(wait -> handle.activate(wait.pod()))));
      return new Victims((preemptor, victim, node) -> isBefore(60) ? notEligible(REASON) : ELIGIBLE);
    });
    assertMovesBetween(60, 71, mode);
  }

  @ParameterizedTest
  @EnumSource
  void aRuleThatRefusesForEverCostsOneRunInFiveMinutesAndKeepsNoSimulationGoing(Mode mode) {
    useForVictims((preemptor, victim, node) -> notEligible(REASON));
    largeArrives(mode).after(3590);

    assertThat(world.states().stream().filter(PlanState::isEnd)).hasSize(12);
    assertThat(world.plugin.isPlanDue()).isFalse();
    assertThat(world.messageOf("large")).contains(REASON);
  }

  @ParameterizedTest
  @EnumSource
  void aGangGetsItsPlanWhenTheRefusalEnds(Mode mode) {
    useForVictims((preemptor, victim, node) -> refusedUntil(100));
    world.gates = FeatureGates.defaults().with(FeatureGates.GENERIC_WORKLOAD, true);
    world.args.mode(mode).periodicInterval(Duration.ofSeconds(5)).stableIdleWindow(Duration.ofSeconds(5));
    cluster().world.cluster().create(podGroup("gang", 2).obj());
    world.create(pod("leader").cpu("4").podGroupName("gang")).create(pod("worker").cpu("1").podGroupName("gang")).after(99);

    assertThat(world.evicted()).isEmpty();
    assertThat(List.of("leader", "worker")).allSatisfy(member -> assertThat(world.messageOf(member)).contains(REASON));
    assertThat(world.after(30).nodesOf("leader")).containsExactly("n1");
  }

  @Test
  void aRefusalThatEndsWhileTheSolverRunsLeadsToAnotherRun() {
    useForVictims((preemptor, victim, node) -> refusedUntil(12));
    world.solvingTime = Duration.ofSeconds(8);
    world.args.solverTimeout(Duration.ofSeconds(20));
    assertMovesBetween(12, 60, Mode.SCHEDULING_FAILURE);
  }

  @ParameterizedTest
  @EnumSource
  void theReasonOfARefusalToMoveIsInTheConditionsOfThePodsThatSuitItsNode(Mode mode) {
    use(new Moves(pod -> notEligible(REASON)));
    largeArrives(mode).create(pod("huge").cpu("5")).after(60);

    assertThat(world.messageOf("large")).contains("A rule forbids evictions for the job: " + REASON + ".");
    assertThat(world.messageOf("huge")).isNotEmpty().doesNotContain(REASON);
  }

  @Test
  void theReasonLeavesTheConditionWhenOnlyOtherCausesRemain() {
    useForVictims((preemptor, victim, node) -> refusedUntil(100));
    assertThat(largeArrives(Mode.SCHEDULING_FAILURE).after(30).messageOf("large")).contains(REASON);

    world.create(pod("standalone").cpu("3").on("n2")).after(100);
    assertThat(world.messageOf("large")).isNotEmpty().doesNotContain(REASON);
  }

  @Test
  void aSubmittedMoveIsRetryableUntilTheRefusalEnds() {
    useForVictims((preemptor, victim, node) -> refusedUntil(15));
    cluster();

    SubmissionResult first = resultOf(Map.of("default/train-0", "n2"));
    assertThat(first.event().reason()).contains(REASON);
    assertThat(first.retryable()).isTrue();
    assertThat(resultOf(Map.of("default/train-0", "n2")).event().state()).isEqualTo(PlanState.DONE);
  }

  @Test
  void aSubmittedPlanForAPendingPodIsRetryableUntilTheRefusalEnds() {
    useForVictims((preemptor, victim, node) -> refusedUntil(100));
    largeArrives(Mode.SCHEDULING_FAILURE);

    SubmissionResult result = resultOf(Map.of("default/train-0", "n2", "default/large", "n1"));
    assertThat(result.event().reason()).contains(REASON);
    assertThat(result.retryable()).isTrue();
  }

  @Test
  void aSubmittedMoveIsRetryableUntilARefusalToMoveEnds() {
    use(new Moves(pod -> refusedUntil(100)));
    cluster();
    assertThat(resultOf(Map.of("default/train-0", "n2")).retryable()).isTrue();
  }

  @Test
  void aSubmittedPlanIsNotRetryableIfAnyOfItsVictimsHasNoEndAhead() {
    useForVictims((preemptor, victim, node) -> victim.name().equals("train-0") ? refusedUntil(100) : notEligible(REASON, start));
    cluster().workload(pod("web").cpu("1"), "n1");

    SubmissionResult result = resultOf(Map.of("default/train-0", "n2", "default/web-0", "n2"));
    assertThat(result.event().reason()).contains(REASON);
    assertThat(result.retryable()).isFalse();
  }
}
