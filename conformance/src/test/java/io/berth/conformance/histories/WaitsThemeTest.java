package io.berth.conformance.histories;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pods of a history terminate within a second, so two waits on one node rarely overlap by chance. */
final class WaitsThemeTest {
  private static Action node(String name) {
    return new Action.SetNode(new NodeSpec(name, new NodeSpec.Size(4000, 8192, 0, 110), new NodeSpec.Place("", "", "", false), 0));
  }

  private static PodSpec pod(String name, int cpus, int priority) {
    return new PodSpec(name, "a0", new PodSpec.Size(1000 * cpus, 0, 0, 0), PodSpec.Rules.NONE,
        new PodSpec.Life("default", priority, false, PodSpec.OURS, 5, 0, ""), List.of());
  }

  @Test
  void theFirstOfTwoWaitingPodsStartsWhenItsPredecessorHasGone() {
    List<History.Step> steps = Stream.of(node("n0"), node("n1"), new Action.AddPodOn(pod("low", 4, 0), "n0"),
        new Action.AddPodOn(pod("quick", 1, 30), "n1"), new Action.AddPodOn(pod("slow", 3, 30), "n1"), new Action.Start(),
        new Action.DeletePod("quick"), new Action.AddPod(pod("first", 1, 10)),
        new Action.DeletePod("slow"), new Action.AddPod(pod("later", 3, 10)), new Action.Rest())
        .map(action -> new History.Step(0, Duration.ofMillis(100), action)).toList();

    HistoryRun.Result result = HistoryRun.of(new History(1, false, false, Themes.named("preemption,waits"), steps));

    assertThat(result.passed()).as(result.message()).isTrue();
  }
}
