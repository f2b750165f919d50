package io.berth.simulator.internal.kubelet;

import io.berth.framework.internal.GoDurations;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The annotations that make the containers of a simulated pod fail. No scheduler reads them. */
public final class ContainerFaults {
  /** The time from each start of the containers to their crash. */
  public static final String CRASH_AFTER = "berth.io/simulated-crash-after";

  /** The reason for which the containers never start. */
  public static final String START_ERROR = "berth.io/simulated-start-error";

  public static final List<String> START_ERRORS = List.of("ImagePullBackOff", "CreateContainerConfigError");

  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final Duration LONGEST = Duration.ofDays(100 * 365);

  private ContainerFaults() {}

  /** Returns the time to a crash; empty if the pod has none or an invalid one. */
  public static Optional<Duration> crashAfter(Pod pod) {
    return Optional.ofNullable(pod.getMetadata().getAnnotations().get(CRASH_AFTER)).flatMap(ContainerFaults::parseTime);
  }

  /** Returns the time; empty unless the text is a duration from a second to a hundred years. */
  public static Optional<Duration> parseTime(String text) {
    return Optional.ofNullable(GoDurations.parseWithDays(text))
        .filter(time -> time.compareTo(SHORTEST) >= 0 && time.compareTo(LONGEST) <= 0);
  }

  /** Returns the reason for which the pod's containers wait for ever; empty if it has none or an unknown one. */
  public static Optional<String> startError(Pod pod) {
    return Optional.ofNullable(pod.getMetadata().getAnnotations().get(START_ERROR)).filter(START_ERRORS::contains);
  }
}
