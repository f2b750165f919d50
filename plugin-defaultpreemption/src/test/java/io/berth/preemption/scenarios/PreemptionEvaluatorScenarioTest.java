package io.berth.preemption.scenarios;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pdb;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.DefaultPreemption;
import io.berth.preemption.PreemptionEvaluator;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A PostFilter plugin that takes borrowed room back from pods of any priority. */
class PreemptionEvaluatorScenarioTest {
  private record TakeBack(PreemptionEvaluator evaluator) implements PostFilterPlugin, PreEnqueuePlugin, EnqueueExtensions {
    TakeBack(Handle handle) {
      this(PreemptionEvaluator.builder(handle, "TakeBack")
          .possibleVictims((preemptor, node) -> borrows(preemptor) ? List.of() : node.pods().stream().filter(TakeBack::borrows).toList())
          .build());
    }

    static boolean borrows(PodInfo pod) {
      return pod.labels().containsKey("borrows");
    }

    @Override
    public String name() {
      return "TakeBack";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      return evaluator.preEnqueue(pod);
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return evaluator.eventsToRegister();
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      return CompletableFuture.completedStage(evaluator.preempt(state, pod, statuses));
    }
  }

  private static PodFixture borrower(String name, String cpu) {
    return pod(name).label("borrows", name).priority(100).cpu(cpu);
  }

  @Test
  void sparesWhatItCanAndChoosesTheNodeWithoutABudget() {
    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("4")).without(DefaultPreemption.NAME).using("TakeBack", TakeBack::new)
        .with(pdb("guarded").matchLabel("borrows", "guarded").minAvailable("1").obj())
        .running(borrower("guarded", "4").on("n1"), borrower("large", "3").on("n2"), borrower("small", "1").on("n2"))
        .arrives(pod("owner").cpu("3")).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.world().removed()).containsExactly("large"))
        .then(stage -> assertThat(stage.cluster().pod("owner").getSpec().getNodeName()).isEqualTo("n2")).run();
  }

  @Test
  void holdsTheRoomAgainstAReplacementOfHigherPriority() {
    Scenario.withNodes(node("n1").cpu("4")).without(DefaultPreemption.NAME).using("TakeBack", TakeBack::new).inThisOrderOnly()
        .kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(20)))
        .running(borrower("first", "4").on("n1")).after(Duration.ofSeconds(5))
        .arrives(pod("owner").cpu("4")).after(Duration.ofSeconds(5))
        .arrives(borrower("replacement", "4")).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.world().removed()).containsExactly("first"))
        .then(stage -> assertThat(stage.cluster().pod("owner").getSpec().getNodeName()).isEqualTo("n1")).run();
  }
}
