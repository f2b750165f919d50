package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.PodActivator;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Lets a plugin spare a pod of a {@linkplain SchedulingRules#LONG_QUEUE long queue} the cycle for which the end of other pods has woken it. */
public final class NeedlessCycles {
  private final List<Runnable> listeners = new ArrayList<>();
  private @Nullable BiConsumer<List<PodInfo>, Set<String>> offers;

  private NeedlessCycles() {}

  /** Returns those of the handle's scheduler. */
  public static NeedlessCycles of(Handle handle) {
    return handle.shared(NeedlessCycles.class, NeedlessCycles::new);
  }

  /** Adds a callback for each cycle that is spared, for a plugin that could use the freed room on other nodes. It must be cheap. */
  public void onSpared(Runnable callback) {
    listeners.add(callback);
  }

  /** Reports that the rule has spared a cycle. */
  public void spared() {
    listeners.forEach(Runnable::run);
  }

  /** Sets the scheduling queue's receiver of {@link #offer}. */
  public void connect(BiConsumer<List<PodInfo>, Set<String>> queue) {
    offers = queue;
  }

  /** Activates the pods that a hold has kept from these nodes. With a rule, only those that could use them have a cycle. */
  public void offer(List<PodInfo> keptOut, Set<String> nodes, PodActivator activator) {
    if (offers == null) {
      activator.activate(keptOut);
    } else {
      offers.accept(keptOut, nodes);
    }
  }
}
