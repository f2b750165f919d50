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
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The workload {@code queues}: 4 departments, 20 teams and 100 leaves with one PodGroup each. Every third leaf wants twice its quota. */
final class QueuedPods {
  static final String NAME = "queues";
  static final Workload WORKLOAD =
      Workload.named(NAME).nodes(5000, Nodes::large).with((nodes, pods) -> queues(pods)).pods(5000, QueuedPods::pod).build();

  static final int LEAVES = 100;

  private static final int FAN_OUT = 5;
  private static final int POD_MILLI_CPU = 100;

  private QueuedPods() {}

  static void enable(Profile.Builder profile) {
    profile.disable(PrioritySort.NAME).enable(QueueCapacity.NAME, QueueCapacity.factory()).enable(FairShare.NAME, FairShare.factory());
  }

  private static List<HasMetadata> queues(int pods) {
    double request = Math.ceil((double) pods / LEAVES) * POD_MILLI_CPU;
    Set<String> greedy = IntStream.range(0, LEAVES).filter(leaf -> leaf % 3 == 0).mapToObj(QueuedPods::leaf).collect(Collectors.toSet());
    List<HasMetadata> objects = new ArrayList<>(tree((queue, leaves) -> {
      KaiQueue withQuota = queue.withQuota("cpu", greedy.contains(queue.getMetadata().getName()) ? request / 2 : request * leaves);
      return leaves == FAN_OUT * FAN_OUT ? withQuota.withLimit("cpu", request * LEAVES) : withQuota;
    }));
    objects.addAll(Workload.times(LEAVES, i -> KaiPodGroup.of("default", "job-" + i, leaf(i))));
    return objects;
  }

  /** Returns the tree of queues. The function sets the quotas of a queue, given the number of leaves in it. */
  static List<KaiQueue> tree(BiFunction<KaiQueue, Integer, KaiQueue> quotas) {
    List<KaiQueue> queues = new ArrayList<>();
    for (int leaf = 0; leaf < LEAVES; leaf++) {
      String team = "team-" + leaf / FAN_OUT;
      String department = "department-" + leaf / FAN_OUT / FAN_OUT;
      if (leaf % (FAN_OUT * FAN_OUT) == 0) {
        queues.add(quotas.apply(KaiQueue.of(department, ""), FAN_OUT * FAN_OUT));
      }
      if (leaf % FAN_OUT == 0) {
        queues.add(quotas.apply(KaiQueue.of(team, department), FAN_OUT));
      }
      queues.add(quotas.apply(KaiQueue.of(leaf(leaf), team), 1));
    }
    return queues;
  }

  static String leaf(int i) {
    return "leaf-" + i;
  }

  private static Pod pod(int i) {
    Pod pod = Pods.basic(i);
    pod.getMetadata().setAnnotations(Map.of(KaiPodGroup.ANNOTATION, "job-" + i % LEAVES));
    return pod;
  }
}
