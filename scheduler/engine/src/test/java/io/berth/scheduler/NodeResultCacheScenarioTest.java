package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.now;
import static io.berth.scheduler.fake.Plugins.postFilter;
import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.NodeChanges;
import io.berth.framework.NodeOnly;
import io.berth.framework.PostFilterResult;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.scheduler.fake.SchedulerHarness;
import io.berth.testkit.internal.Sweep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NodeResultCacheScenarioTest {
  /** Fits and ranks by free CPU, and rejects nodes that it has closed. */
  private static final class FreeCpu implements FilterPlugin, ScorePlugin {
    final List<String> filtered = new ArrayList<>();
    final List<String> scored = new ArrayList<>();
    final Set<String> closed = new HashSet<>();
    private final boolean pure;
    boolean signs = true;
    NodeChanges changes;

    FreeCpu(boolean pure) {
      this.pure = pure;
    }

    @Override
    public String name() {
      return pure ? "Pure" : "Impure";
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      filtered.add(node.name());
      return left(pod, node) < 0 || closed.contains(node.name()) ? Status.unschedulable("no room") : Status.SUCCESS;
    }

    @Override
    public @Nullable Object filterSignature(CycleState state, PodInfo pod) {
      return signs ? pod.resources().incoming() : null;
    }

    @Override
    public boolean isFilterPure() {
      return pure;
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
      scored.add(node.name());
      return MAX_NODE_SCORE * left(pod, node) / node.allocatable().get(ResourceName.CPU);
    }

    @Override
    public @Nullable Object scoreSignature(CycleState state, PodInfo pod) {
      return pure ? pod.resources().incoming() : null;
    }

    private static long left(PodInfo pod, NodeInfo node) {
      return node.allocatable().get(ResourceName.CPU) - node.requested(ResourceName.CPU) - pod.resources().incoming().get(ResourceName.CPU);
    }
  }

  private static SchedulerHarness scheduler(FilterPlugin... plugins) {
    var profile = profile("default-scheduler");
    for (FilterPlugin plugin : plugins) {
      profile.enable(plugin.name(), handle -> {
        if (plugin instanceof FreeCpu freeCpu) {
          freeCpu.changes = handle.nodeChanges();
        }
        return plugin;
      });
    }
    profile.enable("Nominator", handle -> postFilter("Nominator", (pod, cancellation) -> now(PostFilterResult.nominate("n2"))));
    return new SchedulerHarness(profile.build()).given(node("n0").cpu("1").obj(), node("n1").cpu("4").obj(), node("n2").cpu("16").obj());
  }

  @Test
  void aSecondPodIsEvaluatedOnlyOnTheChangedNode() {
    FreeCpu plugin = new FreeCpu(true);
    scheduler(plugin).given(pod("a").cpu("2").obj()).given(pod("b").cpu("2").obj());

    assertThat(plugin.filtered).containsExactly("n0", "n1", "n2", "n2");
    assertThat(plugin.scored).containsExactly("n1", "n2", "n2");
  }

  @Test
  void aFilterWithSideEffectsStillRunsOnEachNode() {
    FreeCpu pure = new FreeCpu(true);
    FreeCpu impure = new FreeCpu(false);
    scheduler(pure, impure).given(pod("a").cpu("1").obj()).given(pod("b").cpu("1").obj());

    assertThat(pure.filtered).containsExactly("n0", "n1", "n2", "n2");
    assertThat(impure.filtered).containsExactly("n0", "n1", "n2", "n0", "n1", "n2");
  }

  @Test
  void aLaterRejectionLeavesThePureResultCachedAndAnEarlierOneDoesNot() {
    for (boolean pureFirst : List.of(true, false)) {
      FreeCpu pure = new FreeCpu(true);
      FreeCpu impure = new FreeCpu(false);
      impure.closed.add("n1");
      (pureFirst ? scheduler(pure, impure) : scheduler(impure, pure)).given(pod("a").cpu("1").obj()).given(pod("b").cpu("1").obj());

      assertThat(pure.filtered).filteredOn("n1"::equals).hasSize(pureFirst ? 1 : 0);
      assertThat(impure.filtered).filteredOn("n1"::equals).hasSize(2);
    }
  }

  @Test
  void aNodeThatAnEarlierPluginRejectedIsNotTakenToHavePassed() {
    FreeCpu pure = new FreeCpu(true);
    FreeCpu impure = new FreeCpu(false);
    pure.closed.add("n2");
    impure.closed.add("n2");
    SchedulerHarness harness = scheduler(impure, pure).given(pod("a").cpu("2").obj());
    impure.closed.clear();

    assertThat(harness.given(pod("b").cpu("2").obj()).nodeOf("b")).isEqualTo("n1");
  }

  @Tag("slow")
  @Test
  void aRecycledTableKeepsNoResultOfItsEarlierSignature() {
    FreeCpu plugin = new FreeCpu(true);
    SchedulerHarness harness = scheduler(plugin).given(node("n3").cpu("1000").obj());
    for (int millis = 1; millis <= 600; millis++) { // two tables each, so that more are needed than the cache has
      harness.given(pod("p" + millis).cpu(millis + "m").obj());
    }
    plugin.filtered.clear();
    harness.given(pod("again").cpu("1m").obj());

    assertThat(plugin.filtered).containsExactlyInAnyOrder("n0", "n1", "n2", "n3");
  }

  @Tag("slow")
  @Test
  void randomHistoriesPlacePodsAsWithoutTheCache() {
    for (int seed = 0; seed < Sweep.share(10); seed++) {
      FreeCpu cached = new FreeCpu(true);
      FreeCpu uncached = new FreeCpu(false);

      assertThat(placements(scheduler(cached), cached, seed)).as("seed %d", seed)
          .isEqualTo(placements(scheduler(uncached), uncached, seed));
      assertThat(cached.filtered).hasSizeLessThan(uncached.filtered.size());
    }
  }

  /** Nodes come, change, close and go. Pods have a few common sizes and many rare ones; some are nominated. */
  private static List<String> placements(SchedulerHarness harness, FreeCpu plugin, int seed) {
    Random random = new Random(seed);
    List<String> placements = new ArrayList<>();
    for (int step = 0; step < 200; step++) {
      String name = "n" + random.nextInt(8);
      switch (random.nextInt(24)) {
        case 0, 1, 2 -> harness.given(node(name).cpu(String.valueOf(8 + random.nextInt(16))).obj());
        case 3 -> harness.given(node(name).cpu("1").obj()).without(node(name).obj());
        case 4, 5 -> {
          plugin.closed.add(name);
          plugin.changes.changed(name);
        }
        case 6 -> {
          plugin.closed.clear();
          plugin.changes.allChanged();
        }
        case 7 -> harness.given(pod("large" + step).cpu("30").priority(1).obj());
        default -> {
          int millis = random.nextBoolean() ? 500 : 1 + random.nextInt(900);
          placements.add(harness.given(pod("p" + step).cpu(millis + "m").priority(random.nextInt(3)).obj()).nodeOf("p" + step));
        }
      }
    }
    return placements;
  }

  @Test
  void aPluginWithoutASignatureLeavesTheRejectionsOfOthersCached() {
    for (boolean pure : List.of(true, false)) {
      FreeCpu signed = new FreeCpu(pure);
      Plain before = new Plain("Before");
      Plain after = new Plain("After");
      scheduler(before, signed, after).given(pod("a").cpu("20").obj()).given(pod("b").cpu("20").obj()).given(pod("c").cpu("20").obj());
      assertThat(before.calls).filteredOn(call -> call.contains("n0")).hasSizeGreaterThanOrEqualTo(3);
      assertThat(after.calls).isEmpty();
      assertThat(Collections.frequency(signed.filtered, "n0") == 1).as("only pure results are cached behind such a plugin").isEqualTo(pure);
    }
  }

  @Tag("slow")
  @Test
  void pluginsWithoutASignatureGetTheSameCallsAsWithoutTheCache() {
    for (int seed = 0; seed < Sweep.share(10); seed++) {
      List<List<String>> runs = new ArrayList<>();
      for (int mode = 0; mode < 3; mode++) {
        FreeCpu signed = new FreeCpu(mode == 0);
        signed.signs = mode < 2;
        Plain before = new Plain("Before");
        Plain after = new Plain("After");
        SchedulerHarness harness = seed % 2 == 0 ? scheduler(before, signed, after) : scheduler(signed, after);
        List<String> placements = placements(harness, signed, seed);
        runs.add(Stream.of(placements, before.calls, after.calls).flatMap(List::stream).toList());
      }
      assertThat(runs).as("seed %d", seed).containsOnly(runs.get(2));
    }
  }

  @Test
  void aNodeOnlyPluginIsCalledOnlyOnChangedNodesWhateverThePod() {
    List<String> calls = new ArrayList<>();
    class Labelled implements FilterPlugin, ScorePlugin, NodeOnly {
      @Override
      public String name() {
        return "Labelled";
      }

      @Override
      public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        calls.add("filter " + node.name());
        return node.name().equals("n0") ? Status.unresolvable("closed") : Status.SUCCESS;
      }

      @Override
      public long score(CycleState state, PodInfo pod, NodeInfo node) {
        calls.add("score " + node.name());
        return node.name().equals("n1") ? 1 : 0;
      }
    }
    SchedulerHarness harness = scheduler(new Labelled()).given(pod("a").cpu("1").obj());
    calls.clear();
    assertThat(harness.given(pod("b").cpu("2").obj()).nodeOf("b")).isEqualTo("n1");
    assertThat(calls).containsExactly("filter n1", "score n1");
  }

  @Tag("slow")
  @Test
  void searchesOfAShareOfManyNodesPlacePodsAsWithoutTheCache() {
    for (int nodes : Sweep.share(List.of(128, 333))) {
      List<List<String>> runs = new ArrayList<>();
      for (boolean pure : List.of(true, false)) {
        Random random = new Random(nodes);
        SchedulerHarness harness = scheduler(new FreeCpu(pure));
        for (int i = 3; i < nodes; i++) {
          harness.given(node("n" + i).cpu(String.valueOf(1 + random.nextInt(3))).obj());
        }
        List<String> placements = new ArrayList<>();
        for (int i = 0; i < 3 * nodes / 2; i++) { // the larger size is so rare at first that its table outlives the log of changes
          boolean large = i == 0 || (i > nodes + 10 && i % 4 == 0);
          placements.add(harness.given(pod("p" + i).cpu(large ? "1500m" : "900m").obj()).nodeOf("p" + i));
        }
        runs.add(placements);
      }
      assertThat(runs.get(0)).isEqualTo(runs.get(1));
    }
  }

  /** Has no signature, and rejects every fifth call. */
  private record Plain(String name, List<String> calls) implements FilterPlugin {
    Plain(String name) {
      this(name, new ArrayList<>());
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
      calls.add(pod.name() + " on " + node);
      return calls.size() % 5 == 0 ? Status.unschedulable("not now") : Status.SUCCESS;
    }
  }
}
