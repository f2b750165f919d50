package io.berth.cluster.internal.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.cluster.Fabric8Cluster;
import io.berth.framework.cluster.ClusterSession;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.WebSocket;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConnectorTest extends ConnectionFixture {
  @Tag("slow")
  @Test
  void tlsServerNameIsSentAndVerifiedInPlaceOfTheHost() throws IOException {
    LoopbackServer named = serve(Identity.KUBERNETES);

    socket(connect(named.cluster() + ", tls-server-name: kubernetes", ""), "socket", new WebSocket.Listener() {}).join();

    assertThat(named.requests).map(LoopbackServer.Seen::serverName).containsExactly("kubernetes", "kubernetes");
    assertThatThrownBy(() -> connect(named.cluster(), "")).hasMessageContaining("set tls-server-name");
    assertThatThrownBy(() -> connect(server.cluster() + ", tls-server-name: kubernetes", "")).hasMessageContaining("set tls-server-name");
    assertThat(server.requests).isEmpty();
  }

  @Tag("slow")
  @Test
  void insecureSkipTlsVerifyAcceptsAnyIssuerAndName() throws IOException {
    LoopbackServer named = serve(Identity.KUBERNETES);

    connect("server: '" + named.url() + "/prefix?ignored', insecure-skip-tls-verify: true", "");

    assertThat(named.last().line()).isEqualTo("GET /prefix/version");
  }

  @Test
  void theJvmsAuthoritiesAreTrustedOnlyIfTheClusterNamesNone() throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    var pem = new ByteArrayInputStream(Identity.LOOPBACK.certificate().getBytes(UTF_8));
    store.setCertificateEntry("server", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    try (var out = Files.newOutputStream(folder.resolve("cacerts"))) {
      store.store(out, new char[0]);
    }
    write("ca.crt", Identity.BOB.certificate());
    String before = System.setProperty("javax.net.ssl.trustStore", folder.resolve("cacerts").toString());
    try {
      connect("server: '" + server.url() + "'", "");
      assertThatThrownBy(() -> connect("server: '" + server.url() + "', certificate-authority: ca.crt", ""))
          .hasMessageContaining("needs the certificate-authority");
    } finally {
      System.getProperties().compute("javax.net.ssl.trustStore", (name, value) -> before);
    }
  }

  @Test
  void aChangedAuthorityFileTakesEffectAfterAMinute() throws IOException {
    write("ca.crt", Identity.LOOPBACK.certificate());
    KubernetesClient client = connect("server: '" + server.url() + "', certificate-authority: ca.crt", "");

    write("ca.crt", Identity.BOB.certificate());
    advanceSeconds(60);
    assertThatThrownBy(() -> call(client)).hasRootCauseInstanceOf(GeneralSecurityException.class);

    write("ca.crt", Identity.BOB.certificate() + "# next\n" + Identity.LOOPBACK.certificate() + "# end\n");
    advanceSeconds(60);
    assertThat(get(client, "version").join().code()).isEqualTo(200);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void proxyUrlTunnelsRequestsAndWebSocketsToAnHttpsServer(boolean tlsToProxy) throws IOException {
    LoopbackServer proxy = serve(tlsToProxy ? Identity.LOOPBACK : null);
    environment.put("NO_PROXY", "*");

    KubernetesClient client = connect(server.cluster() + ", proxy-url: '" + proxy.url().replace("//", "//me:a%3Ab@") + "'", "token: t");
    socket(client, "socket", new WebSocket.Listener() {}).join();

    assertThat(proxy.requests).hasSize(2).allSatisfy(request -> {
      assertThat(request.line()).isEqualTo("CONNECT 127.0.0.1:" + server.port());
      assertThat(request.headers().get("Proxy-Authorization")).isEqualTo("Basic " + Identity.base64("me:a:b"));
      assertThat(request.authorization()).isNull();
    });
    assertThat(server.requests).hasSize(2).noneMatch(request -> request.headers().contains("Proxy-Authorization"));
  }

  @Test
  void aHostNameMayHaveAnUnderscore() throws IOException {
    assertThatThrownBy(() -> connect("server: 'https://api_1:6443'", "")).hasMessageContaining("set tls-server-name");

    LoopbackServer proxy = serve(null);
    connect("server: 'http://api_1:8080', proxy-url: '" + proxy.url() + "'", "");

    assertThat(proxy.requests).singleElement().satisfies(request -> assertThat(request.line()).contains("api_1:8080"));
  }

  @Test
  void aWriteThatWaitsForTheRateLimitDoesNotLeaveAfterAStop() throws IOException {
    Path file = write("limited", kubeconfig(server.cluster(), "token: t"));
    try (KubernetesClient client = new Connector(environment).connect(file, 0.05, 1)) {
      ClusterSession session = Fabric8Cluster.of(client).openSession();
      session.delete(new ObjectRef<>(ResourceKind.PODS, "team", "first", ""), null).toCompletableFuture().join();
      var held = session.delete(new ObjectRef<>(ResourceKind.PODS, "team", "second", ""), null).toCompletableFuture();

      assertThat(session.stopWrites()).succeedsWithin(Duration.ofSeconds(10));

      assertThat(held.join().describe()).isEqualTo("not sent: the scheduler is closed");
      assertThat(server.requests).noneMatch(request -> request.line().contains("second"))
          .allMatch(request -> request.headers().getAll("User-Agent").equals(List.of(UserAgent.VALUE)));
    }
  }

  @Tag("slow")
  @Test
  void aVersionWhoseBodyStallsEndsTheStart() {
    server.routes.put("/version", request -> request.response().setChunked(true).write("{"));
    timeout = Duration.ofMillis(300);

    assertThatThrownBy(() -> connect(server.cluster(), "")).hasMessageContaining("no complete answer");
  }

  @Test
  void rejectedCredentialsEndTheStart() {
    server.routes.put("/version", request -> request.response().setStatusCode(401).end("{\"message\":\"Unauthorized\"}"));

    assertThatThrownBy(() -> connect(server.cluster(), "token: t")).hasMessageContaining("Unauthorized; the kubeconfig's user needs");
  }

  @Test
  void requestsBeyondTheBurstAreDelayedAndThenSent() throws IOException {
    qps = 20;
    KubernetesClient client = connect(server.cluster(), "");

    var responses = List.of(get(client, "api/v1/pods"), get(client, "api/v1/pods"), get(client, "api/v1/pods"));

    assertThat(responses).map(response -> response.join().code()).containsExactly(200, 200, 200);
  }
}
