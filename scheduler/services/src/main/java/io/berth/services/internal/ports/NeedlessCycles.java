package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.PodActivator;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.FailureSigner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Lets a plugin spare a pod of a {@linkplain SchedulingRules#LONG_QUEUE long queue} the cycle for which the end of other pods has woken it. */
public final class NeedlessCycles {
  private final List<Runnable> listeners = new ArrayList<>();
  private @Nullable Rule rule;
  private @Nullable BiConsumer<List<PodInfo>, Set<String>> offers;

  /** It is asked only about pods whose last failure had a {@linkplain FailureSigner signature}. */
  public interface Rule {
    /** Returns the name of the pod's tenant queue, or {@code null} if the pod must be retried whenever a hint says so. */
    @Nullable String lineOf(PodInfo pod);

    /** Returns whether a change of one node's pods, claims or holds can lift the plugin's rejections of the pod only on that node. */
    boolean isAboutOneNode(String plugin, PodInfo pod);

    /** Returns whether a count shows that {@link #mayGain} is false. It is asked for every waiting pod, so it must be cheap. */
    boolean isRuledOut(PodInfo pod, Set<String> rejectedBy, Set<String> nodes);

    /** Returns whether a cycle could help a pod that these plugins have rejected, if only these nodes have been freed since. */
    boolean mayGain(PodInfo pod, Set<String> rejectedBy, Set<String> nodes);
  }

  private NeedlessCycles() {}

  /** Returns those of the handle's scheduler. */
  public static NeedlessCycles of(Handle handle) {
    return handle.shared(NeedlessCycles.class, NeedlessCycles::new);
  }

  /** Sets the rule. Call it while plugins are created. */
  public void provide(Rule value) {
    rule = value;
  }

  public Optional<Rule> rule() {
    return Optional.ofNullable(rule);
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
