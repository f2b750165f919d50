package io.berth.benchmarks;

import io.berth.framework.Profile;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.QueueCapacity;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The workload {@code queues}: 4 departments, 20 teams and 100 leaves with one PodGroup each. Every third leaf wants twice its quota. */
final class QueuedPods {
  static final String NAME = "queues";
  static final Workload WORKLOAD =
      Workload.named(NAME).nodes(5000, Nodes::large).with((nodes, pods) -> queues(pods)).pods(5000, QueuedPods::pod).build();

  private static final int LEAVES = 100;
  private static final int FAN_OUT = 5;
  private static final int POD_MILLI_CPU = 100;

  private QueuedPods() {}

  static void enable(Profile.Builder profile) {
    profile.disable(PrioritySort.NAME).enable(QueueCapacity.NAME, QueueCapacity.factory()).enable(FairShare.NAME, FairShare.factory());
  }

  private static List<HasMetadata> queues(int pods) {
    double request = Math.ceil((double) pods / LEAVES) * POD_MILLI_CPU;
    List<HasMetadata> objects = new ArrayList<>();
    for (int leaf = 0; leaf < LEAVES; leaf++) {
      String team = "team-" + leaf / FAN_OUT;
      String department = "department-" + leaf / FAN_OUT / FAN_OUT;
      if (leaf % (FAN_OUT * FAN_OUT) == 0) {
        objects.add(KaiQueue.of(department, "").withQuota("cpu", request * FAN_OUT * FAN_OUT).withLimit("cpu", request * LEAVES));
      }
      if (leaf % FAN_OUT == 0) {
        objects.add(KaiQueue.of(team, department).withQuota("cpu", request * FAN_OUT));
      }
      objects.add(KaiQueue.of("leaf-" + leaf, team).withQuota("cpu", leaf % 3 == 0 ? request / 2 : request));
      objects.add(KaiPodGroup.of("default", "job-" + leaf, "leaf-" + leaf));
    }
    return objects;
  }

  private static Pod pod(int i) {
    Pod pod = Pods.basic(i);
    pod.getMetadata().setAnnotations(Map.of(KaiPodGroup.ANNOTATION, "job-" + i % LEAVES));
    return pod;
  }
}
