package io.berth.framework.disruption.internal;

import io.berth.framework.Handle;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** The port through which tenant queues have a preemption rank its victims by their {@link Loss}. */
public final class LossEstimates {
  private BiFunction<PodInfo, VictimRules, Optional<Estimate>> provider = (preemptor, rules) -> Optional.empty();

  /** The losses as of one decision. */
  public interface Estimate {
    /** Returns the loss of these victims, and of the pods that must leave with them. */
    Loss of(List<PodInfo> victims);

    /** Returns whether a gang without any possible victim leaves the room of leaving pods to the order of the queues. */
    boolean keepsOrder();
  }

  private LossEstimates() {}

  /** Returns the instance of the handle's scheduler. */
  public static LossEstimates of(Handle handle) {
    return handle.shared(LossEstimates.class, LossEstimates::new);
  }

  /** Sets the function behind {@link #forPreemptor}. Call it while plugins are created. */
  public void provide(BiFunction<PodInfo, VictimRules, Optional<Estimate>> function) {
    provider = function;
  }

  /** Returns an estimate if the preemptor has a queue. Any other pod gets upstream's victims. */
  public Optional<Estimate> forPreemptor(PodInfo preemptor, VictimRules rules) {
    return provider.apply(preemptor, rules);
  }
}
