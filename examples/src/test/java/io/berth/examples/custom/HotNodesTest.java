package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.berth.fit.FitAnswer;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.framework.CycleState;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.Scenario;
import io.berth.testkit.FakeHandle;
import io.berth.whatif.InvalidInputException;
import io.berth.whatif.WhatIf;
import io.berth.whatif.result.Placement;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class HotNodesTest {
  private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final AtomicInteger questions = new AtomicInteger();
  private volatile String hot = "n1";

  HotNodesTest() throws IOException {
    server.createContext("/hot", exchange -> {
      questions.incrementAndGet();
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(hot.getBytes(UTF_8));
      exchange.close();
    });
    server.createContext("/endless", exchange -> {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().flush();
    });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private URI url(String path) {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
  }

  @Test
  void aPodIsRetriedAfterThePollThatFindsItsNodeCool() {
    Scenario.withNodes(node("n1")).inThisOrderOnly()
        .using("HotNodes", handle -> new HotNodes(handle, url("/hot"), Duration.ofSeconds(30)))
        .arrives(pod("p"))
        .then(stage -> assertThat(stage.pod("p")).isPendingBecause("too hot"))
        .when("the node cools", stage -> hot = "")
        .after(Duration.ofSeconds(10))
        .then(stage -> assertThat(stage.pod("p")).isOn("n1"))
        .run();
  }

  @Test
  void aBodyThatNeverEndsTimesOut() {
    var handle = new FakeHandle();
    var plugin = new HotNodes(handle, url("/endless"), Duration.ofMillis(50));
    handle.time().run();

    assertThat(handle.recordedMetrics().value("berth_polls_total", "hot-nodes", "timeout")).isEqualTo(1);
    handle.withPolled("hot-nodes", Set.of("n1"));
    assertThat(plugin.filter(new CycleState(), pod("p").info(), node("n1").info()).isRejected()).isTrue();
  }

  private Profile profile(String path, Duration timeout) {
    return DefaultProfile.builder("default-scheduler").enable("HotNodes", handle -> new HotNodes(handle, url(path), timeout)).build();
  }

  private Profile profile() {
    return profile("/hot", Duration.ofSeconds(30));
  }

  /** The default scores prefer n1. */
  private static List<HasMetadata> cluster() {
    return List.of(node("n1").cpu("64").pods(10).obj(), node("n2").cpu("2").pods(10).obj(), pod("p").cpu("1").obj());
  }

  @Test
  void aScenarioKeepsAGivenValueOverARestart() {
    Scenario.withNodes(node("n1")).withProfile(profile()).withPolled("hot-nodes", Set.of("n1"))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler())
        .arrives(pod("p"))
        .after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("p")).isPendingBecause("too hot"))
        .when("the node cools", stage -> stage.setPolled("hot-nodes", Set.of()))
        .then(stage -> assertThat(stage.pod("p")).isOn("n1"))
        .run();

    assertThat(questions).hasValue(0);
  }

  @Tag("slow")
  @Test
  void eachQuestionOfWhatIfAsksOnceUnlessTheValueIsGiven() {
    WhatIf whatIf = WhatIf.of(cluster()).withProfile(profile());

    assertThat(whatIf.withPolled("hot-nodes", Set.of("n2")).run().placements()).map(Placement::node).containsExactly("n1");
    assertThat(questions).hasValue(0);
    assertThat(whatIf.until(Duration.ofDays(1)).run().placements()).map(Placement::node).containsExactly("n2");
    assertThat(questions).hasValue(1);
    whatIf.drain("n1", "n2");
    assertThat(questions).hasValue(2);
    assertThatThrownBy(whatIf.withPolled("hot", Set.of())::run).isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("no plugin polls a value named hot; the polled values are [hot-nodes]");
  }

  @Tag("slow")
  @Test
  void answersWithoutTheValueSaySo() throws InterruptedException {
    Profile hanging = profile("/endless", Duration.ofMillis(50));

    assertThat(WhatIf.of(cluster()).withProfile(hanging).run().pluginExceptions()).singleElement().asString().contains("within 50 ms");
    assertThat(fitOnN1(FitCheck.builder().profile(hanging)).doubts()).singleElement().asString().contains("hot-nodes, which is missing");
  }

  @Tag("slow")
  @Test
  void aFitCheckWaitsForTheFirstAnswerOrTakesAGivenValue() throws InterruptedException {
    assertThat(fitOnN1(FitCheck.builder().profile(profile()).withPolled("hot-nodes", Set.of())).allFit()).isTrue();
    assertThat(questions).hasValue(0);
    assertThat(fitOnN1(FitCheck.builder().profile(profile())).allFit()).isFalse();
  }

  private static FitAnswer fitOnN1(FitCheck.Builder builder) throws InterruptedException {
    try (FitCheck check = builder.load(cluster().subList(0, 1))) {
      return check.ask(FitQuestion.ofPods(List.of(pod("q").cpu("1").obj())));
    }
  }
}
