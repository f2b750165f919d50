package io.berth.services.internal.room;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.NominatingInfo;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.QueueSearch;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The five rules of {@link RoomPrecedence} and their exceptions. A holder of priority 10 has won room on {@code n1}, and another pod asks
 * for that room. Equal and lower priorities leave a nominee's room alone in any case, which is not these rules' concern.
 */
class RoomPrecedenceTest {
  private static final String QUEUE = "queue";

  private final RoomBench bench = new RoomBench();
  private final RoomPrecedence precedence = bench.room.precedence();
  private final SchedulerServices services = SchedulerServices.of(bench.handle);

  /** The request that holds the room. Its winner is in the queue {@code team}. */
  enum Holder {
    PREEMPTION(EvictionCause.PREEMPTION, 1, "none"),
    PREEMPTION_OF_50(EvictionCause.PREEMPTION, 50, "none"),
    PREEMPTION_IN_QUEUE(EvictionCause.PREEMPTION, 1, "team"),
    RESIZE(EvictionCause.RESIZE, 50, "team"),
    RECLAIM(EvictionCause.RECLAIM, 1, "lender"),
    PLAN(EvictionCause.PLAN_EVICTION, 1, "lender");

    final EvictionCause cause;
    final int priorityOfVictim;
    final String queueOfVictim;

    Holder(EvictionCause cause, int priorityOfVictim, String queueOfVictim) {
      this.cause = cause;
      this.priorityOfVictim = priorityOfVictim;
      this.queueOfVictim = queueOfVictim;
    }
  }

  /** The request in which the asking pod has won room, compared with the holder's. */
  enum Own {
    NONE, SAME_REQUEST, EARLIER_PREEMPTION, LATER_PREEMPTION, EARLIER_RECLAIM, LATER_RECLAIM
  }

  /** The search for victims in which the pod asks, or its cycle. */
  enum Search { CYCLE, PREEMPTION, RECLAIM }

  @BeforeEach
  void addNodeAndQueues() {
    bench.handle.cache().nodes(node("n2"));
    services.queueRules.provide(new QueuesByLabel());
  }

  @ParameterizedTest(name = "rule {0}: {1} against {2} on {3}, priority {4} of queue {5} in {6}")
  @CsvSource(delimiter = '|', textBlock = """
      # | holder              | own request        | on | priority   | queue | search     | is kept out
      # No room is held against a system-critical pod or a sibling, and a resize holds none.
      1 | RECLAIM             | NONE               |    | 2000000000 | team  | CYCLE      | false
      1 | PLAN                | NONE               |    | 2000000000 | team  | RECLAIM    | false
      1 | PREEMPTION_IN_QUEUE | NONE               |    | 2000000000 | other | CYCLE      | false
      1 | RECLAIM             | SAME_REQUEST       | n1 | 10         | team  | CYCLE      | false
      1 | RECLAIM             | SAME_REQUEST       | n1 | 10         | team  | RECLAIM    | false
      1 | PREEMPTION_OF_50    | SAME_REQUEST       | n2 | 10         | team  | CYCLE      | false
      1 | RESIZE              | NONE               |    | 20         | other | CYCLE      | false
      1 | RESIZE              | NONE               |    | 20         | other | RECLAIM    | false
      # The exception: the winners of a reclaim or plan do not swap their nodes.
      1 | RECLAIM             | SAME_REQUEST       | n2 | 10         | team  | CYCLE      | true
      1 | PLAN                | SAME_REQUEST       | n2 | 10         | team  | CYCLE      | true
      1 | RECLAIM             | SAME_REQUEST       | n2 | 2000000000 | team  | CYCLE      | false

      # A reclaim's search leaves all held room alone, and a preemption's that of reclaims and plans.
      2 | PREEMPTION          | NONE               |    | 100        | team  | RECLAIM    | true
      2 | PREEMPTION          | NONE               |    | 100        | team  | PREEMPTION | false
      2 | RECLAIM             | NONE               |    | 100        | team  | PREEMPTION | true
      2 | PLAN                | NONE               |    | 100        | team  | PREEMPTION | true
      2 | RECLAIM             | EARLIER_PREEMPTION | n1 | 100        | team  | PREEMPTION | true

      # A preemptor ignores later requests, but only on its own node.
      3 | RECLAIM             | EARLIER_PREEMPTION | n1 | 5          | team  | CYCLE      | false
      3 | PREEMPTION_OF_50    | EARLIER_PREEMPTION | n1 | 20         | team  | CYCLE      | false
      3 | RECLAIM             | EARLIER_PREEMPTION | n2 | 5          | team  | CYCLE      | true
      # The winner of a reclaim leaves earlier preemptors alone, and all of them on other nodes.
      3 | PREEMPTION          | LATER_RECLAIM      | n1 | 100        | team  | CYCLE      | true
      3 | PREEMPTION          | EARLIER_RECLAIM    | n2 | 100        | team  | CYCLE      | true
      3 | PREEMPTION          | EARLIER_RECLAIM    | n1 | 100        | team  | CYCLE      | false

      # A reclaim or plan holds its room against every other pod.
      4 | RECLAIM             | NONE               |    | 1999999999 | team  | CYCLE      | true
      4 | PLAN                | NONE               |    | 1999999999 | owner | CYCLE      | true
      4 | RECLAIM             | LATER_PREEMPTION   | n1 | 100        | team  | CYCLE      | true
      4 | RECLAIM             | EARLIER_RECLAIM    | n1 | 100        | team  | CYCLE      | true

      # A preemptor holds its room up to the priority of its victims.
      5 | PREEMPTION          | NONE               |    | 11         | team  | CYCLE      | false
      5 | PREEMPTION_OF_50    | NONE               |    | 50         | team  | CYCLE      | true
      5 | PREEMPTION_OF_50    | NONE               |    | 50         | team  | PREEMPTION | true
      5 | PREEMPTION_OF_50    | NONE               |    | 51         | team  | CYCLE      | false
      # If its own queue loses pods, it holds the room against other queues too, except against an owner.
      5 | PREEMPTION_IN_QUEUE | NONE               |    | 100        | other | CYCLE      | true
      5 | PREEMPTION_IN_QUEUE | NONE               |    | 100        | team  | CYCLE      | false
      5 | PREEMPTION_IN_QUEUE | NONE               |    | 100        | owner | CYCLE      | false
      5 | PREEMPTION          | NONE               |    | 100        | other | CYCLE      | false
      """)
  void firstRuleThatAppliesDecides(ArgumentsAccessor row) {
    PodInfo asking = asking(row.getInteger(4), row.getString(5));
    PodInfo holder = openBoth(row.get(1, Holder.class), asking, row.get(2, Own.class), row.getString(3));

    assertThat(isKeptOut(asking, holder, row.get(6, Search.class))).isEqualTo(row.getBoolean(7));
  }

  @ParameterizedTest(name = "own room on {0}, own victim gone: {1}")
  @CsvSource({"n1, true, false", "n1, false, true", "n2, true, true"})
  void otherQueueIgnoresRule5OnItsNodeOnceItsVictimsHaveGone(String node, boolean isOwnVictimGone, boolean isKeptOut) {
    PodInfo asking = asking(100, "other");
    PodInfo holder = openBoth(Holder.PREEMPTION_IN_QUEUE, asking, Own.LATER_PREEMPTION, node);
    if (isOwnVictimGone) {
      removeVictimOf(asking);
    }

    assertThat(isKeptOut(asking, holder, Search.CYCLE)).isEqualTo(isKeptOut);
  }

  @ParameterizedTest(name = "{0} against {1} on {2}, with the rule: {3}, victims gone: {4}")
  @CsvSource(delimiter = '|', textBlock = """
      # holder   | own request        | on | has the rule | victims gone | passes
      PREEMPTION | EARLIER_RECLAIM    | n1 | true         | own          | true
      PREEMPTION | EARLIER_RECLAIM    | n1 | false        | own          | false
      PREEMPTION | EARLIER_RECLAIM    | n1 | true         | none         | false
      PREEMPTION | EARLIER_RECLAIM    | n1 | true         | both         | false
      PREEMPTION | EARLIER_RECLAIM    | n2 | true         | own          | false
      PREEMPTION | LATER_RECLAIM      | n1 | true         | own          | false
      RECLAIM    | EARLIER_RECLAIM    | n1 | true         | own          | false
      # The holder outranks the pod. It had to leave it its room only because the pod's queue loses pods for that room.
      PREEMPTION | EARLIER_PREEMPTION | n1 | true         | own          | true
      """)
  void winnerWithFreeRoomPassesALaterPreemptorThatStillWaits(Holder request, Own own, String node, boolean hasRule, String victimsGone,
      boolean passes) {
    PodInfo asking = asking(5, "other");
    if (hasRule) {
      services.rules.update(rules -> rules.withAllProfileRules(asking.schedulerName()));
    }
    PodInfo holder = openBoth(request, asking, own, node);
    if (!victimsGone.equals("none")) {
      removeVictimOf(asking);
    }
    if (victimsGone.equals("both")) {
      removeVictimOf(holder);
    }

    assertThat(precedence.passes(asking, holder, "n1")).isEqualTo(passes);
  }

  private PodInfo asking(int priority, String queue) {
    return bench.pending(pod("asking").priority(priority).label(QUEUE, queue));
  }

  /** Opens the holder's request and that of the asking pod, in their order, and returns the holder. */
  private PodInfo openBoth(Holder kind, PodInfo asking, Own own, String ownNode) {
    PodFixture fixture = pod("holder").priority(10).label(QUEUE, "team");
    PodInfo holder = kind == Holder.RESIZE ? runningWithDeferredResize(fixture) : bench.pending(fixture);
    RoomRequest.Builder ofHolder = request(kind.cause, holder, "n1", kind.priorityOfVictim, kind.queueOfVictim);
    String queue = asking.labels().get(QUEUE);
    List<RoomRequest.Builder> inOrder = switch (own) {
      case NONE -> List.of(ofHolder);
      case SAME_REQUEST -> List.of(ofHolder.place(asking, ownNode));
      case EARLIER_PREEMPTION -> List.of(request(EvictionCause.PREEMPTION, asking, ownNode, 1, queue), ofHolder);
      case LATER_PREEMPTION -> List.of(ofHolder, request(EvictionCause.PREEMPTION, asking, ownNode, 1, queue));
      case EARLIER_RECLAIM -> List.of(request(EvictionCause.RECLAIM, asking, ownNode, 1, "lender"), ofHolder);
      case LATER_RECLAIM -> List.of(ofHolder, request(EvictionCause.RECLAIM, asking, ownNode, 1, "lender"));
    };
    inOrder.forEach(this::open);
    assertThat(bench.room.reservations()).as("the open requests").hasSameSizeAs(inOrder);
    return holder;
  }

  /** A single pod preempts in its PostFilter. Any other request is opened by a search. */
  private void open(RoomRequest.Builder builder) {
    RoomRequest request = builder.build();
    if (!request.cause().isPreemption() || request.placements().size() > 1) {
      bench.open(builder);
      return;
    }
    RoomRequest.Placement winner = request.placements().getFirst();
    List<PodInfo> victims = List.of(request.victims().getFirst().pod());
    Status status = new PreemptionExecutor(bench.handle, "Test").preempt(new CycleState(), winner.pod(), winner.node(), victims);
    assertThat(status).isEqualTo(Status.SUCCESS);
    if (request.cause() != EvictionCause.RESIZE) {
      bench.handle.nominator().addNominatedPod(winner.pod(), NominatingInfo.override(winner.node()));
    }
    bench.pass(0);
  }

  private PodInfo runningWithDeferredResize(PodFixture fixture) {
    Pod resizing = bench.running(fixture).pod().edit().editStatus()
        .addNewCondition().withType("PodResizePending").withStatus("True").withReason("Deferred").endCondition().endStatus().build();
    bench.handle.objects(ResourceKind.PODS).update(resizing);
    return PodInfo.of(resizing, bench.handle.effectiveRequests());
  }

  private RoomRequest.Builder request(EvictionCause cause, PodInfo winner, String node, int priorityOfVictim, String queueOfVictim) {
    PodFixture victim = pod("victim-of-" + winner.name()).priority(priorityOfVictim).label(QUEUE, queueOfVictim).on(node).phase("Running");
    return RoomRequest.builder("Test", cause).place(winner, node).evict(bench.pending(victim), "makes room");
  }

  private void removeVictimOf(PodInfo winner) {
    bench.remove(bench.room.reservationOf(winner).request().victims().getFirst().pod());
  }

  private boolean isKeptOut(PodInfo asking, PodInfo holder, Search search) {
    TrialView view = search == Search.PREEMPTION ? TrialView.PREEMPTING : TrialView.REAL;
    return bench.room.held().under(view, () -> precedence.requestsOn("n1", asking, search != Search.CYCLE))
        .contains(bench.room.slotOf(holder));
  }

  /** Queues that are named by a label. Only the queue {@code owner} is within its quota. The test names all victims itself. */
  private static final class QueuesByLabel implements QueueRules, QueueSearch {
    @Override
    public Optional<QueueSearch> searchFor(PodInfo preemptor) {
      return Optional.of(this);
    }

    @Override
    public String queueOf(PodInfo pod) {
      return pod.labels().get(QUEUE);
    }

    @Override
    public boolean isOwnerAgainst(PodInfo pod, PodInfo preemptor) {
      return queueOf(pod).equals("owner");
    }

    @Override
    public Optional<Found> forPod(PodInfo pod, List<PodInfo> possible, DryRuns dryRuns, DisruptionBudgets budgets) {
      return Optional.empty();
    }

    @Override
    public Optional<Found> forGang(PodGroupState gang, List<PodInfo> members, List<PodInfo> possible, DisruptionBudgets budgets) {
      return Optional.empty();
    }
  }
}
