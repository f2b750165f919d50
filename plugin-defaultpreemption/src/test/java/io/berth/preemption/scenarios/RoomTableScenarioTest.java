package io.berth.preemption.scenarios;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.RelevancePlugin;
import io.berth.framework.Status;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.DefaultPreemption;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The specification of the room service: each kind of request against each failure, and against each other kind. */
class RoomTableScenarioTest {
  private static final String KIND = "kind";
  private static final String VICTIM = "victim";

  private final Set<String> asked = new HashSet<>();
  private final List<Reservation> reservations = new ArrayList<>();
  private final Map<Reservation, Duration> lifetimes = new HashMap<>();
  private int attempts;
  private boolean rejectsWinners;

  enum Kind {
    PREEMPTION(EvictionCause.PREEMPTION),
    RESIZE(EvictionCause.RESIZE),
    OPENED_PREEMPTION(EvictionCause.PREEMPTION),
    RECLAIM(EvictionCause.RECLAIM),
    PLAN(EvictionCause.PLAN_EVICTION);

    final EvictionCause cause;

    Kind(EvictionCause cause) {
      this.cause = cause;
    }
  }

  enum Failure {
    NONE,
    REFUSED_ONCE,
    REFUSED_ALWAYS,
    THROTTLED_SIX_TIMES,
    VICTIM_NEVER_ENDS,
    WINNER_DELETED,
    WINNER_REJECTED,
    RESTART
  }

  /** Makes one request for each pod whose annotations name a kind and a victim. It searches nothing, and never asks again. */
  private final class Requester implements PostFilterPlugin, FilterPlugin, RelevancePlugin, RoomListener {
    private final Handle handle;

    Requester(Handle handle) {
      this.handle = handle;
      handle.room().addListener(this);
    }

    @Override
    public String name() {
      return "Requester";
    }

    @Override
    public boolean isRelevantForPodResize() {
      return true;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return rejectsWinners ? Status.unschedulable("rejected") : Status.SUCCESS;
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      Map<String, String> wish = pod.pod().getMetadata().getAnnotations();
      PodInfo victim = handle.pod("default/" + wish.get(VICTIM));
      if (victim != null && asked.add(pod.uid())) {
        return completedStage(request(Kind.valueOf(wish.get(KIND)), state, pod, victim));
      }
      boolean waits = handle.snapshot().node("n").pods().stream().anyMatch(PodInfo::terminating); // as DefaultPreemption does
      return completedStage(new PostFilterResult(Status.unschedulable("no request"), waits ? NominatingInfo.NOOP : NominatingInfo.CLEAR));
    }

    private PostFilterResult request(Kind kind, CycleState state, PodInfo pod, PodInfo victim) {
      if (kind == Kind.PREEMPTION || kind == Kind.RESIZE) {
        Status status = new PreemptionExecutor(handle, name()).preempt(state, pod, "n", List.of(victim));
        return kind == Kind.RESIZE ? new PostFilterResult(status, NominatingInfo.NOOP) : PostFilterResult.nominate("n");
      }
      RoomRequest request = RoomRequest.builder(name(), kind.cause).place(pod, "n").evict(victim, "in the way").build();
      handle.schedulingExecutor().execute(() -> handle.room().open(request, new RoomListener() {}));
      return PostFilterResult.unschedulable("asked for room");
    }

    @Override
    public void opened(Reservation reservation) {
      reservations.add(reservation);
    }

    @Override
    public void evicting(Reservation reservation, RoomRequest.Victim victim) {
      attempts++;
    }

    @Override
    public void ended(Reservation reservation) {
      lifetimes.put(reservation, Duration.between(reservation.since(), handle.timers().now()));
    }
  }

  /** A node without a free CPU, whose two pods end after 10 s and 20 s. */
  private Scenario fullNode() {
    return Scenario.withNodes(node("n").cpu("2200m")).strict().without(DefaultPreemption.NAME).using("Requester", Requester::new)
        .inThisOrderOnly()
        .kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(20)))
        .running(pod("quick").cpu("1").terminationGracePeriodSeconds(10).on("n"), pod("slow").cpu("1").on("n"))
        .after(Duration.ofSeconds(5));
  }

  /** Adds a pod that wants one CPU. A resizing pod runs already, and grows by that much. */
  private static Scenario asks(Scenario scenario, Kind kind, PodFixture pod, String victim) {
    String name = pod.obj().getMetadata().getName();
    pod.annotation(KIND, kind.name()).annotation(VICTIM, victim);
    if (kind != Kind.RESIZE) {
      return scenario.arrives(pod.cpu("1"));
    }
    return scenario.running(pod.cpu("100m").on("n")).when(name + " grows", stage -> stage.changePod(name,
        edit -> edit.editSpec().editFirstContainer().editResources().addToRequests("cpu", new Quantity("1100m")).endResources()
            .endContainer().endSpec()));
  }

  private void before(Failure failure, Stage stage) {
    switch (failure) {
      case REFUSED_ONCE -> stage.faults().arm(WriteFault.failing().on(Verb.DELETE, Verb.EVICT).atMost(1));
      case REFUSED_ALWAYS -> stage.faults().arm(WriteFault.failing().on(Verb.DELETE, Verb.EVICT));
      case THROTTLED_SIX_TIMES -> stage.faults().arm(WriteFault.throttled(Duration.ofSeconds(1)).on(Verb.DELETE, Verb.EVICT).atMost(6));
      default -> {
      }
    }
  }

  private void during(Failure failure, Stage stage) {
    switch (failure) {
      case WINNER_DELETED -> stage.cluster().remove(stage.cluster().pod("winner"));
      case WINNER_REJECTED -> rejectsWinners = true;
      case VICTIM_NEVER_ENDS -> stage.world().kubelets().stop();
      case RESTART -> {
        reservations.clear();
        stage.crashScheduler().startScheduler();
      }
      default -> {
      }
    }
  }

  private String outcome(Reservation reservation) {
    Duration lifetime = lifetimes.get(reservation);
    return (reservation.request().isResumed() ? "resumed, " : "") + reservation.state()
        + (lifetime == null ? "" : " after " + lifetime.toSeconds() + " s")
        + (reservation.reason().isEmpty() ? "" : ": " + reservation.reason().replaceFirst("^pod \\S+ ", "").replaceFirst(":.*", ""));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      # kind            | failure             | attempts | outcome
      PREEMPTION        | NONE                | 1 | bound after 10 s
      PREEMPTION        | REFUSED_ONCE        | 1 | abandoned after 0 s: has lost its nomination
      PREEMPTION        | REFUSED_ALWAYS      | 1 | abandoned after 0 s: has lost its nomination
      PREEMPTION        | THROTTLED_SIX_TIMES | 1 | abandoned after 1 s: has lost its nomination
      PREEMPTION        | VICTIM_NEVER_ENDS   | 1 | free
      PREEMPTION        | WINNER_DELETED      | 1 | abandoned after 4 s: was deleted
      PREEMPTION        | WINNER_REJECTED     | 1 | abandoned after 10 s: has lost its nomination
      PREEMPTION        | RESTART             | 1 | resumed, bound after 6 s
      RESIZE            | NONE                | 1 | bound after 10 s
      RESIZE            | REFUSED_ONCE        | 1 | abandoned after 0 s: still has no room
      RESIZE            | REFUSED_ALWAYS      | 1 | abandoned after 0 s: still has no room
      RESIZE            | THROTTLED_SIX_TIMES | 1 | abandoned after 1 s: still has no room
      RESIZE            | VICTIM_NEVER_ENDS   | 1 | free
      RESIZE            | WINNER_DELETED      | 1 | abandoned after 4 s: was deleted
      RESIZE            | WINNER_REJECTED     | 1 | abandoned after 10 s: still has no room
      RESIZE            | RESTART             | 1 | not resumed
      OPENED_PREEMPTION | NONE                | 1 | bound after 10 s
      OPENED_PREEMPTION | REFUSED_ONCE        | 2 | bound after 11 s
      OPENED_PREEMPTION | REFUSED_ALWAYS      | 5 | abandoned after 15 s: could not be evicted
      OPENED_PREEMPTION | THROTTLED_SIX_TIMES | 5 | abandoned after 15 s: could not be evicted
      OPENED_PREEMPTION | VICTIM_NEVER_ENDS   | 1 | abandoned after 70 s: did not take its room
      OPENED_PREEMPTION | WINNER_DELETED      | 1 | abandoned after 4 s: was deleted
      OPENED_PREEMPTION | WINNER_REJECTED     | 1 | abandoned after 40 s: did not take its room
      OPENED_PREEMPTION | RESTART             | 1 | resumed, bound after 6 s
      RECLAIM           | NONE                | 1 | bound after 10 s
      RECLAIM           | REFUSED_ONCE        | 2 | bound after 11 s
      RECLAIM           | REFUSED_ALWAYS      | 5 | abandoned after 15 s: could not be evicted
      RECLAIM           | THROTTLED_SIX_TIMES | 5 | abandoned after 15 s: could not be evicted
      RECLAIM           | VICTIM_NEVER_ENDS   | 1 | abandoned after 70 s: did not take its room
      RECLAIM           | WINNER_DELETED      | 1 | abandoned after 4 s: was deleted
      RECLAIM           | WINNER_REJECTED     | 1 | abandoned after 40 s: did not take its room
      RECLAIM           | RESTART             | 1 | resumed, bound after 6 s
      PLAN              | NONE                | 1 | bound after 10 s
      PLAN              | REFUSED_ONCE        | 1 | abandoned after 0 s: could not be evicted
      PLAN              | REFUSED_ALWAYS      | 1 | abandoned after 0 s: could not be evicted
      PLAN              | THROTTLED_SIX_TIMES | 7 | bound after 16 s
      PLAN              | VICTIM_NEVER_ENDS   | 1 | releasing
      PLAN              | WINNER_DELETED      | 1 | free
      PLAN              | WINNER_REJECTED     | 1 | free
      PLAN              | RESTART             | 1 | resumed, bound after 6 s
      """)
  void eachKindMeetsEachFailure(Kind kind, Failure failure, int evictionAttempts, String expected) {
    asks(fullNode().when("before", stage -> before(failure, stage)), kind, pod("winner").priority(5), "quick")
        .after(Duration.ofSeconds(4)).when("during", stage -> during(failure, stage)).after(Duration.ofMinutes(2))
        .then(stage -> assertThat(attempts + " | " + reservations.stream().map(this::outcome).findFirst().orElse("not resumed"))
            .isEqualTo(evictionAttempts + " | " + expected))
        .run();
  }

  /**
   * The first request waits for the quick victim, and the second for the slow one. The columns are the priority of the second winner.
   * A resize has its room once the scheduler reports that it fits. As upstream, it counts neither holds nor other deferred resizes.
   */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      # first           | second            | lower   | higher
      PREEMPTION        | PREEMPTION        | first   | second
      PREEMPTION        | RESIZE            | second  | second
      PREEMPTION        | OPENED_PREEMPTION | first   | second
      PREEMPTION        | RECLAIM           | first   | neither
      PREEMPTION        | PLAN              | first   | neither
      RESIZE            | PREEMPTION        | first   | first
      RESIZE            | RESIZE            | first and second | first and second
      RESIZE            | OPENED_PREEMPTION | first   | first
      RESIZE            | RECLAIM           | first   | first
      RESIZE            | PLAN              | first   | first
      OPENED_PREEMPTION | PREEMPTION        | first   | second
      OPENED_PREEMPTION | RESIZE            | second  | second
      OPENED_PREEMPTION | OPENED_PREEMPTION | first   | second
      OPENED_PREEMPTION | RECLAIM           | first   | neither
      OPENED_PREEMPTION | PLAN              | first   | neither
      RECLAIM           | PREEMPTION        | first   | neither
      RECLAIM           | RESIZE            | second  | second
      RECLAIM           | OPENED_PREEMPTION | first   | neither
      RECLAIM           | RECLAIM           | neither | neither
      RECLAIM           | PLAN              | neither | neither
      PLAN              | PREEMPTION        | first   | neither
      PLAN              | RESIZE            | second  | second
      PLAN              | OPENED_PREEMPTION | first   | neither
      PLAN              | RECLAIM           | neither | neither
      PLAN              | PLAN              | neither | neither
      """)
  void theFirstFreeCpuGoesByPrecedenceAndBothWinnersRunInTheEnd(Kind first, Kind second, String ifLower, String ifHigher) {
    assertThat(List.of(takerOfFirstCpu(first, second, 4), takerOfFirstCpu(first, second, 6))).containsExactly(ifLower, ifHigher);
  }

  private String takerOfFirstCpu(Kind first, Kind second, int secondPriority) {
    asked.clear();
    reservations.clear();
    List<String> takers = new ArrayList<>();
    asks(asks(fullNode(), first, pod("first").priority(5), "quick"), second, pod("second").priority(secondPriority), "slow")
        .after(Duration.ofSeconds(16))
        .then(stage -> reservations.stream().filter(reservation -> reservation.state() == Reservation.State.BOUND)
            .forEach(reservation -> takers.add(reservation.request().placements().get(0).pod().name())))
        .after(Duration.ofMinutes(1))
        .then(stage -> assertThat(reservations).hasSize(2).noneMatch(reservation -> reservation.state().isOpen()))
        .then(stage -> assertThat(stage.world().removed()).containsExactly("quick", "slow"))
        .then(stage -> assertThat(stage.pod("first")).isOn("n")).then(stage -> assertThat(stage.pod("second")).isOn("n"))
        .run();
    return takers.isEmpty() ? "neither" : String.join(" and ", takers);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      # kind            | equal | higher | system-critical
      PREEMPTION        | false | true   | true
      OPENED_PREEMPTION | false | true   | true
      RECLAIM           | false | false  | true
      PLAN              | false | false  | true
      """)
  void aPodWithoutARequestTakesHeldRoomOnlyIfItOutranksTheHold(Kind kind, boolean equal, boolean higher, boolean critical) {
    assertThat(List.of(takesRoom(kind, 5), takesRoom(kind, 6), takesRoom(kind, 2_000_000_000))).containsExactly(equal, higher, critical);
  }

  private boolean takesRoom(Kind kind, int priority) {
    asked.clear();
    var placed = new AtomicBoolean();
    asks(fullNode(), kind, pod("winner").priority(5), "quick").arrives(pod("other").cpu("1").priority(priority))
        .after(Duration.ofSeconds(15)).then(stage -> placed.set(stage.cluster().pod("other").getSpec().getNodeName() != null)).run();
    return placed.get();
  }

  /** The second preemptor counts on the first one's victim, and needs the memory of one more. That one's deletion is slow. */
  @Test
  void aPreemptorEvictsNoFurtherPodWhileTheVictimsOfItsNeighbourAreBeingDeleted() {
    Scenario.withNodes(node("n").cpu("3").memory("1Gi")).inThisOrderOnly()
        .running(pod("quick").cpu("1").zeroTerminationGracePeriod().on("n"), pod("bystander").cpu("1").priority(1).on("n"),
            pod("slow").cpu("1").memory("1Gi").priority(2).on("n"))
        .when("deletions are slow", stage -> Map.of("quick", 2, "slow", 6).forEach((name, seconds) -> stage.faults()
            .arm(WriteFault.late(Duration.ofSeconds(seconds), Duration.ZERO).on(Verb.DELETE).when(write -> write.name().equals(name)))))
        .arrives(pod("first").cpu("1").priority(5), pod("second").cpu("1").memory("1Gi").priority(5)).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.world().removed()).containsOnly("quick", "slow"))
        .then(stage -> assertThat(stage.pod("first")).isOn("n")).then(stage -> assertThat(stage.pod("second")).isOn("n")).run();
  }
}
