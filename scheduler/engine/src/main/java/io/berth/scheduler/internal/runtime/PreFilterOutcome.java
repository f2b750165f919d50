package io.berth.scheduler.internal.runtime;

import io.berth.framework.Status;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the PreFilter plugins decided together.
 *
 * @param status success, a rejection, or an error
 * @param nodes the only nodes to look at, or {@code null} for all
 * @param narrowedBy the plugins that narrowed the nodes down, sorted by name
 * @param excludesNominatedNode whether a plugin has ruled out the node that the pod is nominated to
 */
public record PreFilterOutcome(Status status, @Nullable Set<String> nodes, List<String> narrowedBy, boolean excludesNominatedNode) {
  static final PreFilterOutcome ALL_NODES = new PreFilterOutcome(Status.SUCCESS, null, List.of(), false);

  static PreFilterOutcome failed(Status status) {
    return new PreFilterOutcome(status, null, List.of(), false);
  }

  /** Returns the status of a node that is not among {@link #nodes}. */
  public Status excluded() {
    return Status.unresolvable("node(s) didn't satisfy plugin(s) [" + String.join(" ", narrowedBy) + "]");
  }
}
