package io.berth.framework.internal;

import io.berth.framework.Handle;
import io.berth.framework.Polled;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.EventResource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The polled values of one scheduler, by name. For plugin factories and the scheduler's thread, unless a method states otherwise. */
public final class Polls {
  private final Map<String, Poll<?>> byName = new LinkedHashMap<>();
  private final Map<String, Object> given = new LinkedHashMap<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private @Nullable Map<String, Callable<?>> outcomes;
  private boolean started;

  /** Returns the values of the handle's scheduler. A handle without an engine counts as started, so its polls begin at once. */
  public static Polls of(Handle handle) {
    return handle.shared(Polls.class, () -> {
      var polls = new Polls();
      polls.started = true;
      return polls;
    });
  }

  /** Returns the event that is published when the value of this name, or its age, changes. */
  public static ClusterEvent<Object> changeOf(String name) {
    return ClusterEvent.of(EventResource.published("Polled/" + name, Object.class), ActionType.UPDATE);
  }

  /** Implements {@link Handle#poll}. The plugin's name is empty if it is unknown. */
  @SuppressWarnings("unchecked") // callers that share a name share the source
  public <T> Polled<T> add(Handle handle, String plugin, String name, Duration period, Duration timeout, Callable<T> source) {
    var settings = new Poll.Settings(name, period, timeout);
    Objects.requireNonNull(source, "source");
    Poll<?> known = byName.get(name);
    if (known != null) {
      if (!known.settings.equals(settings)) {
        throw new IllegalArgumentException("the value " + name + " is already polled with a period of " + known.settings.period()
            + " and a time-out of " + known.settings.timeout() + "; use the same times, or give another source another name");
      }
      return (Polled<T>) known;
    }
    var poll = new Poll<>(handle, plugin, settings, source, this::runWaitingTasks);
    byName.put(name, poll);
    if (started) {
      start(poll);
    }
    return poll;
  }

  /** Sets a value, whose source is not asked from now on. */
  public void give(String name, Object value) {
    given.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value"));
    Poll<?> poll = byName.get(name);
    if (poll != null && started) {
      poll.replaceWith(value);
    }
  }

  /**
   * Has each source asked only once. Call it before the start.
   *
   * @param shared repeats the outcome of each call that has been made, by name. All schedulers of a simulated question share this map
   */
  public void askOnce(Map<String, Callable<?>> shared) {
    outcomes = shared;
  }

  /** Throws an {@link IllegalArgumentException} if a value is given that no plugin polls, since a misspelt name would call the source. */
  public void checkGivenNames() {
    List<String> unknown = given.keySet().stream().filter(name -> !byName.containsKey(name)).toList();
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(
          "no plugin polls a value named " + String.join(" or ", unknown) + "; the polled values are " + byName.keySet());
    }
  }

  /** Begins to poll, unless that has happened. */
  public void start() {
    if (!started) {
      started = true;
      byName.values().forEach(this::start);
    }
  }

  private void start(Poll<?> poll) {
    Object value = given.get(poll.settings.name());
    if (value == null) {
      poll.start(outcomes);
    } else {
      poll.startWith(value);
    }
  }

  /** Runs the task when each value has its first answer or has timed out, which may be before this method returns. */
  public void afterFirstAnswers(Runnable task) {
    waiting.add(task);
    runWaitingTasks();
  }

  private void runWaitingTasks() {
    while (!waiting.isEmpty() && awaited().isEmpty()) {
      waiting.removeFirst().run();
    }
  }

  /** Returns the names of the values whose first answer is awaited. Any thread, once all plugins exist. */
  public List<String> awaited() {
    return byName.values().stream().filter(Poll::isAwaited).map(poll -> poll.settings.name()).toList();
  }

  /** Returns a phrase for each value whose last poll has failed. */
  public List<String> doubts() {
    return byName.values().stream().flatMap(poll -> poll.doubt().stream()).toList();
  }

  /** Ends all polls, and interrupts their calls. */
  public void close() {
    waiting.clear();
    byName.values().forEach(Poll::stop);
  }
}
