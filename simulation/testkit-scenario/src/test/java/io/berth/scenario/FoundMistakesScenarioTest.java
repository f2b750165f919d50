package io.berth.scenario;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.Plugin;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.Status;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.internal.Component;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.faults.WatchFault;
import io.berth.testkit.FakeHandle;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Mistakes that a port from Go or a first plugin tends to have. */
final class FoundMistakesScenarioTest {
  private final PrintStream standardError = System.err;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  @BeforeEach
  void capture() {
    System.setErr(new PrintStream(printed, true, UTF_8));
  }

  @AfterEach
  void restore() {
    System.setErr(standardError);
  }

  private String warnings() {
    return printed.toString(UTF_8);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"PRE_ENQUEUE", "PRE_FILTER", "FILTER", "PRE_SCORE", "RESERVE", "PERMIT", "PRE_BIND", "BIND", "POST_FILTER"})
  void anAnswerOfNullCountsAsAnException(ExtensionPoint point) {
    Plugin plugin = (Plugin) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {point.type()},
        (self, method, args) -> switch (method.getName()) {
          case "name", "toString" -> "Nil";
          case "hashCode" -> 1;
          case "equals" -> args[0] instanceof Proxy;
          default -> method.isDefault() ? InvocationHandler.invokeDefault(self, method, args) : null;
        });
    Scenario scenario = Scenario.withNodes(node("n1").cpu("1"), node("n2").cpu("1")).using(plugin)
        .profile(profile -> point == ExtensionPoint.BIND ? profile.disable("DefaultBinder") : profile)
        .arrives(pod("p").cpu(point == ExtensionPoint.POST_FILTER ? "2" : "1"));

    scenario.allowPluginExceptions().run();
    assertThat(warnings()).contains("plugin Nil", "it returned null");
    assertThatThrownBy(scenario.strict()::run).hasMessageContainingAll("plugin Nil", "it returned null");
  }

  private record NoResult(String name) implements PreBindPlugin {
    @Override
    public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
      return new PreFlightDecision.Run(false);
    }

    @Override
    public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
      return completedFuture(null);
    }
  }

  @Test
  void aStrictScenarioFailsForAStageWithoutAResult() {
    assertThatThrownBy(Scenario.withNodes(node("n1")).strict().using(new NoResult("Nil")).arrives(pod("p"))::run)
        .hasMessageContainingAll("plugin Nil", "it returned null");
  }

  @Test
  void aFailureInALaterRunNamesTheRunAndTheRemedies() {
    var runs = new AtomicInteger();
    Scenario scenario = Scenario.withNodes(node("n1")).then(stage -> assertThat(runs.incrementAndGet()).as("runs").isOdd());

    assertThatThrownBy(scenario::run).hasMessageContainingAll("[runs]", "run 2 of 4", "reverse order", "inThisOrderOnly()");
    assertThatThrownBy(scenario.then(stage -> assertThat(runs).hasValue(0))::run).hasMessageNotContaining("This is run");
  }

  private static Scheduler scheduler(Stage stage) {
    return requireNonNull(stage.world().scheduler());
  }

  private static void assertNotReadyForAMinute(Consumer<Stage> fault) {
    Scenario.withNodes(node("n1")).strict().when("the watch of pods is lost", fault).arrives(pod("p"))
        .then(stage -> {
          assertThat(scheduler(stage).notReadyReason().orElseThrow()).contains("unreachable", "pods.v1");
          assertThat(scheduler(stage).watchFailures()).singleElement().matches(failure -> failure.kind().equals(ResourceKind.PODS));
          assertThat(scheduler(stage).problem()).isEmpty();
        })
        .after(ofMinutes(1))
        .then(stage -> {
          assertThat(scheduler(stage).notReadyReason()).isEmpty();
          assertThat(stage.pod("p")).isOn("n1");
        }).run();
  }

  @Test
  void aLostWatchShowsInReadinessUntilItIsBack() {
    assertNotReadyForAMinute(stage -> stage.cluster().disconnectWatches(ResourceKind.PODS, ofMinutes(1)));
    assertNotReadyForAMinute(stage -> stage.faults().arm(ofScheduler(WatchFault.dropped(ofMinutes(1)), stage)));
    assertNotReadyForAMinute(stage -> stage.faults().arm(ofScheduler(WatchFault.expired(ofMinutes(1)), stage)));
  }

  @Test
  void aSilentWatchDoesNotShowInReadiness() {
    Scenario.withNodes(node("n1")).strict()
        .when("the watch falls silent", stage -> stage.faults().arm(ofScheduler(WatchFault.silent(ofMinutes(1)), stage)))
        .arrives(pod("p"))
        .then(stage -> assertThat(stage.pod("p").first().node()).isNullOrEmpty())
        .then(stage -> assertThat(scheduler(stage).notReadyReason()).isEmpty()).run();
  }

  private static WatchFault ofScheduler(WatchFault fault, Stage stage) {
    return fault.ofKind(ResourceKind.PODS).when(stage.world().toldTo(Component.SCHEDULER)).atMost(1);
  }

  /** Its author forgot {@code implements Namespaced}. */
  @Group("example.com")
  @Version("v1")
  public static final class Policy implements HasMetadata {
    private static final long serialVersionUID = 1L;
    private ObjectMeta metadata = new ObjectMetaBuilder().withNamespace("default").withName("cool").build();

    @Override
    public ObjectMeta getMetadata() {
      return metadata;
    }

    @Override
    public void setMetadata(ObjectMeta value) {
      metadata = value;
    }

    @Override
    public void setApiVersion(String unused) {}
  }

  /** Holds each pod, and then runs the action. */
  private record Holding(Handle handle, Consumer<PodInfo> action) implements PermitPlugin {
    @Override
    public String name() {
      return "Holding";
    }

    @Override
    public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
      handle.schedulingExecutor().execute(() -> action.accept(pod));
      return PermitDecision.waitAtMost(ofMinutes(1));
    }
  }

  @Test
  void aMissingNamespacedIsWarnedOfAtTheObjectAndAtTheLookup() {
    Scenario.withNodes(node("n1")).strict().with(new Policy()).using("Holding", handle -> {
      Lister<Policy> policies = handle.lister(ResourceKind.of(Policy.class));
      return new Holding(handle, pod -> policies.get(pod.namespace(), "cool"));
    }).arrives(pod("p")).run();

    assertThat(warnings()).containsOnlyOnce("a Policy has a namespace").containsOnlyOnce("let Policy implement Namespaced");
  }

  @Test
  void aLookupWithoutANamespaceIsWarnedOfInAScenarioAndByAFakeHandle() {
    ResourceKind<ConfigMap> kind = ResourceKind.of(ConfigMap.class);
    Scenario.withNodes(node("n1")).strict().using("Holding", handle -> {
      Lister<ConfigMap> quotas = handle.lister(kind.inNamespace("quotas"));
      return new Holding(handle, pod -> quotas.get("teams"));
    }).arrives(pod("p")).run();
    var handle = new FakeHandle();
    assertThat(handle.lister(kind).get("teams")).isNull();
    handle.verify();

    assertThat(warnings().lines()).hasSize(2).allMatch(line -> line.contains("configmaps.v1 without a namespace"))
        .first().asString().contains("plugin Holding", "get(namespace, name)");
  }

  private static Outcome allowAs(String... names) {
    return Scenario.withNodes(node("n1")).strict().using("Holding", handle -> new Holding(handle, pod -> {
      for (String name : names) {
        requireNonNull(handle.waitingPod(pod.uid())).allow(name);
      }
    })).schedule(pod("p"));
  }

  @Test
  void allowUnderAWrongNameIsWarnedOf() {
    assertThat(allowAs("Holding", "Holding")).isOn("n1");
    assertThat(warnings()).isEmpty();

    assertThat(allowAs("holding").first().node()).isNullOrEmpty();
    assertThat(warnings()).containsOnlyOnce("plugin Holding called allow(\"holding\")").contains("allow(name())");
  }

  @Test
  void aScenarioHasNoWarningsAboutAProcessOnARealCluster(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("scheduler.yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        leaderElection: {leaderElect: true}
        clientConnection: {kubeconfig: admin.conf, qps: 100}
        enableProfiling: true
        """);

    Scenario.withNodes(node("n1")).strict().withConfiguration(file).using("Clock", handle -> {
      assertThat(handle.timers().isVirtual()).as("virtual time, in which a missing stored state gets no warning").isTrue();
      return () -> "Clock";
    }).arrives(pod("p")).run();

    assertThat(warnings()).isEmpty();
  }

  @Test
  void aLoadedConfigurationWarnsOfItsProcessSettingsOnlyWhenAProcessIsBuilt(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("scheduler.yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        clientConnection: {qps: 5}
        """);
    List<String> reported = new ArrayList<>();
    LikelyMistakes.inInput().reportTo(reported::add);
    try {
      SchedulerConfiguration loaded = SchedulerConfiguration.load(file, PluginRegistry.builtIn());
      Scenario.withNodes(node("n1")).strict().withConfiguration(loaded).arrives(pod("p")).run();
      assertThat(reported).isEmpty();

      loaded.without("ImageLocality").withGates(loaded.gates()).schedulerBuilder();
      assertThat(reported).singleElement().asString().contains("scheduler.yaml: clientConnection.qps and burst have no effect");
    } finally {
      LikelyMistakes.inInput().reportTo(LoggerFactory.getLogger(LikelyMistakes.class)::warn);
    }
  }
}
