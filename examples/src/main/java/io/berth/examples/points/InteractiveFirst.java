package io.berth.examples.points;

import io.berth.framework.QueueSortPlugin;
import io.berth.framework.QueuedPodInfo;
import java.util.Comparator;

/** Orders pods by priority, then those with the label {@code interactive} first, then the longest wait first. */
public final class InteractiveFirst implements QueueSortPlugin {
  private static final Comparator<QueuedPodInfo> ORDER = Comparator
      .comparing((QueuedPodInfo queued) -> queued.pod().priority(), Comparator.reverseOrder())
      .thenComparing(queued -> !queued.pod().labels().containsKey("interactive"))
      .thenComparing(QueuedPodInfo::timestamp);

  @Override
  public String name() {
    return "InteractiveFirst";
  }

  @Override
  public boolean less(QueuedPodInfo a, QueuedPodInfo b) {
    return ORDER.compare(a, b) < 0;
  }
}
