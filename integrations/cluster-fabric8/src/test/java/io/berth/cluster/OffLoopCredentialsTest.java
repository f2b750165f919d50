package io.berth.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.OAuthTokenProvider;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class OffLoopCredentialsTest {
  /** fabric8 calls a token provider wherever it would run a credential plugin, and not only once a minute. */
  @Tag("slow")
  @Test
  void credentialsAreReadAndRenewedOffTheEventLoopAndReachEachRequest() throws InterruptedException {
    var onLoop = new AtomicBoolean();
    OAuthTokenProvider provider = () -> {
      onLoop.compareAndSet(false, EventLoop.current() != null);
      return "secret";
    };
    try (var server = new PlayedApiServer();
        var client = new KubernetesClientBuilder()
            .withConfig(new ConfigBuilder(server.client().getConfiguration()).withOauthTokenProvider(provider).build()).build()) {
      server.answerOnce("GET /api/v1/nodes", 401, PlayedApiServer.status(401, "Unauthorized", "expired", ""));
      server.serve("/api/v1/nodes", "1");

      try (var watch = Fabric8Cluster.of(client).watch(ResourceKind.NODES, new QueuedSink<>())) {
        server.nextWatch();
      }

      assertThat(onLoop).isFalse();
      for (String request : List.of("the refused list", "the list", "the watch")) {
        assertThat(server.nextRequest().getHeader("Authorization")).as(request).isEqualTo("Bearer secret");
      }
    }
  }
}
