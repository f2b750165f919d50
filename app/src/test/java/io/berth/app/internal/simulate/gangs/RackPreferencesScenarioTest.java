package io.berth.app.internal.simulate.gangs;

import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gang requires one rack. The first rack is the fullest, and only the last, of the nodes {@code n0} and {@code n1}, is new. */
@ExtendWith(CheckedShortcuts.class)
@Tag("queues")
class RackPreferencesScenarioTest {
  private static final String TAINTED = "taints: [{key: old, effect: PreferNoSchedule}]";

  @TempDir private Path folder;

  private static Work gang(int members) {
    return job("gang", "research", 8).gang(members)
        .annotated("kai.scheduler/topology: racks, kai.scheduler/topology-required-placement: rack");
  }

  private static GpuStory racks(int oldRacks, String specOfOldNodes) {
    GpuStory story = new GpuStory().queue("research", 64).node(8, "rack: z").node(8, "rack: z");
    for (int i = 0; i < 4 * oldRacks; i++) {
      story.node(8, "rack: r" + i / 4, specOfOldNodes);
    }
    return story.node(8, "rack: z", "unschedulable: true").at("0s", job("busy", "research", 8).on("n2"),
        job("small", "research", 1).on("n3"));
  }

  private List<String> nodesOf(Work gang, GpuStory story) throws IOException {
    return GpuOutcome.of(story.at("1m", gang), "2m", folder).nodes("gang");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {1, 500})
  void aGangTakesTheRackThatItPrefersEvenIfOnlySomeRacksAreTried(int oldRacks) throws IOException {
    assertThat(nodesOf(gang(2), racks(oldRacks, TAINTED))).containsExactlyInAnyOrder("n0", "n1");
    assertThat(nodesOf(gang(2).preferring("n0", "n1"), racks(oldRacks, ""))).containsExactlyInAnyOrder("n0", "n1");
  }

  @Test
  void onlyTheNodesCountThatTheMembersGet() throws IOException {
    assertThat(nodesOf(gang(2).preferring("n0", "n2", "n3"), racks(1, ""))).containsExactlyInAnyOrder("n0", "n1");
  }

  @Test
  void aToleratedTaintLeavesTheChoiceToPacking() throws IOException {
    assertThat(nodesOf(gang(2).spec("tolerations: [{key: old, operator: Exists}]"), racks(1, TAINTED)))
        .containsExactlyInAnyOrder("n4", "n5");
  }

  @Test
  void aGangThatFitsOnlyATaintedRackStartsThere() throws IOException {
    assertThat(nodesOf(gang(4), racks(2, TAINTED))).containsExactlyInAnyOrder("n6", "n7", "n8", "n9");
  }

  @Test
  void aProfileWithoutPackingIgnoresThePreferencesAsUpstreamDoes() throws IOException {
    assertThat(nodesOf(gang(2), racks(1, TAINTED).without("GpuPacking"))).containsExactlyInAnyOrder("n4", "n5");
  }

  @Test
  void aRackDoesNotLoseForAFurtherNodeThatOnlyAnElasticMemberNeeds() throws IOException {
    assertThat(nodesOf(gang(2).pods(4).preferring("n0", "n1", "n6", "n7", "n8"), racks(2, ""))).containsExactlyInAnyOrder("n6", "n7", "n8",
        "n9");
  }
}
