package io.berth.cluster;

import io.fabric8.kubernetes.client.http.HttpRequest;
import java.util.ArrayDeque;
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
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(); // guarded by lock
  private int underWay; // guarded by lock
  private boolean sending; // guarded by lock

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
      waiting.add(() -> send(request, answer));
    }
    sendWhatMay();
    return answer;
  }

  private void send(HttpRequest.Builder request, CompletableFuture<Answer> answer) {
    transport.send(request, Transport.REQUEST_LIMIT).thenAccept(
        result -> {
          synchronized (lock) {
            underWay--;
          }
          sendWhatMay();
          try {
            answers.execute(() -> answer.complete(result));
          } catch (RejectedExecutionException shutDown) { // nobody gets lost
            answer.complete(result);
          }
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
      Runnable next;
      synchronized (lock) {
        next = underWay < most ? waiting.poll() : null;
        if (next == null) {
          sending = false;
          return;
        }
        underWay++;
      }
      next.run();
    }
  }
}
