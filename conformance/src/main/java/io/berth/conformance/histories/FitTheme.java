package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Histories after whose end a fit check is asked about copies of their pods. The other themes' steps stay as they are. */
record FitTheme() implements Theme {
  static final String NAME = "fit";

  /** Of so many questions about equal pods, the first with a pod that fits is judged. Many pods of a history fit nowhere. */
  private static final int MODELS = 5;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int stream() {
    return 5;
  }

  @Override
  public ThemeDraft draft(RandomGenerator random) {
    return new Draft(random);
  }

  @Override
  public ThemeRun run() {
    return new FitChecks();
  }

  /** Deletes every n-th pod, since most histories end with a full cluster. */
  record FreeRoom(int n) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      List<Pod> pods = history.cluster().list(ResourceKind.PODS);
      IntStream.range(0, pods.size()).filter(i -> i % n == 0).forEach(i -> history.cluster().remove(pods.get(i)));
    }
  }

  /** Asks where the pods would go, and has the independent evaluation judge each placement. */
  record CheckPlacements(List<List<PodSpec>> questions) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      history.theme(FitChecks.class).checkPlacements(history, questions);
    }
  }

  /** Asks how many of the pods fit, creates them all, and counts those that the scheduler binds. */
  record CheckCount(List<List<PodSpec>> questions) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      history.theme(FitChecks.class).checkCount(history, questions);
    }
  }

  private static final class Draft implements ThemeDraft {
    private final RandomGenerator random;
    private @Nullable Function<String, PodSpec> copies;

    Draft(RandomGenerator random) {
      this.random = random;
    }

    @Override
    public void drawPodsFrom(Function<String, PodSpec> pods) {
      copies = pods;
    }

    @Override
    public int share() {
      return 0;
    }

    @Override
    public Action next(Names there) {
      throw new IllegalStateException("the theme has no share of the steps");
    }

    @Override
    public List<Action> closing() {
      List<PodSpec> mixed = IntStream.range(0, random.nextInt(3, 10)).mapToObj(i -> pod("mixed-" + i)).toList();
      List<PodSpec> models = IntStream.range(0, MODELS).mapToObj(i -> withoutRulesAboutPods(pod("equal"))).toList();
      int count = random.nextInt(2, 13);
      return List.of(
          new FreeRoom(random.nextInt(1, 5)),
          new CheckPlacements(List.of(mixed)),
          new CheckPlacements(models.stream().map(model -> replicas(model, "placed", count)).toList()),
          new CheckCount(List.of(List.of(pod("one")))),
          new CheckCount(models.stream().map(model -> replicas(model, "counted", count)).toList()));
    }

    private static PodSpec withoutRulesAboutPods(PodSpec pod) {
      PodSpec.Rules rules = pod.rules();
      return pod.with(new PodSpec.Rules(rules.tolerates(), rules.disk(), rules.zone(), List.of(), List.of()));
    }

    private static List<PodSpec> replicas(PodSpec model, String name, int count) {
      return IntStream.range(0, count).mapToObj(i -> model.named(FitChecks.PREFIX + name + "-" + i)).toList();
    }

    /** Returns a copy of an earlier pod that stays, is not held, and is this scheduler's. */
    private PodSpec pod(String name) {
      PodSpec pod = requireNonNull(copies).apply(FitChecks.PREFIX + name);
      return pod.with(new PodSpec.Life(pod.life().namespace(), pod.life().priority(), false, PodSpec.OURS, 0, 0, ""));
    }
  }
}
