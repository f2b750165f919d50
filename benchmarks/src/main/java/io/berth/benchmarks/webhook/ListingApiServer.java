package io.berth.benchmarks.webhook;

import static java.util.stream.Collectors.joining;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerRequest;
import java.util.stream.IntStream;

/** An API server on loopback that lists a workload in pages and keeps watches open without events. */
final class ListingApiServer implements AutoCloseable {
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final QueueWorkload workload;
  private final int port;

  ListingApiServer(QueueWorkload workload) {
    this.workload = workload;
    this.port = vertx.createHttpServer()
        .webSocketHandler(watch -> {})
        .requestHandler(request -> vertx.executeBlocking(() -> answer(request), false)
            .onSuccess(body -> request.response().putHeader("Content-Type", "application/json").end(body)))
        .listen(0, "127.0.0.1").await().actualPort();
  }

  String kubeconfig() {
    return """
        apiVersion: v1
        kind: Config
        clusters: [{name: local, cluster: {server: "http://127.0.0.1:%d"}}]
        users: [{name: anonymous, user: {}}]
        contexts: [{name: local, context: {cluster: local, user: anonymous}}]
        current-context: local
        """.formatted(port);
  }

  private String answer(HttpServerRequest request) {
    String kind = request.path().replaceFirst(".*/", "");
    if (kind.equals("version")) {
      return "{\"major\":\"1\",\"minor\":\"37\"}";
    }
    int count = workload.count(kind);
    int from = Integer.parseInt(request.getParam("continue", "0"));
    int limit = Integer.parseInt(request.getParam("limit", "0"));
    int to = limit == 0 ? count : Math.min(count, from + limit);
    return "{\"metadata\":{\"resourceVersion\":\"1\",\"continue\":\"" + (to < count ? to : "") + "\"},\"items\":["
        + IntStream.range(from, to).mapToObj(index -> workload.object(kind, index)).collect(joining(",")) + "]}";
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
