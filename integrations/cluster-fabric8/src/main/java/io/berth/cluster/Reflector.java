package io.berth.cluster;

import io.berth.cluster.KindResources.Selection;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.framework.cluster.WatchFailure.Reason;
import io.berth.framework.cluster.WatchScope;
import io.berth.objects.internal.watches.RemoteWatch;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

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
 * <p>After a restore of etcd, a watch from a version that the server has not reached stays silent. So a watch that is resumed also asks
 * for the server's version, with a list of one object. If that is behind its own, the watches of all kinds list again.
 *
 * <p>It replaces fabric8's informer, which reconnects forever without reporting a failure (fabric8io/kubernetes-client#7164) and has no
 * limit for a stalled list. The state and all calls of the sink are guarded by this object's lock. The work runs on a thread of the
 * reflector's own, which ends when idle, so that neither parsing nor a slow sink occupies the client's network threads.
 *
 * <p>A failed list or watch is retried at most 8 s apart, and a watch that has been silent for 45 s is opened again. Each change is still
 * delivered only once. After a restore, an object that has gone back to an older version is delivered as deleted and added.
 */
final class Reflector<T extends HasMetadata> implements RemoteWatch {
  private static final Logger LOG = LoggerFactory.getLogger(Reflector.class);

  private static final int PAGE_SIZE = 500;
  private static final int GONE = 410;
  private static final int TOO_MANY_REQUESTS = 429;

  /** Only a longer series of routine failures is reported. */
  private static final int MAX_ROUTINE_FAILURES = 8;

  /** A server that refuses so many watches of one version in a row may be unable to serve that version. */
  private static final int MAX_SERVER_ERRORS = 3;

  private static final int MAX_DOUBLINGS = 7;
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(8);
  private static final Duration MAX_BACKOFF_UNREACHABLE = Duration.ofSeconds(1);

  private final Config config;
  private final KubernetesSerialization json;
  private final Transport transport;
  private final ServerProbe probe;
  private final Selection<T> selection;
  private final WatchScope<T> scope;
  private final EventSink<T> sink;
  private final KnownObjects<T> known;
  private final Watchdog retry;
  private final Executor thread;
  private final Consumer<Answer> onOutage = this::onProbeFailed;
  private final Runnable onRestore = this::onServerRestored;
  private final CompletableFuture<Void> disconnected = new CompletableFuture<>();

  /** The version to watch from; {@code null} when a list is needed. */
  private @Nullable String version;

  /** True from an interruption until the server has shown that it has reached {@link #version}. */
  private boolean mayBeAhead;

  private @Nullable Session session;
  private @Nullable Reason reported;
  private @Nullable CatchUp catchUp;
  private Runnable onStop = () -> {};
  /** True if discovery has shown that the server lacks the kind, so that lists would only be denied. */
  private boolean absent;
  private CompletionStage<?> lastRequest = CompletableFuture.completedStage(null);
  private int serverErrors;
  private int retries;
  private int routineFailures;
  private boolean synced;
  private boolean stopped;

  Reflector(
      KubernetesClient client, Transport transport, ServerProbe probe, Selection<T> selection, UnaryOperator<T> transform,
      EventSink<T> sink) {
    this.config = client.getConfiguration();
    this.json = client.getKubernetesSerialization();
    this.transport = transport;
    this.probe = probe;
    this.selection = selection;
    this.scope = selection.scope();
    this.sink = sink;
    this.known = new KnownObjects<>(scope.kind(), json, transform, this::publish);
    this.retry = transport.watchdog();
    this.thread = new ThreadPoolExecutor(0, 1, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), this::newThread);
  }

  synchronized void start(Runnable whenStopped) {
    onStop = whenStopped;
    probe.add(onOutage, onRestore);
    post(this::connect);
  }

  /**
   * Returns a future that completes when the sink has received all that was written before this call. It also completes when the watch is
   * closed, or when the server refuses a kind other than pods and claims, whose writes a new leader must not miss.
   */
  CompletableFuture<Void> catchUp() {
    var wanted = new CatchUp();
    thread.execute(() -> {
      synchronized (this) {
        catchUp = wanted;
        if (stopped || isExcusedFromCatchUp()) {
          caughtUp();
        } else if (session != null) { // otherwise a list or a pause leads to connect
          endSession();
          connect();
        }
      }
    });
    return wanted.done;
  }

  private boolean isExcusedFromCatchUp() {
    boolean essential = synced && (scope.kind().equals(ResourceKind.PODS) || scope.kind().equals(ResourceKind.RESOURCE_CLAIMS));
    return reported != null && reported != Reason.UNREACHABLE && !essential;
  }

  private void caughtUp() {
    if (catchUp != null) {
      catchUp.done.complete(null);
      catchUp = null;
    }
  }

  private void connect() {
    String from = version;
    CatchUp pending = catchUp;
    if (absent) {
      discover(() -> list(PAGE_SIZE, "", new HashSet<>()));
    } else if (from == null) {
      list(PAGE_SIZE, "", new HashSet<>());
    } else if (pending != null && !pending.hasTarget()) {
      get(KindResources.list(selection, 1, ""), KindResources.accept(scope.kind(), true), answer -> onLatestVersion(answer, pending));
    } else {
      if (pending != null && pending.isReachedAt(from)) {
        caughtUp();
      }
      session = new Session(from, catchUp != null);
      if (catchUp != null) {
        Session brief = session;
        retry.restart(CatchUp.LIST_AFTER, () -> post(() -> listInsteadOf(brief)));
      }
      lastRequest = session.connection.socketClosed();
      session.connection.open(config.isOnlyHttpWatches());
    }
  }

  private void listInsteadOf(Session brief) {
    if (brief.equals(session) && catchUp != null) {
      endSession();
      version = null;
      connect();
    }
  }

  String plural() {
    return scope.kind().plural();
  }

  private void onLatestVersion(Answer answer, CatchUp pending) {
    if (answer.isSuccess()) {
      String latest = KnownObjects.metadata(tree(answer), "resourceVersion");
      pending.setTarget(latest);
      listAllIfAhead(version, latest);
      connect();
    } else {
      failed(answer);
    }
  }

  /** Asks whether the server has reached the version from which a watch was resumed. The watch is given up without an answer. */
  private void checkVersion(Session resumed) {
    transport
        .send(transport.request(KindResources.list(selection, 1, ""), KindResources.accept(scope.kind(), true)), Transport.REQUEST_LIMIT)
        .thenAccept(answer -> resumed.ifCurrent(() -> {
          if (answer.isSuccess()) {
            listAllIfAhead(resumed.from, KnownObjects.metadata(tree(answer), "resourceVersion"));
          } else {
            failed(answer);
          }
        }));
  }

  private void listAllIfAhead(@Nullable String own, String latest) {
    mayBeAhead = false;
    if (CatchUp.isAhead(own, latest)) {
      LOG.warn(
          "the API server has {} at version {}, behind version {} that it had sent, as after a restore of etcd; listing all kinds again",
          plural(), latest, own);
      probe.restored(onRestore);
      listAgain();
    }
  }

  /** Drops the version, also of an open watch. A request that is in flight, or a pause, leads to a list by itself. */
  private void listAgain() {
    version = null;
    if (session != null) {
      endSession();
      connect();
    }
  }

  /** A server denies the list of a kind that it lacks, such as one of a later version, and writes each denial into its audit log. */
  private void discover(Runnable otherwise) {
    get(KindResources.discovery(scope.kind()), null, answer -> {
      JsonNode resources = answer.isSuccess() ? tree(answer).path("resources") : MissingNode.getInstance();
      absent = resources.isArray() && !resources.findValuesAsString("name").contains(scope.kind().plural());
      if (absent) {
        failed(404, "the server could not find the requested resource", 0);
      } else {
        otherwise.run();
      }
    });
  }

  private void get(String path, @Nullable String accept, Consumer<Answer> next) {
    lastRequest = transport.send(transport.request(path, accept), Transport.REQUEST_LIMIT)
        .thenAccept(answer -> post(() -> next.accept(answer)));
  }

  private JsonNode tree(Answer answer) {
    return JsonMapper.shared().readTree(answer.bytes());
  }

  private void list(int limit, String token, Set<String> listed) {
    String accept = KindResources.accept(scope.kind(), true);
    get(KindResources.list(selection, limit, token), accept, answer -> onPage(answer, !token.isEmpty(), listed));
  }

  private void onPage(Answer answer, boolean continued, Set<String> listed) {
    if (answer.isSuccess()) {
      readPage(tree(answer), listed);
    } else if (answer.code() == GONE && continued) { // paging again would be too slow again
      list(0, "", new HashSet<>());
    } else if (answer.code() == 403 && reported == null && !synced && !scope.kind().group().isEmpty()) {
      discover(() -> failed(answer));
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
    mayBeAhead = false;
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
      case "BOOKMARK" -> {
      }
      default -> {
        version = null;
        failed(object.path("code").asInt(500), object.path("message").asString("unknown type of event"), 0);
        return;
      }
    }
    version = KnownObjects.metadata(object, "resourceVersion");
    retries = 0;
    routineFailures = 0;
    if (catchUp != null && catchUp.isReachedAt(version)) {
      caughtUp();
    }
  }

  private void onServerRestored() {
    post(this::listAgain);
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
    mayBeAhead |= code == 0 || code > 500;
    serverErrors = code >= 500 && !probe.isDown() ? serverErrors + 1 : 0;
    if ((code / 100 == 4 && code != 401 && code != TOO_MANY_REQUESTS) || serverErrors >= MAX_SERVER_ERRORS) {
      version = null;
    }
    if (code == 0) {
      routineFailures = 0;
    }
    if (!isRoutine(code) || routineFailures++ >= MAX_ROUTINE_FAILURES) {
      report(reason(code), detail);
    }
    if (isExcusedFromCatchUp()) {
      caughtUp();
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
      probe.remove(onOutage, onRestore);
      retry.stop();
      endSession();
      caughtUp();
      lastRequest.thenRun(() -> disconnected.complete(null));
      onStop.run();
      sink.stopped(cause);
    }
  }

  @Override
  public void close() {
    stop(null);
  }

  @Override
  public CompletionStage<Void> disconnected() {
    return disconnected.minimalCompletionStage();
  }

  /** One watch request. Its callbacks are ignored once it is no longer the current session. */
  private final class Session implements WatchConnection.Listener {
    final WatchConnection connection;
    private final long startNanos = System.nanoTime();
    private final String from;
    private final boolean brief;

    Session(String from, boolean brief) {
      this.from = from;
      this.brief = brief;
      String path = KindResources.watch(selection, from, brief ? CatchUp.BRIEF_WATCH : WatchConnection.LIFETIME);
      connection = new WatchConnection(transport, path, KindResources.accept(scope.kind(), false), this);
    }

    @Override
    public void opened() {
      ifCurrent(
          () -> {
            probe.watchOpened();
            serverErrors = 0;
            if (mayBeAhead) {
              checkVersion(this);
            }
            if (reported != null) {
              retries = reported == Reason.UNREACHABLE ? 0 : retries;
              reported = null;
              publish(EventSink::resumed);
            }
          });
    }

    @Override
    public void event(String text) {
      ifCurrent(() -> onEvent(JsonMapper.shared().readTree(text)));
    }

    @Override
    public void ended(boolean byServer) {
      ifCurrent(
          () -> {
            mayBeAhead |= !byServer;
            if (brief && byServer && from.equals(version)) {
              caughtUp();
            }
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
