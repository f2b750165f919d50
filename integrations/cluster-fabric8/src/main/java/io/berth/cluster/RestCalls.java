package io.berth.cluster;

import io.berth.cluster.internal.access.SendGuard;
import io.fabric8.kubernetes.client.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Plain calls to the API server: a method, a path, a body; an answer or a failure. At most so many are under way, since each has a
 * connection of its own; the others wait in the order in which they came. A call that is to be {@linkplain Retry repeated} gives up its
 * place meanwhile. Thread-safe.
 */
final class RestCalls {
  private static final String CLOSED = "the scheduler is closed";

  private final Transport transport;
  private final SendGuard guard;
  private final Executor answers;
  private final IntUnaryOperator most;
  private final Runnable onIdle;
  private final Object lock = new Object();
  private final ArrayDeque<Call> waiting = new ArrayDeque<>(); // guarded by lock
  private final Map<Call, Watchdog> pausing = new HashMap<>(); // guarded by lock
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean stopped; // written under lock
  private int underWay; // guarded by lock
  private boolean sending; // guarded by lock

  private record Call(HttpRequest request, Retry retry, int retries, CompletableFuture<Answer> answer) {}

  /**
   * Shares the client's connections.
   *
   * @param answers runs what follows an answer, so that the client's own threads are free for the next one
   * @param most given the number of waiting calls, returns how many may be under way at once; asked when a call is added or ends,
   *     and by {@link #sendWhatMay}
   * @param fence returns why no call may leave now, or {@code null}; asked before each attempt, and after any wait in the client
   * @param onIdle called without a lock when the last call under way has ended
   */
  RestCalls(Transport shared, Executor answers, IntUnaryOperator most, Supplier<@Nullable String> fence, Runnable onIdle) {
    this.onIdle = onIdle;
    this.guard = shared.newGuard(() -> stopped ? CLOSED : fence.get());
    this.transport = shared.guardedBy(guard);
    this.answers = answers;
    this.most = most;
  }

  /** Sends text, and obeys {@code Retry-After}. The stage never completes exceptionally. */
  CompletionStage<Answer> call(String method, String path, String contentType, @Nullable String body) {
    return call(method, path, contentType, body, Retry.WHEN_TOLD);
  }

  CompletionStage<Answer> call(String method, String path, String contentType, @Nullable String body, Retry retry) {
    return enqueue(transport.request(path).method(method, contentType, body), retry);
  }

  /** Reads an object in one of the accepted media types. */
  CompletionStage<Answer> get(String path, String accept) {
    return enqueue(transport.request(path).header("Accept", accept), Retry.WHEN_TOLD);
  }

  /** Replaces an object by a binary body; the response is JSON. */
  CompletionStage<Answer> put(String path, String contentType, byte[] body) {
    // fabric8 takes bytes only for POST, and a stream could not be sent again. A null text keeps the bytes.
    HttpRequest.Builder request = transport.request(path).post(contentType, body).method("PUT", contentType, null);
    return enqueue(request.header("Accept", "application/json"), Retry.WHEN_TOLD);
  }

  private CompletionStage<Answer> enqueue(HttpRequest.Builder request, Retry retry) {
    var call = new Call(Transport.limited(request, Transport.REQUEST_LIMIT), retry, 0, new CompletableFuture<>());
    synchronized (lock) {
      if (stopped) {
        return CompletableFuture.completedFuture(Answer.notSent(CLOSED));
      }
      waiting.add(call);
    }
    sendWhatMay();
    return call.answer();
  }

  /** Drops the waiting calls and refuses new ones. The stage completes when the calls under way have ended. */
  CompletionStage<Void> stop() {
    List<Call> dropped = new ArrayList<>();
    synchronized (lock) {
      stopped = true;
      dropped.addAll(waiting);
      dropped.addAll(pausing.keySet());
      pausing.values().forEach(Watchdog::stop);
      pausing.clear();
      waiting.clear();
    }
    guard.cancelWaits();
    dropped.forEach(call -> complete(call.answer(), Answer.notSent(CLOSED)));
    endIfIdle();
    return ended;
  }

  private void endIfIdle() {
    synchronized (lock) {
      if (!stopped || underWay > 0) {
        return;
      }
    }
    complete(ended, null);
  }

  private <T> void complete(CompletableFuture<T> answer, @Nullable T result) {
    try {
      answers.execute(() -> answer.complete(result));
    } catch (RejectedExecutionException shutDown) { // nobody gets lost
      answer.complete(result);
    }
  }

  boolean isBusy() {
    synchronized (lock) {
      return underWay > 0;
    }
  }

  private void send(Call call) {
    String refusal = guard.refusal();
    CompletionStage<Answer> sent = refusal == null
        ? transport.send(call.request(), Transport.REQUEST_LIMIT)
        : CompletableFuture.completedFuture(Answer.notSent(refusal));
    sent.thenAccept(result -> answered(call, result));
  }

  private void answered(Call call, Answer result) {
    Duration pause = call.retry().pause(result, call.retries());
    boolean repeats;
    synchronized (lock) {
      underWay--;
      repeats = pause != null && !stopped;
      if (pause != null && repeats) {
        Watchdog timer = transport.watchdog();
        pausing.put(call, timer);
        timer.restart(pause, () -> repeat(call));
      }
    }
    sendWhatMay();
    if (!isBusy()) {
      onIdle.run();
    }
    if (repeats) {
      transport.listener().retried(call.request().method(), transport.host(), result.code());
    } else {
      complete(call.answer(), result);
    }
    endIfIdle();
  }

  private void repeat(Call call) {
    synchronized (lock) {
      if (pausing.remove(call) != null) {
        waiting.addFirst(new Call(call.request(), call.retry(), call.retries() + 1, call.answer()));
      }
    }
    sendWhatMay();
  }

  /** One thread at a time, so that calls leave in order, and calls that end at once do not nest. */
  void sendWhatMay() {
    synchronized (lock) {
      if (sending) {
        return; // whoever sends sees what has changed
      }
      sending = true;
    }
    while (true) {
      Call next;
      synchronized (lock) {
        next = underWay < most.applyAsInt(waiting.size()) ? waiting.poll() : null;
        if (next == null) {
          sending = false;
          return;
        }
        underWay++;
      }
      send(next);
    }
  }
}
