package io.berth.services.internal.ports;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The nodes that a plugin confines a pod to, for searches that model Filter without calling it. For the scheduler's thread. */
public final class NodeConfinement {
  private Function<PodInfo, @Nullable Rule> rules = pod -> null;

  /** The nodes whose label has one of these values, or with {@code inside} false all other nodes. */
  public record Rule(String label, Set<String> values, boolean inside) {
    public boolean allows(Map<String, String> nodeLabels) {
      return values.contains(nodeLabels.getOrDefault(label, "")) == inside;
    }
  }

  /** Returns the one instance of the handle's scheduler. */
  public static NodeConfinement of(Handle handle) {
    return handle.shared(NodeConfinement.class, NodeConfinement::new);
  }

  public void provide(Function<PodInfo, @Nullable Rule> implementation) {
    rules = implementation;
  }

  /** Returns the rule for the pod's next placement, or {@code null} if it may use all nodes. */
  public @Nullable Rule ruleFor(PodInfo pod) {
    return rules.apply(pod);
  }
}
