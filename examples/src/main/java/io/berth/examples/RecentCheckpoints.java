package io.berth.examples;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.VictimEligibility;
import java.time.Duration;
import java.time.Instant;

/** Never evicts a pod within ten minutes of the checkpoint whose time its annotation gives. */
public final class RecentCheckpoints {
  public static final VictimEligibility RULE = VictimEligibility.byTime(now -> (preemptor, victim, node) -> {
    String checkpoint = victim.pod().getMetadata().getAnnotations().get("example.com/checkpoint");
    Instant end = checkpoint == null ? now : Instant.parse(checkpoint).plus(Duration.ofMinutes(10));
    return now.isBefore(end)
        ? PreemptionEligibility.notEligible("a checkpoint is less than ten minutes old", end)
        : PreemptionEligibility.ELIGIBLE;
  });

  private RecentCheckpoints() {}
}
