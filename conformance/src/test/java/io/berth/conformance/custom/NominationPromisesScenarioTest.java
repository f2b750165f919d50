package io.berth.conformance.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.PluginFactory;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.ReservePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.VictimExtensions;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Scenario;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The promises of {@code NominationExtensions}, and those of {@code VictimExtensions} about evictions. */
@Tag("slow")
@Tag("preemption")
final class NominationPromisesScenarioTest {
  private final List<String> calls = new ArrayList<>();

  /** Records the steps of the first winner. */
  private class Steps extends Probe implements NominationExtensions, ReservePlugin {
    Steps(Handle handle) {
      super(handle);
    }

    private void record(PodInfo pod, String step) {
      if (pod.name().equals("urgent0") && !handle.planning().isInTrial()) {
        calls.add(step);
      }
    }

    @Override
    public Object prepareNomination(CycleState state, PodInfo pod, String nodeName, List<PodInfo> victims) {
      record(pod, "prepare " + victims.stream().filter(victim -> victim.nodeName().equals(nodeName)).count());
      return nodeName;
    }

    @Override
    public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
      record(pod, nodeName.equals(data) ? "add with data" : "add with " + data);
    }

    @Override
    public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
      record(pod, "remove " + reason);
      handle.schedulingExecutor().execute(() -> record(pod, "next task"));
    }

    @Override
    public Status reserve(CycleState state, PodInfo pod, String nodeName) {
      record(pod, "reserve");
      return Status.SUCCESS;
    }

    @Override
    public void unreserve(CycleState state, PodInfo pod, String nodeName) {
      record(pod, "unreserve");
    }
  }

  /** Advances to the moment at which the victims terminate. A plan first waits for further pending pods. */
  private static Scenario evicting(Remedy remedy, PluginFactory plugin) {
    return Probe.in(remedy, plugin).kubelets(kubelets -> kubelets.withTerminationDelay(ofSeconds(30))).arrives(remedy.winners(identity()))
        .after(ofSeconds(15)).then(stage -> assertThat(Remedy.victims(stage)).hasSize(remedy.pods()));
  }

  @ParameterizedTest
  @EnumSource
  void aNominationIsPreparedWithItsVictimsAddedWithItsDataAndRemovedJustBeforeReserve(Remedy remedy) {
    evicting(remedy, Steps::new).after(ofMinutes(1)).then(remedy.startedAfterEvicting(remedy.pods())).run();

    assertThat(calls).containsExactly("prepare 1", "add with data", "remove BOUND", "reserve", "next task");
  }

  @ParameterizedTest
  @EnumSource
  void theNominationOfADeletedPodIsRemoved(Remedy remedy) {
    evicting(remedy, Steps::new).when("the winner is deleted", stage -> stage.delete("urgent0")).after(ofMinutes(1)).run();

    assertThat(calls).containsExactly("prepare 1", "add with data", "remove DELETED", "next task");
  }

  @ParameterizedTest
  @EnumSource
  void aNewSchedulerAddsTheNominationWithoutData(Remedy remedy) {
    evicting(remedy, Steps::new).when("it restarts", stage -> {
      stage.crashScheduler();
      calls.clear();
      stage.startScheduler();
    }).after(ofMinutes(1)).then(remedy.startedAfterEvicting(remedy.pods())).run();

    assertThat(calls).startsWith("add with null").endsWith("remove BOUND", "reserve", "next task").containsOnlyOnce("remove BOUND");
  }

  @ParameterizedTest
  @EnumSource
  void anExceptionInPrepareNominationPreventsTheNominationAndItsEvictions(Remedy remedy) {
    Probe.broken(remedy, handle -> new Steps(handle) {
      @Override
      public Object prepareNomination(CycleState state, PodInfo pod, String nodeName, List<PodInfo> victims) {
        throw new IllegalStateException("broken");
      }
    }).after(ofMinutes(2)).then(Remedy::evictedNothing).then(stage -> assertThat(stage.pod("urgent0")).isNotNominated()).run();

    assertThat(calls).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void anExceptionInALaterStepPreventsNothing(Remedy remedy) {
    Probe.broken(remedy, handle -> new Steps(handle) {
      @Override
      public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
        throw new IllegalStateException("broken");
      }

      @Override
      public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
        throw new IllegalStateException("broken");
      }
    }).after(ofMinutes(1)).then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  /** Keeps the pod {@code rival} waiting while any pod is nominated, as the Javadoc's sample does for a licence. */
  private static final class Licence extends Probe implements NominationExtensions, PreFilterPlugin {
    private final Set<String> nominated = new HashSet<>();

    Licence(Handle handle) {
      super(handle);
    }

    @Override
    public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
      nominated.add(pod.uid());
    }

    @Override
    public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
      nominated.remove(pod.uid());
    }

    @Override
    public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
      return pod.name().equals("rival") && !nominated.isEmpty() ? PreFilterDecision.reject(Status.unresolvable("the licence is held"))
          : PreFilterDecision.SKIP;
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.DELETE));
    }
  }

  @ParameterizedTest
  @EnumSource
  void theEndOfANominationWakesALowerPriorityAsTheDeletionOfAPodDoes(Remedy remedy) {
    evicting(remedy, Licence::new).arrives(pod("rival").label(GpuCluster.QUEUE, "a")).after(ofSeconds(1))
        .then(stage -> assertThat(stage.pod("rival")).isNotBound())
        .when("the winners are deleted", stage -> IntStream.range(0, remedy.pods()).forEach(i -> stage.delete("urgent" + i)))
        .after(ofSeconds(10)).then(stage -> assertThat(stage.pod("rival")).isScheduled()).run();
  }

  @ParameterizedTest
  @EnumSource(names = {"PREEMPTION", "RECLAIM", "PLAN"})
  void theInstanceOfAnotherProfileIsNotCalled(Remedy remedy) {
    Probe.inAnotherProfile(remedy, Steps::new).after(ofMinutes(1)).then(remedy.startedAfterEvicting(1)).run();

    assertThat(calls).isEmpty();
  }

  private class Victims extends Probe implements VictimExtensions {
    Victims(Handle handle) {
      super(handle);
    }

    @Override
    public void assumeVictim(PodInfo victim) {
      calls.add("assume " + victim.name());
    }

    @Override
    public void forgetVictims(PodInfo preemptor, String nodeName, List<PodInfo> victims) {
      victims.forEach(victim -> calls.add("forget " + victim.name()));
    }

    @Override
    public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
      return PreemptionEligibility.ELIGIBLE;
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachVictimIsAssumed(Remedy remedy) {
    evicting(remedy, Victims::new)
        .then(stage -> assertThat(calls).hasSameElementsAs(Remedy.victims(stage).stream().map(name -> "assume " + name).toList())).run();
  }

  @ParameterizedTest
  @EnumSource
  void aVictimWhoseEvictionFailsIsForgottenAndNotAssumed(Remedy remedy) {
    Probe.in(remedy, Victims::new)
        .when("no replica can be removed", stage -> stage.faults().arm(WriteFault.failing().on(Verb.DELETE, Verb.EVICT)))
        .arrives(remedy.winners(identity())).after(ofMinutes(3)).then(Remedy::evictedNothing).run();

    assertThat(calls).isNotEmpty().allMatch(call -> call.startsWith("forget low"));
  }

  /** With plans, a plan evicts in place of the preemption. */
  @ParameterizedTest
  @EnumSource(names = "PREEMPTION_WITH_PLANS", mode = EnumSource.Mode.EXCLUDE)
  void podEligibleToPreemptStopsOnlyASinglePodInItsCycleUntilThePluginsEvent(Remedy remedy) {
    Probe.asked(remedy, handle -> new Victims(handle) {
      @Override
      public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
        return eligibleIfOpen();
      }
    }).after(ofMinutes(1)).then(stage -> assertThat(Remedy.victims(stage)).hasSize(remedy.isInCycle() ? 0 : remedy.pods()))
        .when("the switch opens", Probe::open).after(ofSeconds(30)).then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  @Test
  void anExceptionInPodEligibleToPreemptIsARefusal() {
    Probe.broken(Remedy.PREEMPTION, handle -> new Victims(handle) {
      @Override
      public PreemptionEligibility podEligibleToPreempt(PodInfo pod, String nominatedNodeName) {
        throw new IllegalStateException("broken");
      }
    }).after(ofMinutes(1)).then(Remedy::evictedNothing).run();
  }

  @ParameterizedTest
  @EnumSource
  void anExceptionInUnreleasedCountsAsAnEmptyList(Remedy remedy) {
    Probe.broken(remedy, handle -> new Victims(handle) {
      @Override
      public List<String> unreleased(PodInfo victim) {
        throw new IllegalStateException("broken");
      }
    }).after(ofMinutes(1)).then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  @ParameterizedTest
  @EnumSource(names = {"PREEMPTION", "RECLAIM", "PLAN"})
  void departedPodsIsCalledOnceWithAllNodes(Remedy remedy) {
    Probe.asked(remedy, handle -> new Victims(handle) {
      @Override
      public List<PodInfo> departedPods(Set<String> nodeNames) {
        calls.add("departed " + new TreeSet<>(nodeNames));
        return List.of();
      }
    }).after(ofMinutes(1)).run();

    assertThat(calls).startsWith("departed [n0, n1, n2, n3]").filteredOn(call -> call.startsWith("departed")).hasSize(1);
  }
}
