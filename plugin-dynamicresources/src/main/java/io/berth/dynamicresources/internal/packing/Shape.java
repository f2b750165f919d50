package io.berth.dynamicresources.internal.packing;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.selector.NodeTaint;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.framework.selector.TolerationSet;
import java.util.List;

/** The requests of a pod, and the nodes that it may use. */
record Shape(long milliCpu, long memory, List<Need> needs, Nodes nodes) {
  /** A request for GPUs, which takes the first of its choices that fits. */
  record Need(List<Choice> choices) {}

  /** An ask, and how many devices must serve it. */
  record Choice(Ask ask, long count) {
    /** The count of a request for all matching devices. */
    static final long ALL = -1;
  }

  /** A pod's node selector, required affinity and tolerations. */
  record Nodes(RequiredNodeAffinity affinity, TolerationSet tolerations) {
    boolean include(NodeInfo node) {
      return affinity.matches(node.name(), node.labels())
          && tolerations.firstUntolerated(node.taints(), NodeTaint::preventsScheduling, true) == null;
    }
  }

  /** Returns the number of GPUs that the pod uses wholly or in part, or {@link Choice#ALL}. */
  long gpus() {
    long gpus = 0;
    for (Need need : needs) {
      Choice first = need.choices.get(0);
      if (first.count == Choice.ALL) {
        return Choice.ALL;
      }
      gpus += Math.min(Gpu.MOST_UNITS, first.ask instanceof Ask.Resource resource ? resource.amount() : first.count);
    }
    return gpus;
  }

  /** Returns the shape with CPU and memory rounded down to a power of two. */
  Shape coarse() {
    return new Shape(Long.highestOneBit(milliCpu), Long.highestOneBit(memory), needs, nodes);
  }
}
