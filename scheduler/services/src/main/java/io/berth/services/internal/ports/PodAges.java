package io.berth.services.internal.ports;

import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.ObjectTimes;
import java.time.Instant;
import java.util.function.Supplier;

/** The age by which waiting pods are ordered. It counts from a pod's creation, unless the pod has inherited that of an evicted pod. */
public final class PodAges {
  private final Supplier<ShareRules> shareRules;
  private final Supplier<SchedulingRules> rules;
  private final Timers timers;

  public PodAges(Supplier<ShareRules> shareRules, Supplier<SchedulingRules> rules, Timers timers) {
    this.shareRules = shareRules;
    this.rules = rules;
    this.timers = timers;
  }

  /** Returns the time from which the pod's age counts; the present for a pod without a creation timestamp. */
  public Instant since(PodInfo pod) {
    Instant earlier = areInherited() ? shareRules.get().inheritedTime(pod) : null;
    return earlier != null ? earlier : ObjectTimes.creationOf(pod.pod()).orElseGet(timers::now);
  }

  /** Returns {@link #since} if ages are inherited, and otherwise one time for all pods. For orders that go by arrival in that case. */
  public Instant sinceIfInherited(PodInfo pod) {
    return areInherited() ? since(pod) : Instant.EPOCH;
  }

  private boolean areInherited() {
    return rules.get().has(SchedulerRule.INHERITS_AGES);
  }
}
