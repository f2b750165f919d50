package io.berth.examples.points;

import io.berth.framework.GroupSortPlugin;
import io.berth.framework.QueuedPodInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;

/** Lets namespaces take turns, as long as their next pods have the same priority. */
public final class NamespacesTakeTurns implements GroupSortPlugin<Integer> {
  @Override
  public String name() {
    return "NamespacesTakeTurns";
  }

  @Override
  public List<String> groupPath(PodInfo pod) {
    return List.of(pod.namespace());
  }

  @Override
  public Integer groupKey(String group, PodInfo next) {
    return next.priority();
  }

  @Override
  public int compareGroups(Integer a, Integer b) {
    return Integer.compare(b, a);
  }

  @Override
  public boolean less(QueuedPodInfo a, QueuedPodInfo b) {
    int byPriority = Integer.compare(b.pod().priority(), a.pod().priority());
    return byPriority == 0 ? a.timestamp().isBefore(b.timestamp()) : byPriority < 0;
  }
}
