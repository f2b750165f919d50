package io.berth.simulator;

import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.kubelet.KubeletEnvironment;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The environment that {@link KubeletOptions} describe: containers take fixed times, and nothing keeps them from starting. */
final class OptionsEnvironment implements KubeletEnvironment {
  private final KubeletOptions options;

  OptionsEnvironment(KubeletOptions options) {
    this.options = options;
  }

  @Override
  public boolean serves(Pod pod) {
    return true;
  }

  @Override
  public boolean checksNewPods() {
    return true;
  }

  @Override
  public boolean completesLoadedResizes() {
    return true;
  }

  @Override
  public boolean mayRun(Pod pod) {
    return true;
  }

  @Override
  public Optional<Duration> timeToStop(Pod pod) {
    return Optional.of(delayWithin(pod.getMetadata().getDeletionGracePeriodSeconds()));
  }

  @Override
  public int exitCode(Pod pod) {
    if (PodRules.isTerminating(pod) && pod.getMetadata().getFinalizers().isEmpty()) {
      return PodRules.KILLED;
    }
    return options.failing().test(pod) ? 1 : 0;
  }

  @Override
  public Optional<End> endOf(Pod pod, Instant admitted, @Nullable Instant started) {
    Optional<End> done = started == null ? Optional.empty() : options.runTime().apply(pod).map(time -> new End(started.plus(time), false));
    Long seconds = pod.getSpec().getActiveDeadlineSeconds();
    if (seconds == null) {
      return done;
    }
    String start = pod.getStatus().getStartTime();
    Instant deadline = (start == null ? admitted : Instant.parse(start)).plusSeconds(Math.min(seconds, Integer.MAX_VALUE));
    Instant stopped = deadline.plus(delayWithin(pod.getSpec().getTerminationGracePeriodSeconds()));
    return done.filter(end -> end.at().isBefore(stopped)).or(() -> Optional.of(new End(stopped, true)));
  }

  private Duration delayWithin(@Nullable Long graceSeconds) {
    Duration delay = options.terminationDelay();
    return graceSeconds == null || delay.compareTo(Duration.ofSeconds(graceSeconds)) < 0 ? delay : Duration.ofSeconds(graceSeconds);
  }
}
