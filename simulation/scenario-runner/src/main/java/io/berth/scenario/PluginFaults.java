package io.berth.scenario;

import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.internal.PluginExceptions;
import io.berth.scheduler.Scheduler;
import io.berth.services.internal.room.SignatureCheck;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespaced;
import java.util.HashSet;
import java.util.Set;

/** The exceptions of plugins in all runs of one scenario. Each is printed once, and ends the run unless the test allows it. */
final class PluginFaults {
  private final Set<String> printed = new HashSet<>();
  private boolean allowsExceptions;

  void allowExceptions(boolean allowed) {
    allowsExceptions = allowed;
  }

  void warnOnce(String message) {
    if (printed.add(message)) {
      warn(message);
    }
  }

  void schedulerBuilt(World world, Scheduler scheduler) {
    LikelyMistakes.of(world.handle()).reportTo(this::warnOnce);
    SignatureCheck.enable(scheduler.room(), message -> world.violated("victim signature", message));
  }

  /** The cluster drops the namespace of such an object, so a plugin that looks for it there finds nothing. */
  void checkNamespace(HasMetadata object) {
    Class<?> type = object.getClass();
    String namespace = object.getMetadata() == null ? null : object.getMetadata().getNamespace();
    if (namespace != null && !namespace.isEmpty() && !(object instanceof Namespaced) && !type.getName().startsWith("io.fabric8.")) {
      warnOnce("a " + type.getSimpleName() + " has a namespace, which is dropped because the kind is cluster-scoped; "
          + "let the class implement Namespaced, or leave the namespace out");
    }
  }

  void pluginThrew(World world, String plugin, Throwable exception) {
    String description = PluginExceptions.describe(plugin, exception);
    world.story().tell(description);
    if (printed.add(description)) {
      System.err
          .println("Scenario: " + description + (allowsExceptions ? "" : ". If the test expects this, call allowPluginExceptions()."));
      System.err.print(PluginExceptions.trace(exception));
    }
    if (!allowsExceptions) {
      world.violated("plugin exception", description);
    }
  }

  /** Prints a warning, since tests often have no logger. */
  static void warn(String message) {
    System.err.println("Scenario: " + message);
  }
}
