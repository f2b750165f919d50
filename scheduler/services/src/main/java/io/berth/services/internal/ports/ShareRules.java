package io.berth.services.internal.ports;

import io.berth.framework.model.PodInfo;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The answers of {@code FairShare} to the other modules. The defaults are those of a scheduler without it. For the scheduler's thread. */
public interface ShareRules {
  ShareRules NONE = new ShareRules() {};

  /** Returns the time from which the age of an evicted pod's replacement counts, or {@code null} for any other pod. */
  default @Nullable Instant inheritedTime(PodInfo pod) {
    return null;
  }

  /** Returns the rule for {@link SchedulerRule#SKIPS_NEEDLESS_CYCLES}. Empty without that switch. */
  default Optional<WakeUpRule> wakeUpRule() {
    return Optional.empty();
  }

  /** Returns an estimate of the running pods that this pending pod could take room from, or nothing if it may not reclaim. For advice. */
  default Optional<Predicate<PodInfo>> reclaimableFor(PodInfo pod) {
    return Optional.empty();
  }
}
