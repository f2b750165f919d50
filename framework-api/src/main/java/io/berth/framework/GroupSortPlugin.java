package io.berth.framework;

import io.berth.framework.model.PodInfo;
import java.util.List;

/**
 * A QueueSort plugin that arranges the active queue in nested groups. The scheduler descends into the first group of each level, and pops
 * the first pod by {@link #less}. A group's own pods come before its subgroups, so pods without a group come first of all.
 *
 * <p>A group's key is cached until the group gains or loses a pod, or until {@link QueueOrder#groupChanged} names the group or a subgroup.
 * All methods are called on the scheduler's thread. Has no counterpart upstream.
 *
 * <p>It takes the place of {@code PrioritySort}, which need not be disabled. All profiles share one queue, so that holds for the other
 * profiles too.
 *
 * <p>The rules and the kit of {@link QueueSortPlugin} apply. Here equal keys make namespaces take turns:
 *
 * <pre>{@code
 * public final class NamespacesTakeTurns implements GroupSortPlugin<Integer> {
 *   @Override
 *   public String name() {
 *     return "NamespacesTakeTurns";
 *   }
 *
 *   @Override
 *   public List<String> groupPath(PodInfo pod) {
 *     return List.of(pod.namespace());
 *   }
 *
 *   @Override
 *   public Integer groupKey(String group, PodInfo next) {
 *     return next.priority();
 *   }
 *
 *   @Override
 *   public int compareGroups(Integer a, Integer b) {
 *     return Integer.compare(b, a);
 *   }
 *
 *   @Override
 *   public boolean less(QueuedPodInfo a, QueuedPodInfo b) {
 *     int byPriority = Integer.compare(b.pod().priority(), a.pod().priority());
 *     return byPriority == 0 ? a.timestamp().isBefore(b.timestamp()) : byPriority < 0;
 *   }
 * }
 * }</pre>
 *
 * @param <K> the immutable sort key of a group
 */
public interface GroupSortPlugin<K> extends QueueSortPlugin {
  /** Returns the pod's groups, outermost first. Called when the pod is queued or updated, and after {@link QueueOrder#keysChanged}. */
  List<String> groupPath(PodInfo pod);

  /** Returns the key of a group, given the pod that would be popped from it next. */
  K groupKey(String group, PodInfo next);

  /** Compares the keys of two sibling groups; the smaller goes first. Equal groups take turns. */
  int compareGroups(K a, K b);

  /** Called when a pod is popped, for each level at which its group had a waiting sibling, outermost first. */
  default void groupChosen(PodInfo pod, K chosen, K runnerUp) {}
}
