package io.berth.benchmarks.micro;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueUsage;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** One resize among 50,000 pods in 1,000 queues, from the pod object to the root's usage. The line {@code p0.50} is the median. */
@State(Scope.Thread)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(value = 1, jvmArgsAppend = "-Xmx1g")
@Warmup(iterations = 10, time = 1)
@Measurement(iterations = 5, time = 1)
public class QueueAccountingBenchmark {
  private static final int QUEUES = 1000;
  private static final int PODS_PER_GROUP = 10;
  private static final EffectiveRequests RULE = EffectiveRequests.perContainer();

  /** The number of queues from a leaf to the root. */
  @Param({"3", "10"})
  public int depth = 3;

  /** The number of pods. */
  @Param("50000")
  public int podCount = 50_000;

  private final QueueAccounting accounting = new QueueAccounting();
  private final List<Pod> pods = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);

  /** Builds chains of queues under one root, and spreads non-preemptible pods over their leaves. */
  @Setup
  public void setUp() {
    Map<String, Quantity> size = Map.of("cpu", new Quantity("1"), "memory", new Quantity("1Gi"));
    int chain = depth - 1;
    accounting.putQueue(KaiQueue.of("root", ""));
    for (int i = 0; i < QUEUES - 1; i++) {
      accounting.putQueue(KaiQueue.of("q" + i, i % chain == 0 ? "root" : "q" + (i - 1)));
    }
    for (int i = 0; i < podCount; i++) {
      int group = i / PODS_PER_GROUP;
      int leaf = group % ((QUEUES - 1) / chain) * chain + chain - 1;
      accounting.putPodGroup(KaiPodGroup.of("default", "g" + group, "q" + leaf).withPreemptibility("non-preemptible"));
      pods.add(new PodBuilder()
          .withNewMetadata().withNamespace("default").withName("p" + i).addToAnnotations(KaiPodGroup.ANNOTATION, "g" + group).endMetadata()
          .withNewSpec().withNodeName("node").addNewContainer().withName("main").withNewResources().withRequests(size).endResources()
          .endContainer().endSpec()
          .withNewStatus().addNewContainerStatus().withName("main").withAllocatedResources(size).endContainerStatus().endStatus().build());
      accounting.put(pods.get(i), RULE);
    }
  }

  /** Gives a random pod a new CPU request and returns the root's usage. */
  @Benchmark
  public QueueUsage update() {
    Pod pod = pods.get(random.nextInt(pods.size()));
    var cpu = new Quantity(String.valueOf(random.nextInt(2000, 8000)), "m");
    pod.getSpec().getContainers().get(0).getResources().getRequests().put("cpu", cpu);
    accounting.put(pod, RULE);
    return accounting.tree().usage("root");
  }
}
