package io.berth.scheduler.internal.queue;

import java.util.List;
import java.util.Map;

/**
 * Who registered an event.
 *
 * @param byProfile the registrations that match, by scheduler name, in the order of the plugins; a profile without any is absent
 */
record EventInterest(Map<String, List<Hint<?>>> byProfile) {
  /** Whether anybody did. */
  boolean any() {
    return !byProfile.isEmpty();
  }
}
