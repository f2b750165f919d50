package io.berth.benchmarks.micro;

import static io.berth.opsche.config.Mode.PERIODIC;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;

import io.berth.conformance.opsche.PaperSettings;
import io.berth.framework.CycleState;
import io.berth.framework.PodWait;
import io.berth.framework.Snapshot;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.solver.Problem;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.FakeTimers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
import org.openjdk.jmh.infra.Blackhole;

/** OPSche's hooks for one pod on one node, PreEnqueue to Unreserve, while a plan with 100 placements is being realised. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(value = 1, jvmArgsAppend = "-Xmx600m")
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class PlanHooksBenchmark {
  private static final int PODS = 100;

  /** The pods' relation to the plan; {@code idle} stands for no plan. */
  @Param({"idle", "planned", "outside"})
  public String pods = "planned";

  private final FakeHandle handle = new FakeHandle();
  private final OpscheArgs args = PaperSettings.args().mode(PERIODIC).build();
  private final Opsche plugin =
      (Opsche) Opsche.factory(args, (problem, work, stop) -> onePodPerNode(problem), PlanObserver.NONE).create(handle);
  private final List<PodInfo> measured = new ArrayList<>();
  private Snapshot snapshot = handle.snapshot();
  private int next;

  private static CompletionStage<Plan> onePodPerNode(Problem problem) {
    return CompletableFuture.completedStage(Plan.of(problem.snapshot().pending().stream().map(pod -> new Step(pod, pod.uid())).toList()));
  }

  private static PodInfo replica(String name) {
    return pod(name).cpu("1").ownerReference("apps/v1", "ReplicaSet", name).info();
  }

  /** Installs the plan. Time then stands still. */
  @Setup
  public void setUp() {
    PodWait[] waits = new PodWait[PODS];
    for (int i = 0; i < PODS; i++) {
      PodInfo planned = replica("p" + i);
      handle.cache().nodes(node(planned.uid()).cpu("1"));
      handle.objects(ResourceKind.PODS).add(planned.pod());
      waits[i] = PodWait.queued(planned, PodWait.Stage.UNSCHEDULABLE, FakeTimers.START, List.of());
      measured.add(pods.equals("planned") ? planned : replica("other" + i));
    }
    handle.podWaits(waits);
    snapshot = handle.cache().snapshot();
    plugin.preFilter(new CycleState(), measured.get(0), snapshot);
    if (!pods.equals("idle")) {
      handle.time().advance(args.periodicInterval());
      if (plugin.state() != PlanState.REALISING) {
        throw new IllegalStateException("the plan was not installed");
      }
    }
  }

  /** Runs all hooks for the next pod. */
  @Benchmark
  public void hooks(Blackhole sink) {
    next = (next + 1) % PODS;
    PodInfo pod = measured.get(next);
    NodeInfo node = snapshot.nodes().get(next);
    CycleState state = new CycleState();
    sink.consume(plugin.preEnqueue(pod));
    sink.consume(plugin.preFilter(state, pod, snapshot));
    sink.consume(plugin.filter(state, pod, node));
    sink.consume(plugin.reserve(state, pod, node.name()));
    plugin.unreserve(state, pod, node.name());
  }
}
