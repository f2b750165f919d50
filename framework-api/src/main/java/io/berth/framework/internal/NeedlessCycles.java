package io.berth.framework.internal;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets a plugin spare a pod of a {@linkplain Followers#LONG_QUEUE long queue} the cycle for which the end of other pods has woken it. */
public final class NeedlessCycles {
  private @Nullable Rule rule;

  /** It is asked when the pod is next in line, and only if its last failure had a {@linkplain FailureSigner signature}. */
  public interface Rule {
    /** Returns whether a cycle could help a pod that these plugins have rejected, if only these nodes have lost pods since. */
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
}
