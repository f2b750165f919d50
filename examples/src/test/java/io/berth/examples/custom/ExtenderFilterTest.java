package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.app.config.PluginRegistry;
import io.berth.fit.FitAnswer;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.plan.Goal;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.Scenario;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.whatif.PlanRequest;
import io.berth.whatif.WhatIf;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExtenderFilterTest {
  private static final String VGPU = "example.com/vgpu";

  private final KubernetesSerialization json = new KubernetesSerialization();
  private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private volatile Set<String> refused = Set.of();

  ExtenderFilterTest() throws IOException {
    server.createContext("/filter", exchange -> {
      Map<?, ?> request = json.unmarshal(new String(exchange.getRequestBody().readAllBytes(), UTF_8), Map.class);
      asked.add(json.convertValue(request.get("Pod"), Pod.class).getMetadata().getName());
      List<?> nodes = ((List<?>) request.get("NodeNames")).stream().map(String::valueOf).filter(node -> !refused.contains(node)).toList();
      respond(exchange, json.asJson(Map.of("NodeNames", nodes, "Error", "")));
    });
    server.createContext("/error", exchange -> respond(exchange, "{\"NodeNames\": null, \"Error\": \"no database\"}"));
    server.createContext("/lower", exchange -> respond(exchange, "{\"nodenames\": [\"n2\"]}"));
    server.createContext("/endless", exchange -> {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().flush();
    });
    server.start();
  }

  private static void respond(HttpExchange exchange, String body) throws IOException {
    exchange.sendResponseHeaders(200, 0);
    exchange.getResponseBody().write(body.getBytes(UTF_8));
    exchange.close();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private PluginFactory extender(String path, boolean ignorable) {
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
    Duration timeout = path.equals("/endless") ? Duration.ofMillis(50) : ofMinutes(1);
    return handle -> new ExtenderFilter(handle, new ExtenderFilter.Args(url, VGPU, Optional.of(timeout), ignorable));
  }

  private static NodeFixture gpuNode(String name) {
    return node(name).cpu("4").resource(VGPU, "10");
  }

  private static PodFixture managed(String name) {
    return pod(name).res("cpu", "2", VGPU, "1");
  }

  private Scenario twoNodes(PluginFactory plugin) {
    return Scenario.withNodes(gpuNode("n1"), gpuNode("n2")).inThisOrderOnly().using(ExtenderFilter.NAME, plugin);
  }

  private Scenario twoNodes() {
    return twoNodes(extender("/filter", false));
  }

  @Test
  void aPodGoesToANodeThatTheExtenderAllowsAndOtherPodsCauseNoCall() {
    refused = Set.of("n1");
    twoNodes().arrives(managed("a"), managed("b"), pod("plain").cpu("4")).after(ofMinutes(3))
        .then(stage -> assertThat(stage.pod("a")).isOn("n2")).then(stage -> assertThat(stage.pod("plain")).isOn("n1")).run();

    assertThat(asked).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void morePodsThanCallsAllGetTheirAnswers() {
    twoNodes().arrives(IntStream.range(0, 12).mapToObj(i -> pod("p" + i).res(VGPU, "1")).toArray(PodFixture[]::new))
        .then(stage -> IntStream.range(0, 12).forEach(i -> assertThat(stage.pod("p" + i)).isScheduled())).run();
  }

  @Test
  void aRefusedPodEvictsNothingAndIsAskedAboutAgainWithinAMinute() {
    refused = Set.of("n1", "n2");
    twoNodes().running(pod("low").cpu("4").on("n1")).arrives(managed("a").priority(9))
        .then(stage -> assertThat(stage.pod("a")).isPendingBecause("refused by the extender").evictsNobody())
        .when("the extender allows a node", stage -> refused = Set.of("n1")).after(ofMinutes(1))
        .then(stage -> assertThat(stage.pod("a")).isOn("n2")).run();
  }

  @Test
  void aNewNodeIsAskedAboutAtOnce() {
    refused = Set.of("n1", "n2");
    twoNodes().arrives(managed("a")).when("a node joins", stage -> stage.create(gpuNode("n3")))
        .then(stage -> assertThat(stage.pod("a")).isOn("n3")).run();
  }

  @Test
  void aPodPreemptsOnlyOnAnAllowedNodeAlsoAfterARestart() {
    refused = Set.of("n1");
    twoNodes().running(pod("cheap").cpu("4").on("n1"), pod("dear").cpu("4").priority(5).on("n2"))
        .when("a pod arrives while no scheduler runs", stage -> stage.crashScheduler().create(managed("a").priority(9)).startScheduler())
        .after(ofMinutes(1)).then(stage -> assertThat(stage.pod("a")).isOn("n2").evictsExactly("dear")).run();
  }

  @ParameterizedTest
  @CsvSource({"/error, no database", "/missing, HTTP 404", "/endless, TimeoutException"})
  void aFailedCallKeepsThePodWaitingUnlessTheExtenderIsIgnorable(String path, String reason) {
    twoNodes(extender(path, false)).arrives(managed("a")).then(stage -> assertThat(stage.pod("a")).isPendingBecause(reason)).run();
    twoNodes(extender(path, true)).arrives(managed("a")).then(stage -> assertThat(stage.pod("a")).isScheduled()).run();
  }

  @Test
  void theKeysOfAnAnswerMayHaveAnyCase() {
    twoNodes(extender("/lower", false)).arrives(managed("a")).then(stage -> assertThat(stage.pod("a")).isOn("n2")).run();
  }

  @Test
  void aConfigurationGivesTheArguments(@TempDir Path folder) throws IOException {
    PluginRegistry plugins = PluginRegistry.builtIn()
        .plugin(ExtenderFilter.NAME, ExtenderFilter.Args.class, ExtenderFilter::new).offByDefault(ExtenderFilter.NAME);
    Path file = Files.writeString(folder.resolve("scheduler.yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles:
        - plugins: {multiPoint: {enabled: [{name: ExtenderFilter}]}}
          pluginConfig: [{name: ExtenderFilter, args: {url: "http://127.0.0.1:%d/filter", managedResource: %s, httpTimeout: 1m}}]
        """.formatted(server.getAddress().getPort(), VGPU));
    refused = Set.of("n1");

    assertThat(WhatIf.of(List.of(gpuNode("n1").obj(), managed("a").obj())).withConfiguration(file, plugins).nodesNeeded("n1").nodes())
        .isOne();
  }

  private static PodFixture asReplica(PodFixture pod) {
    return pod.ownerReference("apps/v1", "ReplicaSet", "web").on("n1");
  }

  /** A pod of four CPUs fits only if the replica moves. */
  private Scenario fragmented(PodFixture replica) {
    return twoNodes().using(Opsche.NAME, Opsche.factory(OpscheArgs.DEFAULT)).running(asReplica(replica), pod("other").cpu("1").on("n2"))
        .arrives(pod("large").res("cpu", "4", VGPU, "1")).after(ofMinutes(2));
  }

  @Test
  void aPlanMovesOtherPodsForAManagedOne() {
    fragmented(pod("web").cpu("2")).then(stage -> assertThat(stage.pod("large")).isOn("n1")).run();
  }

  @Test
  void aPlanMovesNoManagedPodAndNamesThePlugin() {
    fragmented(managed("web"))
        .then(stage -> assertThat(stage.pod("large")).isPendingBecause("plugin ExtenderFilter holds back").evictsNobody()).run();
  }

  @Test
  void aDrainWorksButAPlanForTheSameNodeHasAGuess() {
    WhatIf cluster = WhatIf.of(List.of(gpuNode("n1").obj(), gpuNode("n2").obj(), asReplica(managed("web")).obj()))
        .withPlugin(ExtenderFilter.NAME, extender("/filter", false));

    assertThat(cluster.drain("n1").blocked()).isEmpty();
    assertThat(cluster.plan(PlanRequest.of(Goal.empty(List.of("n1")))).guesses()).anyMatch(guess -> guess.contains("ExtenderFilter"));
  }

  @Test
  void aFitCheckMakesNoCallAndHasADoubt() throws InterruptedException {
    Profile profile = DefaultProfile.builder("default-scheduler").enable(ExtenderFilter.NAME, extender("/filter", false)).build();
    try (FitCheck check = FitCheck.builder().profile(profile).load(List.of(gpuNode("n1").obj(), managed("waiting").obj()))) {
      FitAnswer answer = check.ask(FitQuestion.ofPods(List.of(managed("a").obj())));

      assertThat(answer.allFit()).isFalse();
      assertThat(answer.doubts()).anyMatch(doubt -> doubt.contains("ExtenderFilter"));
    }
    assertThat(asked).isEmpty();
  }
}
