package io.berth.resize.plugins;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The arguments of {@link QueueCapacity}. Immutable.
 *
 * <pre>{@code
 * QueueCapacityArgs args = QueueCapacityArgs.builder().requireQueue(true).build();
 * }</pre>
 *
 * @param values the arguments that are set, as in a file's {@code pluginConfig}; the others have their defaults
 */
public record QueueCapacityArgs(Map<String, ?> values) {
  /** The default arguments. */
  public static final QueueCapacityArgs DEFAULT = builder().build();

  /**
   * Checks and copies the values.
   *
   * @throws io.berth.framework.config.InvalidArgsException naming every invalid argument
   */
  public QueueCapacityArgs {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
    QueueCapacity.factory(values);
  }

  /** Returns a builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder of {@link QueueCapacityArgs}. Not thread-safe. */
  public static final class Builder {
    private final Map<String, Object> values = new TreeMap<>();

    private Builder() {}

    /** Sets the label that names a queue. The default is {@code kai.scheduler/queue}. */
    public Builder queueLabel(String value) {
      return set("queueLabel", value);
    }

    /** Sets the queue of pods that name none. By default they have no queue. */
    public Builder defaultQueue(String value) {
      return set("defaultQueue", value);
    }

    /** Sets whether pods without a queue are blocked. The default is false. */
    public Builder requireQueue(boolean value) {
      return set("requireQueue", value);
    }

    /** Sets the namespaces in which {@link #requireQueue} does not exempt DaemonSet and system-critical pods. */
    public Builder tenantNamespaces(List<String> value) {
      return set("tenantNamespaces", List.copyOf(value));
    }

    /** Sets the extended resources and DRA drivers that count as GPUs, in place of the known accelerators. */
    public Builder extraResources(List<String> value) {
      return set("extraResources", List.copyOf(value));
    }

    /** Sets the label that names a node pool; empty turns pools off. The default is {@code kai.scheduler/node-pool}. */
    public Builder nodePoolLabel(String value) {
      return set("nodePoolLabel", value);
    }

    /** Sets whether a job that a limit blocks preempts lower priorities of its queue. The default is true. */
    public Builder preemptAtLimit(boolean value) {
      return set("preemptAtLimit", value);
    }

    /** Sets how long an autoscaler needs for a node. The default is zero, for a cluster that cannot grow. */
    public Builder nodeProvisionTime(Duration value) {
      return set("nodeProvisionTime", value);
    }

    /** Sets whether the status of queues is written. The default is false, and true in {@code GpuCluster}. */
    public Builder writeQueueStatus(boolean value) {
      return set("writeQueueStatus", value);
    }

    /** Sets the least time between two writes of one queue's status. The default is 10 seconds. */
    public Builder queueStatusInterval(Duration value) {
      return set("queueStatusInterval", value);
    }

    /** Sets whether waiting pods get fewer events and conditions. The default is true. */
    public Builder foldReports(boolean value) {
      return set("foldReports", value);
    }

    /** Sets whether a resize must leave nominated pods their part of a queue's bounds. The default is true. */
    public Builder resizesCountNominatedPods(boolean value) {
      return set("resizesCountNominatedPods", value);
    }

    /**
     * Returns the arguments.
     *
     * @throws io.berth.framework.config.InvalidArgsException naming every invalid argument
     */
    public QueueCapacityArgs build() {
      return new QueueCapacityArgs(values);
    }

    private Builder set(String name, Object value) {
      values.put(name, Objects.requireNonNull(value, name));
      return this;
    }
  }
}
