package io.berth.objects.internal.workloads;

import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.stream.Stream;

/** LeaderWorkerSets, and the labels of their pods. */
public final class LeaderWorkerSetPods implements Operator {
  public static final String NAME_LABEL = "leaderworkerset.sigs.k8s.io/name";
  public static final String GROUP_INDEX_LABEL = "leaderworkerset.sigs.k8s.io/group-index";
  public static final String REVISION_LABEL = "leaderworkerset.sigs.k8s.io/template-revision-hash";
  private static final String WORKER_INDEX_LABEL = "leaderworkerset.sigs.k8s.io/worker-index";

  LeaderWorkerSetPods() {}

  @Override
  public List<Kind> kinds() {
    return List.of(Kind.of("leaderworkerset.x-k8s.io", "LeaderWorkerSet", KindTrait.MINIMUM_IN_SPEC, KindTrait.NO_SCHEDULER_PLUGINS_GROUP));
  }

  @Override
  public boolean isAwaitedByWorkers(PodInfo pod) {
    return "0".equals(pod.labels().get(WORKER_INDEX_LABEL));
  }

  /** A LeaderWorkerSet also reacts to the restart of a container, and then deletes the pod itself. */
  @Override
  public boolean restartsGroupOf(PodInfo lost, boolean hasFailed) {
    return lost.labels().containsKey(NAME_LABEL) && (hasFailed || hasRestartedContainer(lost));
  }

  private static boolean hasRestartedContainer(PodInfo pod) {
    return Stream.ofNullable(pod.pod().getStatus()).flatMap(status -> status.getContainerStatuses().stream())
        .anyMatch(container -> container.getRestartCount() != null && container.getRestartCount() > 0);
  }
}
