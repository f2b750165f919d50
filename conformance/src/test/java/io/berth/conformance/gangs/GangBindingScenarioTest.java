package io.berth.conformance.gangs;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.members;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.scenario.internal.gangs.Gangs.upstream;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The barrier before Bind. */
class GangBindingScenarioTest {
  private final CompletableFuture<Status> answer = new CompletableFuture<>();

  /** Pod {@code g-1} waits for the answer in PreBind. */
  private final class SlowMember implements PreBindPlugin {
    @Override
    public String name() {
      return "SlowMember";
    }

    @Override
    public PreFlightDecision preBindPreFlight(CycleState state, PodInfo pod, String nodeName) {
      return pod.name().equals("g-1") ? new PreFlightDecision.Run(true) : new PreFlightDecision.Skip(true);
    }

    @Override
    public CompletionStage<Status> preBind(CycleState state, PodInfo pod, String nodeName, Cancellation cancellation) {
      CompletableFuture<Status> result = answer.copy();
      cancellation.onCancel(() -> result.complete(Status.error("cancelled")));
      return result;
    }
  }

  private Scenario waitingForOne(int members) {
    return upstream(nodes(1, 1, 1, 1)).inThisOrderOnly().using(new SlowMember()).with(group("g", 3)).arrives(members("g", members))
        .after(SETTLE).then(bound("g", 0));
  }

  private static Consumer<Stage> reserved(int pods) {
    return stage -> assertThat(requireNonNull(stage.world().scheduler()).updateSnapshot().podCount()).isEqualTo(pods);
  }

  @ParameterizedTest
  @ValueSource(strings = {"g-0", "g-1"})
  void aNodeThatIsDeletedBeforeTheBarrierOpensGetsNoMember(String member) {
    waitingForOne(3).when("a member's node is deleted", stage -> stage.removeNode(
        requireNonNull(stage.world().scheduler()).queue().waitOf("default/" + member).orElseThrow().pod().nodeName()))
        .when("PreBind ends", stage -> answer.complete(Status.SUCCESS)).after(SETTLE).then(bound("g", 3))
        .then(stage -> assertThat(stage.cluster().list(ResourceKind.PODS))
            .allMatch(pod -> stage.cluster().node(pod.getSpec().getNodeName()) != null))
        .run();
  }

  @Test
  void aPreemptorTakesAWaitingGangBackWithoutADeletion() {
    waitingForOne(3).arrives(pod("filler").priority(5).cpu("1")).arrives(pod("high").priority(10).cpu("1")).after(SETTLE)
        .then(bound("high", 1)).then(evicted()).then(reserved(2)).run();
  }

  @Test
  void aMemberWhoseBindFailsKeepsItsNodeAndIsRetriedAfterItsBackoff() {
    upstream(nodes(1, 1)).with(group("g", 2))
        .when("one binding fails", stage -> stage.faults().arm(WriteFault.failing().on(Verb.BIND).atMost(1)))
        .arrives(members("g", 2)).then(bound("g", 1)).arrives(pod("other").cpu("1")).then(bound("other", 0))
        .after(Duration.ofSeconds(3)).then(bound("g", 2)).run();
  }

  @Test
  void anElasticMemberThatDoesNotFitLeavesAFailingSiblingItsPauses() {
    upstream(nodes(2)).with(group("g", 2))
        .when("bindings fail", stage -> stage.faults().arm(WriteFault.failing().on(Verb.BIND).atMost(100)))
        .arrives(members("g", 3)).after(Duration.ofSeconds(10))
        .then(stage -> assertThat(stage.world().requestsHit()).isBetween(4L, 20L)).run();
  }

  /** Refuses one member. Each refusal causes an event that wakes it, as the release of a claim would. */
  private static final class RefusesLast implements PermitPlugin, EnqueueExtensions {
    private int refusals;
    private Runnable causeEvent = () -> {};

    @Override
    public String name() {
      return "RefusesLast";
    }

    @Override
    public PermitDecision permit(CycleState state, PodInfo pod, String nodeName) {
      if (!pod.name().equals("y") || ++refusals >= 100) {
        return new PermitDecision.Allow();
      }
      causeEvent.run();
      return new PermitDecision.Reject(Status.unschedulable("not now"));
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(ClusterEventWithHint.of(EventResource.NODE, ActionType.UPDATE_NODE_LABEL));
    }
  }

  @Test
  void aBrokenGangThatIsTakenBackServesItsBackoff() {
    var plugin = new RefusesLast();
    upstream(nodes(3)).inThisOrderOnly().using(plugin).with(group("g", 3)).arrives(members("g", 3)).then(bound("g", 3))
        .when("refusals relabel a node", stage -> plugin.causeEvent =
            () -> stage.changeNode("n0", node -> node.editMetadata().addToLabels("refusals", "" + plugin.refusals).endMetadata()))
        .when("two members are lost", stage -> List.of("g-1", "g-2").forEach(name -> stage.cluster().remove(stage.cluster().pod(name))))
        .arrives(pod("x").podGroupName("g").cpu("1"), pod("y").podGroupName("g").cpu("1")).after(Duration.ofSeconds(10))
        .then(stage -> assertThat(plugin.refusals).isBetween(2, 10)).run();
  }
}
