package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Plugin;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PlacementFeasiblePlugin;
import io.berth.framework.podgroup.PlacementGeneratePlugin;
import io.berth.framework.podgroup.PlacementScorePlugin;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.testkit.Fixtures;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The contract of a PlacementGenerate, PlacementFeasible or PlacementScore plugin for pod groups. Its answers are valid, and it can be
 * called repeatedly. If an event lets it accept a group, its queueing hints must retry the members. The group's pods are random; see
 * {@link #shapePod}.
 */
public abstract class PlacementContract<P extends Plugin> extends PluginContract<P> {
  private static final int MOST_MEMBERS = 4;
  private static final int REPETITIONS = 5;

  /** For the subclasses, which are test classes. */
  protected PlacementContract() {}

  /** Returns the group to ask about; by default a flat one without a topology. */
  protected PodGroupInfo group(int members, RandomGenerator random) {
    return Fixtures.podGroup("g", members).info();
  }

  /** A group whose members are on random nodes of the cluster. */
  private record Case(PodGroupInfo group, List<PodInfo> placed) {}

  private Case randomCase(Bench<P> bench) {
    assertThat(bench.plugin())
        .isInstanceOfAny(PlacementGeneratePlugin.class, PlacementFeasiblePlugin.class, PlacementScorePlugin.class);
    List<NodeInfo> nodes = bench.cache().list();
    List<PodInfo> placed = IntStream.range(0, bench.random().nextInt(1, MOST_MEMBERS + 1))
        .mapToObj(i -> bench.handle().lend(bench.objects().pod("member-" + i).info(bench.handle().effectiveRequests())))
        .map(pod -> pod.withNodeName(nodes.get(bench.random().nextInt(nodes.size())).name())).toList();
    return new Case(group(placed.size(), bench.random()), placed);
  }

  private static Placement cluster(Bench<?> bench) {
    return new Placement("", bench.cache().list().stream().map(NodeInfo::name).toList());
  }

  private List<Placement> generate(Bench<P> bench, Case given) {
    List<Placement> placements = bench.plugin() instanceof PlacementGeneratePlugin plugin
        ? plugin.generatePlacements(given.group, cluster(bench), bench.cache().snapshot())
        : List.of(cluster(bench));
    assertThat(placements).withFailMessage("generatePlacements returned null; return the parent to leave it as it is").isNotNull();
    return placements.stream().filter(placement -> !Collections.disjoint(placement.nodes(), cluster(bench).nodes())).toList();
  }

  /** Returns the members, with those that are outside of the placement on its first node. */
  private static List<PodInfo> within(Bench<?> bench, Placement placement, Case given) {
    String first = placement.nodes().stream().filter(cluster(bench).nodes()::contains).findFirst().orElseThrow();
    return given.placed.stream().map(pod -> placement.nodes().contains(pod.nodeName()) ? pod : pod.withNodeName(first)).toList();
  }

  private Status feasible(Bench<P> bench, Placement placement, Case given) {
    Status status = bench.plugin() instanceof PlacementFeasiblePlugin plugin
        ? plugin.placementFeasible(given.group, placement, within(bench, placement, given))
        : Status.SUCCESS;
    assertSuccessOrReason("placementFeasible", status);
    return status;
  }

  private long score(Bench<P> bench, Placement placement, Case given) {
    if (!(bench.plugin() instanceof PlacementScorePlugin plugin)) {
      return 0;
    }
    List<PodInfo> placed = within(bench, placement, given);
    placed.forEach(bench.cache()::put);
    long score = plugin.scorePlacement(given.group, placement, placed, bench.cache().snapshot());
    placed.forEach(bench.cache()::remove);
    assertThat(score).as("scorePlacement must return 0 to 100").isBetween(ScorePlugin.MIN_NODE_SCORE, ScorePlugin.MAX_NODE_SCORE);
    return score;
  }

  private List<List<Object>> answers(Bench<P> bench, Case given) {
    return generate(bench, given).stream().map(placement -> {
      Status status = feasible(bench, placement, given);
      return List.<Object>of(placement, status, status.isSuccess() ? score(bench, placement, given) : 0);
    }).toList();
  }

  @Test
  void answersAreValid() {
    onEachCaseExpectingSome("has a placement", bench -> !answers(bench, randomCase(bench)).isEmpty());
  }

  @Test
  void askingAgainChangesNothing() {
    onEachCase(bench -> {
      Case given = randomCase(bench);
      List<List<Object>> first = answers(bench, given);
      for (int i = 0; i < REPETITIONS; i++) {
        assertThat(answers(bench, given)).as("a search asks about many placements and takes at most one; count pods in Reserve")
            .isEqualTo(first);
      }
    });
  }

  @Test
  void aChangeThatBringsAPlacementWakesTheMembers() {
    onEachCase(bench -> {
      Case given = randomCase(bench);
      var wakeups = new Wakeups(bench, given.placed.get(0).withNodeName(""),
          pod -> generate(bench, given).stream().anyMatch(placement -> feasible(bench, placement, given).isSuccess()));
      wakeups.changeNode(Attempt.NODE);
      wakeups.addNode("new");
      wakeups.changeObjects(otherObjects(bench.random()));
      bench.cache().list().forEach(wakeups::deletePodsOf);
    });
  }
}
