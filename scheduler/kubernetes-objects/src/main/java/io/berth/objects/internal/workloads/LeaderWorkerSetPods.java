package io.berth.objects.internal.workloads;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.workloads.GangSpec.InSegment;
import io.berth.objects.internal.workloads.GangSpec.Leader;
import io.berth.objects.internal.workloads.GangSpec.Loss;
import io.berth.objects.internal.workloads.GangSpec.Order;
import io.berth.objects.internal.workloads.GangSpec.Role;
import io.berth.objects.internal.workloads.GangSpec.Seat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** LeaderWorkerSets, and the labels of their pods. Source: pkg/controllers/pod_controller.go, LeaderWorkerSet v1.0.0. */
public final class LeaderWorkerSetPods implements Operator {
  public static final String NAME_LABEL = "leaderworkerset.sigs.k8s.io/name";
  public static final String GROUP_INDEX_LABEL = "leaderworkerset.sigs.k8s.io/group-index";
  public static final String REVISION_LABEL = "leaderworkerset.sigs.k8s.io/template-revision-hash";
  public static final String WORKER_INDEX_LABEL = "leaderworkerset.sigs.k8s.io/worker-index";
  private static final String ROLE = "replica";

  LeaderWorkerSetPods() {}

  @Override
  public List<ResourceKind<?>> distributedKinds() {
    return List.of(Operator.resource("leaderworkerset.x-k8s.io", "v1", "LeaderWorkerSet"));
  }

  @Override
  public List<Kind> kinds() {
    return List.of(Kind.of("leaderworkerset.x-k8s.io", "LeaderWorkerSet", KindTrait.MINIMUM_IN_SPEC, KindTrait.SHAPES_GANG,
        KindTrait.NO_SCHEDULER_PLUGINS_GROUP));
  }

  /** With an exclusive topology, the workers are created when their leader has a node. As in KAI, the subgroups are the segments. */
  @Override
  public GangSpec gangSpecOf(String kind, Fields object) {
    Fields group = object.object("spec", "leaderWorkerTemplate");
    if (!group.has("workerTemplate")) {
      return GangSpec.of(object, List.of(), Loss.LEFT_TO_OPERATOR, false);
    }
    Fields policy = group.object("subGroupPolicy");
    int segment = policy.count("subGroupSize", 0);
    PodTemplate workers = PodTemplate.of(group.object("workerTemplate"))
        .with(Map.of(), segment > 0 ? Map.of(AnnotationKeys.SEGMENT_SIZE, Integer.toString(segment)) : Map.of());
    boolean startsFirst = object.object("spec").text("startupPolicy").equals("LeaderReady")
        || PodTemplate.annotationsOf(object).containsKey(AnnotationKeys.LEADER_WORKER_EXCLUSIVE_TOPOLOGY);
    var leader = new Leader(group.has("leaderTemplate") ? PodTemplate.of(group.object("leaderTemplate")) : workers, startsFirst,
        policy.text("subGroupPolicyType").equals("LeaderExcluded") ? InSegment.EXCLUDED : InSegment.ADDED);
    int size = group.count("size", 1);
    var role = new Role(ROLE, 1, size, size, true, workers, Map.of(), Order.AT_ONCE, leader);
    return GangSpec.of(object, List.of(role), Loss.LEFT_TO_OPERATOR, false);
  }

  /** During a rollout, the old replicas keep their size, and an old worker must not count for the new leader. */
  @Override
  public @Nullable Seat seatOf(PodInfo pod, GangSpec spec) {
    String group = pod.labels().get(GROUP_INDEX_LABEL);
    String revision = pod.labels().get(REVISION_LABEL);
    int size = Seat.numberIn(pod.pod().getMetadata().getAnnotations(), AnnotationKeys.LEADER_WORKER_SIZE, 0);
    return group == null ? null
        : new Seat(ROLE, 0, Seat.numberIn(pod.labels(), WORKER_INDEX_LABEL, -1), revision == null ? group : group + "-" + revision, size);
  }

  @Override
  public String workloadNameOf(PodInfo pod) {
    return pod.labels().getOrDefault(NAME_LABEL, "");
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
