package io.berth.services.internal.ports;

import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The alternatives of unallocated claims that queues allow. The allocator skips the others, and so a queue need not charge them. Filter may
 * read this from other threads while the scheduler's thread waits. A claim is given as {@code namespace/name}, and an alternative as
 * {@code request/subrequest}.
 */
public interface AlternativeRules {
  /** Allows all alternatives. */
  AlternativeRules NONE = new AlternativeRules() {};

  default boolean allows(String claim, String alternative, String node) {
    return true;
  }

  /** Returns the values that restrict the claim, if any do. Equal claims with equal restrictions get the same answers. */
  default List<?> restrictionsOf(String claim) {
    return List.of();
  }

  /** Must be called when a pod's cycle has reserved these devices for a claim. */
  default void decided(PodInfo pod, String claim, AllocationResult devices, String node) {}

  /**
   * Returns, by UID, the most GPUs for the claims that replace those of the pods which a plan moves. Pods without a bound are left out.
   *
   * @param placed the plan's pending pods, with their new nodes
   */
  default Map<String, BigDecimal> gpusForReplacements(List<PodInfo> moved, List<PodInfo> placed) {
    return Map.of();
  }

  /** Divides so many GPUs among the unallocated claims of a replacement. */
  default void keepTo(PodInfo replacement, BigDecimal gpus) {}

  /** Runs steps of a trial in which the claims of these removed pods are charged like those of their replacements. */
  default <T> T withNewClaims(List<PodInfo> removed, Supplier<T> steps) {
    return steps.get();
  }

  /** Returns the plugins whose events may raise a ceiling. */
  default List<String> plugins() {
    return List.of();
  }
}
