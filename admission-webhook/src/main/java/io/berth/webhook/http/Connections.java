package io.berth.webhook.http;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections of a server, each with a deadline for the headers of its next request. Unlike an idle timeout, the deadline
 * also ends a connection on which headers trickle in. Thread-safe.
 */
final class Connections {
  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

  private final Vertx vertx;
  private final Limits limits;
  private final Map<HttpConnection, Long> timers = new ConcurrentHashMap<>();

  Connections(Vertx vertx, Limits limits) {
    this.vertx = vertx;
    this.limits = limits;
  }

  synchronized void opened(HttpConnection connection) {
    connection.exceptionHandler(failure -> LOG.debug("connection failed", failure));
    if (timers.size() >= limits.connections()) {
      connection.close();
      return;
    }
    closeAfter(connection, limits.requestTimeout());
    connection.closeHandler(closed -> cancelDeadline(connection));
  }

  void requestBegan(HttpConnection connection) {
    Long timer = timers.get(connection); // stays in the map, which counts the connections
    if (timer != null && vertx.cancelTimer(timer)) {
      closeAfter(connection, Limits.IDLE_TIMEOUT.plus(limits.requestTimeout()));
    }
  }

  private void closeAfter(HttpConnection connection, Duration timeout) {
    timers.put(connection, vertx.setTimer(timeout.toMillis(), timer -> connection.close()));
  }

  private void cancelDeadline(HttpConnection connection) {
    Long timer = timers.remove(connection);
    if (timer != null) {
      vertx.cancelTimer(timer);
    }
  }
}
