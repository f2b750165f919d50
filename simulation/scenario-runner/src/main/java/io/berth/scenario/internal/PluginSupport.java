package io.berth.scenario.internal;

import io.berth.framework.Handle;
import io.berth.framework.Profile;
import java.util.List;
import java.util.ServiceLoader;

/**
 * The parts of a scenario that need the plugins for devices and preemption. The tests of those plugins are scenarios themselves, so
 * {@code berth-testkit-scenario} provides this service to users, and the modules below it provide it in their tests.
 */
public interface PluginSupport {
  /** Returns the provider on the class path. */
  static PluginSupport load() {
    return ServiceLoader.load(PluginSupport.class, PluginSupport.class.getClassLoader()).findFirst().orElseThrow(
        () -> new IllegalStateException("a scenario needs the dependency io.berth:berth-testkit-scenario"));
  }

  /** Returns the profile with which a scenario starts. */
  Profile defaultProfile();

  /** Returns the devices that are held for a nominated pod, each as {@code POOL/DEVICE}. */
  default List<String> heldDevices(Handle handle, String podUid) {
    throw new UnsupportedOperationException("devicesHeldFor needs the dependency io.berth:berth-testkit-scenario");
  }
}
