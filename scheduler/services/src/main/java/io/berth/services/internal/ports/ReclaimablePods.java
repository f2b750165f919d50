package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** An estimate of the pods that a reclaim could evict, for advice by other plugins. It decides nothing. For the scheduler's thread. */
public final class ReclaimablePods {
  private Function<PodInfo, Optional<Predicate<PodInfo>>> estimate = pod -> Optional.empty();

  /** Returns the one instance of the handle's scheduler. */
  public static ReclaimablePods of(Handle handle) {
    return handle.shared(ReclaimablePods.class, ReclaimablePods::new);
  }

  public void provide(Function<PodInfo, Optional<Predicate<PodInfo>>> implementation) {
    estimate = implementation;
  }

  /** Returns a test for the running pods that this pending pod could take room from, or nothing if it may not reclaim. */
  public Optional<Predicate<PodInfo>> forPod(PodInfo pod) {
    return estimate.apply(pod);
  }
}
