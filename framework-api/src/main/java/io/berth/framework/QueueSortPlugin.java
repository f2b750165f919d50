package io.berth.framework;

/**
 * A plugin that decides which waiting pod is tried next. It orders only the pods that are ready for an attempt; a pod that was rejected
 * does not keep later pods from being tried. {@link Plugin} has the terms, and the rules for all plugins.
 *
 * <p>A profile has exactly one such plugin, so disable {@code PrioritySort} when you enable yours. All profiles of a scheduler share one
 * queue. They must name the same plugin, and the instance of the first profile is called.
 *
 * <p>{@link #less} is called on the scheduler's thread, many times whenever a pod enters or leaves the queue, so it must be quick and have
 * no side effects. It must be a strict order, like {@code compare(a, b) < 0} of a {@link java.util.Comparator}. If it throws, the two pods
 * count as equal. Break ties by {@link QueuedPodInfo#timestamp}, so that no pod is passed over for ever:
 *
 * <pre>{@code
 * public final class InteractiveFirst implements QueueSortPlugin {
 *   private static final Comparator<QueuedPodInfo> ORDER = Comparator
 *       .comparing((QueuedPodInfo queued) -> queued.pod().priority(), Comparator.reverseOrder())
 *       .thenComparing(queued -> !queued.pod().labels().containsKey("interactive"))
 *       .thenComparing(QueuedPodInfo::timestamp);
 *
 *   @Override
 *   public String name() {
 *     return "InteractiveFirst";
 *   }
 *
 *   @Override
 *   public boolean less(QueuedPodInfo a, QueuedPodInfo b) {
 *     return ORDER.compare(a, b) < 0;
 *   }
 * }
 * }</pre>
 *
 * <p>The order may depend on the pod, which is sorted again when it is updated. If it depends on anything else, such as a lister or the
 * clock, report each change to {@link Handle#queueOrder}; otherwise pods come out of order. To order teams, and the pods within each,
 * implement {@link GroupSortPlugin}. {@code QueueSortContract} tests a plugin.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface QueueSortPlugin extends Plugin {
  /**
   * Whether {@code a} is popped before {@code b}. Keys are constant while a pod is queued, unless the plugin announces a change
   * through {@link QueueOrder#keysChanged}.
   */
  boolean less(QueuedPodInfo a, QueuedPodInfo b);
}
