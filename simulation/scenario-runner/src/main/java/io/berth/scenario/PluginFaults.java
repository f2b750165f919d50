package io.berth.scenario;

import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.internal.PluginExceptions;
import io.berth.scheduler.Scheduler;
import io.berth.services.internal.room.SignatureCheck;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespaced;
import java.util.HashSet;
import java.util.Set;

/** The exceptions of plugins in all runs of one scenario. Each is printed once, and in a strict scenario it ends the run. */
final class PluginFaults {
  private final Set<String> printed = new HashSet<>();
  private boolean strict;

  void beStrict() {
    strict = true;
  }

  boolean isStrict() {
    return strict;
  }

  void warnOnce(String message) {
    if (printed.add(message)) {
      warn(message);
    }
  }

  void schedulerBuilt(World world, Scheduler scheduler) {
    LikelyMistakes.of(world.handle()).reportTo(this::warnOnce);
    if (strict) {
      SignatureCheck.enable(scheduler.room(), message -> world.violated("victim signature", message));
    }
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
      System.err.println("Scenario: " + description + (strict ? "" : ". Call strict() on the scenario to fail for this."));
      System.err.print(PluginExceptions.trace(exception));
    }
    if (strict) {
      world.violated("plugin exception", description);
    }
  }

  /** Reports a scenario that a test has built but not run. */
  void neverRan() {
    String message = "a scenario was not run, so it has checked nothing; end it with run() or schedule(pod)";
    if (strict) {
      throw new AssertionError(message);
    }
    warn(message);
  }

  /** Prints a warning, since tests often have no logger. */
  static void warn(String message) {
    System.err.println("Scenario: " + message);
  }
}
