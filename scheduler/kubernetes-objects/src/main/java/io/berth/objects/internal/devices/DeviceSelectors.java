package io.berth.objects.internal.devices;

import io.berth.framework.Handle;
import io.fabric8.kubernetes.api.model.resource.v1.Device;

/**
 * The evaluation of CEL device selectors, for plugins that reason about devices without allocating them. The plugin that allocates
 * devices provides it. One instance serves all profiles of a scheduler, on the scheduler's thread.
 */
public final class DeviceSelectors {
  private Evaluator evaluator = (expression, driver, device) -> true;

  private DeviceSelectors() {}

  /** An implementation of the selector language. */
  @FunctionalInterface
  public interface Evaluator {
    /** Returns whether the expression selects the device; false if the expression is invalid or fails. */
    boolean matches(String expression, String driver, Device device);
  }

  /** Returns the scheduler's instance. */
  public static DeviceSelectors of(Handle handle) {
    return handle.shared(DeviceSelectors.class, DeviceSelectors::new);
  }

  /** Sets the implementation. Without one, every expression selects every device. */
  public void provide(Evaluator implementation) {
    evaluator = implementation;
  }

  /** Returns whether the expression selects the device. Results are not cached. */
  public boolean matches(String expression, String driver, Device device) {
    return evaluator.matches(expression, driver, device);
  }
}
