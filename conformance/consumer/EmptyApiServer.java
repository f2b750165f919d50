import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;

/** An API server on loopback that has one node and no other objects. It prints its kubeconfig and runs until it is stopped. */
public final class EmptyApiServer {
  private EmptyApiServer() {}

  public static void main(String[] args) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", EmptyApiServer::answer);
    server.start();
    System.out.printf("""
        apiVersion: v1
        kind: Config
        current-context: empty
        contexts: [{name: empty, context: {cluster: empty}}]
        clusters: [{name: empty, cluster: {server: "http://127.0.0.1:%d"}}]
        """, server.getAddress().getPort());
  }

  private static void answer(HttpExchange exchange) throws IOException {
    String uri = exchange.getRequestURI().toString();
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(200, 0);
    exchange.getResponseBody().flush(); // a watch is open once its headers have arrived
    if (!uri.contains("watch=true")) {
      String items = uri.startsWith("/api/v1/nodes") ? "{\"kind\":\"Node\",\"apiVersion\":\"v1\",\"metadata\":{\"name\":\"n1\"}}" : "";
      String list = "{\"metadata\":{\"resourceVersion\":\"1\"},\"items\":[" + items + "]}";
      String body = uri.startsWith("/version") ? "{\"major\":\"1\",\"minor\":\"37\"}" : list;
      exchange.getResponseBody().write(body.getBytes(UTF_8));
      exchange.close();
    }
  }
}
