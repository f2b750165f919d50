package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.config.ArgsReader;
import io.berth.framework.disruption.EvictionLimits;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.resize.plugins.FairShare;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;

/**
 * The arguments of {@code FairShare}. A zero {@code usageWindow} turns time-based weights off.
 *
 * @param savesWork whether loans evict only pods that lose little, and the victims are those that lose least; see {@link LostWork}
 * @param serversOverrideProtection whether an earned protection yields to a server without other victims; see {@link ReclaimOffer}
 */
public record FairShareOptions(
    boolean reclaim,
    boolean savesWork,
    Duration defaultReclaimMinRuntime,
    Duration defaultPreemptMinRuntime,
    boolean queuePriorityInQuotaReclaim,
    BigDecimal reclaimerSaturationMultiplier,
    Duration usageWindow,
    BigDecimal kValue,
    boolean reclaimForResizes,
    boolean serversOverrideProtection,
    boolean respectBudgets,
    EvictionLimits limits) {
  private static final String LEAST_LOST_WORK = "leastLostWork";
  private static final Duration MIN_RUNTIME = Duration.ofMinutes(2);

  public static FairShareOptions read(Map<String, ?> values) {
    ArgsReader reader = ArgsReader.of(PluginNames.FAIR_SHARE + "Args", values);
    var args = new FairShareOptions(
        reader.bool("reclaim", true),
        savesWork(reader),
        duration(reader, "defaultReclaimMinRuntime", MIN_RUNTIME),
        duration(reader, "defaultPreemptMinRuntime", MIN_RUNTIME),
        reader.bool("queuePriorityInQuotaReclaim", false),
        factor(reader, "reclaimerSaturationMultiplier", 1),
        duration(reader, "usageWindow", Duration.ZERO),
        factor(reader, "kValue", 0),
        reader.bool("reclaimForResizes", true),
        reader.bool("serversOverrideProtection", true),
        reader.bool("respectBudgets", false),
        EvictionLimits.read(reader));
    if (reader.has("kValue") && !reader.has("usageWindow")) {
      reader.problems().add(reader.path("kValue"), "has no effect without usageWindow; set that to a duration such as 24h");
    }
    reader.finish();
    return args;
  }

  private static boolean savesWork(ArgsReader reader) {
    String policy = requireNonNullElse(reader.string("reclaimPolicy"), LEAST_LOST_WORK);
    if (!policy.equals("kai") && !policy.equals(LEAST_LOST_WORK)) {
      reader.problems().add(reader.path("reclaimPolicy"), "is \"" + policy + "\"; use kai or " + LEAST_LOST_WORK);
    }
    return policy.equals(LEAST_LOST_WORK);
  }

  public static Duration duration(ArgsReader reader, String field, Duration otherwise) {
    Duration duration = requireNonNullElse(reader.duration(field), otherwise);
    if (duration.isNegative()) {
      reader.problems().add(reader.path(field), "is negative; use a duration such as 90s or 24h");
      return otherwise;
    }
    return duration;
  }

  private static BigDecimal factor(ArgsReader reader, String field, int minimum) {
    double value = reader.number(field, 1);
    if (!Double.isFinite(value) || value < minimum) {
      reader.problems().add(reader.path(field), "is " + value + "; use a number of at least " + minimum);
      return BigDecimal.ONE;
    }
    return BigDecimal.valueOf(value);
  }
}
