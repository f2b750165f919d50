package io.berth.examples.custom;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** An approval service on the loopback address. */
final class ApprovalService implements AutoCloseable {
  final Set<String> approved = ConcurrentHashMap.newKeySet();
  final AtomicInteger calls = new AtomicInteger();
  private final HttpServer server;

  ApprovalService() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/pods/", exchange -> {
      calls.incrementAndGet();
      String pod = exchange.getRequestURI().getPath().substring("/pods/".length());
      if (!pod.endsWith("/unanswered")) {
        exchange.sendResponseHeaders(approved.contains(pod) ? 200 : 403, -1);
      }
      exchange.close();
    });
    server.start();
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/pods");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
