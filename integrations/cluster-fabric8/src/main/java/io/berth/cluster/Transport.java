package io.berth.cluster;

import io.berth.cluster.internal.RequestListener;
import io.berth.cluster.internal.access.SendGuard;
import io.berth.cluster.internal.access.UserAgent;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.RequestConfig;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.BufferUtil;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.WebSocket;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * HTTP requests that always end. Nothing is retried here. Thread-safe.
 *
 * <p>The timeout of fabric8's HTTP client covers only the head of a response (eclipse-vertx/vert.x#1236), so a stalled body would be
 * awaited forever. This class limits the whole exchange and each pause in the body, and closes the connection when a limit is exceeded.
 *
 * <p>A request fails after 75 s, or after 15 s without progress. A killed API server is noticed when its connections close, and a silent
 * one by the {@link ServerProbe}, within 7 s.
 */
final class Transport {
  /** Longer than the API server's own limit for a request, which is 60 s. */
  static final Duration REQUEST_LIMIT = Duration.ofSeconds(75);

  static final Duration STALL_LIMIT = Duration.ofSeconds(15);

  private final HttpClient http;
  private final String server;
  private final String host;
  private final AtomicReference<RequestListener> listener;
  private final Watchdog.Delays delays;
  private final Duration stallLimit;
  private final EventLoop eventLoop;

  Transport(KubernetesClient client, Watchdog.Delays delays) {
    RequestConfig once = new RequestConfigBuilder(client.getConfiguration().getRequestConfig()).withRequestRetryBackoffLimit(0).build();
    HttpClient.DerivedClientBuilder derived = client.getHttpClient().newBuilder().tag(once);
    UserAgent.replaceDefault(derived, client.getConfiguration().getUserAgent());
    OffLoopCredentials.install(derived);
    this.listener = new AtomicReference<>(RequestListener.NONE);
    this.host = client.getMasterUrl().getAuthority();
    this.http = derived.tag(newGuard(() -> null)).build();
    this.server = client.getMasterUrl().toString().replaceFirst("/$", "");
    this.delays = delays;
    this.eventLoop = new EventLoop();
    long configured = once.getRequestTimeout();
    this.stallLimit = configured > 0 && configured < STALL_LIMIT.toMillis() ? Duration.ofMillis(configured) : STALL_LIMIT;
  }

  private Transport(Transport shared, SendGuard guard) {
    this.http = shared.http.newBuilder().tag(guard).build();
    this.server = shared.server;
    this.host = shared.host;
    this.listener = shared.listener;
    this.delays = shared.delays;
    this.stallLimit = shared.stallLimit;
    this.eventLoop = shared.eventLoop;
  }

  SendGuard newGuard(Supplier<@Nullable String> refusal) {
    return new SendGuard(refusal, (request, wait) -> listener().rateLimited(request.method(), host, wait));
  }

  /** Returns a transport on the same connections whose requests must pass the guard after any wait in the client. */
  Transport guardedBy(SendGuard guard) {
    return new Transport(this, guard);
  }

  void setListener(RequestListener value) {
    listener.set(value);
  }

  RequestListener listener() {
    return Objects.requireNonNull(listener.get());
  }

  String host() {
    return host;
  }

  static HttpRequest limited(HttpRequest.Builder builder, Duration limit) {
    return builder.timeout(limit.toMillis(), TimeUnit.MILLISECONDS).build();
  }

  HttpRequest.Builder request(String path) {
    return http.newHttpRequestBuilder().uri(URI.create(server + path));
  }

  HttpRequest.Builder request(String path, @Nullable String accept) {
    return accept == null ? request(path) : request(path).header("Accept", accept);
  }

  /** Opens a WebSocket. Its first messages are safe only if a response has been read before, as a list is; see {@link EventLoop}. */
  CompletionStage<WebSocket> webSocket(String path, @Nullable String accept, Duration limit, WebSocket.Listener messages) {
    WebSocket.Builder socket =
        http.newWebSocketBuilder().uri(URI.create(server + path)).connectTimeout(limit.toSeconds(), TimeUnit.SECONDS);
    if (accept != null) {
      socket.header("Accept", accept);
    }
    return CompletableFuture.completedFuture(messages).thenComposeAsync(socket::buildAsync, eventLoop);
  }

  Watchdog watchdog() {
    return new Watchdog(delays);
  }

  boolean isClosed() {
    return http.isClosed();
  }

  /** Sends a request and reads the whole response within the limit. The stage never completes exceptionally. */
  CompletionStage<Answer> send(HttpRequest.Builder builder, Duration limit) {
    return send(limited(builder, limit), limit);
  }

  CompletionStage<Answer> send(HttpRequest request, Duration limit) {
    long start = System.nanoTime();
    var end = new CompletableFuture<HttpResponse<?>>();
    var body = new ByteArrayOutputStream();
    Watchdog total = watchdog();
    Watchdog stall = watchdog();
    Runnable progress = () -> stall.restart(stallLimit, () -> end.completeExceptionally(timeout("the response stalled for", stallLimit)));
    total.restart(limit, () -> end.completeExceptionally(timeout("timed out after", limit)));
    Consumer<byte[]> collect =
        chunk -> {
          body.writeBytes(chunk);
          progress.run();
        };
    stream(request, code -> progress.run(), collect, end);
    return end.handle(
        (response, failure) -> {
          total.stop();
          stall.stop();
          String path = request.uri().getPath();
          Answer answer = failure == null ? Answer.of(response, body.toByteArray()) : Answer.none(request.method() + " " + path, failure);
          if (answer.wasSent() && !path.endsWith(ServerProbe.PATH)) {
            listener().completed(request.method(), host, answer.code(), Duration.ofNanos(System.nanoTime() - start));
          }
          return answer;
        });
  }

  /**
   * Sends a request and passes on the response as it arrives, on the client's network threads.
   *
   * @param end completed when the response has ended; the caller aborts the exchange by completing it exceptionally
   */
  void stream(HttpRequest request, IntConsumer onHead, Consumer<byte[]> onChunk, CompletableFuture<HttpResponse<?>> end) {
    AsyncBody.Consumer<List<ByteBuffer>> chunks =
        (buffers, body) -> {
          eventLoop.noteCurrent();
          onChunk.accept(BufferUtil.toArray(buffers));
          body.consume();
        };
    CompletionStage<HttpResponse<AsyncBody>> head = attempt(() -> http.consumeBytes(request, chunks));
    head.thenCompose(
        response -> {
          onFailure(end, failure -> response.body().cancel());
          onHead.accept(response.code());
          response.body().consume();
          return response.body().done().thenApply(nothing -> end.complete(response));
        })
        .exceptionally(end::completeExceptionally);
  }

  /** Turns an exception of the call itself, such as that of a closed client, into a failed stage. */
  static <T> CompletionStage<T> attempt(Supplier<CompletionStage<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  static void onFailure(CompletionStage<?> stage, Consumer<Throwable> action) {
    stage.whenComplete(
        (result, failure) -> {
          if (failure != null) {
            action.accept(failure);
          }
        });
  }

  static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
  }

  static TimeoutException timeout(String what, Duration limit) {
    return new TimeoutException(what + " " + limit.toSeconds() + " s");
  }
}
