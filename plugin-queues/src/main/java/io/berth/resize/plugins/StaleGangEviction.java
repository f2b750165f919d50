package io.berth.resize.plugins;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Plugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.config.ArgsReader;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.services.internal.gangs.BrokenGangs;
import java.time.Duration;
import java.util.Map;

/**
 * Evicts the running members of a gang or subgroup that stays below its minimum, whatever its format, so that it can start again as a whole.
 * A gang's {@linkplain io.berth.framework.podgroup.PodGroupSource#stalenessGracePeriodOf own period} comes first. A gang with a member that
 * has succeeded is never evicted.
 *
 * <p>A gang also counts as below its minimum if a required member keeps reporting an error such as {@code ImagePullBackOff}, and another job
 * waits for the gang's room. The same applies to a Job's pod with GPUs that is in no gang.
 *
 * <p>The plugins for queues and for the gangs of KAI, Volcano and scheduler-plugins bring this one. Enable it by name to give it another
 * period, or for the gangs of Kubernetes in a profile without those plugins.
 */
public final class StaleGangEviction implements Plugin, BuiltInPlugin {
  /** The plugin's name in a profile. */
  public static final String NAME = "StaleGangEviction";

  private static final String GRACE_PERIOD = "stalenessGracePeriod";
  private static final String START_ERROR_PERIOD = "startErrorPeriod";

  private StaleGangEviction() {}

  /**
   * Returns the plugin's factory. The argument {@code stalenessGracePeriod} is the time for which a gang may stay below its minimum:
   * {@code 5m} by default, and for ever if it is negative. {@code startErrorPeriod} is the time after which a job that cannot start
   * gives way, and for which its first replacement lets waiting jobs pass: {@code 30m} by default, and never if it is negative.
   *
   * @throws io.berth.framework.config.InvalidArgsException if an argument is unknown or invalid
   */
  public static PluginFactory factory(Map<String, ?> args) {
    ArgsReader reader = ArgsReader.of(NAME + "Args", args);
    Duration gracePeriod = requireNonNullElse(reader.duration(GRACE_PERIOD), Duration.ofMinutes(5));
    Duration startErrorPeriod = requireNonNullElse(reader.duration(START_ERROR_PERIOD), Duration.ofMinutes(30));
    if (startErrorPeriod.isZero()) {
      reader.problems().add(reader.path(START_ERROR_PERIOD), "is zero; use a duration such as 30m, or -1s to turn the rule off");
    }
    reader.finish();
    return handle -> {
      BrokenGangs.of(handle).setGracePeriod(handle.profileName(), gracePeriod);
      if (!startErrorPeriod.isNegative()) {
        BrokenGangs.of(handle).setStartErrorPeriod(handle.profileName(), startErrorPeriod);
      }
      return new StaleGangEviction();
    };
  }

  @Override
  public String name() {
    return NAME;
  }
}
