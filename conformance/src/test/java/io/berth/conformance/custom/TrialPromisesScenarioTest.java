package io.berth.conformance.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.StateData;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The promises of {@code TrialExtensions} and {@code PreFilterExtensions}, and those of Filter and PreEnqueue about evictions. */
@Tag("slow")
final class TrialPromisesScenarioTest {
  /** Allows one pod on each node, by a record of its own that follows bindings and trials. It fails if a promise is broken. */
  private static final class Ledger extends Probe implements PreFilterPlugin, PreFilterExtensions, FilterPlugin, TrialExtensions {
    private static final StateKey<Holders> HOLDERS = StateKey.of(NAME);
    private final Map<String, String> nodeByUid = new HashMap<>();
    /** An empty name stands for a pod that the trial has removed. */
    private final Map<String, String> inTrial = new HashMap<>();
    private int trialSteps;

    private record Holders(Map<String, String> nodeByUid) implements StateData<Holders> {
      @Override
      public Holders copy() {
        return new Holders(new HashMap<>(nodeByUid));
      }
    }

    Ledger(Handle handle) {
      super(handle);
      handle.informer(ResourceKind.PODS).addHandler(ResourceEventHandler.onChange(pod -> {
        PodInfo now = handle.pod("default/" + pod.getMetadata().getName());
        nodeByUid.put(pod.getMetadata().getUid(), now == null ? "" : now.nodeName());
      }));
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      assertThat(handle.planning().isInTrial() || inTrial.isEmpty()).as("each trial has ended before a cycle").isTrue();
      var holders = new Holders(new HashMap<>(nodeByUid));
      holders.nodeByUid.putAll(inTrial);
      state.write(HOLDERS, holders);
      return PreFilterDecision.ALL_NODES;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return state.read(HOLDERS).nodeByUid.containsValue(node.name()) ? Status.unschedulable("the node is taken") : Status.SUCCESS;
    }

    @Override
    public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
      assertThat(node.pod(added.uid())).as("the node shows an added pod").isNotNull();
      state.read(HOLDERS).nodeByUid.put(added.uid(), node.name());
      return Status.SUCCESS;
    }

    @Override
    public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
      assertThat(node.pod(removed.uid())).as("the node no longer shows a removed pod").isNull();
      state.read(HOLDERS).nodeByUid.remove(removed.uid());
      return Status.SUCCESS;
    }

    @Override
    public void removedInTrial(PodInfo pod) {
      assertThat(pod.nodeName()).as("a removed pod names its node").isNotEmpty();
      inTrial.put(pod.uid(), "");
      trialSteps++;
    }

    @Override
    public void placedInTrial(CycleState state, PodInfo pod) {
      assertThat(pod.nodeName()).as("a placed pod names its node").isNotEmpty();
      if (pod.schedulerName().equals(handle.profileName())) {
        assertThat(state.read(HOLDERS)).as("the state after PreFilter").isNotNull();
      }
      inTrial.put(pod.uid(), pod.nodeName());
      trialSteps++;
    }

    @Override
    public void trialEnded() {
      inTrial.clear();
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aPluginWithItsOwnRecordsTakesPartInEverySearch(Remedy remedy) {
    Probe.asked(remedy, Ledger::new).after(ofMinutes(1)).then(remedy.startedAfterEvicting(remedy.pods()))
        .then(stage -> assertThat(stage.plugin(Ledger.class).inTrial).isEmpty()).run();
  }

  /** The winners ask for no CPUs, so only the plugin shows that they need victims. A reclaim or a limit goes by requests. */
  @ParameterizedTest
  @EnumSource(names = {"RECLAIM", "GANG_RECLAIM", "PREEMPTION_AT_LIMIT"}, mode = EnumSource.Mode.EXCLUDE)
  void anUnschedulableStatusAloneLeadsToAnEviction(Remedy remedy) {
    Probe.in(remedy, Ledger::new).arrives(remedy.winners("0", identity())).after(ofMinutes(1))
        .then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  @ParameterizedTest
  @EnumSource(names = {"GANG_PREEMPTION", "RECLAIM", "PLAN"})
  void thePluginOfAnotherProfileFollowsATrial(Remedy remedy) {
    Probe.inAnotherProfile(remedy, Ledger::new).after(ofMinutes(1)).then(remedy.startedAfterEvicting(remedy.pods()))
        .then(stage -> assertThat(stage.plugin(Ledger.class)).matches(ledger -> ledger.trialSteps > 0 && ledger.inTrial.isEmpty())).run();
  }

  private static final class ClosedNodes extends Probe implements FilterPlugin {
    private final Status rejection;

    ClosedNodes(Handle handle, Status rejection) {
      super(handle);
      this.rejection = rejection;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return isOpen() ? Status.SUCCESS : rejection;
    }
  }

  /** The filter for resources comes first, so a cycle never sees this rejection. */
  @ParameterizedTest
  @EnumSource
  void aFilterThatRejectsNodesWithoutTheirVictimsPreventsEvictionsUntilItsEvent(Remedy remedy) {
    Probe.evictsOnlyAfterTheEvent(remedy, handle -> new ClosedNodes(handle, Status.unresolvable("the switch is closed")));
  }

  @ParameterizedTest
  @EnumSource
  void aGatedPodEvictsNothingUntilThePluginsEvent(Remedy remedy) {
    final class Gate extends Probe implements PreEnqueuePlugin {
      Gate(Handle handle) {
        super(handle);
      }

      @Override
      public Status preEnqueue(PodInfo pod) {
        return isOpen() ? Status.SUCCESS : Status.unschedulable("the switch is closed");
      }
    }
    Probe.evictsOnlyAfterTheEvent(remedy, Gate::new);
  }

  @ParameterizedTest
  @EnumSource
  void preEnqueueIsAskedInATrialBeforeEvictionsOutsideOfACycle(Remedy remedy) {
    final class GateInTrials extends Probe implements PreEnqueuePlugin {
      GateInTrials(Handle handle) {
        super(handle);
      }

      @Override
      public Status preEnqueue(PodInfo pod) {
        return handle.planning().isInTrial() ? Status.unschedulable("not without the victims") : Status.SUCCESS;
      }
    }
    boolean isOutsideOfCycle = remedy.isReclaim() || remedy == Remedy.PLAN || remedy == Remedy.PREEMPTION_AT_LIMIT;
    Probe.asked(remedy, GateInTrials::new).after(ofMinutes(1))
        .then(stage -> assertThat(Remedy.victims(stage)).hasSize(isOutsideOfCycle ? 0 : remedy.pods())).run();
  }
}
