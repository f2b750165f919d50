package io.berth.resize.plugins;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The arguments of {@link Backfill}. Immutable.
 *
 * <pre>{@code
 * BackfillArgs args = BackfillArgs.builder().holdAfter(Duration.ofMinutes(10)).build();
 * }</pre>
 *
 * @param values the arguments that are set, as in a file's {@code pluginConfig}; the others have their defaults
 */
public record BackfillArgs(Map<String, ?> values) {
  /** The default arguments. */
  public static final BackfillArgs DEFAULT = builder().build();

  /**
   * Checks and copies the values.
   *
   * @throws io.berth.framework.config.InvalidArgsException naming every invalid argument
   */
  public BackfillArgs {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
    Backfill.factory(values);
  }

  /** Returns a builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder of {@link BackfillArgs}. Not thread-safe. */
  public static final class Builder {
    private final Map<String, Object> values = new TreeMap<>();

    private Builder() {}

    /** Sets how long a job waits before room is reserved for it. The default is 5 minutes. */
    public Builder holdAfter(Duration value) {
      return set("holdAfter", value);
    }

    /** Sets how long a reservation lasts without progress. The default is 4 hours. */
    public Builder progressDeadline(Duration value) {
      return set("progressDeadline", value);
    }

    /** Sets how long a gang keeps the room of a lost member; zero turns that off. The default is 2 minutes. */
    public Builder lostMemberHold(Duration value) {
      return set("lostMemberHold", value);
    }

    /** Sets how long a service keeps the room of a deleted replica, which needs queues. The default is 2 minutes. */
    public Builder replicaHold(Duration value) {
      return set("replicaHold", value);
    }

    /** Sets how long a gang keeps a new node while its other nodes start, which needs queues. The default is 5 minutes. */
    public Builder newNodeHold(Duration value) {
      return set("newNodeHold", value);
    }

    /**
     * Returns the arguments.
     *
     * @throws io.berth.framework.config.InvalidArgsException naming every invalid argument
     */
    public BackfillArgs build() {
      return new BackfillArgs(values);
    }

    private Builder set(String name, Object value) {
      values.put(name, Objects.requireNonNull(value, name));
      return this;
    }
  }
}
