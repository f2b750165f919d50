package io.berth.framework;

/**
 * The start and the end of a plugin that owns a connection or a periodic task. Both methods are called once, on the scheduler's thread,
 * and must not block. A plugin that needs no start may implement only {@link AutoCloseable}, as upstream's implement {@code io.Closer}.
 *
 * <p>A plugin that only reads one value from a service needs neither method; see {@link Handle#poll}. This one asks about each pending pod:
 *
 * <pre>{@code
 * public void start() {
 *   askAboutAll();
 *   handle.every(REFRESH, this::askAboutAll);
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
