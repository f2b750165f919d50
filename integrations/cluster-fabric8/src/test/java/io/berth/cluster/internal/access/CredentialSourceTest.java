package io.berth.cluster.internal.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.WebSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CredentialSourceTest extends ConnectionFixture {
  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      token: inline, from-the-future: 1                                               | Bearer inline
      tokenFile: token                                                                | Bearer from-file
      token: inline, tokenFile: token                                                 | Bearer from-file
      token: inline, tokenFile: missing                                               | Bearer inline
      username: a, password: b                                                        | Basic YTpi
      token: inline, exec: {command: ./x, apiVersion: client.authentication.k8s.io/v1} | Bearer inline
      ''                                                                              |
      """)
  void theAuthorizationHeaderIsKubectls(String user, String header) throws IOException {
    write("token", "from-file\n");

    socket(connect(server.cluster(), user), "socket", new WebSocket.Listener() {}).join();

    assertThat(server.requests).map(LoopbackServer.Seen::authorization).containsExactly(header, header);
  }

  @Test
  void aTokenFileIsReadOnceAMinuteAndItsLastTokenOutlivesIt() throws IOException {
    write("token", "old");
    KubernetesClient client = connect(server.cluster(), "tokenFile: token");
    Path file = write("token", "new");
    advanceSeconds(59);
    assertThat(call(client).authorization()).isEqualTo("Bearer old");
    advanceSeconds(1);
    assertThat(call(client).authorization()).isEqualTo("Bearer new");
    Files.delete(file);
    advanceSeconds(60);
    assertThat(call(client).authorization()).isEqualTo("Bearer new");
  }

  @Test
  void noTokenIsSentWithoutTls() throws IOException {
    LoopbackServer plain = serve(null);

    connect(plain.cluster(), "token: secret");

    assertThat(plain.last().authorization()).isNull();
  }

  @Test
  void allFourImpersonationFieldsAreSent() throws IOException {
    connect(server.cluster(), "token: t, as: Łucja, as-uid: '7', as-groups: [a, b], as-user-extra: {acme.example/x y: [c, d]}");

    var headers = server.last().headers();
    assertThat(headers.get("Impersonate-User").getBytes(ISO_8859_1)).asString(UTF_8).isEqualTo("Łucja");
    assertThat(headers.getAll("Impersonate-Uid")).containsExactly("7");
    assertThat(headers.getAll("Impersonate-Group")).containsExactly("a", "b");
    assertThat(headers.getAll("Impersonate-Extra-acme.example%2Fx%20y")).containsExactly("c", "d");
  }

  @Tag("slow")
  @Test
  void aKubeconfigWithACertificateIsReadOnlyOnce() throws IOException {
    KubernetesClient client = connect(server.cluster(), "client-certificate-data: %s, client-key-data: %s"
        .formatted(Identity.base64(Identity.ALICE.certificate()), Identity.base64(Identity.ALICE.key())));
    write("kubeconfig", kubeconfig(server.cluster(), "token: later"));
    advanceSeconds(120);

    assertThat(call(client).certificate()).isEqualTo("CN=alice");
    assertThat(server.last().authorization()).isNull();
  }

  @Tag("slow")
  @Test
  void aRotatedCertificateIsUsedOnceItsKeyFollowsAndOldWatchesEnd() throws IOException {
    write("crt", Identity.ALICE.certificate());
    write("key", Identity.ALICE.key());
    KubernetesClient client = connect(server.cluster(), "client-certificate: crt, client-key: key");
    server.routes.put("/watch", request -> request.response().setChunked(true).write("{"));
    HttpClient http = client.getHttpClient();
    HttpRequest request = http.newHttpRequestBuilder().uri(server.url() + "/watch").build();
    AsyncBody watch = http.consumeBytes(request, (bytes, body) -> body.consume()).join().body();
    watch.consume();

    write("crt", Identity.BOB.certificate());
    write("key", Identity.KUBERNETES.key());
    advanceSeconds(60);
    assertThat(call(client).certificate()).isEqualTo("CN=alice");

    write("key", Identity.BOB.certificate() + Identity.BOB.key());
    advanceSeconds(10);
    assertThat(call(client).certificate()).isEqualTo("CN=bob");
    assertThatThrownBy(() -> watch.done().get()).isInstanceOf(ExecutionException.class);
  }

  @Tag("slow")
  @Test
  void anExpiredOidcTokenIsRefreshedAndSaved() throws IOException {
    String first = jwt("2030-01-01T01:00:00Z");
    String second = jwt("2030-01-01T02:00:00Z");
    LoopbackServer issuer = serve(Identity.LOOPBACK);
    issuer.routes.put(
        "/.well-known/openid-configuration", request -> request.response().end("{\"token_endpoint\":\"" + issuer.url() + "/token\"}"));
    issuer.routes.put("/token", request -> request.body().onSuccess(form -> request.response()
        .setStatusCode(form.toString().contains("refresh_token=r1") && form.toString().contains("client_id=me") ? 200 : 400)
        .end("{\"id_token\":\"" + second + "\",\"refresh_token\":\"r2\"}")));
    KubernetesClient client = connect(server.cluster(), """
        auth-provider: {name: oidc, config: {client-id: me, id-token: %s, refresh-token: r1, idp-issuer-url: '%s', \
        idp-certificate-authority: '%s'}}""".formatted(first, issuer.url(), write("idp.crt", Identity.LOOPBACK.certificate())));
    assertThat(server.last().authorization()).isEqualTo("Bearer " + first);
    assertThat(issuer.requests).isEmpty();

    advanceSeconds(3600);

    assertThat(call(client).authorization()).isEqualTo("Bearer " + second);
    assertThat(new KubeconfigLoader().load(folder.resolve("kubeconfig")).user().getAuthProvider().getConfig())
        .containsAllEntriesOf(Map.of("id-token", second, "refresh-token", "r2", "client-id", "me"));
  }

  private static String jwt(String expiry) {
    return "e30." + Identity.base64("{\"exp\":" + Instant.parse(expiry).getEpochSecond() + "}").replace("=", "") + ".c2ln";
  }
}
