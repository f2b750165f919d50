package io.berth.scheduler;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.Plugin;
import io.berth.framework.PodWait;
import io.berth.framework.PodWait.Stage;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.Profile;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.scheduler.fake.Plugins;
import io.berth.scheduler.fake.SchedulerHarness;
import io.berth.testkit.FakeTimers;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A pod that a plugin holds says which plugin, why, and since when. */
class HeldPodsScenarioTest {
  private static final String SINCE = " (since 2026-01-01T00:00:00Z)";

  private Status verdict = Status.unschedulable("team web is full");
  private Duration preBindTimeout = Duration.ZERO;
  private Handle handle;
  private SchedulerHarness harness;

  private record Gate(String name, Supplier<Status> verdict) implements PreEnqueuePlugin {
    @Override
    public Status preEnqueue(PodInfo pod) {
      return verdict.get();
    }
  }

  private record Prepare(String name, boolean parallel, Function<Cancellation, CompletionStage<Status>> work) implements PreBindPlugin {
    @Override
    public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
      return new PreFlightDecision.Run(parallel);
    }

    @Override
    public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
      return work.apply(cancellation);
    }
  }

  /** A quota that fills up while the pod is in the queue. */
  private record LateQuota(String name, AtomicReference<Status> verdict) implements PreEnqueuePlugin, PreFilterPlugin {
    @Override
    public Status preEnqueue(PodInfo pod) {
      return verdict.getAndSet(Status.unresolvable("full"));
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      return PreFilterDecision.reject(verdict.get());
    }
  }

  private void start(Plugin... plugins) {
    start(pod("p").cpu("1").obj(), plugins);
  }

  private void start(Pod pod, Plugin... plugins) {
    Profile.Builder profile = Plugins.profile(Profile.DEFAULT_SCHEDULER_NAME);
    for (Plugin plugin : plugins) {
      profile.enable(plugin.name(), given -> keep(given, plugin));
    }
    harness = new SchedulerHarness(builder -> builder.preBindTimeout(preBindTimeout), profile.build());
    harness.given(node("n1").cpu("1").obj(), pod);
  }

  private Plugin keep(Handle given, Plugin plugin) {
    handle = given;
    return plugin;
  }

  private Gate quota() {
    return new Gate("Quota", () -> verdict);
  }

  private PodWait state() {
    return harness.scheduler().queue().waitOf("default/p").orElseThrow();
  }

  private void retry() {
    handle.schedulingExecutor().execute(() -> handle.activate(state().pod()));
    harness.run();
  }

  private List<String> conditions() {
    return harness.cluster.patches().stream()
        .flatMap(patch -> patch.conditions().stream())
        .map(condition -> condition.getReason() + ": " + condition.getMessage())
        .toList();
  }

  @Test
  void gatedPodGetsOneConditionAndOneEventAfterFiveSeconds() {
    start(quota());
    assertThat(state().holds()).isEqualTo(Map.of("Quota", "team web is full"));
    harness.advance(ofMillis(4999));
    assertThat(conditions()).isEmpty();

    harness.advance(ofMillis(1));
    assertThat(conditions()).containsExactly("SchedulingHeld: held in PreEnqueue by Quota: team web is full" + SINCE);
    assertThat(harness.cluster.events()).singleElement().asString().contains("SchedulingHeld", "Quota: team web is full" + SINCE);
    harness.advance(ofHours(1));
    assertThat(conditions()).hasSize(1);
    assertThat(harness.cluster.events()).as("renewed before it expires").hasSize(2).containsOnly(harness.cluster.events().get(0));
    assertThat(state().since()).isEqualTo(FakeTimers.START);
  }

  @Test
  void nothingIsWrittenBeforeTheFirstListsAreComplete() {
    harness = SchedulerHarness.unsynced(Plugins.profile(Profile.DEFAULT_SCHEDULER_NAME).enable("Quota", given -> quota()).build());
    harness.given(pod("p").obj()).advance(ofSeconds(60));
    assertThat(conditions()).isEmpty();

    harness.cluster.sink(ResourceKind.NODES).synced();
    harness.cluster.sink(ResourceKind.PODS).synced();
    harness.run().advance(ofMillis(1));
    assertThat(conditions()).containsExactly("SchedulingHeld: held in PreEnqueue by Quota: team web is full" + SINCE);
  }

  @Test
  void conditionIsRewrittenWhenReasonOrPluginChange() {
    start(quota(), new Gate("Freeze", () -> Status.unresolvable("frozen")));
    harness.advance(ofSeconds(60));
    verdict = Status.unschedulable("no quota");
    retry();
    harness.advance(ofSeconds(60));
    verdict = Status.SUCCESS;
    retry();
    harness.advance(Duration.ZERO);

    assertThat(conditions()).hasSize(3).endsWith(
        "SchedulingHeld: held in PreEnqueue by Quota: no quota" + SINCE, "SchedulingHeld: held in PreEnqueue by Freeze: frozen" + SINCE);
  }

  @Test
  void reasonThatChangesOnEveryCallIsWrittenEveryFiveSeconds() {
    AtomicInteger calls = new AtomicInteger();
    start(new Gate("Quota", () -> Status.unschedulable("call " + calls.incrementAndGet())));
    harness.advance(ofSeconds(20));
    assertThat(conditions()).hasSize(4);
  }

  @Test
  void podThatAQuotaRejectsInItsCycleIsNeverMarkedUnschedulable() {
    start(new LateQuota("Quota", new AtomicReference<>(Status.SUCCESS)));
    assertThat(state().isHeldBy("Quota")).isTrue();
    harness.advance(ofSeconds(4));
    assertThat(conditions()).isEmpty();
    harness.advance(ofHours(1));
    assertThat(conditions()).singleElement().asString().startsWith("SchedulingHeld: held in PreEnqueue by Quota").endsWith(SINCE);
  }

  @Test
  void anEarlierUnschedulableIsReplacedAtOnceWhenAQuotaRejectsThePod() {
    start(new PodBuilder(pod("p").obj()).editOrNewStatus().addNewCondition().withType("PodScheduled").withStatus("False")
        .withReason("Unschedulable").endCondition().endStatus().build(), new LateQuota("Quota", new AtomicReference<>(Status.SUCCESS)));
    assertThat(conditions()).singleElement().asString().startsWith("SchedulingHeld: ");
  }

  @Test
  void shortHoldLeavesNoConditionAndNoTimer() {
    start(quota());
    harness.given(pod("q").obj()).advance(ofSeconds(4)).without(harness.cluster.pod("q"));
    verdict = Status.SUCCESS;
    retry();
    assertThat(harness.nodeOf("p")).isEqualTo("n1");
    assertThat(conditions()).isEmpty();
    assertThat(harness.time.waitingTimers()).isZero();
    assertThat(handle.podWaits()).isEmpty();
  }

  @Test
  void releasedPodThatDoesNotFitBecomesUnschedulable() {
    start(pod("p").cpu("2").obj(), quota(), Plugins.cpuFilter("Cpu"));
    harness.advance(ofSeconds(5));
    verdict = Status.SUCCESS;
    retry();
    assertThat(conditions()).last().asString().startsWith("Unschedulable: ");
    assertThat(state().isHeld()).isFalse();
    assertThat(state().rejectedBy()).containsExactly("Cpu");
  }

  @Test
  void conditionIsLeftAloneUntilSchedulingGatesAreRemoved() {
    start(new PodBuilder(pod("p").obj()).editSpec().addNewSchedulingGate("g").endSpec().build(), quota());
    harness.advance(ofHours(1));
    assertThat(conditions()).isEmpty();

    harness.given(new PodBuilder(harness.cluster.pod("p")).editSpec().withSchedulingGates(List.of()).endSpec().build());
    harness.advance(Duration.ZERO);
    assertThat(conditions()).hasSize(1);
  }

  @Test
  void restartedSchedulerDoesNotRewriteTheSameHold() {
    start(quota());
    harness.advance(ofSeconds(5));
    start(harness.cluster.pod("p"), quota());
    harness.advance(ofHours(1));
    assertThat(conditions()).isEmpty();
  }

  @Test
  void aHoldKeepsItsTimeWhenAnotherReleaseHasIntroducedItWithOtherWords() {
    String hold = "held in PreEnqueue by Quota: team web is full (since 2025-12-24T00:00:00Z)";
    start(new PodBuilder(pod("p").obj()).editOrNewStatus().addNewCondition().withType("PodScheduled").withStatus("False")
        .withReason("SchedulingHeld").withMessage("Other words. It is " + hold).endCondition().endStatus().build(), quota());
    harness.advance(ofSeconds(5));
    assertThat(conditions()).containsExactly("SchedulingHeld: " + hold);
  }

  @Test
  void exceptionInPreEnqueueBecomesTheReason() {
    start(new Gate("Quota", () -> {
      throw new IllegalStateException("oops");
    }));
    assertThat(state().message()).isEqualTo("held in PreEnqueue by Quota: the plugin failed: oops");
  }

  @Test
  void permitNamesThePluginsThatHaveNotAllowedThePod() {
    PermitDecision wait = new PermitDecision.WaitAtMost(ofSeconds(90));
    start(Plugins.permit("A", pod -> wait), Plugins.permit("B", pod -> wait));
    handle.explainWait(state().pod(), "B", "ticket 7 is open");
    harness.advance(ofSeconds(5));
    handle.waitingPods().get(0).allow("A");
    harness.advance(ofSeconds(5));
    assertThat(conditions()).containsExactly(
        "SchedulingHeld: held in Permit by A: waiting up to 1m30s for approval; by B: ticket 7 is open" + SINCE,
        "SchedulingHeld: held in Permit by B: ticket 7 is open" + SINCE);

    handle.waitingPods().get(0).allow("B");
    assertThat(harness.run().nodeOf("p")).isEqualTo("n1");
  }

  @Test
  void preBindThatNeverCompletesIsVisibleUntilThePodIsDeleted() {
    start(new Prepare("Quick", true, c -> Plugins.now(Status.SUCCESS)), new Prepare("Stuck", true, c -> new CompletableFuture<>()));
    harness.advance(ofHours(1));
    assertThat(conditions()).containsExactly("SchedulingHeld: held in PreBind by Stuck: its preBind call has not completed" + SINCE);
    assertThat(handle.podWaits()).extracting(PodWait::stage).containsExactly(Stage.PRE_BIND);
    assertThat(handle.podWait(state().pod().uid()).isHeldBy("Stuck")).isTrue();

    harness.without(harness.cluster.pod("p"));
    assertThat(handle.podWaits()).isEmpty();
  }

  @Test
  void timeoutCancelsPreBind() {
    preBindTimeout = ofSeconds(30);
    CompletableFuture<Status> answer = new CompletableFuture<>();
    start(new Prepare("Slow", false, cancellation -> {
      cancellation.onCancel(() -> answer.complete(Status.error("stopped")));
      return answer;
    }));
    harness.advance(ofSeconds(29));
    assertThat(answer).isNotDone();
    harness.advance(ofSeconds(1));
    assertThat(conditions()).endsWith("SchedulerError: running PreBind plugin \"Slow\": timed out after 30s");
  }

  @Test
  void preBindThatIgnoresTheTimeoutIsAbandonedAndItsLateAnswerBindsNothing() {
    preBindTimeout = ofSeconds(30);
    CompletableFuture<Status> answer = new CompletableFuture<>();
    List<String> calls = new ArrayList<>();
    start(Plugins.reserve("Books", calls, pod -> Status.SUCCESS), new Prepare("Stuck", false, c -> answer));
    harness.advance(ofSeconds(35));
    assertThat(conditions()).endsWith("SchedulerError: running PreBind plugin \"Stuck\": timed out after 30s");

    answer.complete(Status.SUCCESS);
    assertThat(harness.run().nodeOf("p")).isEmpty();
    assertThat(state().stage()).isEqualTo(Stage.BACKOFF);
    assertThat(calls).hasSize(2).last().asString().contains("unreserve");
    assertThat(harness.advance(ofSeconds(2)).nodeOf("p")).isEqualTo("n1");
    assertThat(harness.time.waitingTimers()).isZero();
  }
}
