package io.berth.cluster.internal.access;

import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.PemTrustOptions;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** A server that records who calls it. It also accepts WebSockets, and tunnels CONNECT requests to ports of the loopback address. */
final class LoopbackServer {
  record Seen(String line, MultiMap headers, String certificate, String serverName) {
    String authorization() {
      return headers.get("Authorization");
    }
  }

  final List<Seen> requests = new CopyOnWriteArrayList<>();
  final Map<String, Consumer<HttpServerRequest>> routes = new ConcurrentHashMap<>();
  final Identity identity;
  private final HttpServer server;
  private final NetClient tunnels;

  /** Without an identity, the server speaks plain HTTP. */
  LoopbackServer(Vertx vertx, @Nullable Identity identity) {
    this.identity = identity;
    var options = new HttpServerOptions().setHttp2ClearTextEnabled(false);
    if (identity != null) {
      var clients = new PemTrustOptions().addCertValue(Buffer.buffer(Identity.ALICE.certificate() + Identity.BOB.certificate()));
      options.setSsl(true).setSni(true).setKeyCertOptions(identity.options()).setClientAuth(ClientAuth.REQUEST).setTrustOptions(clients);
    }
    routes.put("/unauthorized", request -> request.response().setStatusCode(401).end());
    routes.put("/socket", HttpServerRequest::toWebSocket);
    tunnels = vertx.createNetClient();
    server = vertx.createHttpServer(options).requestHandler(this::answer).exceptionHandler(refusedHandshake -> {});
    server.listen(0, "127.0.0.1").await();
  }

  private void answer(HttpServerRequest request) {
    MultiMap headers = MultiMap.caseInsensitiveMultiMap().addAll(request.headers());
    requests.add(new Seen(request.method() + " " + request.uri(), headers, peer(request), request.connection().indicatedServerName()));
    if (request.method().equals(HttpMethod.CONNECT)) {
      request.pause();
      tunnels.connect(URI.create("//" + request.uri()).getPort(), "127.0.0.1").onSuccess(out -> request.toNetSocket().onSuccess(in -> {
        in.pipeTo(out);
        out.pipeTo(in);
      }));
    } else {
      routes.getOrDefault(request.path(), other -> other.response().end("{\"major\":\"1\"}")).accept(request);
    }
  }

  private static String peer(HttpServerRequest request) {
    try {
      return request.isSSL() ? request.sslSession().getPeerPrincipal().getName() : "";
    } catch (SSLPeerUnverifiedException anonymous) {
      return "";
    }
  }

  int port() {
    return server.actualPort();
  }

  String url() {
    return (identity == null ? "http" : "https") + "://127.0.0.1:" + port();
  }

  /** Returns the fields of a kubeconfig's cluster that trusts this server. */
  String cluster() {
    return "server: '" + url() + "'" + (identity == null ? "" : ", certificate-authority-data: " + Identity.base64(identity.certificate()));
  }

  Seen last() {
    return requests.get(requests.size() - 1);
  }
}
