package io.berth.whatif.result;

import java.util.List;
import java.util.Map;

/** The nodes that can be drained so that each of their pods runs again. */
public interface DrainResult extends Answer {
  /** Returns the nodes that can be drained, in an order that works once all of them are cordoned. */
  List<String> order();

  /** Returns the nodes that cannot be drained, each with its obstacles. */
  Map<String, List<String>> blocked();

  /** Returns the effects of draining the nodes of {@link #order} on pods. */
  List<PodChange> changes();

  /** Returns whether all the nodes can be drained. */
  default boolean drainable() {
    return blocked().isEmpty();
  }
}
