package io.berth.opsche.scenarios;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Usage;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.snapshot.Pin;
import io.berth.testkit.PodFixture;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two replicas with a licence take half of a node each, and a large pod needs one of them to move. */
final class CustomLimitsScenarioTest {
  private final PlanWorld w = new PlanWorld();
  private int licences = 2;

  /** Counts the licences at each of three points; a test leaves one of them on. */
  private final class Licences implements PreEnqueuePlugin, PreFilterPlugin, FilterPlugin {
    private final Usage<String> usage;

    Licences(Handle handle) {
      usage = handle.usage(pod -> pod.labels().get("licence"));
    }

    @Override
    public String name() {
      return "Licences";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      boolean refused = pod.labels().containsKey("licence") && usage.allocatedPods("cad") >= licences;
      return refused ? Status.unschedulable("no free licence") : Status.SUCCESS;
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      return preEnqueue(pod).isSuccess() ? PreFilterDecision.skip() : PreFilterDecision.reject(preEnqueue(pod));
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return preEnqueue(pod);
    }
  }

  private void start(ExtensionPoint point, PodFixture replica) {
    w.profile = profile -> {
      profile.enable("Licences", Licences::new);
      Stream.of(ExtensionPoint.PRE_ENQUEUE, ExtensionPoint.PRE_FILTER, ExtensionPoint.FILTER).filter(other -> other != point)
          .forEach(other -> profile.disableAt(other, "Licences"));
    };
    w.start(node("n1").cpu("8"), node("n2").cpu("8"), node("tiny").cpu("3")).workload(replica.cpu("4"), "n1", "n2");
  }

  private static PodFixture licensed(String name) {
    return pod(name).label("licence", "cad").cpu("1");
  }

  @Test
  void aPodWhoseReplacementIsHeldBackMovesOnlyWhenThatEnds() {
    start(ExtensionPoint.PRE_ENQUEUE, licensed("web"));
    licences = 0;
    assertThat(w.create(pod("large").cpu("8")).after(600).world.removed()).isEmpty();

    licences = 2;
    assertThat(w.after(600).nodesOf("large")).doesNotContain("");
    assertThat(w.nodesOf("web")).hasSize(2).doesNotContain("");
  }

  @Test
  void validationRefusesReplacementsThatPassPreEnqueueOnlyOneAtATime() {
    w.solver = PlanWorld.proposing("small-0>tiny", "small-1>tiny", "large>n1");
    w.profile = profile -> profile.enable("OneAtATime", handle -> new OneAtATime(handle.usage(pod -> pod.labels().get("app"))));
    w.start(node("n1").cpu("8"), node("tiny").cpu("3")).workload(pod("small").cpu("1"), "n1", "n1");

    assertThat(w.create(pod("large").cpu("8")).after(60).firstEnd()).contains("OneAtATime", "no replica runs");
    assertThat(w.world.removed()).isEmpty();
  }

  private record OneAtATime(Usage<String> usage) implements PreEnqueuePlugin {
    @Override
    public String name() {
      return "OneAtATime";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      String app = pod.labels().get("app");
      return app == null || usage.allocatedPods(app) > 0 ? Status.SUCCESS : Status.unresolvable("no replica runs");
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"PRE_ENQUEUE", "PRE_FILTER", "FILTER"})
  void aReplacementGetsItsLicenceBeforeAPodThatHasWaitedLonger(ExtensionPoint point) {
    start(point, licensed("web"));
    w.create(licensed("teammate")).after(30).create(pod("large").cpu("8")).after(120);

    assertThat(w.nodesOf("large")).doesNotContain("");
    assertThat(w.nodesOf("web")).hasSize(2).doesNotContain("");
    assertThat(w.nodesOf("teammate")).containsExactly("");
  }

  @Test
  void podsThatLeaveTheReplacementItsLicenceStartDuringThePlan() {
    start(ExtensionPoint.FILTER, licensed("web"));
    w.create(pod("large").cpu("8")).after(1);
    licences = 4;
    w.create(pod("unrelated").cpu("1")).create(licensed("teammate"));

    assertThat(w.plugin.state()).isEqualTo(PlanState.EVICTING);
    assertThat(w.nodesOf("unrelated")).containsExactly("tiny");
    assertThat(w.nodesOf("teammate")).containsExactly("tiny");
    assertThat(w.settle().nodesOf("web")).hasSize(2).doesNotContain("");
  }

  @Test
  void aPodOfHigherPriorityMayTakeTheLicence() {
    start(ExtensionPoint.FILTER, licensed("web"));
    w.create(pod("large").cpu("8")).after(1).create(licensed("urgent").priority(10)).after(15);

    assertThat(w.nodesOf("urgent")).containsExactly("tiny");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNotebookMovesOnlyOnRequest(boolean requested) {
    w.args.movable(requested ? Set.of(Pin.SESSION) : Set.of(Pin.JOB));
    start(ExtensionPoint.FILTER, pod("lab").label("notebook-name", "lab"));

    assertThat(w.create(pod("large").cpu("8")).settle().world.removed()).hasSize(requested ? 1 : 0);
  }
}
