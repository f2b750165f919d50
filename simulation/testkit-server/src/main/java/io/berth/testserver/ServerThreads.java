package io.berth.testserver;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * The two threads of a server. The mock server's event loop waits for each answer, and a write to a socket waits for that loop. So the
 * thread that answers must not write.
 *
 * @param main answers requests, and runs the cluster's deliveries and controllers
 * @param sender writes to the sockets of watches, in order
 */
record ServerThreads(ScheduledExecutorService main, ScheduledExecutorService sender) {
  ServerThreads() {
    this(daemon("berth-test-server"), daemon("berth-test-server-watches"));
  }

  /** Tasks are dropped after the end, so that a test may still change the cluster. */
  private static ScheduledExecutorService daemon(String name) {
    return new ScheduledThreadPoolExecutor(1, task -> {
      var thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    }, new ThreadPoolExecutor.DiscardPolicy());
  }

  void close() {
    sender.shutdownNow();
    main.shutdownNow();
  }
}
