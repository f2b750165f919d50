package io.berth.cluster;

import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchFailure.Reason;
import io.berth.framework.cluster.WatchScope;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Lists and watches one scope for one sink until it is closed, as client-go's reflector does.
 *
 * <pre>
 * list --last page--&gt; watch --ended, no answer, 401, 429, 5xx--&gt; watch again, from the last version
 *  ^ |                  |
 *  +-+ any failure      | ERROR event, unreadable event, any other 4xx (410: the version has expired)
 *  +--------------------+
 * </pre>
 *
 * <p>It replaces fabric8's informer, which reconnects forever without reporting a failure (fabric8io/kubernetes-client#7164) and has no
 * limit for a stalled list. The state and all calls of the sink are guarded by this object's lock. The work runs on a thread of the
 * reflector's own, which ends when idle, so that neither parsing nor a slow sink occupies the client's network threads.
 */
final class Reflector<T extends HasMetadata> implements ClusterEvents.Watch {
  private static final Logger LOG = LoggerFactory.getLogger(Reflector.class);

  private static final int PAGE_SIZE = 500;
  private static final int GONE = 410;
  private static final int TOO_MANY_REQUESTS = 429;

  /** Only a longer series of routine failures is reported. */
  private static final int MAX_ROUTINE_FAILURES = 8;

  private static final int MAX_DOUBLINGS = 7;
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(8);
  private static final Duration MAX_BACKOFF_UNREACHABLE = Duration.ofSeconds(1);

  private final Config config;
  private final KubernetesSerialization json;
  private final Transport transport;
  private final ServerProbe probe;
  private final WatchScope<T> scope;
  private final EventSink<T> sink;
  private final KnownObjects<T> known;
  private final Watchdog retry;
  private final Executor thread;
  private final Consumer<Answer> onOutage = this::onProbeFailed;

  /** The version to watch from; {@code null} when a list is needed. */
  private @Nullable String version;

  private @Nullable Session session;
  private @Nullable Reason reported;
  private int retries;
  private int routineFailures;
  private boolean synced;
  private boolean stopped;

  Reflector(
      KubernetesClient client, Transport transport, ServerProbe probe, WatchScope<T> scope, UnaryOperator<T> transform, EventSink<T> sink) {
    this.config = client.getConfiguration();
    this.json = client.getKubernetesSerialization();
    this.transport = transport;
    this.probe = probe;
    this.scope = scope;
    this.sink = sink;
    this.known = new KnownObjects<>(scope.kind(), json, transform, this::publish);
    this.retry = transport.watchdog();
    this.thread = new ThreadPoolExecutor(0, 1, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), this::newThread);
  }

  void start() {
    probe.add(onOutage);
    post(this::connect);
  }

  private void connect() {
    if (version == null) {
      list(PAGE_SIZE, "", new HashSet<>());
    } else {
      session = new Session(version);
      session.connection.open(config.isOnlyHttpWatches());
    }
  }

  private void list(int limit, String token, Set<String> listed) {
    transport
        .send(transport.request(KindResources.list(scope, limit, token), KindResources.accept(scope.kind(), true)), Transport.REQUEST_LIMIT)
        .thenAccept(answer -> post(() -> onPage(answer, !token.isEmpty(), listed)));
  }

  private void onPage(Answer answer, boolean continued, Set<String> listed) {
    if (answer.isSuccess()) {
      readPage(json.unmarshal(new ByteArrayInputStream(answer.bytes()), JsonNode.class), listed);
    } else if (answer.code() == GONE && continued) { // paging again would be too slow again
      list(0, "", new HashSet<>());
    } else {
      failed(answer);
    }
  }

  private void readPage(JsonNode page, Set<String> listed) {
    if (!page.has("metadata")) {
      throw new IllegalArgumentException("not a list");
    }
    for (JsonNode item : page.path("items")) {
      listed.add(KnownObjects.key(item));
      known.put(item);
    }
    String token = KnownObjects.metadata(page, "continue");
    if (!token.isEmpty()) {
      list(PAGE_SIZE, token, listed);
      return;
    }
    known.retain(listed);
    version = KnownObjects.metadata(page, "resourceVersion");
    if (!synced) {
      synced = true;
      publish(EventSink::synced);
    }
    post(this::connect);
  }

  private void onEvent(JsonNode event) {
    JsonNode object = event.required("object");
    switch (event.path("type").asString("")) {
      case "ADDED", "MODIFIED" -> known.put(object);
      case "DELETED" -> known.remove(object);
      case "BOOKMARK" -> {}
      default -> {
        version = null;
        failed(object.path("code").asInt(500), object.path("message").asString("unknown type of event"), 0);
        return;
      }
    }
    version = KnownObjects.metadata(object, "resourceVersion");
    retries = 0;
    routineFailures = 0;
  }

  private void onProbeFailed(Answer answer) {
    post(() -> serverLost(new AnswerStatuses(json).message(answer)));
  }

  /** An open watch is cheap to resume, so it is dropped. A list in flight is left to its own limits. */
  private void serverLost(String detail) {
    if (session != null) {
      failed(0, detail, 0);
    } else if (reported == null) {
      report(Reason.UNREACHABLE, detail);
    }
  }

  private void failed(Answer answer) {
    failed(answer.code(), new AnswerStatuses(json).message(answer), answer.retryAfterSeconds());
  }

  private void failed(int code, String detail, long retryAfterSeconds) {
    if (transport.isClosed()) {
      stop(new NoAnswerException("the Kubernetes client has been closed"));
      return;
    }
    if (code / 100 == 4 && code != 401 && code != TOO_MANY_REQUESTS) {
      version = null;
    }
    if (code == 0) {
      routineFailures = 0;
    }
    if (!isRoutine(code) || routineFailures++ >= MAX_ROUTINE_FAILURES) {
      report(reason(code), detail);
    }
    reconnect(Duration.ofSeconds(Math.min(retryAfterSeconds, Transport.REQUEST_LIMIT.toSeconds())));
  }

  /** Versions expire, and a restarted server answers 403 until it has loaded its roles and 429 until its caches are filled. */
  private boolean isRoutine(int code) {
    return code == GONE || code == TOO_MANY_REQUESTS || (code == 403 && synced && reported == Reason.UNREACHABLE);
  }

  private Reason reason(int code) {
    return switch (code) {
      case 0 -> Reason.UNREACHABLE;
      case 403 -> Reason.FORBIDDEN;
      case 404, 405 -> Reason.NOT_SERVED;
      default -> code > 500 && probe.isDown() ? Reason.UNREACHABLE : Reason.ERROR;
    };
  }

  private void report(Reason reason, String detail) {
    if (reported != reason) {
      retries = reported == Reason.UNREACHABLE ? 0 : retries;
      reported = reason;
      publish(to -> to.interrupted(new WatchFailure(scope.kind(), reason, detail)));
    }
  }

  private void reconnect(Duration atLeast) {
    endSession();
    long backoff = Math.max(1L, config.getWatchReconnectInterval()) << retries;
    retries = Math.min(retries + 1, MAX_DOUBLINGS);
    Duration limit = reported == Reason.UNREACHABLE ? MAX_BACKOFF_UNREACHABLE : MAX_BACKOFF;
    retry.restart(Duration.ofMillis(Math.max(atLeast.toMillis(), Math.min(backoff, limit.toMillis()))), () -> post(this::connect));
  }

  private void endSession() {
    if (session != null) {
      session.connection.close();
      session = null;
    }
  }

  private void publish(Consumer<EventSink<T>> call) {
    try {
      if (!stopped) {
        call.accept(sink);
      }
    } catch (RuntimeException e) {
      LOG.error("the sink for {} threw an exception", scope, e);
    }
  }

  private void post(Runnable task) {
    thread.execute(() -> run(task));
  }

  private synchronized void run(Runnable task) {
    try {
      if (!stopped) {
        task.run();
      }
    } catch (RuntimeException unreadable) {
      version = null;
      failed(500, "unreadable response: " + unreadable.getMessage(), 0);
    }
  }

  private Thread newThread(Runnable task) {
    var worker = new Thread(task, "berth-watch-" + scope.kind().plural());
    worker.setDaemon(true);
    worker.setUncaughtExceptionHandler((dead, error) -> stop(error));
    return worker;
  }

  private synchronized void stop(@Nullable Throwable cause) {
    if (!stopped) {
      stopped = true;
      probe.remove(onOutage);
      retry.stop();
      endSession();
      sink.stopped(cause);
    }
  }

  @Override
  public void close() {
    stop(null);
  }

  /** One watch request. Its callbacks are ignored once it is no longer the current session. */
  private final class Session implements WatchConnection.Listener {
    final WatchConnection connection;
    private final long startNanos = System.nanoTime();

    Session(String from) {
      connection = new WatchConnection(transport, KindResources.watch(scope, from), KindResources.accept(scope.kind(), false), this);
    }

    @Override
    public void opened() {
      ifCurrent(
          () -> {
            if (reported != null) {
              retries = reported == Reason.UNREACHABLE ? 0 : retries;
              reported = null;
              publish(EventSink::resumed);
            }
          });
    }

    @Override
    public void event(String text) {
      ifCurrent(() -> onEvent(json.unmarshal(text, JsonNode.class)));
    }

    @Override
    public void ended() {
      ifCurrent(
          () -> {
            if (System.nanoTime() - startNanos < MAX_BACKOFF.toNanos()) { // a server that ends each watch at once must not be flooded
              reconnect(Duration.ZERO);
            } else {
              retries = 0;
              routineFailures = 0;
              connect();
            }
          });
    }

    @Override
    public void refused(Answer answer) {
      ifCurrent(() -> failed(answer));
    }

    private void ifCurrent(Runnable task) {
      post(
          () -> {
            if (session == this) {
              task.run();
            }
          });
    }
  }
}
