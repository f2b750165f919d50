package io.berth.resize.plugins;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The arguments of {@link FairShare}. Immutable.
 *
 * <pre>{@code
 * FairShareArgs args = FairShareArgs.builder().respectBudgets(true).build();
 * }</pre>
 *
 * @param values the arguments that are set, as in a file's {@code pluginConfig}; the others have their defaults
 */
public record FairShareArgs(Map<String, ?> values) {
  /** The default arguments. */
  public static final FairShareArgs DEFAULT = builder().build();

  /**
   * Checks and copies the values.
   *
   * @throws io.berth.framework.config.InvalidArgsException naming every invalid argument
   */
  public FairShareArgs {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
    FairShare.factory(values);
  }

  /** Returns a builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** The rule for choosing the victims of a reclaim. */
  public enum ReclaimPolicy {
    /** Spares long jobs, and evicts those that lose the least work. */
    LEAST_LOST_WORK("leastLostWork"),
    /** Chooses as KAI-Scheduler does. */
    KAI("kai");

    private final String argument;

    ReclaimPolicy(String argument) {
      this.argument = argument;
    }
  }

  /** A builder of {@link FairShareArgs}. Not thread-safe. */
  public static final class Builder {
    private final Map<String, Object> values = new TreeMap<>();

    private Builder() {}

    /** Sets whether a queue may evict the pods of other queues. The default is true. */
    public Builder reclaim(boolean value) {
      return set("reclaim", value);
    }

    /** Sets how victims are chosen. The default is {@link ReclaimPolicy#LEAST_LOST_WORK}. */
    public Builder reclaimPolicy(ReclaimPolicy value) {
      return set("reclaimPolicy", value.argument);
    }

    /** Sets how long a job is safe from reclaims if no queue sets that time. The default is 2 minutes. */
    public Builder defaultReclaimMinRuntime(Duration value) {
      return set("defaultReclaimMinRuntime", value);
    }

    /** Sets how long a job is safe from preemption if no queue sets that time. The default is 2 minutes. */
    public Builder defaultPreemptMinRuntime(Duration value) {
      return set("defaultPreemptMinRuntime", value);
    }

    /** Sets whether a queue within its quota may take from any queue of lower priority. The default is false. */
    public Builder queuePriorityInQuotaReclaim(boolean value) {
      return set("queuePriorityInQuotaReclaim", value);
    }

    /** Sets a factor of at least 1, the default. Above 1, a branch that ends over its share reclaims less readily. */
    public Builder reclaimerSaturationMultiplier(double value) {
      return set("reclaimerSaturationMultiplier", value);
    }

    /** Sets whether a deferred resize may reclaim on its node. The default is true. */
    public Builder reclaimForResizes(boolean value) {
      return set("reclaimForResizes", value);
    }

    /** Sets whether a server without other victims may evict a job that is protected after a reclaim. The default is true. */
    public Builder serversOverrideProtection(boolean value) {
      return set("serversOverrideProtection", value);
    }

    /** Sets whether reclaims must keep to disruption budgets. The default is false. */
    public Builder respectBudgets(boolean value) {
      return set("respectBudgets", value);
    }

    /** Sets the limit on the victims of reclaims and plans in a minute. The default is 0, for no limit. */
    public Builder maxEvictionsPerMinute(int value) {
      return set("maxEvictionsPerMinute", value);
    }

    /** Sets whether reclaims are only reported, and evict no pod. The default is false. */
    public Builder reportOnly(boolean value) {
      return set("reportOnly", value);
    }

    /** Sets the period whose past usage lowers the weight of a queue. The default is zero, which ignores past usage. */
    public Builder usageWindow(Duration value) {
      return set("usageWindow", value);
    }

    /** Sets how strongly past usage counts; it needs a {@link #usageWindow}. The default is 1. */
    public Builder kValue(double value) {
      return set("kValue", value);
    }

    /**
     * Returns the arguments.
     *
     * @throws io.berth.framework.config.InvalidArgsException naming every invalid argument
     */
    public FairShareArgs build() {
      return new FairShareArgs(values);
    }

    private Builder set(String name, Object value) {
      values.put(name, Objects.requireNonNull(value, name));
      return this;
    }
  }
}
