package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.berth.scenario.Scenario;
import io.berth.testkit.FakeHandle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HotNodesTest {
  private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private volatile String hot = "n1";

  HotNodesTest() throws IOException {
    server.createContext("/hot", exchange -> {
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
    new HotNodes(handle, url("/endless"), Duration.ofMillis(50)).start();
    handle.time().run();

    assertThat(handle.recordedMetrics().value("hot_nodes_failed_polls_total")).isEqualTo(1);
  }
}
