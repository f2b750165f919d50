package io.berth.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Detects an API server that has gone silent, which a quiet watch cannot distinguish from a cluster without changes. It takes the place of
 * client-go's HTTP/2 pings, and runs only while it has listeners. Thread-safe.
 */
final class ServerProbe {
  /** Open to every user, and exempt from API priority and fairness. */
  static final String PATH = "/livez";

  static final Duration PERIOD = Duration.ofSeconds(2);
  static final Duration LIMIT = Duration.ofSeconds(5);

  /** If watches keep opening while no probe succeeds, a proxy blocks only the probe. The watches are then left alone. */
  static final int MOST_REPORTS_WITHOUT_SUCCESS = 3;

  private final Transport transport;
  private final Watchdog next;
  private final List<Consumer<Answer>> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> onRestore = new CopyOnWriteArrayList<>();
  private boolean running;
  private volatile boolean down;
  private final AtomicInteger reportsSinceSuccess = new AtomicInteger();
  private final AtomicBoolean watchOpenedSinceLastProbe = new AtomicBoolean();

  ServerProbe(Transport transport) {
    this.transport = transport;
    this.next = transport.watchdog();
  }

  /** Adds a listener that is called when a probe finds an outage, and a task for {@link #restored}. */
  synchronized void add(Consumer<Answer> listener, Runnable whenRestored) {
    listeners.add(listener);
    onRestore.add(whenRestored);
    if (!running) {
      scheduleNext();
    }
  }

  void remove(Consumer<Answer> listener, Runnable whenRestored) {
    listeners.remove(listener);
    onRestore.remove(whenRestored);
  }

  /** Notifies the other watches that the server has gone back. It may have passed the versions of some of them again. */
  void restored(Runnable ofCaller) {
    onRestore.stream().filter(task -> !task.equals(ofCaller)).forEach(Runnable::run);
  }

  /** Notes that the server has answered a watch. It may come back and go silent again between two probes, which then both fail. */
  void watchOpened() {
    watchOpenedSinceLastProbe.set(true);
  }

  /** Returns whether the last probe failed. */
  boolean isDown() {
    return down;
  }

  private synchronized void scheduleNext() {
    running = !listeners.isEmpty();
    if (running) {
      next.restart(PERIOD, this::send);
    }
  }

  private void send() {
    boolean wasUp = watchOpenedSinceLastProbe.getAndSet(false) || !down;
    transport.send(transport.request(PATH), LIMIT).thenAccept(answer -> onAnswer(answer, wasUp));
  }

  private void onAnswer(Answer answer, boolean wasUp) {
    // A load balancer without a backend answers 502 to 504. Any other status comes from a server that is running.
    down = answer.code() == 0 || (answer.code() >= 502 && answer.code() <= 504);
    if (!down) {
      reportsSinceSuccess.set(0);
    } else if (wasUp && reportsSinceSuccess.incrementAndGet() <= MOST_REPORTS_WITHOUT_SUCCESS) {
      listeners.forEach(listener -> listener.accept(answer));
    }
    scheduleNext();
  }
}
