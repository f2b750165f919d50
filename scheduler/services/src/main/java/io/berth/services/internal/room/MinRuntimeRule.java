package io.berth.services.internal.room;

import io.berth.framework.VictimEligibility;
import java.time.Instant;

/** A victim rule with minimum run times, which a search can {@linkplain RoomTracker#victimRulesAt ask about a later time}. */
public interface MinRuntimeRule extends VictimEligibility {
  /** Returns this rule without the minimum run times that end by the horizon. */
  VictimEligibility lookingAheadTo(Instant horizon);
}
