package io.berth.objects.internal.workloads;

import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The kinds, labels and habits of one operator, for the scheduler and for simulations. {@link Operators} asks all implementations, so each
 * gives the default answer for the pods of others. A fact that has no counterpart in another operator is a static member of its class.
 */
interface Operator {
  /** A kind of workload, with its API group. */
  record Kind(String group, String name, List<KindTrait> traits) {
    static Kind of(String group, String name, KindTrait... traits) {
      return new Kind(group, name, List.of(traits));
    }
  }

  List<Kind> kinds();

  /** Returns the keys of the labels that make a pod a {@linkplain LongRunning session}. */
  default Set<String> sessionLabels() {
    return Set.of();
  }

  /** See {@link Operators#leaderLabel}. */
  default String leaderLabel(UnaryOperator<String> valueOfLabel) {
    return "";
  }

  /** See {@link Operators#isAwaitedByWorkers}. */
  default boolean isAwaitedByWorkers(PodInfo pod) {
    return false;
  }

  /** See {@link Operators#restartsGroupOf}. */
  default boolean restartsGroupOf(PodInfo lost, boolean hasFailed) {
    return false;
  }
}
