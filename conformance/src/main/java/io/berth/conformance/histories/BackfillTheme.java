package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.resize.plugins.Backfill;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Histories with {@link Backfill}, for five seeds in thirteen. Most pods end, some by a deadline, and large pods arrive among them. */
record BackfillTheme() implements Theme {
  static final String NAME = "backfill";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int stream() {
    return 6;
  }

  static boolean isEnabled(long seed) {
    return Math.floorMod(seed, 13) < 5;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return new Draft(random);
  }

  @Override
  public ThemeRun run() {
    return new BackfillRun();
  }

  private static final class Draft implements ThemeDraft {
    private final RandomGenerator random;
    private @Nullable Function<String, PodSpec> copies;
    private boolean enabled;
    private int added;

    Draft(RandomGenerator random) {
      this.random = random;
    }

    @Override
    public void configure(long seed) {
      enabled = isEnabled(seed);
    }

    @Override
    public void drawPodsFrom(Function<String, PodSpec> pods) {
      copies = pods;
    }

    @Override
    public PodSpec pod(PodSpec pod) {
      return !enabled || random.nextInt(100) < 15 ? pod : pod.plus(new Ends(random.nextBoolean() ? random.nextInt(3, 45) : 0));
    }

    @Override
    public int share() {
      return enabled ? 15 : 0;
    }

    /** Adds a large pod or a small one, or lets a running pod end. */
    @Override
    public Action next(Names there) {
      int draw = random.nextInt(100);
      if (draw < 35 && !there.pods().isEmpty()) {
        return new Action.FinishPod(there.pods().get(random.nextInt(there.pods().size())));
      }
      PodSpec pod = requireNonNull(copies).apply("turn" + added++).minus(Workloads.Owner.class).minus(Ends.class);
      int milliCpu = 250 * (draw < 55 ? random.nextInt(5, 9) : random.nextInt(1, 3));
      PodSpec.Life life = pod.life();
      return new Action.AddPod(pod(pod.with(new PodSpec.Size(milliCpu, pod.size().memoryMi(), pod.size().gpus(), 0))
          .with(new PodSpec.Life(life.namespace(), 0, false, PodSpec.OURS, life.graceSeconds(), random.nextInt(2) * random.nextInt(40),
              ""))));
    }
  }

  /** A pod that is not restarted, with a deadline unless that is 0. */
  record Ends(int deadlineSeconds) implements PodTrait {
    @Override
    public void applyTo(PodBuilder pod) {
      pod.editSpec().withRestartPolicy("Never").withActiveDeadlineSeconds(deadlineSeconds == 0 ? null : (long) deadlineSeconds).endSpec();
    }

    @Override
    public List<PodTrait> simpler() {
      return deadlineSeconds == 0 ? List.of() : List.of(new Ends(0));
    }
  }
}
