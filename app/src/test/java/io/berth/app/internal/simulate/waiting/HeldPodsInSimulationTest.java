package io.berth.app.internal.simulate.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.Berth;
import io.berth.app.config.PluginRegistry;
import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report and the timeline give the reason of a plugin that holds a pod. */
class HeldPodsInSimulationTest {
  private static final String POD = "\n---\n{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {containers: [{name: c, image: x}]}}";

  @TempDir private Path folder;

  private record Holder(Handle handle) implements PreEnqueuePlugin, PermitPlugin, PreBindPlugin {
    @Override
    public String name() {
      return "Holder";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      return pod.name().equals("a") ? Status.unschedulable("team web is full") : Status.SUCCESS;
    }

    @Override
    public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
      if (!pod.name().equals("b")) {
        return PermitDecision.ALLOW;
      }
      handle.explainWait(pod, name(), "ticket 7 is open");
      return new PermitDecision.WaitAtMost(Duration.ofMinutes(10));
    }

    @Override
    public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
      return new PreFlightDecision.Run(false);
    }

    @Override
    public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
      return new CompletableFuture<>();
    }
  }

  @Test
  void eachStageNamesPluginAndReason() throws IOException {
    String node = "{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {pods: 9}}}";
    Path input = Files.writeString(folder.resolve("in.yaml"), node + POD.repeat(3).formatted("a", "b", "c"));
    var out = new StringWriter();
    var writer = new PrintWriter(out);

    Berth.command(PluginRegistry.builtIn().plugin("Holder", Holder::new)).execute(writer, writer, "simulate", input.toString(),
        "--timeline", "--until", "1m");

    assertThat(out.toString())
        .containsSubsequence(
            "0s  default/a is held in PreEnqueue by Holder: team web is full",
            "0s  default/b is held in Permit by Holder: ticket 7 is open",
            "5s  default/c is held in PreBind by Holder",
            "default/a\n  is held back by Holder: team web is full",
            "default/b\n  is held in Permit by Holder: ticket 7 is open",
            "default/c\n  is held in PreBind by Holder: its preBind call has not completed");
  }

  @Test
  void aReplayNamesAHoldThatIsTooYoungForACondition() throws IOException {
    String node = "{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {pods: 9}}}";
    Path input = Files.writeString(folder.resolve("in.yaml"), node + POD.formatted("a"));
    String recording = folder.resolve("r.berth").toString();
    Berth berth = Berth.command(PluginRegistry.builtIn().plugin("Holder", Holder::new));
    var ignored = new PrintWriter(new StringWriter());
    assertThat(berth.execute(ignored, ignored, "record", input.toString(), "--out", recording)).isZero();
    var out = new StringWriter();

    berth.execute(new PrintWriter(out), ignored, "simulate", "--replay", recording);

    assertThat(out.toString()).contains("held in PreEnqueue by Holder: team web is full");
  }
}
