package io.berth.conformance.callbacks;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The methods that a user implements and a scheduler calls: those of all public interfaces of the engine and the plugins, except the ones
 * listed here. A new interface or method counts as a callback until it is listed.
 */
final class Callbacks {
  private static final String MODULES =
      "io\\.berth\\.(framework|scheduler|plugins|preemption|dynamicresources|opsche|resize\\.plugins)\\.[\\w.]+";

  /** The scheduler implements these, and plugins call them. */
  private static final Set<String> SERVICES = Set.of("Handle", "Cancellation", "EventPublisher", "NodeToStatus", "PluginsRunner",
      "PodActivator", "PodInPreBind", "PodNominator", "QueueOrder", "QueuedPodInfo", "Snapshot", "WaitingPod", "Informer", "Lister",
      "DeviceClassResolver", "DeviceTotals", "Reservation", "RoomService", "VictimRules", "Planning", "Trial",
      "PodGroupState", "PodGroups", "Usage", "CountedResource");

  /** The scheduler runs on these. It has no pod at hand for them, and cannot work around them. */
  private static final Set<String> PLATFORM = Set.of("Timers", "Timers.Timer", "Cluster", "ClusterEvents", "ClusterEvents.Watch",
      "ClusterSession", "ClusterWrites", "EventRecorder", "SchedulerMetrics", "Counter", "Gauge", "Histogram");

  /** Only the user's own plugin or program calls these, directly or through a helper. */
  private static final Set<String> CALLED_BY_USER = Set.of("PreemptionEvaluator.PossibleVictims", "DeviceClassLister",
      "PreemptorEligibility.and", "VictimEligibility.and", "VictimOrder.then", "EffectiveRequests.name", "SchedulerSettings",
      "Solver.solveNow");

  private Callbacks() {}

  /** Returns the callbacks in a fixed order. The JDK's two stand for tasks, timers and actions of cancellation, and for usage keys. */
  static List<Method> all() throws IOException, ReflectiveOperationException {
    List<Class<?>> types = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of("../packaging/api.txt"))) {
      if (line.matches(MODULES)) {
        types.addAll(List.of(Class.forName(line).getNestMembers()));
      }
    }
    Stream<Method> own = types.stream()
        .filter(type -> type.isInterface() && !type.isSealed() && Modifier.isPublic(type.getModifiers()) && !isListed(nameOf(type)))
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(
            method -> Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()) && !isListed(nameOf(method)));
    return Stream.concat(own, Stream.of(Runnable.class.getMethod("run"), Function.class.getMethod("apply", Object.class)))
        .sorted(Comparator.comparing(Method::toString)).toList();
  }

  private static boolean isListed(String name) {
    return SERVICES.contains(name) || PLATFORM.contains(name) || CALLED_BY_USER.contains(name);
  }

  static String nameOf(Method method) {
    return nameOf(method.getDeclaringClass()) + "." + method.getName();
  }

  private static String nameOf(Class<?> type) {
    return type.getName().substring(type.getPackageName().length() + 1).replace('$', '.');
  }
}
