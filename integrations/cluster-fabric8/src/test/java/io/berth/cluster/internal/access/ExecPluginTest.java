package io.berth.cluster.internal.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.fabric8.kubernetes.client.http.WebSocketHandshakeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class ExecPluginTest extends ConnectionFixture {
  private static final String VERSION = "client.authentication.k8s.io/v1";

  /** Writes a plugin that counts its calls, runs the script and prints the file "output". Returns the kubeconfig's user. */
  private String plugin(String script, String fields) throws IOException {
    Path file = write("plugin.sh", "cd \"$(dirname \"$0\")\"\necho >> calls\n" + script + "\ncat output\n");
    return "exec: {apiVersion: %s, command: sh, args: ['%s', 'a $b \"c\"'], interactiveMode: Never, %s}".formatted(VERSION, file, fields);
  }

  private void returns(Map<String, String> status) throws IOException {
    write("output", Documents.FORMAT.asJson(Map.of("apiVersion", VERSION, "kind", "ExecCredential", "status", status)));
  }

  private int calls() throws IOException {
    return Files.readAllLines(folder.resolve("calls")).size();
  }

  @Test
  void aWarningOnStandardErrorDoesNotSpoilTheToken() throws IOException {
    returns(Map.of("token", "t"));

    connect(server.cluster(), plugin("echo 'expected warning of a test plugin' >&2", "env: null"));

    assertThat(server.last().authorization()).isEqualTo("Bearer t");
  }

  @Test
  void aCertificateWithoutExpiryIsLoadedOnce() throws IOException {
    returns(Map.of("clientCertificateData", Identity.BOB.certificate(), "clientKeyData", Identity.BOB.key()));
    KubernetesClient client = connect(server.cluster(), plugin("", ""));

    for (int second = 0; second < 150; second++) {
      advanceSeconds(1);
      assertThat(call(client).certificate()).isEqualTo("CN=bob");
    }

    assertThat(calls()).isOne();
  }

  @Test
  void anExpiredTokenIsRenewedOnceWhileCallersGoOn() throws IOException {
    returns(Map.of("token", "old", "expirationTimestamp", "2030-01-01T01:15:00+01:00"));
    KubernetesClient client = connect(server.cluster(), plugin("if [ -p gate ]; then read line < gate; else mkfifo gate; fi", ""));
    returns(Map.of("token", "new"));
    advanceSeconds(899);
    assertThat(call(client).authorization()).isEqualTo("Bearer old");
    server.requests.clear();

    advanceSeconds(1);
    var waiting = List.of(get(client, "a"), get(client, "api/v1/nodes/livez"));
    assertThat(get(client, "livez").join().code()).as("the liveness probe does not wait").isEqualTo(200);
    HttpClient http = client.getHttpClient();
    HttpRequest hasty = http.newHttpRequestBuilder().uri(server.url()).timeout(20, TimeUnit.MILLISECONDS).build();
    assertThatThrownBy(() -> ((SessionHttpClient) http).consumeBytesDirect((StandardHttpRequest) hasty, (bytes, body) -> {}).join())
        .hasMessageContaining("not sent: the credentials are still being renewed");
    write("gate", "open\n");
    waiting.forEach(CompletableFuture::join);

    assertThat(server.requests).map(LoopbackServer.Seen::authorization).containsExactly("Bearer old", "Bearer new", "Bearer new");
    assertThat(calls()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRejectedTokenIsRenewedAtMostOnceASecond(boolean webSocket) throws IOException {
    returns(Map.of("token", "old"));
    KubernetesClient client = connect(server.cluster(), plugin("", ""));
    returns(Map.of("token", "new"));

    if (webSocket) {
      assertThatThrownBy(() -> socket(client, "unauthorized", new WebSocket.Listener() {}).join())
          .hasCauseInstanceOf(WebSocketHandshakeException.class);
    } else {
      assertThat(get(client, "unauthorized").join().code()).isEqualTo(401);
    }

    assertThat(call(client).authorization()).isEqualTo("Bearer old");
    advanceSeconds(1);
    assertThat(call(client).authorization()).isEqualTo("Bearer new");
  }

  @Test
  void thePluginGetsItsArgumentsVariablesAndCluster() throws IOException {
    returns(Map.of("token", "t"));

    connect(
        server.cluster() + ", extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: me}}]",
        plugin("printf '%s\\n' \"$1\" \"$A\" \"$KUBERNETES_EXEC_INFO\" > seen", "env: [{name: A, value: b}], provideClusterInfo: true"));

    List<String> seen = Files.readAllLines(folder.resolve("seen"));
    assertThat(seen).startsWith("a $b \"c\"", "b");
    String authority = Identity.base64(Identity.LOOPBACK.certificate());
    var cluster = Map.of("server", server.url(), "certificate-authority-data", authority, "config", Map.of("audience", "me"));
    assertThat(Documents.object(seen.get(2)))
        .isEqualTo(Map.of("apiVersion", VERSION, "kind", "ExecCredential", "spec", Map.of("interactive", false, "cluster", cluster)));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      exit 3      | other               | failed with exit status 3
      echo SECRET | other               | must print an ExecCredential
      true        | clientKeyData       | both status.clientCertificateData and status.clientKeyData
      true        | expirationTimestamp | status.expirationTimestamp in the form
      """)
  void aFailingPluginStopsTheStart(String script, String field, String message) throws IOException {
    returns(Map.of("token", "SECRET", field, "x"));

    assertThatThrownBy(() -> connect(server.cluster(), plugin(script, ""))).hasMessageContaining(message).hasMessageNotContaining("SECRET");
    assertThat(server.requests).isEmpty();
  }

  @Test
  void aMissingPluginShowsItsInstallHint() {
    assertThatThrownBy(() -> connect(server.cluster(), "exec: {apiVersion: " + VERSION + ", command: bin/login, installHint: ask Ann}"))
        .hasMessageContainingAll(folder.resolve("bin/login") + " cannot be started", "ask Ann");
  }

  @Test
  void aPluginThatHangsIsGivenUp() throws IOException {
    String user = "exec: {apiVersion: " + VERSION + ", command: tail, args: [-f, /dev/null]}";
    Target target = new KubeconfigLoader().load(write("config", kubeconfig(server.cluster(), user)));

    assertThatThrownBy(() -> new ExecPlugin(target, Map.of(), Duration.ZERO).load(Instant.EPOCH))
        .hasMessageContaining("no complete answer");
  }
}
