package io.berth.cluster;

import io.fabric8.kubernetes.client.http.HttpRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Plain calls to the API server: a method, a path, a body; an answer or a failure. At most so many are under way, since each has a
 * connection of its own; the others wait in the order in which they came. Nothing is tried a second time: who decided to write decides
 * about that, and a second try would hide what became of the first. Thread-safe.
 */
final class RestCalls {
  private final Transport transport;
  private final Executor answers;
  private final int most;
  private final Object lock = new Object();
  private final ArrayDeque<Call> waiting = new ArrayDeque<>(); // guarded by lock
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private boolean stopped; // guarded by lock
  private int underWay; // guarded by lock
  private boolean sending; // guarded by lock

  private record Call(HttpRequest.Builder request, CompletableFuture<Answer> answer) {}

  /**
   * Shares the client's connections.
   *
   * @param answers runs what follows an answer, so that the client's own threads are free for the next one
   * @param most how many calls may be under way at once
   */
  RestCalls(Transport transport, Executor answers, int most) {
    this.transport = transport;
    this.answers = answers;
    this.most = most;
  }

  /** Sends text. The stage never completes exceptionally. */
  CompletionStage<Answer> call(String method, String path, String contentType, @Nullable String body) {
    return enqueue(transport.request(path).method(method, contentType, body));
  }

  /** Reads an object in one of the accepted media types. */
  CompletionStage<Answer> get(String path, String accept) {
    return enqueue(transport.request(path).header("Accept", accept));
  }

  /** Replaces an object by a binary body; the response is JSON. */
  CompletionStage<Answer> put(String path, String contentType, byte[] body) {
    // fabric8 takes bytes only for POST, and a stream could not be sent again after a token refresh. A null text keeps the bytes.
    return enqueue(transport.request(path).post(contentType, body).method("PUT", contentType, null).header("Accept", "application/json"));
  }

  private CompletionStage<Answer> enqueue(HttpRequest.Builder request) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    synchronized (lock) {
      if (stopped) {
        return CompletableFuture.completedFuture(notSent());
      }
      waiting.add(new Call(request, answer));
    }
    sendWhatMay();
    return answer;
  }

  /** Drops the waiting calls and refuses new ones. The stage completes when the calls under way have ended. */
  CompletionStage<Void> stop() {
    List<Call> dropped;
    synchronized (lock) {
      stopped = true;
      dropped = List.copyOf(waiting);
      waiting.clear();
    }
    dropped.forEach(call -> complete(call.answer(), notSent()));
    endIfIdle();
    return ended;
  }

  private static Answer notSent() {
    return Answer.refused(0, "not sent: the scheduler is closed");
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

  boolean isStopped() {
    synchronized (lock) {
      return stopped;
    }
  }

  private void send(HttpRequest.Builder request, CompletableFuture<Answer> answer) {
    transport.send(request, Transport.REQUEST_LIMIT).thenAccept(
        result -> {
          synchronized (lock) {
            underWay--;
          }
          sendWhatMay();
          complete(answer, result);
          endIfIdle();
        });
  }

  /** One thread at a time, so that calls leave in order, and calls that end at once do not nest. */
  private void sendWhatMay() {
    synchronized (lock) {
      if (sending) {
        return; // whoever sends sees what has changed
      }
      sending = true;
    }
    while (true) {
      Call next;
      synchronized (lock) {
        next = underWay < most ? waiting.poll() : null;
        if (next == null) {
          sending = false;
          return;
        }
        underWay++;
      }
      send(next.request(), next.answer());
    }
  }
}
