package io.berth.app.run;

import io.berth.webhook.http.Reply;
import io.berth.webhook.http.WebServer;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Answers {@code /healthz}, {@code /livez}, {@code /readyz}, {@code /waiting} and {@code /metrics} over plain HTTP. */
final class Endpoints implements AutoCloseable {
  private final WebServer server;

  private Endpoints(WebServer server) {
    this.server = server;
  }

  /**
   * What the endpoints tell.
   *
   * @param problem why the scheduler cannot do its work any more, if it cannot
   * @param waitsFor what it still waits for before it begins, if anything
   * @param metrics the text of {@code /metrics}
   * @param waitingPods the reply to a path at or below {@code /waiting}
   */
  record Answers(
      Supplier<Optional<String>> problem,
      Supplier<Optional<String>> waitsFor,
      Supplier<String> metrics,
      Function<String, Reply> waitingPods) {}

  /**
   * Begins to listen.
   *
   * @param address of one of this machine's interfaces
   * @param port 0 for any free one
   */
  static Endpoints listen(InetAddress address, int port, Answers answers) throws IOException {
    return new Endpoints(
        WebServer.on(address, port)
            .get("/healthz", request -> Reply.probe(answers.problem().get()))
            .get("/livez", request -> Reply.probe(answers.problem().get()))
            .get("/readyz", request -> Reply.probe(answers.problem().get().or(answers.waitsFor())))
            .get("/metrics", request -> Reply.metrics(answers.metrics().get()))
            .get(WaitingPodsEndpoint.PATH, request -> answers.waitingPods().apply(request.path()))
            .start());
  }

  int port() {
    return server.port();
  }

  @Override
  public void close() {
    server.close();
  }
}
