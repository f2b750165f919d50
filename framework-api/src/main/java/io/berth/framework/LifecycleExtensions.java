package io.berth.framework;

/**
 * The start and the end of a plugin that owns a connection or a periodic task. Both methods are called once, on the scheduler's thread,
 * and must not block. A plugin that needs no start may implement only {@link AutoCloseable}, as upstream's implement {@code io.Closer}.
 *
 * <p>This plugin polls a service, with one call at a time:
 *
 * <pre>{@code
 * public void start() {
 *   poll();
 *   handle.every(Duration.ofSeconds(10), this::poll);
 * }
 *
 * private void poll() {
 *   if (polling) {
 *     return; // One call at a time, or a service that hangs would take all workers.
 *   }
 *   polling = true;
 *   handle.blocking(this::fetch).whenComplete((answer, failure) -> {
 *     polling = false;
 *     if (failure == null) {
 *       update(answer);
 *     } else {
 *       failures.increment();
 *     }
 *   });
 * }
 * }</pre>
 */
public interface LifecycleExtensions extends Plugin, AutoCloseable {
  /**
   * Called after the first lists and before the first cycle, in the profile's order. The whole handle is available, but listers must be
   * requested in the factory. If this method throws, the scheduler becomes unhealthy and binds no pods.
   */
  default void start() {}

  /** Called when the scheduler closes, in reverse order, even if it never started. Writes to the cluster are refused by then. */
  @Override
  default void close() {}
}
