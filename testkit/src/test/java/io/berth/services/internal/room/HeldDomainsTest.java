package io.berth.services.internal.room;

import static io.berth.framework.disruption.EvictionCause.RECLAIM;
import static io.berth.services.internal.room.RoomBench.request;
import static io.berth.testkit.Fixtures.matching;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.testkit.AffinityKind;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.LabelSelector;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The zones that a reclaim closes to other pods. Its winner has room on {@code n1}, in the same zone as {@code neighbour}. */
class HeldDomainsTest {
  private static final String ZONE = "topology.kubernetes.io/zone";
  private static final LabelSelector WEB = matching("app", "web");

  private final RoomBench bench = new RoomBench();

  private void reclaimFor(PodFixture winner) {
    bench.handle.cache().nodes(node("n1").zone("a"), node("neighbour").zone("a"), node("far").zone("b"));
    bench.open(request(RECLAIM, bench.pending(winner), bench.running(pod("victim"))));
  }

  private List<String> nodesClosedTo(PodFixture pod) {
    Snapshot snapshot = bench.handle.cache().snapshot();
    var domains = new HeldDomains(bench.room.held(), pod.info(), snapshot, uid -> false);
    return snapshot.nodes().stream().filter(node -> domains.holdOf(node) != null).map(NodeInfo::name).toList();
  }

  private static PodFixture web(String name) {
    return pod(name).label("app", "web");
  }

  @Test
  void theZoneIsClosedToPodsThatTheWinnerAvoids() {
    reclaimFor(pod("winner").podAntiAffinity(ZONE, WEB, AffinityKind.REQUIRED));

    assertThat(nodesClosedTo(web("avoided"))).containsExactly("n1", "neighbour");
    assertThat(nodesClosedTo(pod("other"))).isEmpty();
  }

  @Test
  void theZoneIsClosedToPodsThatAvoidTheWinner() {
    reclaimFor(web("winner"));

    assertThat(nodesClosedTo(pod("shy").podAntiAffinity(ZONE, WEB, AffinityKind.REQUIRED))).containsExactly("n1", "neighbour");
  }

  @ParameterizedTest
  @CsvSource({"DoNotSchedule, 2", "ScheduleAnyway, 0"})
  void onlyAHardSpreadConstraintClosesTheZoneToPodsThatItCounts(String whenUnsatisfiable, int closedNodes) {
    reclaimFor(web("winner").spreadConstraint(1, ZONE, whenUnsatisfiable, WEB));

    assertThat(nodesClosedTo(web("counted"))).hasSize(closedNodes);
  }

  @Test
  void theFirstPodOfAnAffinityKeepsTheOthersOutOfOtherZones() {
    reclaimFor(web("winner").podAffinity(ZONE, WEB, AffinityKind.REQUIRED));

    assertThat(nodesClosedTo(web("second"))).containsExactly("far");
  }
}
