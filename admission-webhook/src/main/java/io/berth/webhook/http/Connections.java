package io.berth.webhook.http;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections of a server, each with a deadline for the headers of its next request. Unlike an idle timeout, the deadline
 * also ends a connection on which headers trickle in. Confined to the event loop.
 */
final class Connections {
  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

  private final Vertx vertx;
  private final Limits limits;
  private final Map<HttpConnection, Long> timers = new HashMap<>();

  Connections(Vertx vertx, Limits limits) {
    this.vertx = vertx;
    this.limits = limits;
  }

  void opened(HttpConnection connection) {
    connection.exceptionHandler(failure -> LOG.debug("connection failed", failure));
    if (timers.size() >= limits.connections()) {
      connection.close();
      return;
    }
    closeAfter(connection, limits.requestTimeout());
    connection.closeHandler(closed -> cancelDeadline(connection));
  }

  void requestBegan(HttpConnection connection) {
    if (cancelDeadline(connection)) {
      closeAfter(connection, Limits.IDLE_TIMEOUT.plus(limits.requestTimeout()));
    }
  }

  private void closeAfter(HttpConnection connection, Duration timeout) {
    timers.put(connection, vertx.setTimer(timeout.toMillis(), timer -> connection.close()));
  }

  private boolean cancelDeadline(HttpConnection connection) {
    Long timer = timers.remove(connection);
    return timer != null && vertx.cancelTimer(timer);
  }
}
