package io.berth.scenario;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PostBindPlugin;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Status;
import io.berth.framework.VictimEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults of plugins that a scheduler survives, and that a test must not overlook. */
class StrictScenarioTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream standardError = System.err;

  private record Faulty(String place, Handle handle) implements FilterPlugin, PostBindPlugin, LifecycleExtensions {
    @Override
    public String name() {
      return "Faulty";
    }

    @Override
    public void start() {
      handle.every(Duration.ofSeconds(1), () -> failIn("task"));
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      failIn("filter");
      return Status.SUCCESS;
    }

    @Override
    public void postBind(CycleState state, PodInfo pod, String nodeName) {
      failIn("postBind");
    }

    @Override
    public void close() {
      failIn("close");
    }

    private void failIn(String here) {
      if (place.equals(here)) {
        throw new IllegalStateException("boom in " + here);
      }
    }
  }

  private record Slow(CompletableFuture<PostFilterResult> answer) implements PostFilterPlugin {
    @Override
    public String name() {
      return "Slow";
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      return answer;
    }
  }

  private record Protecting(VictimEligibility rule) implements PreemptionExtensions {
    @Override
    public String name() {
      return "Protecting";
    }

    @Override
    public VictimEligibility victimsOf(PodInfo preemptor) {
      return rule;
    }
  }

  @BeforeEach
  void capture() {
    System.setErr(new PrintStream(printed, true, UTF_8));
  }

  @AfterEach
  void restore() {
    System.setErr(standardError);
  }

  private static Scenario failingIn(String place) {
    return Scenario.withNodes(node("n1").cpu("1")).using("Faulty", handle -> new Faulty(place, handle))
        .arrives(pod("p")).after(Duration.ofSeconds(5));
  }

  @ParameterizedTest
  @ValueSource(strings = {"filter", "postBind", "task", "close"})
  void anExceptionIsPrintedOnceAndFailsUnlessItIsAllowed(String place) {
    String description = "plugin Faulty threw java.lang.IllegalStateException: boom in " + place;

    failingIn(place).allowPluginExceptions().run();

    assertThat(printed.toString(UTF_8)).containsOnlyOnce(description).contains("\tat ");
    assertThatThrownBy(failingIn(place)::run).isInstanceOf(InvariantViolation.class).hasMessageContaining(description);
    assertThat(printed.toString(UTF_8)).contains("call allowPluginExceptions()");
    assertThatThrownBy(failingIn(place).allowPluginExceptions().strict()::run).hasMessageContaining(description);
  }

  @Test
  void aScenarioWithoutExceptionsPassesInSilence() {
    failingIn("nowhere").arrives(pod("large").cpu("2")).run();

    assertThat(printed.toString(UTF_8)).isEmpty();
  }

  @Test
  void aGenericObjectThatNoPluginReadsIsWarnedOfOnce() {
    Scenario.withNodes(node("n1")).with(new GenericKubernetesResourceBuilder().withApiVersion("example.com/v2").withKind("Gate")
        .withNewMetadata().withName("main").endMetadata().build()).arrives(pod("p")).run();

    assertThat(printed.toString(UTF_8)).containsOnlyOnce("Gate main was left out, because no plugin reads that kind of example.com/v2");
  }

  private record Connection(int number, Set<Integer> open) implements LifecycleExtensions {
    @Override
    public String name() {
      return "Connection";
    }

    @Override
    public void start() {
      open.add(number);
    }

    @Override
    public void close() {
      assertThat(open.remove(number)).as("was open").isTrue();
    }
  }

  @Test
  void eachRunClosesItsPluginsAtItsEndAlsoAfterACrashOrAFailure() {
    Set<Integer> open = new HashSet<>();
    var created = new AtomicInteger();
    Scenario scenario = Scenario.withNodes(node("n1")).withStoredState()
        .using("Connection", handle -> new Connection(created.incrementAndGet(), open))
        .when("the scheduler crashes", stage -> stage.crashScheduler().startScheduler())
        .when("its successor is replaced", stage -> stage.world().replaceScheduler()).after(Duration.ofSeconds(1))
        .then(stage -> assertThat(open).hasSize(2));

    scenario.run();
    assertThat(open).isEmpty();
    assertThatThrownBy(scenario.then(stage -> assertThat(open).isEmpty())::run).isInstanceOf(AssertionError.class);
    assertThat(open).isEmpty();
  }

  private static Scenario cachedBy(Function<PodInfo, Object> signature) {
    VictimEligibility byName = (preemptor, victim, node) -> PreemptionEligibility.notEligible("protected from " + preemptor.name());
    return Scenario.withNodes(node("n1").cpu("1")).running(pod("low").cpu("1").on("n1"))
        .using(new Protecting(VictimEligibility.cachedBy(signature, byName)))
        .arrives(pod("a").cpu("1").priority(9), pod("b").cpu("1").priority(9));
  }

  @Test
  void aWrongVictimSignatureFailsAScenario() {
    cachedBy(PodInfo::name).run();

    assertThatThrownBy(() -> cachedBy(PodInfo::namespace).run()).isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("plugin Protecting has a wrong victimSignature: for victim default/low on node n1");
  }

  /** Evicts every running pod for each pending one, without asking the victim rules. */
  private record Reckless(Handle handle, List<RoomService.Opening> openings) implements PostFilterPlugin {
    @Override
    public String name() {
      return "Reckless";
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      handle.schedulingExecutor().execute(() -> {
        RoomRequest.Builder request = RoomRequest.builder(name(), EvictionCause.PREEMPTION).place(pod, "n1");
        handle.planning().currentSnapshot().nodes().forEach(node -> node.pods().forEach(victim -> request.evict(victim, "in the way")));
        openings.add(handle.room().open(request.build(), new RoomListener() {}));
      });
      return CompletableFuture.completedStage(PostFilterResult.unschedulable("asked for room"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void roomIsRefusedIfTheRulesProtectAVictim(boolean protects) {
    List<RoomService.Opening> openings = new ArrayList<>();
    VictimEligibility rule =
        (preemptor, victim, node) -> protects ? PreemptionEligibility.notEligible("pods are sacred") : PreemptionEligibility.ELIGIBLE;

    Scenario.withNodes(node("n1").cpu("1")).running(pod("old").cpu("1").on("n1")).using(new Protecting(rule))
        .using("Reckless", handle -> new Reckless(handle, openings)).arrives(pod("new").cpu("1")).run();

    assertThat(openings.get(0) instanceof RoomService.Opening.Refused refused ? refused.status().message() : "opened")
        .isEqualTo(protects ? "pod default/old may not be evicted: pods are sacred" : "opened");
  }

  @Test
  void aScenarioThatIsNeverRunIsReported() {
    var extension = new ScenarioExtension();
    var context = (ExtensionContext) Proxy.newProxyInstance(
        getClass().getClassLoader(), new Class<?>[] {ExtensionContext.class}, (proxy, method, args) -> null);

    extension.beforeEach(context);
    failingIn("nowhere");

    assertThatThrownBy(() -> extension.afterEach(context)).hasMessageContaining("a scenario was not run");
  }

  @Test
  void aCycleThatWaitsForAPluginMakesTheSchedulerUnreadyUntilItAnswers() {
    var answer = new CompletableFuture<PostFilterResult>();
    Function<Stage, Optional<String>> reason = stage -> Objects.requireNonNull(stage.world().scheduler()).notReadyReason();

    Scenario.withNodes(node("n1").cpu("1")).inThisOrderOnly().using(new Slow(answer)).arrives(pod("large").cpu("2"))
        .after(Duration.ofSeconds(29))
        .then(stage -> assertThat(reason.apply(stage)).isEmpty())
        .after(Duration.ofSeconds(1))
        .then(stage -> assertThat(reason.apply(stage)).get().asString()
            .startsWith("the cycle of pod default/large waits for PostFilter of Slow"))
        .when("the plugin answers", stage -> answer.complete(PostFilterResult.unschedulable("no")))
        .then(stage -> assertThat(reason.apply(stage)).isEmpty())
        .run();
  }

  @Test
  void aWorldFailsWhenAPluginThrowsUnlessThatIsAllowed() {
    WorldSettings settings = WorldSettings.defaults();
    var profile = settings.profile().toBuilder().enable("Faulty", handle -> new Faulty("task", handle)).build();
    try (World world = new World(settings.withProfile(profile))) {
      world.startScheduler();

      assertThatThrownBy(() -> world.advance(Duration.ofSeconds(2))).hasMessageContaining("boom in task");
    }
    try (World world = new World(settings.withProfile(profile)).allowPluginExceptions()) {
      world.startScheduler();
      world.advance(Duration.ofSeconds(2));

      assertThat(Objects.requireNonNull(world.scheduler()).healthy()).isTrue();
    }
  }
}
