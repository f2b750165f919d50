package io.berth.objects.internal.devices;

import io.fabric8.kubernetes.api.model.resource.v1.Device;

/** An implementation of the language of device selectors, for code that reasons about devices without allocating them. */
@FunctionalInterface
public interface SelectorEvaluator {
  /** Returns whether the expression selects the device; false if the expression is invalid or fails. Results are not cached. */
  boolean matches(String expression, String driver, Device device);
}
