package io.berth.cluster.internal.access;

import static java.net.HttpURLConnection.HTTP_UNAUTHORIZED;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.berth.cluster.internal.access.Sessions.Session;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.StandardHttpClient;
import io.fabric8.kubernetes.client.http.StandardHttpClientBuilder;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.http.StandardWebSocketBuilder;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.fabric8.kubernetes.client.http.WebSocketHandshakeException;
import io.fabric8.kubernetes.client.http.WebSocketResponse;
import io.fabric8.kubernetes.client.http.WebSocketUpgradeResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An HTTP client that holds each request until the rate limit allows it and credentials are loaded, without blocking the caller.
 * fabric8's interceptors cannot do that, as they are synchronous. A request that was held for half of its timeout is failed unsent, so
 * that no write leaves after its caller has given up.
 */
final class SessionHttpClient extends StandardHttpClient<SessionHttpClient, SessionHttpClient.Shared, SessionHttpClient.ClientBuilder> {
  private static final Duration DEFAULT_MAX_WAIT = Duration.ofSeconds(30);

  /** The state that a client shares with all clients derived from it. */
  record Shared(Sessions sessions, RateLimiter limiter, Map<String, List<String>> headers) implements HttpClient.Factory {
    @Override
    public ClientBuilder newBuilder() {
      return new ClientBuilder(this);
    }

    @Override
    public ClientBuilder newBuilder(Config config) {
      ClientBuilder builder = newBuilder();
      builder.tag(config.getRequestConfig());
      return builder;
    }
  }

  static final class ClientBuilder extends StandardHttpClientBuilder<SessionHttpClient, Shared, ClientBuilder> {
    ClientBuilder(Shared shared) {
      super(shared);
    }

    @Override
    public SessionHttpClient build() {
      return new SessionHttpClient(this, client == null ? new AtomicBoolean() : client.getClosed());
    }

    @Override
    protected ClientBuilder newInstance(Shared shared) {
      return new ClientBuilder(shared);
    }
  }

  private static final SendGuard UNGUARDED = new SendGuard(() -> null, (request, wait) -> {});

  private final Shared shared;

  private SessionHttpClient(ClientBuilder builder, AtomicBoolean closed) {
    super(builder, closed);
    this.shared = builder.getClientFactory();
  }

  @Override
  public CompletableFuture<HttpResponse<AsyncBody>> consumeBytesDirect(
      StandardHttpRequest request, AsyncBody.Consumer<List<ByteBuffer>> consumer) {
    return admit(request).thenCompose(session -> session.transport()
        .consumeBytesDirect(withHeaders(request.newBuilder(), session).build(), consumer).thenApply(response -> {
          noteStatus(session, response.code());
          return response;
        }));
  }

  /** Connects on the session's event loop. On another thread, a message that arrives before fabric8 has set its handler would be lost. */
  @Override
  public CompletableFuture<WebSocketResponse> buildWebSocketDirect(StandardWebSocketBuilder socket, WebSocket.Listener listener) {
    return admit(socket.asHttpRequest()).thenCompose(session -> completedFuture(session)
        .thenComposeAsync(admitted -> connect(admitted, socket, listener), VertxTransport.eventLoop(session.transport())));
  }

  private CompletableFuture<WebSocketResponse> connect(Session session, StandardWebSocketBuilder socket, WebSocket.Listener listener) {
    StandardHttpRequest request = socket.asHttpRequest();
    return new StandardWebSocketBuilder(session.transport(), withHeaders(request.newBuilder(), session))
        .subprotocol(socket.getSubprotocol())
        .buildAsync(listener) // Not buildWebSocketDirect, whose result hides the status.
        .thenApply(opened -> new WebSocketResponse(new WebSocketUpgradeResponse(request), opened))
        .exceptionallyCompose(failure -> {
          if (failure.getCause() instanceof WebSocketHandshakeException refusal) {
            noteStatus(session, refusal.getResponse().code());
            return completedFuture(new WebSocketResponse(refusal.getResponse(), refusal.getCause()));
          }
          return CompletableFuture.failedFuture(failure);
        });
  }

  private CompletableFuture<Session> admit(StandardHttpRequest request) {
    if (isLivenessProbe(request)) { // Even a 401 shows that the server runs, whereas a wait for credentials would look like an outage.
      return completedFuture(shared.sessions.currentOrPrevious());
    }
    Duration timeout = request.getTimeout();
    Duration maxWait = timeout == null || timeout.isZero() ? DEFAULT_MAX_WAIT : Duration.ofMillis(timeout.toMillis() / 2);
    Duration wait = shared.limiter.reserve(request.uri(), maxWait);
    if (wait == null) {
      return notSent("too many requests are waiting for the rate limit; raise clientConnection.qps");
    }
    SendGuard guard = Objects.requireNonNullElse(getTag(SendGuard.class), UNGUARDED);
    return guard.awaitRateLimit(request, wait).thenCompose(over -> sessionWithin(maxWait.minus(wait))).thenCompose(session -> {
      String refusal = guard.refusal();
      return refusal == null ? completedFuture(session) : CompletableFuture.failedFuture(new SendGuard.Refused(refusal));
    });
  }

  private static boolean isLivenessProbe(StandardHttpRequest request) {
    return request.uri().getPath().endsWith("/livez") && !RateLimiter.isResource(request.uri());
  }

  private CompletableFuture<Session> sessionWithin(Duration limit) {
    return shared.sessions.current().copy()
        .orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS)
        .exceptionallyCompose(late -> notSent("the credentials are still being renewed; check the kubeconfig's exec or auth-provider"));
  }

  private static CompletableFuture<Session> notSent(String reason) {
    return CompletableFuture.failedFuture(new AccessException("not sent: " + reason));
  }

  private StandardHttpRequest.Builder withHeaders(StandardHttpRequest.Builder request, Session session) {
    shared.headers.forEach((name, values) -> values.forEach(value -> request.header(name, value)));
    if (!session.credentials().authorization().isEmpty()) {
      request.setHeader("Authorization", session.credentials().authorization());
    }
    return request;
  }

  private void noteStatus(Session session, int code) {
    if (code == HTTP_UNAUTHORIZED) {
      shared.sessions.reject(session);
    }
  }

  @Override
  protected void doClose() {
    shared.sessions.close();
  }
}
