package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.cpuFilter;
import static io.berth.scheduler.fake.Plugins.profile;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.scheduler.fake.SchedulerHarness;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class ListerIndexScenarioTest {
  private final List<List<String>> seenByHandler = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private Function<String, List<Pod>> byTeam = _ -> List.of();

  private final SchedulerHarness harness = new SchedulerHarness(builder -> builder.observer(new SchedulingObserver() {
    @Override
    public void pluginThrew(String plugin, Throwable exception) {
      failures.add(plugin + ": " + exception.getMessage());
    }
  }), profile("default-scheduler").enable("Teams", handle -> {
    Informer<Pod> pods = handle.informer(ResourceKind.PODS);
    pods.addHandler(ResourceEventHandler.onChange(_ -> seenByHandler.add(byTeam.apply("a").stream().map(Pod::getMetadata)
        .map(metadata -> metadata.getName()).toList())));
    byTeam = pods.index(pod -> requireNonNull(pod.getMetadata().getLabels().get("team"), "no team"));
    return cpuFilter("Teams");
  }).build());

  private static Pod member(String name, String team) {
    return pod(name).label("team", team).on("n1").obj();
  }

  @Test
  void anIndexIsUpToDateEvenInAHandlerThatWasAddedBeforeIt() {
    harness.given(node("n1").obj(), member("second", "a"), member("first", "a"));
    harness.given(member("second", "b"));
    harness.without(member("first", "a"));

    assertThat(seenByHandler).containsExactly(List.of("second"), List.of("first", "second"), List.of("first"), List.of());
  }

  @Test
  void anObjectWhoseKeyThrowsIsReportedAndLeftOut() {
    harness.given(node("n1").obj(), member("p", "a"));
    harness.given(pod("p").label("app", "web").on("n1").obj());

    assertThat(seenByHandler).containsExactly(List.of("p"), List.of());
    assertThat(failures).containsExactly("Teams: no team");
  }
}
