package io.berth.app.internal.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.webhook.http.Reply;
import io.berth.webhook.internal.http.WebServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The limits on the command line reach the server that answers reviews. */
final class ServerOptionsTest {
  private static WebServer.Builder reviewServer(String... options) {
    return CommandLine.populateCommand(new ServerOptions(), options).reviewServer()
        .postJson("/review", body -> Reply.text(200, "got " + body.length));
  }

  /** Starts a server whose timeout no test reaches. */
  private static WebServer start(String option) throws IOException {
    return reviewServer(option, "--port=0", "--request-timeout=3600").start();
  }

  @Test
  void maxBodyBytesRefusesABodyThatIsOneByteLarger() throws IOException {
    try (WebServer server = start("--max-body-bytes=4")) {
      assertThat(post(server, "1234")).isEqualTo("200 got 4");
      assertThat(post(server, "12345")).isEqualTo("413 the body is larger than 4 bytes");
    }
  }

  @Test
  void maxConcurrentRefusesAReviewUntilAnEarlierOneHasArrived() throws IOException {
    try (WebServer server = start("--max-concurrent=1"); Socket first = connect(server)) {
      String proceed = "HTTP/1.1 100 Continue\r\n\r\n";
      first.getOutputStream().write((headers(1) + "Expect: 100-continue\r\n\r\n").getBytes(UTF_8));
      assertThat(first.getInputStream().readNBytes(proceed.length())).asString(UTF_8).isEqualTo(proceed);

      assertThat(post(server, "2")).startsWith("429");
      assertThat(finish(first, "1")).isEqualTo("200 got 1");
      assertThat(post(server, "3")).isEqualTo("200 got 1");
    }
  }

  /** The shortest timeout takes a second of real time, so {@code WebServerTest} shows its effect. */
  @Test
  void requestTimeoutIsInSeconds() {
    assertThat(reviewServer("--request-timeout=3")).hasFieldOrPropertyWithValue("requestTimeout", Duration.ofSeconds(3));
  }

  private static String headers(int length) {
    return "POST /review HTTP/1.1\r\nHost: test\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: %s\r\n"
        .formatted(length);
  }

  private static Socket connect(WebServer server) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setSoTimeout(60_000);
    return socket;
  }

  private static String post(WebServer server, String body) throws IOException {
    try (Socket socket = connect(server)) {
      return finish(socket, headers(body.length()) + "\r\n" + body);
    }
  }

  /** Sends the text, reads until the server closes the connection, and returns status and body. */
  private static String finish(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return new String(socket.getInputStream().readAllBytes(), UTF_8).replaceFirst("(?s)HTTP/1.1 (\\d+) .*?\r\n\r\n", "$1 ");
  }
}
