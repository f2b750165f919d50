package io.berth.queues.scenarios.gangs;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.members;
import static io.berth.scenario.internal.gangs.Gangs.upstream;
import static io.berth.testkit.Fixtures.pod;

import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The cluster, pods and steps of the stories about turns. */
final class BackfillStories {
  static final Duration DUE = Duration.ofMinutes(6);
  static final Duration GONE = Duration.ofMinutes(1);

  private BackfillStories() {}

  static Scenario cluster(NodeFixture... nodes) {
    return upstream(nodes).using(Backfill.NAME, Backfill.factory()).kubelets(
        options -> options.withTerminationDelay(Duration.ZERO).withRunTime(pod -> Optional.empty()));
  }

  /** Returns a pod that ends at an unknown time. */
  static PodFixture job(String name, int cpus) {
    return pod(name).cpu("" + cpus).restartPolicy("Never");
  }

  static PodFixture[] gang(String name, int count, int cpus) {
    return members(name, count, (pod, i) -> pod.cpu("" + cpus).restartPolicy("Never"));
  }

  static PodFixture in(String queue, PodFixture pod) {
    return pod.label("kai.scheduler/queue", queue);
  }

  static Consumer<Stage> waits(String pod, String... words) {
    return stage -> assertThat(stage.pod(pod)).isPendingBecause(words);
  }

  static Consumer<Stage> ends(String... pods) {
    return stage -> Stream.of(pods).forEach(stage::delete);
  }

  static Scenario withQueues(NodeFixture... nodes) {
    return cluster(nodes).using(QueueCapacity.NAME, QueueCapacity.factory());
  }
}
