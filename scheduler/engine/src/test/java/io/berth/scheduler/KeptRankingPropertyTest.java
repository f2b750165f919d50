package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.NodeChanges;
import io.berth.framework.NodeScoreList;
import io.berth.framework.PreScorePlugin;
import io.berth.framework.Profile;
import io.berth.framework.ScoreExtensions;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.scheduler.fake.SchedulerHarness;
import io.berth.scheduler.internal.cycle.UnseededRandom;
import io.berth.services.internal.base.SparseScore;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.internal.Sweep;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plugins with signatures get a kept ranking. The same plugins without signatures take the plain path, which is the reference. */
class KeptRankingPropertyTest {
  /** Scores by a label of the node, times the pod's priority. */
  private static class ByLabel implements ScorePlugin {
    private final String label;
    private final boolean signs;

    ByLabel(String label, boolean signs) {
      this.label = label;
      this.signs = signs;
    }

    @Override
    public String name() {
      return label;
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      return Long.parseLong(node.labels().getOrDefault(label, "0")) * (1 + pod.priority());
    }

    @Override
    public @Nullable Object scoreSignature(CycleState state, PodInfo pod) {
      return signs ? pod.priority() : null;
    }
  }

  private static class Normalized extends ByLabel implements ScoreExtensions {
    int normalizations;

    Normalized(String label, boolean signs) {
      super(label, signs);
    }

    @Override
    public Status normalizeScore(CycleState state, PodInfo pod, NodeScoreList scores) {
      normalizations++;
      ScoreExtensions.defaultNormalizeScore(MAX_NODE_SCORE, true, scores);
      return Status.SUCCESS;
    }
  }

  private static final class Sparse extends Normalized implements SparseScore {
    Sparse(boolean signs) {
      super("sparse", signs);
    }
  }

  /** Fits and ranks by free CPU in coarse steps, so that many nodes tie. It has a bonus for some nodes, and skips some pods. */
  private static final class FreeCpu implements FilterPlugin, PreScorePlugin, ScorePlugin {
    final Set<String> favoured = new HashSet<>();
    private final boolean signs;
    @Nullable NodeChanges changes;

    FreeCpu(boolean signs) {
      this.signs = signs;
    }

    @Override
    public String name() {
      return "FreeCpu";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      return left(pod, node) < 0 ? Status.unschedulable("no room") : Status.SUCCESS;
    }

    @Override
    public @Nullable Object filterSignature(CycleState state, PodInfo pod) {
      return scoreSignature(state, pod);
    }

    @Override
    public boolean isFilterPure() {
      return true;
    }

    @Override
    public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> nodes) {
      return pod.name().endsWith("7") ? Status.SKIP : Status.SUCCESS;
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      return 10 * (left(pod, node) / 1000) + (favoured.contains(node.name()) ? 50 : 0);
    }

    @Override
    public @Nullable Object scoreSignature(CycleState state, PodInfo pod) {
      return signs ? pod.resources().incoming() : null;
    }

    private static long left(PodInfo pod, NodeInfo node) {
      return node.allocatable().get(ResourceName.CPU) - node.requested(ResourceName.CPU) - pod.resources().incoming().get(ResourceName.CPU);
    }
  }

  @Tag("slow")
  @Test
  void withTheSameSeedEachPodGetsTheNodeOfThePlainPath() {
    for (int seed = 0; seed < Sweep.share(8); seed++) {
      var kept = new Sparse(true);
      var plain = new Sparse(false);

      assertThat(placements(seed, true, kept)).as("seed %d", seed).isEqualTo(placements(seed, false, plain));
      assertThat(kept.normalizations).as("seed %d uses the ranking", seed).isLessThan(plain.normalizations);
    }
  }

  /** Pods come in runs of equal ones and end. Nodes come, go and change, and on odd seeds only a share of them is searched. */
  private static List<String> placements(int seed, boolean signs, Sparse sparse) {
    var free = new FreeCpu(signs);
    Profile.Builder profile = profile("default-scheduler").enable(sparse.name(), handle -> sparse, 3)
        .enable("summed", handle -> new ByLabel("summed", signs), 2).enable("normalized", handle -> new Normalized("normalized", signs))
        .enable("unsigned", handle -> new ByLabel("unsigned", false)).enable(free.name(), handle -> {
          free.changes = handle.nodeChanges();
          return free;
        });
    var harness = new SchedulerHarness(builder -> builder.random(new Random(seed)), profile.build());
    var random = new Random(seed);
    int nodes = seed % 2 == 0 ? 40 : 230;
    harness.given(IntStream.range(0, nodes).mapToObj(i -> randomNode("n" + i, random).obj()).toArray(HasMetadata[]::new));
    List<String> placements = new ArrayList<>();
    List<Pod> pods = new ArrayList<>();
    int shape = 0;
    for (int step = 0; step < 300; step++) {
      String name = "n" + random.nextInt(nodes);
      switch (random.nextInt(60)) {
        case 0, 1 -> harness.given(randomNode(name, random).obj());
        case 2 -> harness.given(node(name).cpu("4").label("sparse", step < 100 ? "0" : "1").obj());
        case 3 -> harness.given(node(name).cpu("1").obj()).without(node(name).obj());
        case 4, 5 -> {
          free.favoured.add(name);
          requireNonNull(free.changes).changed(name);
        }
        case 6 -> {
          free.favoured.clear();
          requireNonNull(free.changes).allChanged();
        }
        case 7, 8, 9 -> harness.without(pods.isEmpty() ? new Pod[0] : new Pod[] {pods.remove(random.nextInt(pods.size()))});
        case 10, 11, 12 -> shape = random.nextInt(4);
        default -> {
          Pod pod = pod("p" + step).cpu(shape < 2 ? "300m" : "1100m").priority(shape % 2).obj();
          pods.add(pod);
          placements.add(harness.given(pod).nodeOf("p" + step));
        }
      }
    }
    return placements;
  }

  private static NodeFixture randomNode(String name, Random random) {
    NodeFixture node = node(name).cpu(String.valueOf(1 + random.nextInt(4)));
    for (String label : List.of("summed", "normalized", "unsigned")) {
      node = node.label(label, random.nextInt(4) == 0 ? "5" : "0");
    }
    return node;
  }

  @Test
  void withoutASeedEachOfTheBestNodesIsChosenAndNoOther() {
    Profile profile = profile("default-scheduler").enable("summed", handle -> new ByLabel("summed", true)).build();
    var harness = new SchedulerHarness(builder -> builder.random(new UnseededRandom()), profile);
    List<String> scores = List.of("1", "1", "2", "0", "2", "2");
    IntStream.range(0, scores.size()).forEach(i -> harness.given(node("n" + i).cpu("1").label("summed", scores.get(i)).obj()));

    // The chance to miss one of three nodes is below 10^-34.
    assertThat(IntStream.range(0, 200).mapToObj(i -> harness.given(pod("p" + i).obj()).nodeOf("p" + i))).containsOnly("n2", "n4", "n5");
  }
}
