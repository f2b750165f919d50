package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.RayFormat.cluster;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.testkit.Fixtures.pod;

import io.berth.resize.kai.KaiPodGroup;
import io.berth.testkit.PodFixture;
import org.junit.jupiter.api.Test;

/** An MPIJob whose PodGroup counts two workers and a launcher. */
class MpiJobsScenarioTest {
  private static PodFixture worker(String name) {
    return pod(name).cpu("1").annotation(KaiPodGroup.ANNOTATION, "g").label("training.kubeflow.org/operator-name", "mpi-operator")
        .label("training.kubeflow.org/job-role", "worker");
  }

  @Test
  void aGangThatLacksOnlyItsLauncherIsToldOfThePolicy() {
    cluster(3).with(KaiPodGroup.of("default", "g", "q").withSpec(new KaiPodGroup.Spec("q", null, null, 3, null, null, null)))
        .arrives(worker("first"), worker("second")).after(SETTLE)
        .then(stage -> assertThat(stage.pod("first")).isHeldBecause("with WaitForWorkersReady, an MPIJob creates its launcher only")).run();
  }
}
