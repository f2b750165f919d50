package io.berth.benchmarks;

import io.berth.benchmarks.Input.Change;
import io.berth.framework.FeatureGates;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSchedulingGroup;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A full GPU cluster with twenty waiting pods for each node, in which a running pod ends for each pod that is bound.
 *
 * <p>The nodes form ten pools. A pod selects one pool, and takes one or two GPUs, as all pods of that pool do. With five sizes of CPU and
 * memory, that makes 50 shapes. So the room of an ended pod fits exactly one pod of five shapes, and every scheduler binds the same number.
 * Waiting pods come in jobs of twenty equal pods. With gangs, pods wait, run and end in fours.
 *
 * @param gangSize 1 for no gangs
 * @param queued whether the pods are in 100 queues, with gangs in KAI's format
 * @param jobSize the equal pods of a waiting job; one job waits for each node
 */
record Backlog(int gangSize, boolean queued, int jobSize) {
  static final int JOB_SIZE = 20;
  static final Backlog PODS = new Backlog(1, false, JOB_SIZE);
  static final Backlog GANGS = new Backlog(4, false, JOB_SIZE);
  /** The mean of eight pods in half of the pools, and four in the others. */
  static final int RUNNING_PER_NODE = 6;

  private static final String GPU = "nvidia.com/gpu";
  private static final String POOL = "example.com/pool";
  private static final int POOLS = 10;
  private static final int SIZES = 5;
  private static final int GPUS_PER_NODE = 8;

  Backlog inQueues() {
    return new Backlog(gangSize, true, jobSize);
  }

  Backlog withJobsOf(int pods) {
    return new Backlog(gangSize, queued, pods);
  }

  Workload.Builder workload() {
    Workload.Builder workload = Workload.named((gangSize > 1 ? "gang-backlog" : "backlog") + (queued ? "-gpu-cluster" : ""))
        .nodes(500, Backlog::node).with((nodes, pods) -> objects(nodes)).pods(400, this::waiting).backlog(jobSize)
        .churn(this::endings).gangsOf(gangSize);
    return gangSize > 1 && !queued ? workload.gates(FeatureGates.GENERIC_WORKLOAD) : workload;
  }

  private static Node node(int i) {
    return Nodes.offering(Nodes.labelled(Nodes.large(i), POOL, "pool-" + i % POOLS), GPU, Integer.toString(GPUS_PER_NODE));
  }

  private List<HasMetadata> objects(int nodes) {
    List<HasMetadata> objects = new ArrayList<>();
    if (queued) {
      double quota = (double) nodes * GPUS_PER_NODE / QueuedPods.LEAVES;
      objects.addAll(QueuedPods.tree((queue, leaves) -> queue.withQuota("gpu", quota * leaves)
          .withQuota("cpu", KaiQueue.UNLIMITED).withQuota("memory", KaiQueue.UNLIMITED)));
    }
    List<Pod> running = running(nodes);
    if (gangSize > 1) {
      for (int i = 0; i < running.size(); i += gangSize) {
        objects.add(group("running-", i, runningQueue(i)));
      }
      for (int i = 0; i < nodes * jobSize; i += gangSize) {
        objects.add(group("gang-", i, waitingQueue(i)));
      }
    }
    objects.addAll(running);
    return objects;
  }

  /** Returns the pods that hold all GPUs, pool by pool. Consecutive pods are on different nodes. */
  private List<Pod> running(int nodes) {
    String start = Instant.now().plus(1, ChronoUnit.HOURS).truncatedTo(ChronoUnit.SECONDS).toString(); // too young in the last run too
    List<Pod> pods = new ArrayList<>();
    for (int pool = 0; pool < POOLS; pool++) {
      for (int used = 0; used < GPUS_PER_NODE; used += gpus(pool)) {
        for (int node = pool; node < nodes; node += POOLS) {
          int i = pods.size();
          Pod pod = Pods.running(shaped(i, pool, i / gangSize % SIZES), i, node);
          pod.getStatus().setStartTime(start);
          pods.add(member(pod, "running-", i, runningQueue(i)));
        }
      }
    }
    return pods;
  }

  /** Each run of 50 jobs has every shape once, in an order of its own. */
  private Pod waiting(int i) {
    int job = i / jobSize;
    int shapes = POOLS * SIZES;
    int shape = shuffled(shapes, job / shapes).get(job % shapes);
    return member(shaped(i, shape % POOLS, shape / POOLS), "gang-", i, waitingQueue(i));
  }

  /** The first pod or gang ends when the clock starts, and each further one when the room of the one before is taken. */
  private List<Change> endings(int nodes, int pods) {
    if (nodes < POOLS * SIZES) {
      throw new IllegalArgumentException("a backlog needs at least 50 nodes, so that pods of all shapes wait");
    }
    List<Pod> running = running(nodes);
    if (pods > running.size() || pods % gangSize != 0) {
      throw new IllegalArgumentException(
          "--pods counts the pods that end: at most " + running.size() + " on " + nodes + " nodes, in whole gangs of " + gangSize);
    }
    List<Integer> gangs = shuffled(running.size() / gangSize, 0);
    return Workload.times(pods, i -> new Change(i - i % gangSize, true, running.get(gangs.get(i / gangSize) * gangSize + i % gangSize)));
  }

  private static List<Integer> shuffled(int count, int seed) {
    List<Integer> numbers = new ArrayList<>(Workload.times(count, i -> i));
    Collections.shuffle(numbers, new Random(seed));
    return numbers;
  }

  private static int gpus(int pool) {
    return 1 + pool % 2;
  }

  private static Pod shaped(int i, int pool, int size) {
    Pod pod = Pods.requesting(Pods.sized(i, 500 * (size + 1) + "m", 4 * (size + 1) + "Gi"), GPU, Integer.toString(gpus(pool)));
    pod.getSpec().setNodeSelector(Map.of(POOL, "pool-" + pool));
    return pod;
  }

  private String runningQueue(int pod) {
    return QueuedPods.leaf(pod / gangSize % QueuedPods.LEAVES);
  }

  private String waitingQueue(int pod) {
    return QueuedPods.leaf(pod / jobSize % QueuedPods.LEAVES);
  }

  private HasMetadata group(String prefix, int pod, String queue) {
    String name = prefix + pod / gangSize;
    return queued ? KaiPodGroup.of("default", name, queue).withMinMember(gangSize) : Workloads.podGroup(name, gangSize, 0, null);
  }

  private Pod member(Pod pod, String prefix, int i, String queue) {
    String group = prefix + i / gangSize;
    if (queued) {
      pod.getSpec().setSchedulerName("berth");
      pod.getMetadata().getLabels().put("kai.scheduler/queue", queue);
      pod.getMetadata().setAnnotations(gangSize > 1 ? Map.of(KaiPodGroup.ANNOTATION, group) : Map.of());
    } else if (gangSize > 1) {
      pod.getSpec().setSchedulingGroup(new PodSchedulingGroup(group));
    }
    return pod;
  }
}
