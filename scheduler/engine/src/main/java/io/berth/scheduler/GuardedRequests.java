package io.berth.scheduler;

import static java.util.Objects.requireNonNull;

import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.PodResources;
import io.berth.framework.resource.QuantityFormatException;
import io.fabric8.kubernetes.api.model.Pod;

/** A user's formula for requests. A pod for which it fails is counted by upstream's rule, since it takes room on its node all the same. */
record GuardedRequests(EffectiveRequests formula, EffectiveRequests fallback) implements EffectiveRequests {
  @Override
  public PodResources of(Pod pod) {
    try {
      return requireNonNull(formula.of(pod), "it returned null");
    } catch (QuantityFormatException unreadablePod) {
      throw unreadablePod;
    } catch (Exception e) {
      PluginExceptions.report("", "the formula of effectiveRequests", e);
      return fallback.of(pod);
    }
  }

  @Override
  public String name() {
    return formula.name();
  }
}
