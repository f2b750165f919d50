package io.berth.benchmarks.webhook;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/**
 * Sends reviews on a fixed schedule over keep-alive TLS connections. Latency counts from the time at which a review was due, so it
 * includes any wait for a free connection: there is no coordinated omission. A wrong or missing answer ends the run with an exception.
 */
final class OpenLoopClient implements AutoCloseable {
  private static final String LENGTH = "content-length: ";

  private final List<QueueWorkload.Review> reviews;
  private final List<Socket> sockets = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /** The number of correct answers in one run, and their latencies. */
  record Result(int answered, double p50Millis, double p99Millis, double maxMillis) {}

  OpenLoopClient(SSLContext tls, int port, int connections, List<QueueWorkload.Review> reviews) throws IOException {
    this.reviews = reviews;
    for (int i = 0; i < connections; i++) {
      Socket socket = tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(60_000);
      sockets.add(socket);
      exchange(socket, reviews.get(0), new byte[4096]);
    }
  }

  Result run(int rate, int total) throws InterruptedException, ExecutionException {
    long[] nanos = new long[total];
    var next = new AtomicInteger();
    long start = System.nanoTime();
    int answered = 0;
    List<Future<Integer>> senders = sockets.stream().map(socket -> threads.submit(() -> send(socket, start, rate, next, nanos))).toList();
    for (Future<Integer> sender : senders) {
      answered += sender.get();
    }
    Arrays.sort(nanos);
    return new Result(answered, millis(nanos, 0.5), millis(nanos, 0.99), millis(nanos, 1));
  }

  private int send(Socket socket, long start, int rate, AtomicInteger next, long[] nanos) throws IOException {
    byte[] buffer = new byte[4096];
    int answered = 0;
    for (int i = next.getAndIncrement(); i < nanos.length; i = next.getAndIncrement()) {
      long due = start + i * 1_000_000_000L / rate;
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      exchange(socket, reviews.get(i % reviews.size()), buffer);
      nanos[i] = System.nanoTime() - due;
      answered++;
    }
    return answered;
  }

  private static void exchange(Socket socket, QueueWorkload.Review review, byte[] buffer) throws IOException {
    socket.getOutputStream().write(review.request());
    String answer = "";
    while (!isComplete(answer)) {
      int read = socket.getInputStream().read(buffer);
      if (read < 0) {
        throw new EOFException("the webhook closed a connection");
      }
      answer = answer.concat(new String(buffer, 0, read, StandardCharsets.ISO_8859_1));
    }
    if (!answer.contains(review.uid()) || !answer.contains(review.allowed() ? "\"allowed\":true" : "\"code\":403")) {
      throw new IOException("wrong answer to review " + review.uid() + ": " + answer);
    }
  }

  private static boolean isComplete(String answer) {
    int headEnd = answer.indexOf("\r\n\r\n");
    int length = answer.indexOf(LENGTH) + LENGTH.length();
    return headEnd >= 0 && answer.length() >= headEnd + 4 + Integer.parseInt(answer, length, answer.indexOf('\r', length), 10);
  }

  private static double millis(long[] sortedNanos, double quantile) {
    return Math.rint(sortedNanos[(int) Math.ceil(quantile * sortedNanos.length) - 1] / 1e4) / 100;
  }

  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
