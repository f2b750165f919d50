package io.berth.services.internal.counted;

import io.berth.framework.Handle;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.framework.usage.Charge;
import io.berth.framework.usage.CountedResource;
import io.berth.framework.usage.Usage;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The amounts of a {@link CountedResource} that pods need, by pool. They are the keys of usage books, so the user's function is called once
 * for each version of a pod. Each map is sorted, and has only positive amounts.
 */
final class CountedNeeds {
  /** With this bound, no sum over the pods of a cluster overflows. */
  private static final long LARGEST = 1_000_000_000_000L;

  private final String plugin;
  private final Function<PodInfo, Map<String, Long>> function;
  private final Usage<Need> usage;

  /** The key of a pod. It has the node, so that listeners also learn of a pod that is bound elsewhere than it was reserved. */
  private record Need(Map<String, Long> amounts, String node) {}

  CountedNeeds(Handle handle, String plugin, Function<PodInfo, Map<String, Long>> function) {
    this.plugin = plugin;
    this.function = function;
    this.usage = handle.usage(pod -> new Need(orNothing(pod), pod.nodeName()), pod -> Resources.EMPTY);
  }

  /** Returns the needs of the pod that is being scheduled. An exception of the user's function fails its attempt. */
  Map<String, Long> requested(PodInfo pod) {
    Map<String, Long> needs = new TreeMap<>();
    function.apply(pod).forEach((pool, amount) -> {
      if (amount < 0 || amount > LARGEST) {
        throw new IllegalArgumentException("pod " + pod.key() + " needs " + amount + ", but a need must be between 0 and " + LARGEST);
      }
      if (amount > 0) {
        needs.put(pool, amount);
      }
    });
    return needs.isEmpty() ? Map.of() : Collections.unmodifiableMap(needs);
  }

  /** Returns the needs of another pod. If they cannot be read they are empty, so that one bad pod does not stop all others. */
  Map<String, Long> counted(PodInfo pod) {
    Charge<Need> charge = usage.charge(pod.uid());
    return charge != null && isSameVersion(charge.pod(), pod) ? charge.key().amounts : orNothing(pod);
  }

  @SuppressWarnings("ReferenceEquality") // pods are read-only, and a deep comparison would cost more than the user's function
  private static boolean isSameVersion(PodInfo a, PodInfo b) {
    return a.pod() == b.pod();
  }

  private Map<String, Long> orNothing(PodInfo pod) {
    return PluginExceptions.get(plugin, "the function for a pod's need", () -> requested(pod), failure -> Map.of());
  }

  /** Returns what the pod with this UID has now, which is nothing unless it is on a node. */
  Map<String, Long> allocatedTo(String uid) {
    Charge<Need> charge = usage.charge(uid);
    return charge != null && charge.allocated() ? charge.key().amounts : Map.of();
  }

  /** Returns the node of the pod with this UID, or the empty string. */
  String nodeOf(String uid) {
    Charge<Need> charge = usage.charge(uid);
    return charge == null ? "" : charge.pod().nodeName();
  }

  /** Returns whether the pod with this UID is pending or on a node. */
  boolean exists(String uid) {
    return usage.charge(uid) != null;
  }

  /** Adds a listener for the UID of each pod that has changed, also in a step of a trial. */
  void addListener(Consumer<String> listener) {
    usage.addListener((before, after) -> listener.accept(Objects.requireNonNull(after == null ? before : after).pod().uid()));
  }

  /** Adds a listener for the UID of each pod whose needs have changed. */
  void onChangedNeeds(Consumer<String> listener) {
    usage.addListener((before, after) -> {
      if (before != null && after != null && !before.key().amounts.equals(after.key().amounts)) {
        listener.accept(after.pod().uid());
      }
    });
  }
}
