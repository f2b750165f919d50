package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Profile;
import io.berth.framework.cluster.ObjectRef;
import io.berth.scenario.World;
import io.berth.scenario.internal.KnownCluster;
import io.berth.scenario.internal.WorldAccess;
import io.berth.scenario.internal.WorldObserver;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.waiting.Refusal;
import io.berth.testkit.internal.Sweep;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each history twice, the second time with a counter in each refusal. {@code -Dreworded.first} and {@code .count} choose the seeds. */
final class RewordedRefusalsPropertyTest {
  @Tag("slow")
  @Test
  void aCounterInEveryRefusalChangesNoDecision() {
    long first = Long.getLong("reworded.first", 1);
    long count = Long.getLong("reworded.count", Sweep.share(10));
    int reworded = 0;
    for (long seed = first; seed < first + count; seed++) {
      var counting = new Wording(true);
      assertThat(decisions(seed, counting)).as("seed %d", seed).isEqualTo(decisions(seed, new Wording(false)));
      reworded += counting.counter;
    }
    assertThat(reworded).isPositive();
  }

  /** Other texts cost other writes. So no fault may hit the next write, and steps wait for a time instead of a number of events. */
  private static List<String> decisions(long seed, Wording wording) {
    History drawn = HistoryGenerator.of(seed, new HistoryGenerator.Options(8, false, Themes.named("all")));
    List<History.Step> steps = drawn.steps().stream().map(step -> new History.Step(0, step.after().plusMillis(1), step.action())).toList();
    List<Theme> themes = Stream.concat(drawn.themes().stream(), Stream.of(wording)).toList();
    HistoryRun.Result result = HistoryRun.of(new History(drawn.seed(), drawn.slow(), drawn.flushes(), themes, steps));
    assertThat(result.message()).as("seed %d", seed).isEmpty();
    return wording.decisions;
  }

  private static final class Wording implements Theme, ThemeRun {
    private final List<String> decisions = new ArrayList<>();
    private final boolean counts;
    private int counter;

    Wording(boolean counts) {
      this.counts = counts;
    }

    @Override
    public String name() {
      return "wording";
    }

    @Override
    public ThemeDraft draft(RandomGenerator random) {
      throw new UnsupportedOperationException("the theme joins a history that is drawn already");
    }

    @Override
    public ThemeRun run() {
      return this;
    }

    @Override
    public void complete(Profile.Builder profile) {
      var plugin = profile.build().plugins().get(0);
      profile.replace(plugin.name(), handle -> {
        SchedulerServices.of(handle).refusals.rewordWith(refusal -> counts ? withCounter(refusal) : refusal);
        return plugin.factory().create(handle);
      });
    }

    @Override
    public void begin(World begun) {
      WorldAccess.get().observe(begun, new WorldObserver() {
        private int removed;

        @Override
        public void binding(World world, ObjectRef<Pod> pod, String node, KnownCluster known) {
          decisions.add(world.time().now() + " binds " + pod.key() + " to " + node);
        }

        @Override
        public void afterEvent(World world) {
          world.removed().stream().skip(removed).forEach(pod -> decisions.add(world.time().now() + " evicts " + pod));
          removed = world.removed().size();
        }
      });
    }

    private Refusal withCounter(Refusal refusal) {
      counter++;
      return new Refusal(refusal.kind(), refusal.subject(), refusal.until(), refusal.text().qualified(" " + counter),
          refusal.clause().isEmpty() ? "" : refusal.clause() + " " + counter);
    }
  }
}
