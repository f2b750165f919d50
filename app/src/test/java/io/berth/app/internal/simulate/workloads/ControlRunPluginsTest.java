package io.berth.app.internal.simulate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.LifecycleExtensions;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.whatif.WhatIf;
import io.berth.whatif.result.PodChange;
import io.berth.whatif.result.SimulationResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A program's plugin in the run without the applied manifests. Only that run shows that the Job's progress is not their effect. */
@Tag("slow")
class ControlRunPluginsTest {
  private static final WhatIf QUESTION = WhatIf.ofText("""
      {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 1, pods: 9}}}
      ---
      {apiVersion: batch/v1, kind: Job, metadata: {name: sweep}, spec: {parallelism: 2, completions: 4, template: {
       metadata: {annotations: {berth.io/simulated-run-time: 10m}},
       spec: {restartPolicy: Never, containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}}}}
      """)
      .applyText("{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: c, image: x}]}}")
      .until(Duration.ofMinutes(15));

  /** Notes its calls. From its second start on, one method throws. */
  private record Shared(List<String> calls, String failing) implements FilterPlugin, LifecycleExtensions {
    private void note(String call) {
      calls.add(call);
      if (call.equals(failing) && Collections.frequency(calls, "start") > 1) {
        throw new IllegalStateException("boom");
      }
    }

    @Override
    public String name() {
      return "Mine";
    }

    @Override
    public void start() {
      note("start");
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      note("filter");
      return Status.SUCCESS;
    }

    @Override
    public void close() {
      note("close");
    }
  }

  private static SimulationResult run(Shared plugin) {
    return QUESTION.withPlugin("Mine", _ -> plugin).run();
  }

  private static void assertAllChangesAreListed(SimulationResult result) {
    assertThat(result.changes()).map(PodChange::kind).contains(PodChange.Kind.NOW_FITS, PodChange.Kind.DOES_NOT_FIT);
  }

  @Test
  void stoppedControlRunLeavesAllChangesListed() {
    assertAllChangesAreListed(run(new Shared(new ArrayList<>(), "start")));
  }

  @Test
  void exceptionInTheControlRunIsReportedAndLeavesAllChangesListed() {
    SimulationResult result = run(new Shared(new ArrayList<>(), "filter"));

    assertAllChangesAreListed(result);
    assertThat(result.pluginExceptions()).map(Throwable::getMessage).containsExactly("boom");
  }

  @Test
  void sharedPluginIsClosedOnlyAfterTheReport() {
    List<String> calls = new ArrayList<>();

    assertThat(run(new Shared(calls, "")).changes()).map(PodChange::pod).containsExactly("web");

    assertThat(calls.stream().dropWhile(call -> !call.equals("start")).dropWhile(call -> !call.equals("close")))
        .containsExactly("close", "close");
  }
}
